package server

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"k8s.io/cri-streaming/pkg/streaming/portforward"
	"k8s.io/cri-streaming/pkg/streaming/remotecommand"
	utilexec "k8s.io/utils/exec"
)

const mockSummary = `{"node": {"cpu": {"usageNanoCores": 900000000}, "memory": {"workingSetBytes": 1073741824}},
	"pods": [{"podRef": {"namespace": "default", "name": "web"}, "containers": [
		{"name": "c", "cpu": {"usageNanoCores": 250000000}, "memory": {"workingSetBytes": 2097152}}]}]}`

// mockKubelet has the routes and protocols of a kubelet. Its pods listen on port 80.
type mockKubelet struct {
	https string // the loopback address that serves their port 443
}

func startKubelet(t *testing.T, c *Cluster) int { return mockKubelet{}.start(t, c) }

// start returns the port of a mock that accepts only the API server's client certificate.
func (k mockKubelet) start(t *testing.T, c *Cluster) int {
	protocols := []string{"v4.channel.k8s.io"}
	mux := http.NewServeMux()
	mux.HandleFunc("/{verb}/default/web/c", func(w http.ResponseWriter, r *http.Request) {
		options, err := remotecommand.NewOptions(r)
		switch verb := r.PathValue("verb"); {
		case verb == "containerLogs" && r.FormValue("previous") != "":
			http.Error(w, "no previous container", http.StatusBadRequest)
		case verb == "containerLogs" && r.FormValue("timestamps") != "":
			http.Redirect(w, r, "/whoami", http.StatusFound)
		case verb == "containerLogs":
			_, _ = fmt.Fprint(w, "log ", r.URL.RawQuery)
		case err != nil:
			http.Error(w, err.Error(), http.StatusBadRequest)
		case verb == "exec":
			remotecommand.ServeExec(w, r, k, "", "", "", r.Form["command"], options, time.Hour, time.Minute, protocols)
		case verb == "attach":
			remotecommand.ServeAttach(w, r, k, "", "", "", options, time.Hour, time.Minute, protocols)
		}
	})
	mux.HandleFunc("/portForward/default/web", func(w http.ResponseWriter, r *http.Request) {
		portforward.ServePortForward(w, r, k, "", "", nil, time.Hour, time.Minute, portforward.SupportedProtocols)
	})
	mux.HandleFunc("/stats/summary", func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(w, mockSummary) })
	mux.HandleFunc("/whoami", func(w http.ResponseWriter, r *http.Request) {
		_, _ = fmt.Fprintf(w, "%s %q", r.TLS.PeerCertificates[0].Subject, r.Header.Get("Authorization"))
	})
	server := httptest.NewUnstartedServer(mux)
	server.TLS = &tls.Config{ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: c.api.keys.pki.ClientCAs()}
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	return server.Listener.Addr().(*net.TCPAddr).Port
}

func (mockKubelet) ExecInContainer(
	_ context.Context, _, _, _ string, command []string, in io.Reader, out, _ io.WriteCloser, _ bool,
	_ <-chan remotecommand.TerminalSize, _ time.Duration,
) error {
	input, err := io.ReadAll(in)
	if err == nil {
		_, _ = fmt.Fprintf(out, "%s < %s", strings.Join(command, " "), input)
		err = utilexec.CodeExitError{Err: errors.New("exit"), Code: 7}
	}
	return err
}

func (k mockKubelet) AttachContainer(
	_ context.Context, _, _, _ string, in io.Reader, out, _ io.WriteCloser, _ bool, _ <-chan remotecommand.TerminalSize,
) error {
	_, err := io.Copy(out, in)
	return err
}

func (k mockKubelet) PortForward(_ context.Context, _, _ string, port int32, stream io.ReadWriteCloser) error {
	if port == 443 {
		conn, err := net.Dial("tcp", k.https)
		if err != nil {
			return err
		}
		go func() {
			_, _ = io.Copy(conn, stream)
			_ = conn.Close()
		}()
		_, err = io.Copy(stream, conn)
		return err
	}
	if port != 80 {
		return errors.New("connection refused")
	}
	if _, err := stream.Read(make([]byte, 4096)); err != nil {
		return err
	}
	_, err := io.WriteString(stream, "HTTP/1.0 200 OK\r\n\r\nfrom the pod")
	return err
}
