package wire

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"kuberow/walkthrough/inspect/ripple"
)

// seen remembers the objects and rows that passed, to tell what changed since.
type seen struct {
	objects map[string]any   // by kind, namespace and name
	columns []string         // of the last table
	rows    map[string][]any // its cells, by namespace and name
}

func identity(o any) string {
	return text(o, "kind") + " " + text(o, "metadata", "namespace") + " " + text(o, "metadata", "name")
}

// note keeps an answer for the next ones.
func (s *seen) note(answer any) {
	if text(answer, "kind") == "Table" {
		s.noteTable(answer)
	}
	if text(answer, "metadata", "uid") == "" {
		return
	}
	if s.objects == nil || len(s.objects) == mostFacts { // of so many nobody knows the last version by heart
		s.objects = map[string]any{}
	}
	s.objects[identity(answer)] = answer
}

// bookkeeping changes with every write, or is told in the title.
var bookkeeping = []string{"apiVersion", "kind", "metadata.resourceVersion", "metadata.uid", "metadata.name", "metadata.managedFields", "metadata.creationTimestamp",
	"metadata.namespace", "metadata.annotations[kubectl.kubernetes.io/last-applied-configuration]"}

func telling(path string) bool {
	for _, name := range bookkeeping {
		if path == name || strings.HasPrefix(path, name+"[") {
			return false
		}
	}
	return true
}

// changes gives the fields in which two objects differ.
func changes(was, now any) (fields []ripple.Field) {
	for _, f := range ripple.CompareBy(byIndex, plain(was), plain(now)) {
		if telling(f.Path) {
			fields = append(fields, f)
		}
	}
	return fields
}

// byIndex names an element of a list as error messages do: containers[0].
func byIndex(_ string, i int, _ any) string { return strconv.Itoa(i) }

func plain(v any) []byte {
	b, _ := json.Marshal(v) // it came from JSON
	return b
}

func changeLines(fields []ripple.Field) (lines []string) {
	for _, f := range fields {
		lines = append(lines, fmt.Sprintf("%s: %s → %s", f.Path, valueOf(f.Was), valueOf(f.Now)))
	}
	return lines
}

// longestOfTwo is how much there is room for of each value of a change.
const longestOfTwo = 60

func valueOf(s string) string {
	switch {
	case s == "":
		return "none"
	case len(s) > longestOfTwo:
		return size(s)
	}
	return s
}
