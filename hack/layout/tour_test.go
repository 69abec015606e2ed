package layout

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	// quotation matches a block of source code below its caption, which names the file and, for Go, the function.
	quotation = regexp.MustCompile("(?m)^\\[([^]]+)\\]\\(\\S+\\)(?:, `(\\w+)`)?:\n\n```(?:go|sql)\n((?s:.*?))```")
	codeFence = regexp.MustCompile("(?m)^```(go|sql)$")
	gap       = regexp.MustCompile(`(?m)^(//|--) \.\.\.\n`)
	indent    = regexp.MustCompile(`(?m)^[ \t]+`)
)

// checkQuotation requires the quoted lines to be in the function, in order, and adjacent unless a gap is marked.
func checkQuotation(source, function, quoted string) error {
	if function != "" {
		source = regexp.MustCompile(`(?ms)^func (\([^)]*\) )?` + function + `\(.*?^}$`).FindString(source)
	}
	rest := "\n" + indent.ReplaceAllString(source, "")
	parts := gap.Split(indent.ReplaceAllString(quoted, ""), -1)
	for _, part := range slices.DeleteFunc(parts, func(part string) bool { return part == "" }) {
		_, after, found := strings.Cut(rest, "\n"+part)
		if !found {
			return fmt.Errorf("these lines are missing or out of order:\n%s", part)
		}
		rest = "\n" + after
	}
	return nil
}

func TestTourQuotesCurrentCode(t *testing.T) {
	tour, err := os.ReadFile(repository + "/api/code-tour.md")
	if err != nil {
		t.Fatal(err)
	}
	quotations := quotation.FindAllStringSubmatch(string(tour), -1)
	if blocks := len(codeFence.FindAll(tour, -1)); blocks == 0 || blocks != len(quotations) {
		t.Errorf("the tour has %d blocks of code, and %d have a caption", blocks, len(quotations))
	}
	for _, q := range quotations {
		source, err := os.ReadFile(repository + "/" + q[1])
		if err == nil {
			err = checkQuotation(string(source), q[2], q[3])
		}
		if err != nil {
			t.Errorf("api/code-tour.md quotes %s %s: %v", q[1], q[2], err)
		}
	}
}

func TestStaleQuotationIsFound(t *testing.T) {
	const source = "func (n *Node) work() {\n\tapply()\n\tcommit()\n\tanswer()\n}\n\nfunc other() {\n\tstop()\n}\n"
	for name, c := range map[string]struct {
		function, quoted string
		current          bool
	}{
		"adjacent lines":   {"work", "apply()\ncommit()\n", true},
		"marked gap":       {"work", "apply()\n// ...\nanswer()\n", true},
		"unmarked gap":     {"work", "apply()\nanswer()\n", false},
		"reordered":        {"work", "answer()\n// ...\ncommit()\n", false},
		"part of a line":   {"work", "mit()\n", false},
		"another function": {"work", "stop()\n", false},
		"renamed function": {"run", "apply()\n", false},
	} {
		t.Run(name, func(t *testing.T) {
			if err := checkQuotation(source, c.function, c.quoted); (err == nil) != c.current {
				t.Errorf("got %v, want current = %t", err, c.current)
			}
		})
	}
}
