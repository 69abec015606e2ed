package main

import (
	"regexp"
	"strings"
	"testing"
)

func TestQuickSelection(t *testing.T) {
	smallProject(t)
	write(t, map[string]string{
		"cli/c.go":            `package cli; import _ "kuberow/api"`,
		"cli/c_test.go":       "package cli\nimport \"testing\"\nfunc TestPageIsCurrent(t *testing.T) {}",
		"long/deep/l.go":      `package deep; import _ "kuberow/store"`,
		"long/deep/l_test.go": "package deep",
	})
	m, err := loadModule()
	if err != nil {
		t.Fatal(err)
	}
	s := suites{long: []string{"./test", "./long/..."}, slow: "Slow", generated: regexp.MustCompile("IsCurrent")}
	const (
		quick     = "-short -skip Slow "
		generated = "-run IsCurrent ./cli; "
	)
	for files, want := range map[string]struct{ runs, left string }{
		"store/s.go":                 {quick + "./api ./store; " + generated, "cli long/deep test"},
		"store/s_test.go":            {quick + "./store; ", ""},
		"api/a.go":                   {quick + "./api ./cli; ", "test"},
		"long/deep/l.go":             {quick + "./long/deep; ", ""},
		"helper/h.go":                {quick + "./api; ", ""},
		"docs/lessons.md":            {quick + "./lessons; ", "test"},
		"test/g_test.go":             {"", "test"},
		"go.mod":                     {quick + "./api ./cli ./docker ./lessons ./store; ", "long/deep test"},
		"go.mod long/deep/l_test.go": {quick + "./api ./cli ./docker ./lessons ./long/deep ./store; ", "test"},
	} {
		q := m.narrow(m.affectedBy(strings.Fields(files)), s)
		if got := describe(q.runs(s)); got != want.runs+links {
			t.Errorf("%q:\n got %s\nwant %s", files, got, want.runs+links)
		}
		if got := strings.Join(q.left, " "); got != want.left {
			t.Errorf("%q leaves %q to CI, want %q", files, got, want.left)
		}
	}
}
