package tables

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore"
)

var conflictClauses = []string{"OR ROLLBACK", "OR ABORT", "OR FAIL", "OR IGNORE", "OR REPLACE"}

// openWithTriggers opens a database as a server does. Unlike openStore, that also installs the triggers of sqlstore.
func openWithTriggers(t testing.TB, path string) *store {
	t.Helper()
	var log bytes.Buffer
	options := sqlstore.Options{Path: path, NoSync: true, Logger: slog.New(slog.NewTextHandler(&log, nil))}
	opened, err := sqlstore.Open(t.Context(), options)
	if err != nil {
		t.Fatal(err)
	}
	if err := opened.Close(); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(log.String(), "another program") {
		t.Errorf("the schema was reported as changed: %s", &log)
	}
	s := &store{DB: sqlx.MustConnect("sqlite", path+"?_pragma=synchronous(off)"), path: path}
	t.Cleanup(func() { _ = s.Close() })
	s.SetMaxOpenConns(1)
	s.install(t, backups("example.com"))
	return s
}

func (s *store) triggerTexts(t *testing.T) (texts []string) {
	t.Helper()
	if err := s.Select(&texts, `SELECT sql FROM sqlite_schema WHERE type = 'trigger' ORDER BY name`); err != nil {
		t.Fatal(err)
	}
	return texts
}

// The conflict clause of a statement overrides those inside the triggers that it fires.
func TestTriggersHaveNoConflictClause(t *testing.T) {
	s := openWithTriggers(t, filepath.Join(t.TempDir(), "cluster.db"))
	clause := regexp.MustCompile(`(?i)\b(REPLACE\s+INTO|(INSERT|UPDATE)\s+OR)\b`)
	for _, trigger := range s.triggerTexts(t) {
		if clause.MatchString(trigger) {
			t.Errorf("use an upsert in %s", trigger)
		}
	}
}

func TestConflictClausesChangeNothing(t *testing.T) {
	s := openWithTriggers(t, filepath.Join(t.TempDir(), "cluster.db"))
	for _, table := range append(slices.Clone(All()), Custom(backups("example.com"))) {
		s.putTwoObjects(t, table)
	}
	compared := 0
	for _, trigger := range s.triggerTexts(t) {
		for _, statement := range s.statementsFiring(t, trigger) {
			want := s.outcomeOf(t, fmt.Sprintf(statement, ""))
			if !strings.Contains(want, "2 proposals of 1 statement") && !expectedError.MatchString(want) {
				t.Errorf("%s: %s", statement, want)
			}
			for _, variant := range withEachClause(statement) {
				compared++
				if got := s.outcomeOf(t, variant); got != want {
					t.Errorf("%s:\n got %s\nwant %s", variant, got, want)
				}
			}
		}
	}
	if compared < len(All())*len(conflictClauses) {
		t.Errorf("compared only %d statements", compared)
	}
}

var expectedError = regexp.MustCompile(`^0 proposals.*(cannot insert into this view|number of replicas|cannot be NULL|can be written)`)

// putTwoObjects adds the objects a and b, which have a label if they are pods.
func (s *store) putTwoObjects(t *testing.T, table Table) {
	t.Helper()
	if table.Prefix == "" {
		return
	}
	for _, name := range []string{"a", "b"} {
		key := table.Prefix + name
		if table.Namespaced {
			key = table.Prefix + "default/" + name
		}
		s.put(t, write{key: key, value: object(t, key, "metadata: {}")})
		if table.Name == "pods" {
			s.MustExec(`INSERT INTO label (name, value, key) VALUES ('app', 'web', ?)`, key)
		}
	}
}

var triggerEvent = regexp.MustCompile(`^CREATE TRIGGER \S+ (?:BEFORE|AFTER|INSTEAD OF) (\w+)(?: OF (.+?))? ON (\S+)`)

