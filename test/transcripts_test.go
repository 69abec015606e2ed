package test

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/test/e2e"
)

var (
	update      = flag.Bool("update", false, "write what the commands did into the transcripts")
	transcripts = flag.String("transcripts", "../golden/transcripts", "directory of the transcripts")
	against     = flag.String("against", "", "kubeconfig of a running server to use (default: a fresh kuberow for each transcript)")
)

// TestTranscripts runs every command of golden/transcripts/*.txt with each kubectl that
// it is given (KUBECTL, KUBECTL_1_37, KUBECTL_1_34, KUBECTL_1_32), each transcript on a server of
// its own, and compares requests, output and exit status with the recording. Each kubectl has another day (days_test.go).
// -update records instead.
func TestTranscripts(t *testing.T) {
	needBinary(t)
	files, err := filepath.Glob(filepath.Join(*transcripts, "*.txt"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no transcripts in %s: %v", *transcripts, err)
	}
	kuberow := ""
	if *against == "" {
		kuberow = e2e.Kuberow(t)
	}
	for i, variable := range []string{"KUBECTL", "KUBECTL_1_37", "KUBECTL_1_34", "KUBECTL_1_32"} {
		kubectl := e2e.Optional(t, variable)
		if kubectl == "" {
			continue
		}
		version, day := kubectlVersion(t, kubectl), days()[i%len(days())]
		files := files
		if i > 0 && os.Getenv("KUBEROW_SAMPLE_OLD_KUBECTLS") != "" {
			files = everyFourth(files[i:])
		}
		// A group has one version at a time: two would write one file.
		t.Run(version, func(t *testing.T) {
			for i, file := range files {
				day := day
				if strings.HasSuffix(file, "auth_certificate.txt") { // kubectl dates an approval by its own clock, and old ones are cleaned up
					day = days()[0]
				}
				t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
					oneIn(t, i, 8)
					t.Parallel()
					differences := runTranscript(t, file, kubectl, version, kuberow, day)
					for retries := 2; retries > 0 && onlyTimingDiffers(differences); retries-- {
						t.Logf("retrying after:\n%s", strings.Join(differences, "\n"))
						differences = runTranscript(t, file, kubectl, version, kuberow, day)
					}
					for _, d := range differences {
						t.Error(d)
					}
				})
			}
		})
	}
}

func everyFourth(files []string) (sample []string) {
	for four := range slices.Chunk(files, 4) {
		sample = append(sample, four[0])
	}
	return sample
}

// timingDependent names the commands that have more than one correct result. No other command is retried.
var timingDependent = []string{
	// The scheduler dates events in microseconds and the kubelet in seconds, so a new second reorders them.
	"kubectl events --for=pod/seen\n",
	"kubectl describe pod",
}

func onlyTimingDiffers(differences []string) bool {
	for _, d := range differences {
		named := func(command string) bool { return strings.HasPrefix(d, "$ "+command) }
		if !slices.ContainsFunc(timingDependent, named) {
			return false
		}
	}
	return len(differences) > 0
}

// oneIn leaves out all but each nth of many tests where nobody wants to wait: make test-all runs the rest.
func oneIn(t *testing.T, i, nth int) {
	if testing.Short() && i%nth != 0 {
		t.Skip("make test-all runs this")
	}
}

var minorVersion = regexp.MustCompile(`GitVersion:"v(1\.\d+)|Client Version: v(1\.\d+)`)

func kubectlVersion(t *testing.T, kubectl string) string {
	out, err := exec.Command(kubectl, "version", "--client").Output()
	m := minorVersion.FindStringSubmatch(string(out))
	if err != nil || m == nil {
		t.Fatalf("%s version: %v\n%s", kubectl, err, out)
	}
	return m[1] + m[2]
}

