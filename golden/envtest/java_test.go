package envtest

import (
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"log"
	"math/big"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/internal/base/freeport"
)

// TestMain lets the links to the test binary be the programs that they are named after.
func TestMain(m *testing.M) {
	commands := map[string]func([]string) *cobra.Command{"etcd": Etcd, "kube-apiserver": APIServer}
	if command := commands[filepath.Base(os.Args[0])]; command != nil {
		if err := command(os.Args[1:]).Execute(); err != nil {
			log.Fatal(err)
		}
		return
	}
	m.Run()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// The test runs a second time as the suite.
func TestCheckJavaSuite(t *testing.T) {
	if os.Getenv(reportsVariable) != "" {
		runKubeAPITest(t)
		return
	}
	var output strings.Builder
	suite := exec.Command(os.Args[0], "-test.run=^TestCheckJavaSuite$")
	suite.Stdout = &output
	suite.Stderr = &output
	report, err := CheckSuite(t.Context(), 32, suite)
	must(t, err)
	if report.Failure != nil || strings.Contains(output.String(), "unsupported argument") {
		t.Fatalf("%v:\n%s", report.Failure, &output)
	}
	const want = "[list servicecidrs: this resource of networking.k8s.io/v1 needs 1.33]"
	if report.Servers != 1 || fmt.Sprint(report.Findings) != want {
		t.Errorf("got %+v", report)
	}
}

// runKubeAPITest finds, starts, awaits and kills the programs as fabric8's kube-api-test does.
func runKubeAPITest(t *testing.T) {
	dir := os.Getenv("KUBE_API_TEST_DIR")
	found, err := filepath.Glob(filepath.Join(dir, "k8s", "*-"+runtime.GOOS+"-"+runtime.GOARCH))
	if err != nil || len(found) != 1 || !regexp.MustCompile(`^[0-9.]+-`).MatchString(filepath.Base(found[0])) {
		t.Fatalf("got the versions %q, %v", found, err)
	}
	start := func(name string, args ...string) {
		cmd := exec.Command(filepath.Join(found[0], name), args...)
		cmd.Stderr = os.Stderr
		must(t, cmd.Start())
		t.Cleanup(func() {
			_ = cmd.Process.Kill()
			_ = cmd.Wait()
		})
	}
	serving := selfSigned(t, filepath.Join(dir, "apiserver"), pkix.Name{CommonName: "example.org"})
	admin := pkix.Name{CommonName: "kubeapitest", Organization: []string{"system:masters"}}
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AddCert(serving.Leaf)
	config.Certificates = []tls.Certificate{selfSigned(t, filepath.Join(dir, "client"), admin)}
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: config}}

	etcdPort := freePort(t)
	etcd := "http://0.0.0.0:" + etcdPort
	const peer = "http://localhost:2380"
	start("etcd", "-data-dir", t.TempDir(), "-wal-dir", t.TempDir(),
		"--listen-client-urls", etcd, "--advertise-client-urls", etcd,
		"--initial-cluster", "default="+peer, "--initial-advertise-peer-urls", peer, "--listen-peer-urls", peer)
	awaitOK(t, client, "http://127.0.0.1:"+etcdPort+"/health")

	port := freePort(t)
	key := filepath.Join(dir, "apiserver.key")
	start("kube-apiserver", "--cert-dir", dir, "--secure-port", port, "--etcd-servers", etcd,
		"--authorization-mode", "RBAC", "--service-account-issuer", "https://localhost",
		"--service-account-signing-key-file", key, "--service-account-signing-key-file", key,
		"--service-account-key-file", key, "--service-account-issuer", filepath.Join(dir, "apiserver.crt"),
		"--disable-admission-plugins", "ServiceAccount", "--client-ca-file", filepath.Join(dir, "client.crt"),
		"--service-cluster-ip-range", "10.0.0.0/24", "--allow-privileged")
	for _, path := range []string{"/readyz", "/api/v1/namespaces/default", "/apis/networking.k8s.io/v1/servicecidrs"} {
		awaitOK(t, client, "https://127.0.0.1:"+port+path)
	}
}

// selfSigned writes NAME.crt and NAME.key. As in kube-api-test, the certificate is not a CA's, and has no key usage.
func selfSigned(t *testing.T, name string, subject pkix.Name) tls.Certificate {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	must(t, err)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: subject, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotBefore: time.Now(), NotAfter: time.Now().Add(time.Hour),
	}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	must(t, err)
	must(t, os.WriteFile(name+".crt", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}), 0o600))
	keyBlock := &pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)}
	must(t, os.WriteFile(name+".key", pem.EncodeToMemory(keyBlock), 0o600))
	pair, err := tls.LoadX509KeyPair(name+".crt", name+".key")
	must(t, err)
	return pair
}

func freePort(t *testing.T) string {
	port, err := freeport.Reserve(t.Context())
	must(t, err)
	return strconv.Itoa(port)
}

func awaitOK(t *testing.T, client *http.Client, url string) {
	var last any
	err := wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, 2*time.Minute, true,
		func(context.Context) (bool, error) {
			response, err := client.Get(url)
			if err != nil {
				last = err
				return false, nil //nolint:nilerr // the server may not be listening yet
			}
			last = response.Status
			return response.StatusCode == http.StatusOK, response.Body.Close()
		})
	if err != nil {
		t.Fatalf("%s: %v", url, last)
	}
}

func TestOnlyPlainWildcardsBecomeLoopback(t *testing.T) {
	got := onLoopback([]string{"http://0.0.0.0:1", "http://[::]:2", "https://0.0.0.0:3", "http://localhost:4", ":"})
	want := []string{"http://127.0.0.1:1", "http://127.0.0.1:2", "https://0.0.0.0:3", "http://localhost:4", ":"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestFirstIssuerSignsTokens(t *testing.T) {
	flags := APIServer(nil).Flags()
	must(t, flags.Parse([]string{"--service-account-issuer=first", "--service-account-issuer=second"}))
	if got := flags.Lookup("service-account-issuer").Value.String(); got != "first" {
		t.Errorf("got %q", got)
	}
}