// statementsFiring returns statements that fire a trigger for two rows. Each has a %s for its conflict clause.
func (s *store) statementsFiring(t *testing.T, trigger string) (statements []string) {
	t.Helper()
	if strings.Contains(trigger, "only_the_server_writes_here") { // no other program can fire a guard
		return nil
	}
	match := triggerEvent.FindStringSubmatch(trigger)
	if match == nil {
		t.Fatalf("cannot tell what fires %s", trigger)
	}
	event := match[1]
	columns := match[2]
	target := match[3]
	switch {
	case event == "INSERT" && target == "proposal":
		return []string{`INSERT %s INTO proposal (key, value) VALUES ('a', '{}'), ('b', '{}')`}
	case event == "INSERT" && target == `"all_objects"`:
		return []string{`INSERT %s INTO all_objects (json) VALUES (` + validObject + `), (` + validObject + `)`}
	case event == "UPDATE" && target == `"all_objects"`: // both of its triggers
		const update = `UPDATE %s all_objects SET json = `
		return []string{
			update + validObject + ` WHERE resource = 'pods'`,
			update + validObject + `, uid = iif(name = 'a', uid, 'other') WHERE resource = 'pods'`,
		}
	case event == "UPDATE" && columns == "":
		return []string{`UPDATE %s ` + target + ` SET name = 'other'`}
	case event == "INSERT":
		return []string{`INSERT %s INTO ` + target + ` (name) VALUES ('a'), ('b')`}
	case event == "DELETE": // has no conflict clause, but can be in a user's trigger
		button := quote("delete from " + strings.Trim(target, `"`))
		if target == `"all_objects"` {
			target += ` WHERE resource = 'pods'`
		}
		s.MustExec(fmt.Sprintf(`CREATE TEMP TABLE %[1]s (n);
			CREATE TEMP TRIGGER %[1]s AFTER INSERT ON %[1]s BEGIN DELETE FROM %[2]s; END`, button, target))
		return []string{`INSERT %s INTO ` + button + ` VALUES (1)`}
	}
	for column := range strings.SplitSeq(columns, ", ") {
		update := `UPDATE %s ` + target + ` SET ` + column
		statements = append(statements, update+` = '3'`)
		if invalid, ok := invalidValues[column]; ok { // fails at the second row, and must undo the first
			statements = append(statements, update+` = iif(name = 'a', '3', `+invalid+`)`)
		}
	}
	return statements
}

const validObject = `'{"apiVersion":"v1","kind":"Node"}'`

var invalidValues = map[string]string{"replicas": `'many'`, "ready": `'many'`, "desired": `'many'`, "value": `NULL`}

func withEachClause(statement string) []string {
	variants := []string{fmt.Sprintf(statement, "")}
	for _, clause := range conflictClauses {
		variants = append(variants, fmt.Sprintf(statement, clause))
	}
	if strings.Contains(statement, "INSERT %s") {
		variants = append(variants, strings.Replace(statement, "INSERT %s", "REPLACE", 1))
	}
	return variants
}

// outcomeOf describes what the server would find after a statement, and then undoes the statement.
func (s *store) outcomeOf(t *testing.T, statement string) string {
	t.Helper()
	s.MustExec("BEGIN")
	_, failure := s.Exec(statement)
	var proposals string
	err := s.Get(&proposals, `
		SELECT count(*) || ' proposals of ' || count(DISTINCT run) || ' statement: ' ||
			json_group_array(json_array(key, value, patch, command))
		FROM proposal WHERE error IS NULL`)
	if err != nil {
		t.Fatal(err)
	}
	_, rolledBack := s.Exec("ROLLBACK") // fails if the statement has ended the transaction
	return fmt.Sprintf("%s, error %v, rollback %v", proposals, failure, rolledBack)
}

func TestReleasedDatabasesGetCurrentTriggers(t *testing.T) {
	want := openWithTriggers(t, filepath.Join(t.TempDir(), "cluster.db")).triggerTexts(t)
	for _, pattern := range []string{"../sqlstore/testdata/version?.db.gz", "../test/testdata/*/cluster.db.gz"} {
		files, err := filepath.Glob(pattern)
		if err != nil || len(files) == 0 {
			t.Fatalf("%s matches %q: %v", pattern, files, err)
		}
		for _, file := range files {
			got := openWithTriggers(t, unpack(t, file)).triggerTexts(t)
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("%s has other triggers than a new database:\n%s", file, diff)
			}
		}
	}
}

// unpack returns the path of a temporary, uncompressed copy of a file.
func unpack(t testing.TB, file string) string {
	t.Helper()
	packed, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	reader, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(reader)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "cluster.db")
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
