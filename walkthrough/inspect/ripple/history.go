package ripple

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
	"kuberow/internal/base/screen"
	"kuberow/tables"
)

// History is every change that is kept: when, by whom, of what, and what it was. Read tells of one command line, this of an object, or of all.

// Filter says which changes are meant. The zero value means the newest hundred.
type Filter struct {
	Key      string    // of one object; "" for all
	By       string    // you, a user, or a writer: scheduler, deployment-controller
	Resource string    // pods; "" for all but events and heartbeats
	Since    time.Time // asked for then or later
	After    int64     // kv.id
	Limit    int       // the newest so many; 100 when 0, all when negative
}

// verbColumn is the verb of the request q. Older releases recorded the objects of an import as created.
const verbColumn = `CASE WHEN q.agent GLOB '* (inferred)'
	AND q.revision < (SELECT min(create_revision) FROM kv WHERE key = '/kuberow/import/completed')
	THEN 'import' ELSE q.verb END AS verb`

func columns() string {
	return `kv.id, kv.mod_revision AS revision, kv.sub, kv.version, kv.prev_id, kv.key,
	q.at, q.user, q.agent, q.command, ` + verbColumn + `, q.path, q.cause_revision, q.cause_inferred, q.step,
	` + setupColumns + `, ` + reasonColumn + `,
	coalesce(r.resource || '/' || substr(kv.key, length(r.prefix) + 1), kv.key) AS object,
	-- an object is written with its kind first; the rest of it need not be read
	substr(CAST(coalesce(kv.value, p.value) AS TEXT), 1, 80) AS kind,` + podColumns()
}

// podColumns are Row.Status, Row.Ready and Row.Restart.
func podColumns() string {
	return `
	CASE WHEN r.resource = 'pods' AND kv.version > 1 AND q.user LIKE 'system:node:%' AND q.verb <> 'delete'
		THEN (SELECT status FROM ` + tables.PodsRow() + ` WHERE id = kv.id) ELSE '' END AS status,
	CASE WHEN r.resource = 'pods' AND q.user LIKE 'system:node:%' THEN EXISTS (
		SELECT 1 FROM json_each(kv.value, '$.status.conditions') AS c
		WHERE c.value ->> 'type' = 'Ready' AND c.value ->> 'status' = 'True') ELSE 0 END AS ready,
	` + restartColumn
}

// inLabSetup is true up to the first revision of a lab's marker, as in the view lab.
const inLabSetup = `q.revision <= coalesce(
	(SELECT min(marker.mod_revision) FROM kv AS marker WHERE marker.key = '/registry/configmaps/kube-public/lab'), 0)`

const inLessonSetup = `q.revision <= coalesce(
	(SELECT value + 0 FROM setting WHERE name = '` + dbfile.LessonSetupSetting + `'), 0)`

const setupColumns = inLabSetup + ` AS lab_setup, ` + inLessonSetup + ` AS lesson_setup`

// notMarker leaves out the key that accompanies each SQL write if there are several members (sqlstore/claim.go).
const notMarker = `kv.key NOT GLOB '/kuberow/proposals/*'`

const joined = `LEFT JOIN kv AS p ON p.id = kv.prev_id
	LEFT JOIN resource AS r ON r.prefix = (SELECT max(prefix) FROM resource WHERE prefix <= kv.key AND prefix = substr(kv.key, 1, length(prefix)))`

// Changes reads the changes that a filter means, the oldest first.
func Changes(ctx context.Context, db sqlx.QueryerContext, f Filter) ([]Row, error) {
	if f.Limit == 0 {
		f.Limit = 100
	}
	since := int64(0)
	if !f.Since.IsZero() {
		since = f.Since.UnixNano()
	}
	var rows []Row
	err := sqlx.SelectContext(ctx, db, &rows, `
		SELECT `+columns()+` FROM kv JOIN request AS q ON q.id = kv.request_id `+joined+`
		WHERE kv.id > ?1 AND (?2 = '' OR kv.key = ?2) AND q.at >= ?3 AND `+notMarker+`
			AND CASE ?4 WHEN '' THEN ?2 <> '' OR coalesce(r.resource, '') NOT IN ('events', 'leases') ELSE r.resource = ?4 END
			AND (?5 IN ('', q.user, q.agent, replace(q.agent, ' (inferred)', ''),
				replace(q.agent, 'default-', ''), substr(q.agent, 1, instr(q.agent, '/') - 1))
				OR ?5 = iif(`+inLabSetup+`, '`+labSetup+`', iif(`+inLessonSetup+`, '`+lessonSetup+`', 'you'))
					AND q.step = 0 AND `+byClient+`
				OR q.agent = 'kube-' || ?5 || substr(q.agent, instr(q.agent, '/'))
				OR q.agent LIKE 'kube-controller-manager/%' AND (q.agent LIKE '%/' || ?5 OR q.user LIKE '%:' || ?5))
		ORDER BY kv.id DESC LIMIT ?6`, f.After, f.Key, since, f.Resource, f.By, f.Limit)
	if err != nil {
		return nil, fmt.Errorf("read the history: %w", err)
	}
	slices.Reverse(rows)
	return named(rows), nil
}

