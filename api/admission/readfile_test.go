package admission_test

import (
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"

	"kuberow/api/admission"
)

func TestConfigurationFromAnotherFileSystem(t *testing.T) {
	const head = "apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\nplugins:\n"
	for plugin, want := range map[string]string{
		"- {name: PodSecurity, path: pss.yaml}":                 "",
		"- {name: PodSecurity, path: /etc/pss.yaml}":            "",
		"- {name: PodSecurity, path: missing.yaml}":             "does not exist",
		"- {name: ValidatingAdmissionWebhook, path: hook.yaml}": "only with kuberow serve",
	} {
		files := fstest.MapFS{
			"etc/admission.yaml": {Data: []byte(head + plugin)},
			"etc/hook.yaml":      {Data: []byte("kubeConfigFile: /etc/hook.conf")},
			"etc/pss.yaml": {Data: []byte(
				"apiVersion: pod-security.admission.config.k8s.io/v1\nkind: PodSecurityConfiguration")},
		}
		read := func(name string) ([]byte, error) { return fs.ReadFile(files, name[1:]) }
		_, err := admission.Default(admission.Options{ConfigFile: "/etc/admission.yaml", ReadFile: read})
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", plugin, err, want)
		}
	}
}
