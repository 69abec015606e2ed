package server

import (
	"fmt"
	"io"
	"path/filepath"
	"testing"

	"kuberow/server/datadir"
	"kuberow/sqlstore"
)

// writeSecretsBySQL writes Secrets in every form that SQL has, some of them refused, and returns their values.
func writeSecretsBySQL(t *testing.T, c *Cluster) (values []string) {
	t.Helper()
	const (
		object = `'{"apiVersion":"v1","kind":"Secret","metadata":{"name":"%s"},"stringData":{"a":"%%s"}}'`
		key    = `'/registry/secrets/default/db'`
	)
	for i, statement := range []string{
		`INSERT INTO proposal (key, value) VALUES (` + key + `, '{"stringData":{"a":"%s"}}')`,
		`INSERT INTO proposal (key, patch) VALUES (` + key + `, '{"stringData":{"a":"%s"}}')`,
		`INSERT INTO proposal (key, patch) VALUES (` + key + `, '{"stringdata":{"a":"%s"}}')`,
		`INSERT INTO proposal (key, value) VALUES (` + key + `, '{"stringData":"%s"}')`,
		`INSERT INTO all_objects (json) VALUES (` + fmt.Sprintf(object, "Invalid") + `),
			('{"apiVersion":"v1","kind":"Secret","stringData":{"a":"%[1]s"}}')`,
		`INSERT INTO proposal (key, value) VALUES ('/mistyped', ` + fmt.Sprintf(object, "db") + `)`,
		`INSERT INTO all_objects (json) VALUES (` + fmt.Sprintf(object, "other") + `)`,
		`INSERT INTO all_objects (json) VALUES (` + fmt.Sprintf(object, "") + `)`,
	} {
		value := fmt.Sprintf("password-number%03d", i)
		values = append(values, value)
		runSQL(t, c, fmt.Sprintf(statement, value))
		must(t, c.api.server.TakePendingProposals(t.Context()))
	}
	return values
}

func runSQL(t *testing.T, c *Cluster, statement string) {
	t.Helper()
	must(t, c.store.Write(t.Context(), func(db sqlstore.Execer) error {
		_, err := db.ExecContext(t.Context(), statement)
		return err
	}))
}

// leakedToSnapshot searches the bytes of a copy, and so every table and the free pages.
func leakedToSnapshot(t *testing.T, c *Cluster, values []string) []string {
	t.Helper()
	dir := t.TempDir()
	must(t, c.store.Backup(t.Context(), filepath.Join(dir, "copy.db")))
	return leaked(t, dir, values)
}

func TestASecretWrittenBySQLIsEncrypted(t *testing.T) {
	t.Parallel()
	config := encryptedConfig(t, "aescbc")
	config.Deterministic = "1"
	c := mustStart(t, config)
	values := writeSecretsBySQL(t, c)
	awaitRow(t, c, `SELECT 1 FROM secrets WHERE name = 'other'`)
	if found := leakedToSnapshot(t, c, values); len(found) > 0 {
		t.Errorf("a snapshot has %q", found)
	}
}

func TestCompactionErasesDeletedSecrets(t *testing.T) {
	t.Parallel()
	const path = "/api/v1/namespaces/default/secrets"
	dir := t.TempDir()
	c := startWith(t, dir, "--deterministic=1")
	api := rawAPIOf(t, c)
	values := append(writeSecretsBySQL(t, c), "password-of-client", "password-of-before")
	api.create(path, `{metadata: {name: api}, stringData: {a: password-of-client}}`)
	runSQL(t, c, `INSERT INTO proposal (key, value, status)
		VALUES ('/registry/secrets/default/old', '{"stringData":{"a":"password-of-before"}}', 'done')`)
	api.remove(path)
	if found := leakedToSnapshot(t, c, values); len(found) == 0 {
		t.Fatal("the search does not find the history")
	}
	must(t, datadir.Compact(t.Context(), dir, 0, io.Discard))
	if found := leakedToSnapshot(t, c, values); len(found) > 0 {
		t.Errorf("a snapshot has %q", found)
	}
	must(t, c.Stop())
	must(t, datadir.Check(t.Context(), dir, io.Discard))
}
