package envtest

import (
	"net"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"kuberow/server"
)

// addJavaLayout makes dir a KUBE_API_TEST_DIR for fabric8's kube-api-test, which looks for the programs in
// k8s/VERSION-OS-ARCH and accepts only numbers as a version.
//
// It replaces nothing. Errors are ignored, because Go suites must still run from a read-only cache or without
// symbolic links; in its offline mode, the Java library then reports that the programs are missing.
func addJavaLayout(dir string) {
	version, _, _ := strings.Cut(strings.TrimPrefix(server.Version, "v"), "+")
	_ = os.Mkdir(filepath.Join(dir, "k8s"), 0o755)
	_ = os.Symlink("..", filepath.Join(dir, "k8s", version+"-"+runtime.GOOS+"-"+runtime.GOARCH))
}

// onLoopback replaces the wildcard address in http URLs. kube-api-test uses it both to listen and to connect, but
// only from this machine, and plain HTTP would let the whole network write to the store.
func onLoopback(urls []string) (local []string) {
	for _, text := range urls {
		u, err := url.Parse(text)
		if err == nil && u.Scheme == "http" && net.ParseIP(u.Hostname()).IsUnspecified() {
			u.Host = net.JoinHostPort("127.0.0.1", u.Port())
			text = u.String()
		}
		local = append(local, text)
	}
	return local
}
