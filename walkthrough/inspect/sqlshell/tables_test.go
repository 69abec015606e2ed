package sqlshell_test

import (
	"slices"
	"strings"
	"testing"

	"kuberow/walkthrough/internal/sqlhelp"
)

func TestTablesOnATerminal(t *testing.T) {
	s, out := open(t)
	s.Width = 80
	run := func(command string) string {
		t.Helper()
		out.Reset()
		if err := s.Run(t.Context(), command); err != nil {
			t.Fatal(err)
		}
		return out.String()
	}
	run("CREATE TABLE my_problems (note)")
	overview := run(".tables")
	lines := strings.Split(overview, "\n")
	if len(lines) > 22 || slices.ContainsFunc(lines, func(line string) bool { return len(line) > s.Width }) {
		t.Errorf("the overview does not fit a terminal:\n%s", overview)
	}
	var listed []string
	for i, core := range sqlhelp.Core {
		if !strings.HasPrefix(lines[i+1], "  "+core.Name+" ") {
			t.Errorf("want %s in line %q", core.Name, lines[i+1])
		}
		listed = append(listed, core.Name)
	}
	for group, example := range map[string]string{
		"resources": "deployments", "details": "labels", "raft": "raft_status",
		"server": "proposal", "diagnose": "crash_logs", "yours": "my_problems",
	} {
		names := strings.Fields(run(".tables " + group))
		if !slices.Contains(names, example) || !strings.Contains(overview, group+" (") {
			t.Errorf("the group %s has %s, want %s; overview:\n%s", group, names, example, overview)
		}
		listed = append(listed, names...)
	}
	var all []string
	for line := range strings.Lines(run(".tables all")) {
		if strings.HasPrefix(line, " ") {
			all = append(all, strings.Fields(line)...)
		}
	}
	slices.Sort(all)
	slices.Sort(listed)
	if !slices.Equal(listed, all) {
		t.Errorf("the groups have %s, want %s", listed, all)
	}
	run("DROP VIEW schema_descriptions")
	if got := run(".tables"); !strings.Contains(got, " client_compaction ") {
		t.Errorf("a file without descriptions lists:\n%s", got)
	}
}
