package optest

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/base/podns"
)

// deployManifests reads documents as --deploy does.
func deployManifests(t *testing.T, choice string, documents ...string) (*template, []manifest, error) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "all.yaml")
	if err := os.WriteFile(file, []byte("---\n"+strings.Join(documents, "\n---\n")), 0o600); err != nil {
		t.Fatal(err)
	}
	template := &template{namespace: "default"}
	objects, err := template.readDeployment([]string{file}, choice, nil)
	return template, objects, err
}

func workloadWith(name, containers string) string {
	return fmt.Sprintf(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: %s},
		spec: {template: {metadata: {labels: {app: %[1]s}}, spec: {containers: [%s]}}}}`, name, containers)
}

func TestChooseContainer(t *testing.T) {
	op := workloadWith("op", "{name: proxy}, {name: manager}")
	hook := workloadWith("hook", "{name: proxy}, {name: server}")
	for _, c := range []struct {
		choice    string
		workloads []string
		want      string
	}{
		{"", []string{op}, "op/manager"},
		{"", []string{hook}, "--deploy: pass --container with the one that is the operator: hook/proxy, hook/server"},
		{"", []string{op, hook}, "--deploy: pass --container"},
		{"op", []string{op, hook}, "op/manager"},
		{"server", []string{op, hook}, "hook/server"},
		{"proxy", []string{op, hook}, "--deploy: pass --container with the one that is the operator: op/proxy, hook/"},
		{"op/proxy", []string{op, hook}, "op/proxy"},
		{"web", []string{op}, "--deploy: --container=web matches none of these: op/proxy, op/manager"},
	} {
		template, _, err := deployManifests(t, c.choice, c.workloads...)
		got := fmt.Sprint(err)
		if err == nil {
			got = template.deployment.String()
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("--container=%s: got %q, want %q", c.choice, got, c.want)
		}
	}
}

func TestWebhooksFollowTheirService(t *testing.T) {
	op := workloadWith("op", `{name: proxy, ports: [{name: metrics, containerPort: 8443}]},
		{name: manager, ports: [{name: hooks, containerPort: 9443}]}`)
	const hook = `{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration,
		metadata: {name: v}, webhooks: [{name: v.example.com, clientConfig: {service: {namespace: default, name: s}}}]}`
	for spec, want := range map[string][]int{
		"{selector: {app: op}, ports: [{port: 80}, {port: 443, targetPort: hooks}]}": {9443},
		"{selector: {app: op}, ports: [{port: 443, targetPort: 10250}]}":             {10250},
		"{selector: {app: op}, ports: [{port: 443}]}":                                {443},
		"{selector: {app: op}, ports: [{port: 443, targetPort: 8443}]}":              nil,
		"{selector: {app: op}, ports: [{port: 443, targetPort: unknown}]}":           nil,
		"{selector: {app: op}, ports: [{port: 80}]}":                                 nil,
		"{selector: {app: other}, ports: [{port: 443}]}":                             nil,
	} {
		service := "{apiVersion: v1, kind: Service, metadata: {name: s}, spec: " + spec + "}"
		template, objects, err := deployManifests(t, "", op, service, hook)
		if err != nil {
			t.Fatal(err)
		}
		kept := slices.ContainsFunc(objects, manifest.callsService)
		noted := strings.Contains(strings.Join(template.notes, "\n"), "v.example.com is left out")
		if got := template.deployment.webhookPorts; !slices.Equal(got, want) || kept != (want != nil) || noted == kept {
			t.Errorf("%s: got ports %v, kept %t and notes %q; want %v", spec, got, kept, template.notes, want)
		}
	}
}

func TestInjectedCATrustsTheCertificate(t *testing.T) {
	const crd = `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition,
		metadata: {name: c, annotations: {cert-manager.io/%s}},
		spec: {conversion: {webhook: {clientConfig: {service: {namespace: default, name: s}}}}}}`
	const certificate = `{apiVersion: cert-manager.io/v1, kind: Certificate, metadata: {name: serving},
		spec: {secretName: tls, dnsNames: [s.default.svc], privateKey: {%s}}}`
	for _, c := range []struct{ annotation, key, header string }{
		{"inject-ca-from: default/serving", "", "RSA PRIVATE KEY"},
		{"inject-ca-from-secret: default/tls", "algorithm: ECDSA", "EC PRIVATE KEY"},
		{"inject-ca-from: default/serving", "algorithm: ECDSA, encoding: PKCS8", "BEGIN PRIVATE KEY"},
		{"inject-ca-from: default/serving", "algorithm: Ed25519", "BEGIN PRIVATE KEY"},
	} {
		_, objects, err := deployManifests(t, "",
			workloadWith("op", "{name: op}"), fmt.Sprintf(crd, c.annotation), fmt.Sprintf(certificate, c.key))
		if err != nil || len(objects) != 3 {
			t.Fatalf("got %v, %v", objects, err)
		}
		var secret corev1.Secret
		if err := objects[2].decode(&secret); err != nil {
			t.Fatal(err)
		}
		pair, err := tls.X509KeyPair(secret.Data["tls.crt"], secret.Data["tls.key"])
		if err != nil || !strings.Contains(string(secret.Data["tls.key"]), c.header) {
			t.Fatalf("%s: got %.40s, %v", c.key, secret.Data["tls.key"], err)
		}
		bundle, _ := base64.StdEncoding.DecodeString(fmt.Sprint(objects[1].serviceClients()[0]["caBundle"]))
		roots := x509.NewCertPool()
		roots.AppendCertsFromPEM(bundle)
		if _, err := pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: "s.default.svc"}); err != nil {
			t.Errorf("%s: %v", c.annotation, err)
		}
	}
	dangling := fmt.Sprintf(crd, "inject-ca-from: a/b")
	template, _, err := deployManifests(t, "", workloadWith("op", "{name: op}"), dangling)
	if err != nil || !strings.Contains(strings.Join(template.notes, "\n"), "gets no CA") {
		t.Errorf("without the Certificate: got %q, %v", template.notes, err)
	}
}

func TestRelocate(t *testing.T) {
	mounts := []podns.Mount{{Source: "/v/inner", Target: "/etc/op/tls/"}, {Source: "/v/outer", Target: "/etc/op"}}
	for text, want := range map[string]string{
		"--config=/etc/op/a.yaml":  "--config=/v/outer/a.yaml",
		"/etc/op/tls,/etc/op":      "/v/inner,/v/outer",
		"/etc/operator /x/etc/op":  "/etc/operator /x/etc/op",
		"https://example/etc/op/a": "https://example/etc/op/a",
	} {
		if got := relocate(text, mounts); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestShowArguments(t *testing.T) {
	got := showArguments([]string{"--a=$(A)", "", "a b", "it's", "1\n2", `"`})
	if want := `--a=$(A) "" "a b" "it's" "1\n2" "\""`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