// named fills in the kinds.
func named(rows []Row) []Row {
	for i := range rows {
		_, after, _ := strings.Cut(rows[i].Kind, `"kind":"`)
		rows[i].Kind, _, _ = strings.Cut(after, `"`)
	}
	return rows
}

// Form says how changes are printed.
type Form struct {
	Fields bool // below each line every field that changed, with both values
	One    bool // all are of one object, which need not be named
	Width  int  // columns of the terminal; 0 for any number
}

// PrintChanges prints a line for each row.
func PrintChanges(ctx context.Context, db sqlx.QueryerContext, rows []Row, f Form, out io.Writer) error {
	table := make([]screen.Row, len(rows))
	var recent recentValues
	for i := range rows {
		r := &rows[i]
		what, fields, err := r.what(ctx, db, &recent, f.Fields)
		if err != nil {
			return err
		}
		revision, at, cause, object := fmt.Sprint(r.Revision), r.time().Local(), "", r.short()
		if r.Cause != 0 {
			cause = fmt.Sprintf("← %d", r.Cause)
			if r.Inferred || strings.HasSuffix(r.Agent, inferredMark) { // the latter was imported before schema 5
				cause += " " + inferredMark
			}
		}
		cause = strings.TrimSpace(cause + r.reasonMark())
		if f.One {
			object = ""
		}
		table[i].Forms = [][]string{
			{revision, at.Format("15:04:05.000"), r.By(), r.Object, what, cause},
			{revision, at.Format("15:04:05"), r.shortestBy(), object, what, cause},
			{revision, "", r.shortestBy(), object, what, cause},
		}
		for _, field := range fields {
			if f.Fields {
				table[i].Below = append(table[i].Below, field.below(f.Width)...)
			}
		}
	}
	if f.Width > 0 && !f.Fields {
		repeatCutSummaries(rows, table, f.Width)
	}
	return screen.Table(out, f.Width, table)
}

// repeatCutSummaries gives a client's edit a line of its own if the terminal would cut off its new value.
func repeatCutSummaries(rows []Row, table []screen.Row, width int) {
	const summaryColumn = 4
	var trial strings.Builder
	_ = screen.Table(&trial, width, table) // a Builder cannot fail
	lines := strings.Split(trial.String(), "\n")
	for i := range rows {
		if what := table[i].Forms[0][summaryColumn]; rows[i].Foreign() && !strings.Contains(lines[i], screen.Plain(what)) {
			table[i].Below = []string{"      " + what}
		}
	}
}

// below returns the lines of a field in history. Those of a text are wrapped, because a cut could hide the difference.
func (f *Field) below(width int) (shown []string) {
	lines := f.format()
	if len(lines) == 1 {
		return []string{f.line(width)}
	}
	const indent = "      "
	room := math.MaxInt32
	if width > 0 {
		room = max(width-len(indent), 1)
	}
	for _, line := range lines {
		for part := range slices.Chunk([]rune(screen.Plain(line)), room) {
			shown = append(shown, indent+string(part))
		}
	}
	return shown
}

// line has both values, and cuts both where it would be too wide.
func (f *Field) line(width int) string {
	sized := f.withSizes()
	path := "      " + screen.Plain(f.Path) + ": "
	was := screen.Plain(orNone(sized.Was))
	now := screen.Plain(orNone(sized.Now))
	half := max((width-utf8.RuneCountInString(path)-3)/2, 8)
	return screen.Fit(width, path+was+" → "+now, path+excerpt(was, now, half)+" → "+excerpt(now, was, half))
}

