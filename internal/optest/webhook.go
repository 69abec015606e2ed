package optest

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	certutil "k8s.io/client-go/util/cert"

	"kuberow/internal/server"
)

// The operator runs on the host, so webhooks that name a Service are redirected to a loopback port, as envtest does.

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

func (t *template) issueCertificate() (err error) {
	if len(t.webhooks) > 0 {
		t.cert, t.key, err = certutil.GenerateSelfSignedCertKey("127.0.0.1", nil, []string{"localhost"})
	}
	return err
}

// redirectWebhooks registers the webhooks, and tells the operator where to serve them.
func (r *run) redirectWebhooks(ctx context.Context, tmp string) error {
	if len(r.webhooks) == 0 {
		return nil
	}
	port := r.WebhookPort
	if port == 0 {
		listener, err := server.Listen(ctx, "127.0.0.1:0")
		if err != nil {
			return err
		}
		port = listener.Addr().(*net.TCPAddr).Port
		_ = listener.Close()
	}
	r.webhookAddress = fmt.Sprint("127.0.0.1:", port)
	dir := filepath.Join(tmp, "k8s-webhook-server", "serving-certs") // controller-runtime's default
	r.env = append(r.env, fmt.Sprint("KUBEROW_WEBHOOK_PORT=", port), "KUBEROW_WEBHOOK_CERT_DIR="+dir)
	err := errors.Join(os.MkdirAll(dir, 0o700),
		os.WriteFile(filepath.Join(dir, "tls.crt"), r.cert, 0o600),
		os.WriteFile(filepath.Join(dir, "tls.key"), r.key, 0o600))
	if err != nil {
		return err
	}
	for _, m := range r.webhooks {
		m.Unstructured = m.DeepCopy()
		for _, config := range webhookClients(m.Object) {
			path, _, _ := unstructured.NestedString(config, "service", "path")
			delete(config, "service")
			config["url"] = "https://" + r.webhookAddress + path
			config["caBundle"] = base64.StdEncoding.EncodeToString(r.cert)
		}
		if err := m.apply(ctx, r.client); err != nil {
			return fmt.Errorf("apply %s %s from %s: %w", m.GetKind(), m.GetName(), m.source, err)
		}
	}
	return nil
}

// servesWebhooks reports whether the operator listens, or has no need to.
func (r *run) servesWebhooks() bool {
	if r.webhookAddress == "" {
		return true
	}
	conn, err := net.DialTimeout("tcp", r.webhookAddress, pause)
	return err == nil && conn.Close() == nil
}

// isWebhook reports whether an object of a state is one that redirectWebhooks wrote.
func (t *template) isWebhook(name string) bool {
	return slices.ContainsFunc(t.webhooks, func(m manifest) bool { return name == m.resource.Resource+"/"+m.GetName() })
}