// runTranscript replays one file on a new server and gives what differs, or records it.
func runTranscript(t *testing.T, file, kubectl, version, kuberow string, day string) (differences []string) {
	archive, err := txtar.ParseFile(file)
	if err != nil {
		t.Fatal(err)
	}
	transcript, err := parseTranscript(string(archive.Comment))
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	config, namespace := serverFor(t, kuberow, day)
	session, err := openSession(t.TempDir(), kubectl, namespace, config, archive.Files)
	if err != nil {
		t.Fatal(err)
	}
	defer session.proxy.Close()
	for _, command := range prepare(namespace) {
		if _, err := session.run(t.Context(), &transcriptStep{Command: command, Until: true}); err != nil {
			t.Fatal(err)
		}
	}
	for _, step := range transcript.Steps {
		got, err := session.run(t.Context(), step)
		if err != nil {
			t.Fatal(err)
		}
		if step.Until {
			continue
		}
		if *update {
			transcript.Set(step, version, got)
			continue
		}
		want := step.Recordings[version]
		if want == nil {
			differences = append(differences, fmt.Sprintf("$ %s\nnot recorded with kubectl %s: run with -update", step.Command, version))
		} else if !want.Agrees(got) {
			differences = append(differences, fmt.Sprintf("$ %s\n%s", step.Command, difference(want, got)))
		}
	}
	if *update {
		archive.Comment = []byte(transcript.String())
		if err := os.WriteFile(file, txtar.Format(archive), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return differences
}

// difference shows two recordings as Agrees compares them, - wanted, + got.
func difference(want, got *commandResult) string {
	var w, g strings.Builder
	for r, b := range map[*commandResult]*strings.Builder{want: &w, got: &g} {
		r.Sorted(b)
	}
	return cmp.Diff(strings.Split(w.String(), "\n"), strings.Split(g.String(), "\n"))
}

// serverFor starts a kuberow that ends with the test, or takes the one of -against
// with a namespace of the test's own.
func serverFor(t *testing.T, kuberow string, day string) (*clientcmdapi.Config, string) {
	kubeconfig, namespace := *against, "default"
	if kubeconfig == "" {
		dir := filepath.Join(t.TempDir(), "data")
		// upstream's control plane has no default StorageClass
		startServer(t, kuberow, append(strings.Fields(day), "--data-dir", dir, "--container-runtime", "simulated", "--pod-simulation=ready", "--nodes", "4", "--zones", "", "--controllers", "*,-host-ports,-ingress,-service-lb,-resource-metrics,-volume-provisioner")...)
		kubeconfig = filepath.Join(dir, "kubeconfig")
	} else {
		namespace = "golden-" + strings.ReplaceAll(strings.ToLower(filepath.Base(t.Name())), "_", "-")
	}
	return only(t, kubeconfig, namespace), namespace
}

// only reads of a kubeconfig what it says of one server and user, under names that do not depend on who wrote it.
func only(t *testing.T, kubeconfig, namespace string) *clientcmdapi.Config {
	config, err := clientcmd.LoadFromFile(kubeconfig)
	if err != nil {
		t.Fatal(err)
	}
	current := config.Contexts[config.CurrentContext]
	one := clientcmdapi.NewConfig()
	one.Clusters["golden"], one.AuthInfos["golden"] = config.Clusters[current.Cluster], config.AuthInfos[current.AuthInfo]
	one.Contexts["golden"], one.CurrentContext = &clientcmdapi.Context{Cluster: "golden", AuthInfo: "golden", Namespace: namespace}, "golden"
	return one
}

// prepare lists the commands that make a session's surroundings certain.
func prepare(namespace string) []string {
	commands := []string{"kubectl get serviceaccount default"}
	if *against == "" {
		return append(commands, `test "$(kubectl get nodes --no-headers | grep -c ' Ready')" = 4`, `rm -rf .kube`)
	}
	return append([]string{
		fmt.Sprintf("kubectl delete namespace %s --ignore-not-found && kubectl create namespace %s", namespace, namespace),
	}, append(commands, "rm -rf .kube")...)
}

// startServer runs kuberow serve and returns when it says that it is ready.
func startServer(t *testing.T, kuberow string, flags ...string) {
	t.Helper()
	cmd := exec.Command(kuberow, append([]string{"serve", "--secure-port", "0"}, flags...)...)
	e2e.Serve(t, cmd)
}
