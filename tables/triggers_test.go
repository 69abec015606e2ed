package tables

import (
	"strings"
	"testing"
)

func TestInsertIntoAViewPointsToProposal(t *testing.T) {
	s := openStore(t)
	for _, statement := range []string{`INSERT INTO pods (name) VALUES (1)`, `INSERT INTO labels (key) VALUES (1)`} {
		if _, err := s.Exec(statement); err == nil || !strings.Contains(err.Error(), "INSERT INTO proposal") {
			t.Errorf("%s: %v", statement, err)
		}
	}
	s.MustExec(`CREATE TRIGGER pods_insert INSTEAD OF INSERT ON pods BEGIN
		INSERT INTO proposal (key, value) VALUES (NEW.name, '{}'); END`)
	s.MustExec(`INSERT INTO pods (name) VALUES ('own')`)
	s.expect(t, `SELECT key FROM proposal WHERE error IS NULL`, "own")
}
