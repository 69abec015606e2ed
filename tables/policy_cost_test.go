package tables

import (
	"os"
	"testing"
)

// A pair that no policy concerns costs only a look-up of its keys. Without policies, no pair is looked at.
func TestCostOfBlockedConnections(t *testing.T) {
	programs := []string{ownDriver, "sqlite3"}
	if oldest := os.Getenv("SQLITE_337"); oldest != "" {
		programs = append(programs, oldest)
	}
	const pods = 200
	s := populate(t, pods)
	for _, c := range []struct {
		remove string
		limit  int
	}{
		{"name <> 'db'", 125 * pods * pods},
		{"name = 'db'", 1000},
	} {
		s.MustExec("DELETE FROM live WHERE resource = 'networkpolicies' AND " + c.remove)
		for _, program := range programs {
			if n := steps(t, program, s, "SELECT count(*) FROM policy_connections WHERE NOT allowed"); n > c.limit {
				t.Errorf("%s, without the policies with %s: %d steps, want at most %d", program, c.remove, n, c.limit)
			}
		}
	}
}
