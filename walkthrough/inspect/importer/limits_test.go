package importer

import (
	"fmt"
	"io"
	"strings"
	"testing"
)

func TestNestingLimit(t *testing.T) {
	widget := func(name string, levels int) string {
		return `{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"` + name + `"},"spec":` +
			strings.Repeat("[", levels-1) + strings.Repeat("]", levels-1) + "}"
	}
	input := strings.NewReader(widget("limit", 1000) + widget("deep", 1001))
	imported, log := runImport(t, Options{Files: []string{"-"}, Stdin: input})
	contains(t, log, `Widget deep: widgets "deep" is nested too deeply`)
	if imported.Objects != 1 {
		t.Errorf("imported %d objects, want 1:\n%s", imported.Objects, log)
	}
}

func TestExpandingFilesAreRejected(t *testing.T) {
	aliases := func(n int) string {
		return "{a: &a " + strings.Repeat("x", 10_000) + ", b: [" + strings.Repeat("*a,", n) + "]}\n"
	}
	const list = `{"apiVersion":"v1","kind":"List","items":[`
	for _, c := range []struct{ input, want string }{
		{"a: 1\n---\n" + aliases(400), "line 2: yaml: document contains excessive aliasing"},
		{"kind: List\nitems:\n- " + aliases(400), "line 3: yaml: document contains excessive aliasing"},
		{strings.Repeat("---\n"+aliases(200), 3), "all documents together"},
		{strings.Repeat(list, 4000) + strings.Repeat("]}", 4000), "nested more than 10 levels"},
	} {
		o := Options{DataDir: t.TempDir(), Files: []string{"-"}, Stdin: strings.NewReader(c.input), Log: io.Discard}
		_, err := Import(t.Context(), o)
		contains(t, fmt.Sprint(err), c.want)
	}
}
