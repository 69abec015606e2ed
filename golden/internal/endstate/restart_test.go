package endstate

import (
	"slices"
	"strings"
	"testing"
)

func TestRestart(t *testing.T) {
	template := func(v string) string { return `operator deployments/n/d {"spec": {"template": {"v": "` + v + `"}}}` }
	pod := func(suffix string) string {
		return `operator pods/n/p-` + suffix + ` {"metadata": {"generateName": "p-"}}`
	}
	const ownedPod = `operator pods/n/db-0 {"metadata": {"ownerReferences": [{"uid": "uid-1"}]}}`
	status := func(v string) string { return `operator a/x {"status": {"v": "` + v + `"}}` }
	for name, c := range map[string]struct {
		before, after []string
		plain, stale  string // the start of the first difference
	}{
		"password in a Secret": {
			[]string{`operator secrets/n/s {"data": {"p": "$"}}`},
			[]string{`operator secrets/n/s {"data": {"p": "new"}}`},
			`secrets/n/s data.p: "<sha256`, `secrets/n/s data.p: "<sha256`},
		"password in a spec": {
			[]string{`operator a/x {"spec": {"p": "$"}}`}, []string{`operator a/x {"spec": {"p": "new"}}`},
			"a/x spec.p", "a/x spec.p"},
		"password in a status": {[]string{status("$")}, []string{status("new")}, "a/x status.v", "a/x status.v"},
		"password in a template": {[]string{template("$")}, []string{template("new")},
			"deployments/n/d spec.template: its pods", "deployments/n/d spec.template: its pods"},
		"time in a template": {[]string{template("2026-03-01T12:00:00Z")}, []string{template("2026-03-01T12:00:09Z")},
			"deployments/n/d spec.template: its pods", "deployments/n/d spec.template: its pods"},
		"rolled and back": {[]string{template("2")}, []string{template("1"), template("2")},
			"deployments/n/d spec.template: its pods", ""},
		"created again": {[]string{`operator a/x {}`}, []string{`operator a/x`, `operator a/x {}`},
			"a/x: deleted and created again", "a/x: deleted and created again"},
		"interchangeable pod": {[]string{pod("$")}, []string{pod("zzzzz"), `operator pods/n/p-$`},
			"pods/n/p-*: deleted and created again", ""},
		"pod of a StatefulSet": {
			[]string{`script statefulsets/n/db {}`, ownedPod}, []string{`operator pods/n/db-0`, ownedPod},
			"pods/n/db-0: deleted and created again", ""},
		"pod of a custom resource": {
			[]string{`script databases/n/db {}`, ownedPod}, []string{`operator pods/n/db-0`, ownedPod},
			"pods/n/db-0: deleted and created again", "pods/n/db-0: deleted and created again"},
		"ID of the last reconcile": {[]string{status("first-$"), status("$")}, []string{status("new")}, "", ""},
		"time of day":              {[]string{status("$ 12:00")}, []string{status("Sun 12:01")}, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			ref := referenceOf(t, c.before...)
			before := playWith(t, "fffff", c.before...)
			after := playWith(t, "fffff", slices.Concat(c.before, c.after)...)
			for stale, want := range map[bool]string{false: c.plain, true: c.stale} {
				wantLines(t, ref.Changes(before, before, stale))
				got := strings.Join(lines(ref.Changes(before, after, stale)), "\n")
				if !strings.HasPrefix(got, want) || want == "" && got != "" {
					t.Errorf("stale=%v: got %q, want %q", stale, got, want)
				}
			}
		})
	}
}
