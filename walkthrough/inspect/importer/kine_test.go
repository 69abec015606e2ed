package importer

import (
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/jmoiron/sqlx"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func filesIn(t *testing.T, dir string) tree {
	entries, err := os.ReadDir(dir)
	must(t, err)
	files := tree{}
	for _, entry := range entries {
		content, err := os.ReadFile(filepath.Join(dir, entry.Name()))
		must(t, err)
		files[entry.Name()] = string(content)
	}
	return files
}

// runningKine returns the files of a database whose last changes are only in its WAL.
func runningKine(t *testing.T) tree {
	dir := t.TempDir()
	db := sqlx.MustOpen("sqlite", filepath.Join(dir, "state.db")+"?_pragma=journal_mode(wal)&_pragma=synchronous(off)")
	defer func() { must(t, db.Close()) }()
	db.MustExec(`CREATE TABLE kine (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT, created INTEGER, deleted INTEGER,
		create_revision INTEGER, prev_revision INTEGER, lease INTEGER, value BLOB, old_value BLOB)`)
	write := func(key, value string, deleted bool) {
		db.MustExec(`INSERT INTO kine (name, deleted, value) VALUES (?, ?, ?)`, key, deleted, []byte(value))
	}
	writeConfig := func(name, value string, deleted bool) {
		obj := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name}, Data: map[string]string{"v": value}}
		write("/registry/configmaps/default/"+name, inProtobuf(t, "v1", "ConfigMap", obj), deleted)
	}
	write("compact_rev_key", "", false)
	write("gap-2", "", true)
	write("/registry/secrets/default/s", "k8s:enc:aescbc:v1:key1:\x01", false)
	writeConfig("a", "old", false)
	writeConfig("gone", "gone", false)
	db.MustExec(`PRAGMA wal_checkpoint(TRUNCATE)`)
	writeConfig("a", "new", false)
	writeConfig("gone", "gone", true) // a deletion keeps the value
	return filesIn(t, dir)
}

func TestKineDatabase(t *testing.T) {
	const values = `SELECT value FROM object_fields WHERE field = 'data.v' ORDER BY 1`
	files := runningKine(t)
	dir := files.dir(t)
	for name, input := range map[string][]string{
		"file": {filepath.Join(dir, "state.db")}, "directory": {dir}, "zip": saved(t, files.zip(t)),
	} {
		t.Run(name, func(t *testing.T) {
			imported, _ := runImport(t, Options{Files: input})
			expectRows(t, imported, values, "new")
			expectRows(t, imported, `SELECT state FROM import_coverage
				WHERE kind IN ('EndpointSlice', 'Pod', 'Secret') ORDER BY kind`, "missing,read,unreadable")
		})
	}
	if !maps.Equal(filesIn(t, dir), files) {
		t.Error("the import changed its source")
	}

	imported, log := runImport(t, Options{Files: saved(t, files["state.db"])})
	expectRows(t, imported, values, "gone,old")
	contains(t, log, "without a -wal file")

	snapshot := snapshotOf(t, [][2]string{{"/registry/configmaps/default/a", emptyConfigMap("a")}})
	for want, input := range map[string]string{
		"no table kine":   filepath.Join(imported.options.DataDir, "cluster.db"),
		"malformed":       saved(t, files["state.db"][:5000])[0],
		"import only one": tree{"1.db": snapshot, "2.db": snapshot}.dir(t),
		"both snapshots":  tree{"etcd.db": snapshot, "state.db": files["state.db"]}.dir(t),
	} {
		_, err := Import(t.Context(), Options{DataDir: t.TempDir(), Files: []string{input}, Log: io.Discard})
		contains(t, fmt.Sprint(err), want)
	}
}
