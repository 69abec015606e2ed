package diagnose

// The rules read the tables of current objects. To run them on an earlier revision, a past keeps those tables in memory
// for the few objects that one problem involves. Moving it copies only the objects that differ, and the rules stay
// compiled, so a check takes milliseconds. The copy that --at makes would take as long as the history is large.

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/jmoiron/sqlx"
	_ "modernc.org/sqlite" // the driver

	"kuberow/internal/base/lazyregexp"
	"kuberow/sqlstore"
)

type past struct {
	*reader
	db     *sqlx.DB
	source *reader

	undefined map[string]string // the statements that create each table or view that has not been needed yet
	loaded    map[string]int64  // kv.id of each key's version
	now       int64             // the time of the revision, in Unix seconds
}

func openPast(ctx context.Context, source *reader) (*past, error) {
	db, err := sqlx.Open("sqlite", ":memory:")
	if err != nil {
		return nil, err
	}
	tx, err := db.BeginTxx(ctx, nil)
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	p := &past{db: db, source: source, undefined: map[string]string{}, loaded: map[string]int64{}}
	p.reader = &reader{tx: tx, views: source.views, statements: map[string]*sqlx.Stmt{}, beforePrepare: p.define}
	if err := p.setUp(ctx); err != nil {
		p.close()
		return nil, err
	}
	return p, nil
}

func (p *past) close() {
	_ = p.tx.Rollback()
	_ = p.db.Close()
}

func (p *past) setUp(ctx context.Context) error {
	var definitions []struct{ Name, SQL string }
	err := p.source.query(ctx, &definitions, `SELECT lower(tbl_name) AS name, sql FROM sqlite_schema
		WHERE type <> 'trigger' AND sql IS NOT NULL AND name NOT GLOB 'sqlite_*' ORDER BY type = 'index'`)
	if err != nil {
		return err
	}
	for _, d := range definitions {
		p.undefined[d.Name] += d.SQL + "\n;"
	}
	for name, definition := range p.views { // in place of a user's table of that name
		p.undefined[name] = definition + "\n;"
	}
	// With today's denied requests, the rule tells whether the roles of the past would have allowed them.
	if p.undefined["api_request"] != "" { // the copy that --at makes lacks the table
		err := p.copyRows(ctx, "api_request", `id IN (SELECT max(id) FROM api_request WHERE denied
			GROUP BY user, verb, api_group, resource, namespace, name)`)
		if err != nil {
			return err
		}
	}
	for _, table := range []string{"store", "setting", "resource"} {
		if err := p.copyRows(ctx, table, "true"); err != nil {
			return err
		}
	}
	if err := p.define(ctx, "request import_coverage"); err != nil { // the network model reads them without a reader
		return err
	}
	return p.exec(ctx, `INSERT INTO clock_pin (now) VALUES (0)`)
}

// sqlWord also matches comments and strings, so that the words in them are skipped.
var sqlWord = lazyregexp.New(`--.*|'[^']*'|\w+`)

// define creates the tables and views that a statement needs. Creating all would take longer than the checks.
func (p *past) define(ctx context.Context, statement string) error {
	for _, word := range sqlWord().FindAllString(strings.ToLower(statement), -1) {
		definition := p.undefined[word]
		if definition == "" {
			continue
		}
		delete(p.undefined, word)
		if _, err := p.tx.ExecContext(ctx, definition); err != nil {
			return fmt.Errorf("create %s: %w", word, err)
		}
		if err := p.define(ctx, definition); err != nil {
			return err
		}
	}
	return nil
}

func (p *past) exec(ctx context.Context, statement string, args ...any) error {
	return p.query(ctx, new([]int), statement, args...)
}

func (p *past) copyRows(ctx context.Context, table, condition string, args ...any) error {
	columns := sqlstore.Columns(table)
	rows, err := p.source.tx.QueryxContext(ctx, "SELECT "+columns+" FROM "+table+" WHERE "+condition, args...)
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }()
	for rows.Next() {
		values, err := rows.SliceScan()
		if err != nil {
			return err
		}
		insert := fmt.Sprintf("INSERT OR IGNORE INTO %s (%s) VALUES (?%s)",
			table, columns, strings.Repeat(", ?", len(values)-1))
		if err := p.exec(ctx, insert, values...); err != nil {
			return err
		}
	}
	return rows.Err()
}

