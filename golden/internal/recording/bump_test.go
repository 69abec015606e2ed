package recording

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestGuidesRulesIgnoreOnlyHarmlessLabels(t *testing.T) {
	guide, err := os.ReadFile("../../../docs/wire.md")
	if err != nil {
		t.Fatal(err)
	}
	recipe := strings.Join(regexp.MustCompile(`(?m)^ignore value .*\n`).FindAllString(string(guide), -1), "")
	const (
		set      = "/apis/apps/v1/namespaces/default/statefulsets"
		template = `{"spec":{"template":{"metadata":{"labels":LABELS}}}}`
	)
	for _, c := range []struct {
		path, body string
		harmless   bool
	}{
		{"services", `{"metadata":{"labels":LABELS}}`, true},
		{set, template, true},
		{"services", `{"spec":{"selector":LABELS}}`, false},
		{set, `{"spec":{"selector":{"matchLabels":LABELS}}}`, false},
		{set, `{"spec":{"volumeClaimTemplates":[{"metadata":{"labels":LABELS}}]}}`, false},
		{"/apis/batch/v1/namespaces/default/jobs", template, false},
	} {
		send := func(labels string) string {
			return "POST " + c.path + " 201 " + strings.Replace(c.body, "LABELS", labels, 1)
		}
		for _, label := range []string{"helm.sh/chart", "app.kubernetes.io/version"} {
			f := record(t, recipe+"$ client", send(`{"app":"a","`+label+`":"0"}`))
			if len(f.Compare(play(t, send(`{"app":"a"}`)))) == 0 {
				t.Errorf("%s passes without %s", c.body, label)
			}
			script := send(`{"app":"a","` + label + `":"1"}`)
			if passes := len(f.Compare(play(t, script))) == 0; passes != c.harmless {
				t.Errorf("%s: passes is %t", script, passes)
			}
		}
	}
}

func TestConflictWithAnUnconvertedBranch(t *testing.T) {
	dir := t.TempDir()
	const start = "$ client\n\n> PUT /a\n    kind: Pod\n    # mine\n"
	flat := flatHeader + start + "    metadata.labels[\"a.b/c\"]: v%d\n" + okStatus
	for version, text := range []string{fmt.Sprintf(flat, 0), fmt.Sprintf(flat, 1), parse(t, fmt.Sprintf(flat, 2)).String()} {
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprint(version)), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for ours, theirs := range map[string]string{"1": "2", "2": "1"} {
		merged, err := exec.CommandContext(t.Context(), "git", "-C", dir, "merge-file", "-p", ours, "0", theirs).Output()
		if !HasConflicts(string(merged)) {
			t.Fatalf("no conflict: %v\n%s", err, merged)
		}
		f, err := ParseConflicted(string(merged))
		if err != nil {
			t.Fatalf("%v\n%s", err, merged)
		}
		wantMatch(t, f.String(), `(?s)# mine\n.*a.b/c: v`+ours)
	}
}
