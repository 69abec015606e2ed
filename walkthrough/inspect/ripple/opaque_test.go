package ripple_test

import (
	"fmt"
	"strings"
	"testing"

	"kuberow/walkthrough/inspect/ripple"
)

func TestOpaqueValuesAreGivenBySize(t *testing.T) {
	encoded := strings.Repeat("H4sI", 100)
	for _, test := range []struct{ name, was, now, want string }{
		{"another size", encoded, encoded + "AAAA", "data.a: (400 bytes) → (404 bytes)"},
		{"the same size", encoded + "AAAA", encoded + "BBBB", "data.a: (404 bytes) → (404 other bytes)"},
		{"within a text", "a", "key: " + encoded, "data.a: a → key: (400 bytes)"},
		{"within a line", `a\nb`, `a\n` + encoded, "+ 2  (400 bytes)"},
		{"a short value", "YQ==", "Yg==", "data.a: YQ== → Yg=="},
	} {
		t.Run(test.name, func(t *testing.T) {
			w := newWritten(t)
			const key, format = "/registry/configmaps/default/c", `{"kind":"ConfigMap","data":{"a":"%s"}}`
			last := w.write(a{person, key, fmt.Sprintf(format, test.was)},
				a{person, key, fmt.Sprintf(format, test.now)})
			rows, err := ripple.Changes(t.Context(), w.Reader(), ripple.Filter{Key: key})
			var history strings.Builder
			if err == nil {
				err = ripple.PrintChanges(t.Context(), w.Reader(), rows, ripple.Form{Fields: true}, &history)
			}
			text := history.String() + w.ripple(last)
			if err != nil || !strings.Contains(text, test.want) || strings.Contains(text, encoded) {
				t.Errorf("want %s, got %v:\n%s", test.want, err, text)
			}
		})
	}
}

func TestRippleNamesTheSecretsOfAChart(t *testing.T) {
	w := newWritten(t)
	names := []string{"sh.helm.release.v1.one.v1", "db-login", "api-key", "sh.helm.release.v1.one.v2"}
	const prefix = "/registry/secrets/default/"
	for _, name := range names {
		w.write(a{person, prefix + name, `{"kind":"Secret","data":{"a":"YQ=="}}`})
	}
	upgrade := person
	upgrade.Origin = w.write(a{person, "/registry/things/default/a", `{"kind":"Thing"}`})
	for _, name := range names {
		w.write(a{upgrade, prefix + name, `{"kind":"Secret","data":{"a":"Yg=="}}`})
	}
	text := w.ripple(upgrade.Origin)
	if !strings.Contains(text, "Secret db-login, api-key changed") || !strings.Contains(text, "Helm's release Secret") {
		t.Error(text)
	}
}
