package scenarios

import (
	"context"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/test/e2e"
)

var (
	upstream = flag.String("upstream", "", "also run on the disposable control plane, without nodes, in this kubeconfig")
	all      = flag.Bool("all", false, "include the slow scenarios")
	timeout  = flag.Duration("wait", 3*time.Minute, "how long to wait for each result")
)

func TestScenarios(t *testing.T) {
	t.Run("kuberow", func(t *testing.T) {
		t.Parallel()
		runAll(t, serve(t))
	})
	if *upstream != "" {
		t.Run("upstream", func(t *testing.T) {
			t.Parallel()
			runAll(t, *upstream)
		})
	}
}

// serve starts a cluster without nodes and returns the path of its kubeconfig.
func serve(t *testing.T, controllers ...string) string {
	dir := t.TempDir()
	cmd := exec.Command(e2e.Kuberow(t), "serve", "--data-dir", dir, "--secure-port=0",
		"--page-port=-1", "--nodes=0", "--container-runtime=simulated",
		strings.Join(append([]string{"--controllers=*,-host-ports"}, controllers...), ","))
	server := e2e.Serve(t, cmd)
	ownRequests := regexp.MustCompile(`(?m)^.* by \w+\.test\b.*\n`) // thousands of lines, which would bury the results
	t.Cleanup(func() { t.Logf("server log:\n%s", ownRequests.ReplaceAllString(server.Output(), "")) })
	return filepath.Join(dir, "kubeconfig")
}

func connect(t *testing.T, kubeconfig string, requestTimeout time.Duration) dynamic.Interface {
	var config *rest.Config
	if err := eventually(func() error {
		text, err := os.ReadFile(kubeconfig)
		if err == nil {
			config, err = clientcmd.RESTConfigFromKubeConfig(text)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	config.QPS = -1
	config.Timeout = requestTimeout
	config.WarningHandler = rest.NoWarnings{}
	return dynamic.NewForConfigOrDie(config)
}

// runAll runs the scenarios on one cluster. The serial ones depend on the state of every node.
func runAll(t *testing.T, kubeconfig string) {
	client := connect(t, kubeconfig, *timeout)
	t.Run("parallel", func(t *testing.T) { run(t, client, scripts(t, "parallel")...) })
	for _, file := range scripts(t, "serial") {
		t.Run("serial", func(t *testing.T) { run(t, client, file) })
	}
}

func scripts(t *testing.T, dir string) []string {
	files, err := filepath.Glob(filepath.Join("testdata", dir, "*.txtar"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no scenarios in testdata/%s: %v", dir, err)
	}
	return slices.DeleteFunc(files, func(file string) bool { return !*all && strings.HasSuffix(file, "_slow.txtar") })
}

func run(t *testing.T, client dynamic.Interface, files ...string) {
	testscript.Run(t, testscript.Params{
		Files: files,
		Setup: func(e *testscript.Env) error {
			ctx, cancel := context.WithCancel(t.Context())
			s := &scenario{ctx: ctx, client: client, namespace: newNamespace()}
			e.Setenv("NS", s.namespace)
			e.Values["scenario"] = s
			e.Defer(func() {
				defer cancel()
				if err := s.deleteNodes(); err != nil {
					t.Error(err)
				}
			})
			return s.setUp()
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"create": command(create, 0, 1),
			"patch":  command(patch, 1, 1),
			"ready":  command(ready, 0, 0),
			"delete": command(remove, 0, 1),
			"await":  command(await, 2, 2),
		},
	})
}

// eventually repeats try until it succeeds, and returns its last error after the timeout.
func eventually(try func() error) error { return e2e.Retry(*timeout, try) }
