// Package gitexport writes the history of a cluster into a Git repository.
//
// Purpose: git log, blame and diff, and everything made for them, work on what a cluster did. Why this shape: each request is a commit,
// each object a file of its YAML, NAMESPACE/RESOURCE/NAME.yaml, or _cluster/RESOURCE/NAME.yaml. The message ends with the
// revision, by which the next export knows where to go on. The hardest part: a hundred thousand commits as loose objects would be
// half a million files, so they go into packs, and only the trees on the way to a changed file are encoded again. Files that the user
// added or changed are never removed or overwritten, and a crash leaves the branch where it was.
package gitexport

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/go-git/go-git/v5"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"
	"github.com/jmoiron/sqlx"
	"sigs.k8s.io/yaml"
)

// row is one row of kv with its request.
type row struct {
	Revision int64  `db:"revision"`
	Key      string `db:"key"`
	Value    []byte `db:"value"`
	Group    string `db:"api_group"`
	Resource string `db:"resource"`
	Rest     string `db:"rest"` // of the key: default/web
	At       int64  `db:"at"`
	User     string `db:"user"`
	Agent    string `db:"agent"`
	Command  string `db:"command"`
	Verb     string `db:"verb"`
	Cause    int64  `db:"cause_revision"`
}

const columns = `kv.mod_revision AS revision, kv.key, CAST(kv.value AS BLOB) AS value, r.api_group, r.resource, substr(kv.key, length(r.prefix) + 1) AS rest,
	q.at, q.user, q.agent, q.command, q.verb, q.cause_revision`

const joined = `JOIN request AS q ON q.id = kv.request_id
	JOIN resource AS r ON r.prefix = (SELECT max(prefix) FROM resource WHERE prefix = substr(kv.key, 1, length(prefix)))`

// commitsAtOnce go into one pack.
const commitsAtOnce = 2000

// Export writes what the repository at dir does not have, and gives the number of commits.
func Export(ctx context.Context, db *sqlx.DB, dir string) (commits int, err error) {
	if dir, err = filepath.Abs(dir); err != nil { // go-git expands a leading ~, and package os does not
		return 0, err
	}
	e, err := open(dir)
	if err != nil {
		return 0, fmt.Errorf("export to %s: %w", dir, err)
	}
	var kept, newest int64
	if err := db.QueryRowxContext(ctx, `SELECT max(compact_revision, 2), current_revision FROM store`).Scan(&kept, &newest); err != nil {
		return 0, fmt.Errorf("read how far the history goes: %w", err)
	}
	if e.revision > newest {
		return 0, fmt.Errorf("%s has revision %d, and the newest here is %d: it is of another cluster; give another directory", dir, e.revision, newest)
	}
	if e.revision < kept { // what was between them is compacted: begin with all that lived
		if err := e.begin(ctx, db, kept); err != nil {
			return 0, err
		}
		commits++
	}
	for e.revision < newest {
		n, err := e.batch(ctx, db, newest)
		if err != nil {
			return commits, err
		}
		commits += n
	}
	_, err = checkOut(e.repository, dir, e.previous)
	return commits, err
}

// exporter is a repository that is being written to.
type exporter struct {
	repository *git.Repository
	previous   *object.Commit // the tip before this export; nil for none
	objects    *objects
	tree       *tree
	head       plumbing.Hash // zero for none
	revision   int64         // of head
}

// trailer is the end of each message.
var trailer = regexp.MustCompile(`(?m)^Revision: (\d+)$`)

// RevisionOf is the revision that a commit tells of.
func RevisionOf(c *object.Commit) (int64, error) {
	found := trailer.FindStringSubmatch(c.Message)
	if found == nil {
		return 0, fmt.Errorf("commit %s names no revision", c.Hash)
	}
	return strconv.ParseInt(found[1], 10, 64)
}

func open(dir string) (*exporter, error) {
	repository, commit, err := openRepository(dir)
	if err != nil {
		return nil, err
	}
	if err := tidy(dir); err != nil {
		return nil, fmt.Errorf("remove what an earlier export left: %w", err)
	}
	e := &exporter{repository: repository, previous: commit, objects: newObjects(), tree: &tree{}}
	if commit == nil {
		return e, nil
	}
	if e.revision, err = RevisionOf(commit); err != nil {
		return nil, err
	}
	e.head = commit.Hash
	top, err := commit.Tree()
	if err == nil {
		e.tree, err = readTree(top)
	}
	if err != nil {
		return nil, fmt.Errorf("read the files of %s: %w", dir, err)
	}
	return e, nil
}

