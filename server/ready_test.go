package server

import (
	"testing"

	"kuberow/server/datadir"
)

// queryView returns the error of a query that needs the SQL views.
func queryView(dir string) error {
	db, err := datadir.OpenToRead(dir)
	if err != nil {
		return err
	}
	defer db.Close()
	var pods int
	return db.Get(&pods, "SELECT count(*) FROM pods")
}

// A script can query the database as soon as the kubeconfig appears or /readyz succeeds.
func TestViewsExistOnceClientsAreAnswered(t *testing.T) {
	for name, seed := range map[string]string{"live": "", "deterministic": "1"} {
		t.Run(name, func(t *testing.T) {
			config := testConfig(t.TempDir())
			config.Deterministic = seed
			queried := make(chan error, 1)
			config.Usable = func(*Cluster) { queried <- queryView(config.DataDir) }
			mustStart(t, config)
			if len(queried) == 0 {
				t.Fatal("Usable was not called")
			}
			must(t, <-queried)
		})
	}
}
