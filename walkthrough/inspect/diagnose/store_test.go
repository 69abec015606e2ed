package diagnose

import (
	"cmp"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jmoiron/sqlx"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	_ "modernc.org/sqlite"
	"sigs.k8s.io/yaml"

	"kuberow/sqlstore"
	"kuberow/tables"
)

// The clock of a test's cluster stands at noon. Its objects are written five minutes earlier.
var (
	noon    = time.Date(2026, 1, 10, 12, 0, 0, 0, time.UTC)
	written = noon.Add(-5 * time.Minute)
)

// A store is a database that holds objects exactly as a test gives them, without a server.
type store struct {
	*sqlx.DB
	t        testing.TB
	path     string
	copied   string // see withRules
	revision int64
}

func openStore(t testing.TB) *store {
	path := filepath.Join(t.TempDir(), "cluster.db")
	db := sqlx.MustConnect("sqlite", path+"?_pragma=synchronous(off)")
	t.Cleanup(func() { _ = db.Close() })
	db.SetMaxOpenConns(1)
	db.MustExec(sqlstore.Schema)
	if err := tables.Install(t.Context(), db); err != nil {
		t.Fatal(err)
	}
	db.MustExec("INSERT INTO clock_pin VALUES (?)", noon.Unix())
	return &store{DB: db, t: t, path: path}
}

// Select can read temporary views.
func (s *store) Select(into any, query string, args ...any) error {
	return tables.Select(s.t.Context(), s.DB, into, query, args...)
}

// toJSON converts the documents of a YAML file.
func toJSON(t testing.TB, text string) (documents []string) {
	for document := range strings.SplitSeq(text, "\n---\n") {
		converted, err := yaml.YAMLToJSON([]byte(document))
		if err != nil {
			t.Fatalf("%v in:\n%s", err, document)
		}
		documents = append(documents, string(converted))
	}
	return documents
}

// load writes JSON documents in order. A second document for an object is a merge patch, or has deleted: true.
// An object's UID is its name after its kind, as in Pod/web.
func (s *store) load(documents []string) {
	s.MustExec("BEGIN")
	for _, document := range documents {
		s.put(document)
	}
	s.MustExec(`
		INSERT INTO label SELECT l.key, l.value, o.key FROM all_objects AS o, json_each(o.json, '$.metadata.labels') AS l;
		INSERT INTO owner SELECT value ->> 'uid', o.key
			FROM all_objects AS o, json_each(o.json, '$.metadata.ownerReferences');
		INSERT INTO field SELECT f.value, o.json ->> ('$.' || f.value) AS found, o.key
			FROM all_objects AS o, json_each('["spec.nodeName", "status.phase", "involvedObject.uid"]') AS f
			WHERE found <> '';
		INSERT INTO store SELECT 1, 1, 0, 0, max(id), 0, max(id) FROM kv;
		INSERT INTO request SELECT id + 1, id + 1, '', (SELECT now * 1000000000 FROM clock), '', '', '', '', '', '', '',
			0, 0, 0, 0, 0, 0 FROM request ORDER BY id DESC LIMIT 1; -- a heartbeat
		COMMIT`)
}

func (s *store) put(document string) {
	var o struct {
		metav1.PartialObjectMetadata
		Deleted bool
	}
	if err := json.Unmarshal([]byte(document), &o); err != nil {
		s.t.Fatalf("%v in:\n%s", err, document)
	}
	resource, _ := meta.UnsafeGuessKindToResource(o.GroupVersionKind())
	resource.Resource = strings.Replace(resource.Resource, "gatewaies", "gateways", 1)
	table, isBuiltIn := tables.For(resource.Group, resource.Resource)
	prefix := cmp.Or(table.Prefix, "/registry/"+resource.Group+"/"+resource.Resource+"/")
	if table.Namespaced || !isBuiltIn {
		o.Namespace = cmp.Or(o.Namespace, "default")
	}
	s.MustExec("INSERT OR IGNORE INTO resource VALUES (?, ?, ?)", prefix, resource.Group, resource.Resource)
	s.revision++
	key := prefix + strings.TrimPrefix(o.Namespace+"/"+o.Name, "/")
	s.MustExec(`INSERT INTO request
		VALUES (?1, ?1, ?2, ?3, 'alice', '', 'kubectl/v1', 'kubectl apply', '', '', '', 0, 0, 0, ?1, 0, 0)`,
		s.revision, key, written.UnixNano())
	s.MustExec(`INSERT INTO kv
		SELECT r.id, r.id, 0, r.key, coalesce(old.create_revision, r.id), iif(?2, 0, coalesce(old.version, 0) + 1), 0,
			iif(?2, NULL, json_patch(coalesce(old.value,
				json_object('metadata', json_object('uid', ?3, 'creationTimestamp', ?4, 'namespace', ?5))), ?6)),
			'[]', coalesce(old.id, 0), r.id
		FROM request AS r LEFT JOIN kv AS old ON old.id = (SELECT id FROM live WHERE key = r.key) WHERE r.id = ?1`,
		s.revision, o.Deleted, o.Kind+"/"+o.Name, written.Format(time.RFC3339), o.Namespace, document)
	s.MustExec(`REPLACE INTO live SELECT key, id, ?, ?, ?, ?, printf('%s', value ->> '$.metadata.uid'), create_revision, 0
		FROM kv WHERE id = ?`, resource.Group, resource.Resource, o.Namespace, o.Name, s.revision)
	if o.Deleted {
		s.MustExec("DELETE FROM live WHERE id = ?", s.revision)
	}
}

func (s *store) run(o Options) *Report {
	s.t.Helper()
	report, err := Run(s.t.Context(), s.DB, o)
	if err != nil {
		s.t.Fatal(err)
	}
	return report
}

// reader begins a transaction, which the caller must roll back.
func (s *store) reader() *reader {
	s.t.Helper()
	r, err := newReader(s.t.Context(), s.MustBegin(), false)
	if err != nil {
		s.t.Fatal(err)
	}
	return r
}

// otherSQLites returns the machine's sqlite3, and the program of SQLITE_337, if they exist.
func otherSQLites() (programs []string) {
	for _, name := range []string{"sqlite3", os.Getenv("SQLITE_337")} {
		if program, err := exec.LookPath(name); err == nil {
			programs = append(programs, program)
		}
	}
	return programs
}

// withRules returns a copy of the file, in which a user's view has made kuberow store the rules.
func (s *store) withRules() string {
	s.t.Helper()
	if s.copied != "" {
		return s.copied
	}
	s.copied = filepath.Join(s.t.TempDir(), "rules.db")
	s.MustExec("VACUUM INTO ?", s.copied)
	db := sqlx.MustConnect("sqlite", s.copied+"?_pragma=synchronous(off)")
	defer func() { _ = db.Close() }()
	db.MustExec("CREATE VIEW mine AS SELECT 1 FROM problem_origins, problem_notes, object_symptoms")
	if err := tables.Install(s.t.Context(), db); err != nil {
		s.t.Fatal(err)
	}
	return s.copied
}

func (s *store) queryWith(program, query string, flags ...string) string {
	s.t.Helper()
	output, err := exec.Command(program, append(flags, "-readonly", s.withRules(), query)...).CombinedOutput()
	if err != nil {
		s.t.Fatalf("%s: %v\n%s", program, err, output)
	}
	return string(output)
}
