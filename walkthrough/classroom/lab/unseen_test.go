package lab

import (
	"slices"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/submission"
)

func TestAuthorIsToldWhatSubmissionsLack(t *testing.T) {
	const secret = "SELECT value FROM kv WHERE key = '/registry/secrets/default/db'"
	for _, c := range []struct {
		query  string
		failed bool
		want   string // empty for no note
	}{
		{"SELECT 1 FROM container_log, container_log", true, "reads container_log, but a submission has no logs"},
		{`SELECT '--', NOT EXISTS (SELECT * FROM "Volume_File")`, false, "has no files"},
		{secret, true, "sees Secret values as hashes"},
		{secret, false, ""},
		{"SELECT 'See raft_log.' FROM raft_overwritten -- no container_log or Secret\n/* volume_file */", true, ""},
	} {
		for _, file := range []string{"grade.sql", "check.sql"} {
			l := &Lab{files: map[string][]byte{file: []byte(c.query)}}
			got := l.unseenNotes(c.failed)
			if strings.Count(got, c.want) != 1 {
				t.Errorf("%s with %s: got %q, want %q", file, c.query, got, c.want)
			}
		}
	}
	for table := range unseen {
		if slices.Contains(submission.Tables, table) {
			t.Errorf("a submission has %s", table)
		}
	}
}
