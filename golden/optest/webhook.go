package optest

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	certutil "k8s.io/client-go/util/cert"

	"kuberow/internal/base/freeport"
	"kuberow/internal/base/podns"
)

// The webhooks of --setup name a Service that leads nowhere, so they are redirected to a loopback port, as in envtest.
// Those of --deploy stay as they are: their Service leads to the operator's pod, and dialPod from there to its process.

// webhookClients returns the clientConfigs that name a Service, in a webhook configuration or a CRD.
func webhookClients(object map[string]any) (configs []map[string]any) {
	hooks, _ := object["webhooks"].([]any)
	conversion, _, _ := unstructured.NestedFieldNoCopy(object, "spec", "conversion", "webhook")
	for _, hook := range append([]any{conversion}, hooks...) {
		fields, _ := hook.(map[string]any)
		if config, _ := fields["clientConfig"].(map[string]any); config["service"] != nil {
			configs = append(configs, config)
		}
	}
	return configs
}

// serviceClients adds the spec of a deployed APIService, which has the same fields.
func (m manifest) serviceClients() []map[string]any {
	spec, _ := m.Object["spec"].(map[string]any)
	if m.deployed && m.GetKind() == "APIService" && spec["service"] != nil {
		return []map[string]any{spec}
	}
	return webhookClients(m.Object)
}

func (m manifest) callsService() bool { return len(m.serviceClients()) > 0 }

func (rel *release) redirected() []manifest {
	return slices.DeleteFunc(slices.Clone(rel.webhooks), func(m manifest) bool { return m.deployed })
}

// deployedWebhooks omits the CRDs, which are applied first.
func (rel *release) deployedWebhooks() []manifest {
	return slices.DeleteFunc(slices.Clone(rel.webhooks), func(m manifest) bool { return !m.deployed || m.isCRD() })
}

func (t *template) issueCertificate() (err error) {
	if len(t.redirected()) > 0 {
		t.cert, t.key, err = certutil.GenerateSelfSignedCertKey("127.0.0.1", nil, []string{"localhost"})
	}
	return err
}

// redirectWebhooks registers the webhooks of the current release, and tells the operator where to serve them.
func (r *run) redirectWebhooks(ctx context.Context) error {
	r.webhookPorts = nil
	if r.current.deployment != nil {
		r.webhookPorts = slices.Clone(r.current.deployment.webhookPorts)
	}
	if len(r.current.redirected()) == 0 {
		return nil
	}
	port, address, err := r.webhookEndpoint(ctx)
	if err != nil {
		return err
	}
	r.webhookPorts = append(r.webhookPorts, port)
	dir := filepath.Join(r.tmp(), "k8s-webhook-server", "serving-certs") // controller-runtime's default
	r.env = append(r.env, fmt.Sprint("KUBEROW_WEBHOOK_PORT=", port), "KUBEROW_WEBHOOK_CERT_DIR="+dir)
	err = errors.Join(os.MkdirAll(dir, 0o700),
		os.WriteFile(filepath.Join(dir, "tls.crt"), r.current.cert, 0o600),
		os.WriteFile(filepath.Join(dir, "tls.key"), r.current.key, 0o600))
	if err != nil {
		return err
	}
	for _, m := range r.current.redirected() {
		m.Unstructured = m.DeepCopy()
		for _, config := range webhookClients(m.Object) {
			path, _, _ := unstructured.NestedString(config, "service", "path")
			delete(config, "service")
			config["url"] = "https://" + address + path
			config["caBundle"] = base64.StdEncoding.EncodeToString(r.current.cert)
		}
		if err := m.apply(ctx, r.client); err != nil {
			return m.failed(err)
		}
	}
	return nil
}

// webhookEndpoint returns the operator's port, and an address of the host that leads there until ctx is done.
func (r *run) webhookEndpoint(ctx context.Context) (port int, address string, err error) {
	listener, err := freeport.ForClients.Listen(ctx, "127.0.0.1:0")
	if err != nil {
		return 0, "", err
	}
	port = cmp.Or(r.WebhookPort, listener.Addr().(*net.TCPAddr).Port)
	if r.placement != inPod {
		_, err := freeport.HandOver(ctx, listener)
		return port, fmt.Sprint("127.0.0.1:", port), err
	}
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	go podns.Forward(listener, func() (net.Conn, error) { return r.dialOperator(port) })
	return port, listener.Addr().String(), nil
}

// dialPod is the run's server.PodDialer. One process stands for all pods of the operator's workload.
func (r *run) dialPod(pod *corev1.Pod, port int32) (conn net.Conn, standsIn bool, err error) {
	standsIn = r.deployment.selects(pod) || r.test.deployment.selects(pod) // they differ in an upgrade
	if standsIn {
		conn, err = r.dialOperator(int(port))
	}
	return conn, standsIn, err
}

func (r *run) dialOperator(port int) (net.Conn, error) {
	r.mu.Lock()
	operator := r.operator
	r.mu.Unlock()
	switch {
	case operator == nil:
		return nil, errors.New("the operator has not started")
	case operator.pod != nil:
		return operator.pod.Dial(port)
	}
	return net.DialTimeout("tcp", fmt.Sprint("127.0.0.1:", port), 10*time.Second)
}

// servesWebhooks reports whether the operator listens, or has no need to.
func (r *run) servesWebhooks() bool { return r.silentPort() == 0 }

// silentPort returns a port of the webhooks on which the operator does not listen, or 0.
func (r *run) silentPort() int {
	for _, port := range r.webhookPorts {
		conn, err := r.dialOperator(port)
		if err != nil {
			return port
		}
		_ = conn.Close()
	}
	return 0
}

// isWebhook reports whether an object of a state calls the operator. Its CA differs between tests.
func (t *template) isWebhook(name string) bool {
	return slices.ContainsFunc(t.webhooks, func(m manifest) bool { return name == m.resource.Resource+"/"+m.GetName() })
}