// excerpt cuts a text so that its first difference from another remains visible.
func excerpt(text, other string, width int) string {
	own := []rune(text)
	others := []rune(other)
	same := 0
	for same < min(len(own), len(others)) && own[same] == others[same] {
		same++
	}
	if same >= width-1 {
		text = "…" + string(own[same-width/2:])
	}
	return screen.Cut(text, width)
}

func orNone(s string) string {
	if s == "" {
		return "(none)"
	}
	return s
}

// By is who wrote it, and by what command: you with kubectl apply.
func (r *Row) By() string {
	switch {
	case r.Foreign() && r.Command != "":
		return r.User + " with " + r.Command
	case r.Foreign() && r.User != localAdmin:
		agent, _, _ := strings.Cut(r.Agent, "/")
		return strings.TrimSuffix(r.User+" with "+agent, " with ") // a program may say nothing about itself
	case strings.HasPrefix(r.User, "system:node:"):
		return r.Writer() + " " + strings.TrimPrefix(r.User, "system:node:")
	}
	return r.Writer()
}

// shortBy says in a word or two who wrote it.
func (r *Row) shortBy() string {
	if r.Foreign() && r.Command != "" {
		return r.Command
	}
	return strings.TrimSuffix(r.Writer(), "-controller")
}

// short is the object without the namespace where nobody would miss it.
func (r *Row) short() string { return strings.Replace(r.Object, "/default/", "/", 1) }

// What says what a revision did to an object, as PrintChanges does; "" for what is not kept.
func What(ctx context.Context, db sqlx.QueryerContext, key string, revision int64) (string, error) {
	var rows []Row
	err := sqlx.SelectContext(ctx, db, &rows, `
		SELECT `+columns()+` FROM kv JOIN request AS q ON q.id = kv.request_id `+joined+` WHERE kv.key = ? AND kv.mod_revision = ?`, key, revision)
	if err != nil || len(rows) == 0 {
		return "", err
	}
	what, _, err := named(rows)[0].what(ctx, db, &recentValues{}, false)
	return what, err
}

// Creation is the word for the first row of an object. An imported one was created earlier, and elsewhere.
func (r *Row) Creation() string {
	if r.Verb == "import" {
		return "imported"
	}
	return "created"
}

// mostWords is how many fields a line of history or of why names.
const mostWords = 2

// what happened, and the fields that changed. Without withFields, those may be left out.
func (r *Row) what(
	ctx context.Context, db sqlx.QueryerContext, recent *recentValues, withFields bool,
) (string, []Field, error) {
	word := r.word()
	if word == "deleted" {
		return word, nil, nil
	}
	if word == "" && !r.mayBeDamage() {
		return r.Creation(), nil, nil
	}
	p, err := readPair(ctx, db, r.PrevID, r.ID)
	if err != nil {
		return "", nil, err
	}
	if len(p.was.text) > 0 {
		recent.share(r.Key, &p)
	}
	switch {
	case r.mayBeDamage() && p.damage() != "":
		return p.damage(), nil, nil
	case word == "":
		return r.Creation(), nil, nil
	case p.was.text == nil:
		return cmp.Or(r.state(), word) + " (" + earlierGone + ")", nil, nil
	case r.Status != "" && !withFields:
		return r.podNews(), nil, nil
	}
	owners := p.changedOwners()
	fields := append(compareStored(p.was, p.now), owners...)
	if r.Status != "" {
		return r.podNews(), fields, nil
	}
	if word == "terminating" && slices.ContainsFunc(fields, func(f Field) bool { return f.Path == "metadata.deletionTimestamp" && f.Was == "" }) {
		return word, fields, nil
	}
	if i := slices.IndexFunc(fields, func(f Field) bool { return f.Path == "spec.nodeName" }); word == "scheduled" && i >= 0 {
		return "on " + fields[i].Now, fields, nil
	}
	public := fields
	was, now := hideSecrets(r.Key, p.was.text, p.now.text)
	if !bytes.Equal(was, p.was.text) || !bytes.Equal(now, p.now.text) {
		public = append(Compare(was, now), owners...)
	}
	return cmp.Or(gistOf(public).long(mostWords), word), fields, nil
}