// begin commits all that lived at a revision.
func (e *exporter) begin(ctx context.Context, db *sqlx.DB, revision int64) error {
	var rows []row
	err := db.SelectContext(ctx, &rows, `
		WITH RECURSIVE k (key) AS (
			SELECT min(key) FROM kv UNION ALL SELECT (SELECT min(key) FROM kv WHERE key > k.key) FROM k WHERE k.key IS NOT NULL)
		SELECT `+columns+` FROM k CROSS JOIN kv ON kv.id = (SELECT id FROM kv AS n WHERE n.key = k.key AND n.mod_revision <= ? ORDER BY n.mod_revision DESC LIMIT 1) `+joined+`
		WHERE kv.version > 0`, revision)
	if err != nil {
		return fmt.Errorf("read what lived at revision %d: %w", revision, err)
	}
	e.tree = &tree{}
	newest := row{Revision: revision}
	for i := range rows {
		if rows[i].Revision >= newest.At {
			newest.At = max(newest.At, rows[i].At)
		}
		if err := e.put(&rows[i]); err != nil {
			return err
		}
	}
	newest.User, newest.Agent = baselineUser, baselineAgent
	if err := e.commit(&newest, fmt.Sprintf("the cluster as it was at revision %d", revision)); err != nil {
		return err
	}
	return e.flush()
}

// batch commits the next requests.
func (e *exporter) batch(ctx context.Context, db *sqlx.DB, newest int64) (commits int, err error) {
	last := min(newest, e.revision+commitsAtOnce)
	var rows []row
	err = db.SelectContext(ctx, &rows, `SELECT `+columns+` FROM kv `+joined+` WHERE kv.mod_revision > ? AND kv.mod_revision <= ? ORDER BY kv.id`, e.revision, last)
	if err != nil {
		return 0, fmt.Errorf("read revisions %d to %d: %w", e.revision+1, last, err)
	}
	for len(rows) > 0 {
		n := 1
		for n < len(rows) && rows[n].Revision == rows[0].Revision {
			n++
		}
		before := e.tree.hash
		for i := range rows[:n] {
			if err := e.put(&rows[i]); err != nil {
				return 0, err
			}
		}
		if e.tree.hash != before || before.IsZero() {
			if err := e.commit(&rows[0], title(rows[:n])); err != nil {
				return 0, err
			}
			commits++
		}
		rows = rows[n:]
	}
	e.revision = last
	return commits, e.flush()
}

// title says what a request did.
func title(rows []row) string {
	text := rows[0].Verb + " " + rows[0].Resource + "/" + rows[0].Rest
	if more := len(rows) - 1; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

// put writes the object's file, or removes it.
func (e *exporter) put(r *row) error {
	if r.Resource == "secrets" && r.Group == "" {
		return nil
	}
	home, name, namespaced := strings.Cut(r.Rest, "/")
	if !namespaced {
		home, name = "_cluster", home
	}
	kind := r.Resource
	if r.Group != "" {
		kind += "." + r.Group
	}
	path := []string{home, kind, portable.Replace(name) + ".yaml"}
	if r.Value == nil {
		e.tree.put(path, plumbing.ZeroHash)
		return nil
	}
	text, err := file(r)
	if err != nil {
		return fmt.Errorf("write revision %d of %s: %w", r.Revision, r.Key, err)
	}
	blob, err := e.objects.blob(text)
	if err == nil {
		e.tree.put(path, blob)
	}
	return err
}

// file is the object as kubectl get -o yaml prints it.
func file(r *row) ([]byte, error) {
	var o map[string]any
	exact := func(d *json.Decoder) *json.Decoder { d.UseNumber(); return d } // a float64 has no 64 bits for an integer
	if err := yaml.Unmarshal(r.Value, &o, exact); err != nil {
		return nil, err
	}
	if m, ok := o["metadata"].(map[string]any); ok {
		m["resourceVersion"] = strconv.FormatInt(r.Revision, 10)
	}
	return yaml.Marshal(o)
}

// commit puts a commit of the tree on top.
func (e *exporter) commit(r *row, title string) error {
	top, err := e.tree.write(e.objects)
	if err != nil {
		return fmt.Errorf("write the tree of revision %d: %w", r.Revision, err)
	}
	message := title + "\n\n"
	if r.Command != "" {
		message += r.Command + "\n\n"
	}
	message += fmt.Sprintf("Revision: %d\n", r.Revision)
	if r.Cause != 0 {
		message += fmt.Sprintf("Cause: %d\n", r.Cause)
	}
	who := object.Signature{Name: r.User, Email: r.Agent, When: time.Unix(0, r.At).UTC()}
	c := &object.Commit{Author: who, Committer: who, Message: message, TreeHash: top}
	if !e.head.IsZero() {
		c.ParentHashes = []plumbing.Hash{e.head}
	}
	if e.head, err = e.objects.add(c); err != nil {
		return fmt.Errorf("write the commit of revision %d: %w", r.Revision, err)
	}
	e.revision = r.Revision
	return nil
}

// flush makes what was written durable, and only then moves the branch.
func (e *exporter) flush() error {
	if err := e.objects.pack(e.repository.Storer); err != nil {
		return fmt.Errorf("write a pack: %w", err)
	}
	if err := e.repository.Storer.SetReference(plumbing.NewHashReference(branch, e.head)); err != nil {
		return fmt.Errorf("move the branch: %w", err)
	}
	return nil
}
