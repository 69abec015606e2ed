package server

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/api/auth"
	"kuberow/sqlstore"
)

func testConfig(dir string) Config {
	config := DefaultConfig()
	config.DataDir = dir
	config.SecurePort = 0
	config.ContainerRuntime = "simulated"
	config.UnsafeNoFsync = true
	config.Controllers = []string{"-*"}
	config.Logger = slog.New(slog.DiscardHandler)
	return config
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func mustStart(t *testing.T, config Config) *Cluster {
	t.Helper()
	c, err := Start(t.Context(), config)
	must(t, err)
	t.Cleanup(func() { must(t, c.Stop()) })
	return c
}

func clientOf(t *testing.T, c *Cluster) *kubernetes.Clientset {
	t.Helper()
	config, err := clientcmd.BuildConfigFromFlags("", c.Kubeconfig())
	must(t, err)
	config.QPS = -1
	return kubernetes.NewForConfigOrDie(config)
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(path), 0o700))
	must(t, os.WriteFile(path, []byte(text), 0o600))
}

// wantRejected checks that start fails with the given text and leaves everything in the working directory unchanged.
func wantRejected(t *testing.T, want string, start func() error) {
	t.Helper()
	files := func() map[string]string {
		sums := map[string]string{}
		must(t, filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
			var data []byte
			if err == nil && !entry.IsDir() {
				data, err = os.ReadFile(path)
			}
			sums[path] = fmt.Sprintf("%x", sha256.Sum256(data))
			return err
		}))
		return sums
	}
	before := files()
	if err := start(); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want an error containing %q", err, want)
	}
	if diff := cmp.Diff(before, files()); diff != "" {
		t.Errorf("%s: files changed:\n%s", want, diff)
	}
}

func serveWith(t *testing.T, dir, flags string) func() error {
	return func() error {
		config := testConfig(dir)
		f := pflag.NewFlagSet("serve", pflag.ContinueOnError)
		config.AddFlags(f)
		must(t, f.Parse(strings.Fields(flags)))
		c, err := Start(t.Context(), config)
		if err != nil {
			return err
		}
		return c.Stop()
	}
}

const auditPolicy = "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: Metadata\n"

func TestRejectedStartChangesNothing(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("DOCKER_HOST", "unix://"+filepath.Join(t.TempDir(), "none"))
	busy := httptest.NewServer(http.NotFoundHandler())
	defer busy.Close()
	address := busy.Listener.Addr().String()
	_, port, _ := net.SplitHostPort(address)
	writeFile(t, "policy", auditPolicy)
	must(t, mustStart(t, testConfig("existing")).Stop())
	clock := func(years int) string {
		return " --clock=" + time.Now().AddDate(years, 0, 0).Format(time.RFC3339) + " "
	}
	// If accepted, these would create a file, move the clock and renew the certificates.
	valid := "--audit-log-path=audit --audit-policy-file=policy" + clock(2)
	for _, dir := range []string{"new/data", "existing"} {
		for _, flags := range []string{
			"--secure-port=" + port, "--insecure-port=" + port,
			"--listen-client-urls=http://" + address, "--listen-peer-urls=https://" + address,
			"--controllers=none", "--controllers=service-proxy", "--authorization-mode=none",
			"--enable-admission-plugins=none", "--container-runtime=docker", "--lab", "--oidc-issuer-url=none",
			"--token-auth-file=none", "--client-ca-file=none", "--service-account-key-file=none",
			"--proxy-client-cert-file=none", "--audit-policy-file=none", "--audit-log-path=none/audit",
			"--encryption-provider-config=none", "--encryption-provider-config=policy",
			"--encryption-provider-config-automatic-reload",
			"--audit-log-path=policy", "--audit-log-path=" + dir + "/cluster.db",
			"--service-cluster-ip-range=fd00::/108", "--service-cluster-ip-range=10.96.0.1/32",
			"--clock=2001-01-01T00:00:00Z", "--clock=9000-01-01T00:00:00Z",
		} {
			name, _, _ := strings.Cut(flags, "=")
			wantRejected(t, name, serveWith(t, dir, valid+flags))
		}
		join := "--listen-peer-urls=https://127.0.0.1:0 --join=https://a:b@" + address
		wantRejected(t, "join cluster", serveWith(t, dir, valid+join))
		wantRejected(t, "--listen-client-urls", func() error {
			var config EtcdConfig
			config.AddFlags(pflag.NewFlagSet("etcd", pflag.ContinueOnError))
			config.DataDir = dir
			config.ListenClientURLs = []string{busy.URL}
			return RunEtcd(t.Context(), config, func([]string) { t.Fatal("etcd started") })
		})
	}
	wantRejected(t, "CA certificate expires", serveWith(t, "existing", clock(36)))
	wantRejected(t, "--deterministic", serveWith(t, "existing", "--deterministic=7"))
	must(t, serveWith(t, "existing", valid)())
	wantRejected(t, "--clock", serveWith(t, "existing", clock(1)))
}

