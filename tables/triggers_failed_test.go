package tables

import (
	"os/exec"
	"strings"
	"testing"
)

// sqlite3 continues after an error. Each session is a process, and no server runs between them.
func TestDeletionsNextToAFailedStatement(t *testing.T) {
	sqlite3, err := exec.LookPath("sqlite3")
	if err != nil {
		t.Skip("needs sqlite3")
	}
	const (
		remove    = "DELETE FROM all_objects WHERE name IN ('web', 'db');\n"
		good      = "INSERT INTO all_objects (json) VALUES (" + podJSON + ");\n"
		secondRow = "INSERT INTO all_objects (json) VALUES (" + podJSON + "), (NULL);\n"
		taken     = "INSERT INTO all_objects (json) SELECT json_set(json, '$.metadata.name', 'web') FROM all_objects" +
			isWeb + ";\n"
		accepted = "SELECT coalesce(group_concat(verb, ' '), 'none') FROM proposal WHERE error IS NULL"
	)
	type scenario struct {
		sessions []string
		accepted string
	}
	scenarios := []scenario{
		{[]string{taken, remove}, "delete delete"},
		{[]string{remove, "UPDATE all_objects SET json = NULL;"}, "delete delete"},
		{[]string{"BEGIN;\n" + taken + "ROLLBACK;\n" + remove}, "delete delete"},
		{[]string{good + taken}, "create"},
		{[]string{"BEGIN;\n" + taken + good + "DELETE FROM labels;\nCOMMIT;"}, "create"},
	}
	for _, mistake := range []string{
		taken, secondRow, "INSERT INTO pods (name) VALUES ('p');\n", "UPDATE deployments SET replicas = 'many';\n",
		"UPDATE all_objects SET name = 'other';\n", "INSERT INTO proposal (key) VALUES ('a');\n",
	} {
		scenarios = append(scenarios,
			scenario{[]string{"BEGIN;\n" + mistake + remove + "COMMIT;"}, "none"},
			scenario{[]string{"BEGIN;\nDELETE FROM secrets;\n" + mistake + "COMMIT;"}, "none"})
	}
	s := openWithObjects(t)
	for _, c := range scenarios {
		var output []byte
		for _, session := range c.sessions {
			command := exec.CommandContext(t.Context(), sqlite3, s.path)
			command.Stdin = strings.NewReader(session)
			output, _ = command.CombinedOutput() // most sessions have an error
		}
		var got string
		if err := s.Get(&got, accepted); err != nil || got != c.accepted {
			t.Errorf("%q: accepted %q, %v; want %q\n%s", c.sessions, got, err, c.accepted, output)
		}
		s.expect(t, `SELECT count(*) FROM proposal WHERE error IS NOT NULL AND coalesce(value, patch) IS NOT NULL
				OR id > (SELECT coalesce(max(seq), 0) FROM sqlite_sequence WHERE name = 'proposal')`, "0")
		s.MustExec("DELETE FROM proposal")
	}
}
