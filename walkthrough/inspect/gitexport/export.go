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
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-git/go-git/v5"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"
	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/redact"
)

// row is one row of kv with its request.
type row struct {
	Revision int64  `db:"revision"`
	Key      string `db:"key"`
	Value    []byte `db:"value"`
	Deleted  bool   `db:"deleted"`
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
	kv.version = 0 AS deleted, q.at, q.user, q.agent, q.command, q.verb, q.cause_revision`

const joined = `JOIN request AS q ON q.id = kv.request_id
	JOIN resource AS r ON r.prefix = (SELECT max(prefix) FROM resource
		WHERE prefix <= kv.key AND prefix = substr(kv.key, 1, length(prefix)))`

// isWanted leaves out Events and Leases unless ?2 is true.
const isWanted = `(?2 OR kv.key NOT GLOB '/registry/events/*' AND kv.key NOT GLOB '/registry/leases/*')`

// commitsAtOnce go into one pack.
const commitsAtOnce = 2000

// Options select what is exported.
type Options struct {
	IncludeEvents bool // also export Events and Leases, which account for most writes
}

// Result describes a finished export.
type Result struct {
	Commits int
	Kept    []string // paths in the directory that were not updated because they hold the user's changes
}

// Export commits the revisions that the repository in dir lacks. The directory must be missing, empty or an
// earlier export of the same cluster.
func Export(ctx context.Context, db *sqlx.DB, dir string, options Options) (Result, error) {
	e := &exporter{Options: options, pack: newPack(), tree: &tree{}, hidden: map[string]hiddenFields{}}
	absolute, err := filepath.Abs(dir) // go-git expands a leading ~, and package os does not
	if err == nil {
		err = e.run(ctx, db, absolute)
	}
	if err != nil {
		return e.Result, fmt.Errorf("export to %s: %w", dir, err)
	}
	return e.Result, nil
}

func (e *exporter) run(ctx context.Context, db *sqlx.DB, dir string) error {
	e.dir = dir
	var clusterID string
	var oldest, newest int64
	err := db.QueryRowxContext(ctx, `SELECT cluster_id, max(`+dbfile.OldestRevision+`, 2), current_revision FROM store`).
		Scan(&clusterID, &oldest, &newest)
	if err != nil {
		return fmt.Errorf("read the range of revisions: %w", err)
	}
	if e.repository, e.previous, err = openRepository(dir); err != nil {
		return err
	}
	if e.previous != nil {
		e.head, e.headTree = e.previous.Hash, e.previous.TreeHash
		if e.revision, err = RevisionOf(e.previous); err != nil {
			return err
		}
	}
	if err := e.bindCluster(ctx, db, dir, clusterID, newest); err != nil {
		return err
	}
	if err := tidy(dir); err != nil {
		return fmt.Errorf("remove an unfinished pack: %w", err)
	}
	isCurrent, err := e.isCurrent(ctx, db)
	if err == nil && !isCurrent {
		err = e.catchUp(ctx, db, oldest, newest)
	}
	if err != nil {
		return err
	}
	e.Kept, err = checkOut(e.repository, dir, e.previous, e.tree)
	return err
}

func (e *exporter) catchUp(ctx context.Context, db *sqlx.DB, oldest, newest int64) (err error) {
	if e.known, err = redact.ReadKnown(ctx, db); err != nil {
		return err
	}
	if err := e.begin(ctx, db, min(max(e.revision, oldest), newest)); err != nil {
		return err
	}
	for e.revision < newest {
		if err := e.batch(ctx, db, newest); err != nil {
			return err
		}
	}
	return e.noteFinished()
}

// exporter is a repository that is being written to.
type exporter struct {
	Options
	Result
	known      *redact.Known
	recalled   redact.Recollection
	hidden     map[string]hiddenFields // by the object's key
	cache      sectionCache
	repository *git.Repository
	previous   *object.Commit // the tip before this export; nil for none
	dir        string
	pack       *pack
	tree       *tree
	head       plumbing.Hash // zero for none
	headTree   plumbing.Hash
	revision   int64 // of tree
}

// trailer is the end of each message.
var trailer = regexp.MustCompile(`(?m)^Revision: (\d+)$`)

// RevisionOf is the revision that a commit tells of.
func RevisionOf(c *object.Commit) (int64, error) {
	found := trailer.FindAllStringSubmatch(c.Message, -1)
	if found == nil {
		return 0, fmt.Errorf("commit %s has no Revision trailer", c.Hash)
	}
	return strconv.ParseInt(found[len(found)-1][1], 10, 64) // earlier lines come from the client
}

// read returns the rows of a query that are to be exported. The query must need no history before e.revision.
func (e *exporter) read(ctx context.Context, db *sqlx.DB, query string, args ...any) ([]row, error) {
	var rows []row
	if err := db.SelectContext(ctx, &rows, query, args...); err != nil {
		return nil, err
	}
	var compacted int64
	if err := db.GetContext(ctx, &compacted, `SELECT `+dbfile.OldestRevision+` FROM store`); err != nil {
		return nil, err
	}
	if compacted > e.revision {
		return nil, errCompacted
	}
	return slices.DeleteFunc(rows, func(r row) bool { return redact.IsSecret(r.Key) }), nil
}

// errCompacted means that the server may have deleted rows before the export read them.
var errCompacted = errors.New("the history was compacted during the export; run it again to continue")

// begin loads the complete state at a revision, and commits it unless the branch already has it. The two differ after
// a compaction, a change of options, or an upgrade that changed how files are named.
func (e *exporter) begin(ctx context.Context, db *sqlx.DB, revision int64) error {
	e.revision = revision
	rows, err := e.read(ctx, db, `
		WITH RECURSIVE k (key) AS (
			SELECT min(key) FROM kv UNION ALL SELECT (SELECT min(key) FROM kv WHERE key > k.key) FROM k WHERE k.key IS NOT NULL)
		SELECT `+columns+` FROM k CROSS JOIN kv ON kv.id = (SELECT id FROM kv AS n WHERE n.key = k.key AND n.mod_revision <= ?1 ORDER BY n.mod_revision DESC LIMIT 1) `+joined+`
		WHERE kv.version > 0 AND `+isWanted, revision, e.IncludeEvents)
	if err != nil {
		return fmt.Errorf("read the state at revision %d: %w", revision, err)
	}
	if err := e.recall(ctx, db, rows); err != nil {
		return fmt.Errorf("find what the previous export hid: %w", err)
	}
	newest := row{Revision: revision}
	for i := range rows {
		newest.At = max(newest.At, rows[i].At)
		if err := e.put(&rows[i]); err != nil {
			return err
		}
	}
	if e.tree.write(e.pack, "/") == e.headTree {
		e.pack = newPack()
		return nil
	}
	newest.User, newest.Agent = baselineUser, baselineAgent
	if err := e.commit(&newest, fmt.Sprintf("the cluster as it was at revision %d", revision)); err != nil {
		return err
	}
	return e.flush()
}

// batch commits the next requests.
func (e *exporter) batch(ctx context.Context, db *sqlx.DB, newest int64) error {
	var next int64 // a restore can leave a gap of billions of revisions
	err := db.GetContext(ctx, &next, `SELECT coalesce(min(mod_revision), ?) FROM kv WHERE mod_revision > ?`, newest, e.revision)
	if err != nil {
		return fmt.Errorf("find the revision after %d: %w", e.revision, err)
	}
	last := min(newest, next+commitsAtOnce-1)
	rows, err := e.read(ctx, db, `SELECT `+columns+` FROM kv `+joined+` WHERE kv.mod_revision > ?1 AND `+isWanted+`
		AND kv.mod_revision <= ?3 ORDER BY kv.id`, e.revision, e.IncludeEvents, last)
	if err != nil {
		return fmt.Errorf("read revisions %d to %d: %w", e.revision+1, last, err)
	}
	for len(rows) > 0 {
		n := 1
		for n < len(rows) && rows[n].Revision == rows[0].Revision {
			n++
		}
		for i := range rows[:n] {
			if err := e.put(&rows[i]); err != nil {
				return err
			}
		}
		if err := e.commit(&rows[0], title(rows[:n])); err != nil {
			return err
		}
		rows = rows[n:]
	}
	e.revision = last
	return e.flush()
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
	path := r.path()
	if r.Deleted {
		e.tree.put(path, plumbing.ZeroHash, nil)
		delete(e.hidden, r.Key)
		return nil
	}
	text, hidden, err := e.render(*r)
	if err != nil {
		return err
	}
	if notes := hidden.noteChanges(e.hidden[r.Key], r.Revision); notes != "" {
		text = append([]byte(notes), text...)
	}
	e.hidden[r.Key] = hidden
	// A new object resembles the last one of its resource.
	e.tree.put(path, e.pack.addBlob(text, strings.Join(path, "/"), path[1]), text)
	return nil
}

// render returns the contents of an object's file, without the notes on its hidden fields.
func (e *exporter) render(r row) ([]byte, hiddenFields, error) {
	text, hidden, err := r.content(&e.cache, e.known, e.recalled.Messages(e.known, r.Key, r.Value))
	if err != nil {
		return nil, nil, fmt.Errorf("write revision %d of %q: %w", r.Revision, r.Key, err)
	}
	return text, hidden, nil
}

// withoutBrackets removes the characters that delimit the email address in a commit header.
var withoutBrackets = strings.NewReplacer("<", "", ">", "")

// commit puts a commit of the tree on top.
func (e *exporter) commit(r *row, title string) error {
	top := e.tree.write(e.pack, "/")
	message := screen.Plain(title) + "\n\n"
	if r.Command != "" {
		command := redact.CredentialsInText(e.known.Text(redact.Command(r.Command)), redact.Hide)
		message += screen.Plain(command) + "\n\n"
	}
	message += fmt.Sprintf("Revision: %d\n", r.Revision)
	if r.Cause != 0 {
		message += fmt.Sprintf("Cause: %d\n", r.Cause)
	}
	who := object.Signature{
		Name:  withoutBrackets.Replace(screen.Plain(r.User)),
		Email: withoutBrackets.Replace(screen.Plain(r.Agent)),
		When:  time.Unix(0, r.At).UTC(),
	}
	c := &object.Commit{Author: who, Committer: who, Message: message, TreeHash: top}
	if !e.head.IsZero() {
		c.ParentHashes = []plumbing.Hash{e.head}
	}
	content, err := encodeCommit(c)
	if err != nil {
		return fmt.Errorf("write the commit of revision %d: %w", r.Revision, err)
	}
	e.head = e.pack.add(plumbing.CommitObject, content, nil, nil)
	e.headTree = top
	e.Commits++
	return nil
}

func encodeCommit(c *object.Commit) ([]byte, error) {
	var encoded plumbing.MemoryObject
	if err := c.Encode(&encoded); err != nil {
		return nil, err
	}
	r, err := encoded.Reader()
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}

// flush makes what was written durable, and only then moves the branch.
func (e *exporter) flush() error {
	if err := e.savePack(); err != nil {
		return fmt.Errorf("write a pack: %w", err)
	}
	if err := e.repository.Storer.SetReference(plumbing.NewHashReference(branch, e.head)); err != nil {
		return fmt.Errorf("move the branch: %w", err)
	}
	return nil
}