// moveTo makes the tables hold the given objects, and no others, as they were at a revision.
func (p *past) moveTo(ctx context.Context, revision int64, keys []string) error {
	var versions []struct {
		Key string
		ID  int64
	}
	err := p.source.query(ctx, &versions, `SELECT k.value AS key,
			coalesce((SELECT id FROM kv WHERE key = k.value AND mod_revision <= ?2 ORDER BY mod_revision DESC), 0) AS id
		FROM json_each(?1) AS k`, jsonList(keys), revision)
	if err != nil {
		return err
	}
	wanted := map[string]int64{}
	var missing []int64
	for _, v := range versions {
		wanted[v.Key] = v.ID
		if p.loaded[v.Key] != v.ID {
			missing = append(missing, v.ID)
		}
	}
	var stale []string
	for key, id := range p.loaded {
		if wanted[key] != id {
			stale = append(stale, key)
		}
	}
	p.loaded = wanted
	for _, table := range []string{"label", "field", "owner", "live", "kv"} {
		if err := p.exec(ctx, "DELETE FROM "+table+" WHERE key IN "+listed, jsonList(stale)); err != nil {
			return err
		}
	}
	if err := p.load(ctx, jsonList(missing)); err != nil {
		return err
	}
	return p.setRevision(ctx, revision)
}

// listed is the items of a statement's first argument, a jsonList.
const listed = `(SELECT value FROM json_each(?1))`

func jsonList[T string | int64](items []T) string {
	text, _ := json.Marshal(items) // strings and numbers cannot fail
	return string(text)
}

// load copies versions. It adds each object's first one, because some rules ask what has ever existed or been set.
func (p *past) load(ctx context.Context, ids string) error {
	err := p.copyRows(ctx, "kv", `id IN (SELECT value FROM json_each(?1) UNION ALL
		SELECT (SELECT id FROM kv WHERE key = v.key ORDER BY mod_revision) FROM kv AS v
		WHERE id IN `+listed+` AND key NOT GLOB '/registry/pods/*')`, ids)
	if err != nil {
		return err
	}
	for _, statement := range deriveRows() {
		if err := p.exec(ctx, statement, ids); err != nil {
			return err
		}
	}
	return nil
}

const isLoaded = ` WHERE kv.id IN ` + listed + ` AND json_valid(kv.value)`

// deriveRows fill the tables that the store derives from kv. Of field, the rules use three names.
var deriveRows = sync.OnceValue(func() []string {
	return []string{
		`INSERT OR IGNORE INTO live (` + sqlstore.Columns("live") + `)
		SELECT kv.key, kv.id, printf('%s', api_group), printf('%s', resource),
			printf('%s', readable.value ->> '$.metadata.namespace'), printf('%s', readable.value ->> '$.metadata.name'),
			printf('%s', readable.value ->> '$.metadata.uid'), 0, 0
		FROM kv LEFT JOIN kv AS readable ON readable.id = kv.id AND json_valid(kv.value)
			LEFT JOIN resource ON prefix = (SELECT max(prefix) FROM resource WHERE prefix <= kv.key)
				AND instr(kv.key, prefix) = 1
		WHERE kv.version > 0 AND kv.id IN ` + listed,
		`INSERT OR IGNORE INTO label (name, value, key) SELECT l.key, l.value, kv.key
		FROM kv CROSS JOIN json_each(kv.value, '$.metadata.labels') AS l` + isLoaded,
		`INSERT OR IGNORE INTO owner (uid, key) SELECT o.value ->> 'uid', kv.key
		FROM kv CROSS JOIN json_each(kv.value, '$.metadata.ownerReferences') AS o` + isLoaded + `
		AND o.type = 'object'`,
		`INSERT OR IGNORE INTO field (name, value, key) SELECT f.value, kv.value ->> ('$.' || f.value), kv.key
		FROM kv CROSS JOIN json_each('["spec.nodeName", "status.phase", "involvedObject.uid"]') AS f` + isLoaded,
	}
})

// setRevision also sets the clock, to the last moment at which the revision was current.
func (p *past) setRevision(ctx context.Context, revision int64) error {
	var times []int64
	err := p.source.query(ctx, &times, `SELECT coalesce(
		(SELECT at / 1000000000 FROM request WHERE revision > ? ORDER BY revision), now) FROM observed_clock`, revision)
	if err != nil {
		return err
	}
	for _, now := range times {
		p.now = now
	}
	if err := p.exec(ctx, `UPDATE store SET current_revision = ?`, revision); err != nil {
		return err
	}
	return p.wait(ctx, 0)
}

// wait sets the clock as if nothing had changed for some seconds after the revision.
func (p *past) wait(ctx context.Context, seconds int64) error {
	return p.exec(ctx, `UPDATE clock_pin SET now = ?`, p.now+seconds)
}