func TestSecondServerReportsLockBeforePort(t *testing.T) {
	c := mustStart(t, testConfig(t.TempDir()))
	err := serveWith(t, c.DataDir(), fmt.Sprint("--secure-port=", c.api.port))()
	if sqlstore.CodeOf(err) != sqlstore.CodeLocked {
		t.Errorf("got %v, want a lock error", err)
	}
}

func TestStartKeepsUserFiles(t *testing.T) {
	const text = "apiVersion: v1\nkind: Config\nclusters: [{name: production}]\n"
	for _, name := range []string{"kubeconfig", "pki/ca.crt", "pki/ca.key", "pki/admin.crt", "pki/sa.pub"} {
		t.Chdir(t.TempDir())
		writeFile(t, name, text)
		wantRejected(t, filepath.Base(name), serveWith(t, ".", ""))
	}
}

func TestRestartKeepsServiceRange(t *testing.T) {
	config := testConfig(t.TempDir())
	must(t, mustStart(t, config).Stop())
	config.ServiceClusterIPRange = "10.100.0.0/16"
	c := mustStart(t, config)
	service, err := clientOf(t, c).CoreV1().Services("default").Create(t.Context(), &corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Name: "new"}, Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 80}}},
	}, metav1.CreateOptions{})
	must(t, err)
	if !strings.HasPrefix(service.Spec.ClusterIP, "10.96.") {
		t.Errorf("ClusterIP %s is outside the stored range", service.Spec.ClusterIP)
	}
	cert, err := c.api.keys.pki.GetCertificate(nil)
	must(t, err)
	must(t, cert.Leaf.VerifyHostname("10.96.0.1"))
}

func TestFlagFilesMayBeUTF16(t *testing.T) {
	t.Chdir(t.TempDir())
	pki, err := auth.PreparePKI(auth.PKIOptions{Dir: "unused"})
	must(t, err)
	files := map[string]string{"policy": auditPolicy, "cert": string(pki.CA.CertPEM), "key": string(pki.CA.KeyPEM)}
	for name, text := range files {
		text = strings.ReplaceAll(text, "\n", "\r\n")
		writeFile(t, name, "\xff\xfe"+strings.Join(strings.Split(text, ""), "\x00")+"\x00")
	}
	must(t, serveWith(t, "data", `--audit-log-path=data/audit --audit-policy-file=policy --client-ca-file=cert
		--tls-cert-file=cert --tls-private-key-file=key --service-account-signing-key-file=key
		--service-account-key-file=cert --requestheader-client-ca-file=cert`)())
}

func TestReadyLineQuotesPaths(t *testing.T) {
	c := mustStart(t, testConfig(filepath.Join(t.TempDir(), "my cluster")))
	if want := `sqlite3 "` + c.config.Database() + `";`; !strings.Contains(c.Ready(), want) {
		t.Errorf("%s does not contain %s", c.Ready(), want)
	}
	if !strings.HasSuffix(c.Ready(), "SELECT * FROM start_here") {
		t.Errorf("%s does not point to start_here", c.Ready())
	}
}

func TestFlagUsagesListsEveryFlagOnce(t *testing.T) {
	f := pflag.NewFlagSet("serve", pflag.ContinueOnError)
	new(Config).AddFlags(f)
	f.Bool("ungrouped", false, "")
	usages := FlagUsages(f)
	f.VisitAll(func(flag *pflag.Flag) {
		if n := strings.Count(strings.ReplaceAll(usages, "[=", " "), "\n      --"+flag.Name+" "); n != 1 {
			t.Errorf("--%s is listed %d times", flag.Name, n)
		}
	})
}

// A start must not write process-wide state that another cluster reads. The race detector checks this.
func TestClustersStartWhileOthersStop(t *testing.T) {
	request := func(c *Cluster) {
		_, err := clientOf(t, c).ServerVersion() // the first request starts the flow control controller, which logs
		must(t, err)
	}
	running := mustStart(t, testConfig(t.TempDir()))
	request(running)

	var all sync.WaitGroup
	var started [2]*Cluster
	var errs [3]error
	all.Go(func() { errs[2] = running.Stop() })
	for i := range started {
		config := testConfig(t.TempDir())
		all.Go(func() { started[i], errs[i] = Start(t.Context(), config) })
	}
	all.Wait()
	must(t, errors.Join(errs[:]...))
	for _, c := range started {
		request(c)
		must(t, c.Stop())
	}
}

func TestRaftFaultsIsAnAliasOfLab(t *testing.T) {
	t.Chdir(t.TempDir())
	wantRejected(t, "requires a multi-member cluster", serveWith(t, "data", "--raft-faults"))
}
