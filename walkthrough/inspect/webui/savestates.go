package webui

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"kuberow/sqlstore"
	"kuberow/tables"
)

// kindsSaved are those whose tables are in a saved page.
var kindsSaved = []string{
	"pods", "deployments", "replicasets", "statefulsets", "daemonsets", "services", "jobs", "configmaps",
	"persistentvolumeclaims", "nodes", "events",
}

// earlierPageSize is the length of a table before the last revision, where it is repeated for every write.
const earlierPageSize = 100

// writesPrefetched is how far ahead stateSaver reads. Reading further is wasted if the budget runs out.
const writesPrefetched = 256

// stateSaver saves each kind as it was whenever one of its objects had changed. It starts with the newest revision,
// at which the page opens.
type stateSaver struct {
	page    *Page
	history *rewinder
	answers *answers
	found   findings // of the last revision
	left    *budget
	tables  []tables.Table
	oldest  map[string]int64 // by kind, the revision of the state that was saved last
}

// saveStates replaces the page's source, so the page is of no other use afterwards.
func (p *Page) saveStates(ctx context.Context, a *answers, found findings) (err error) {
	s := &stateSaver{page: p, answers: a, found: found, left: p.limits.start(), oldest: map[string]int64{}}
	isUnsaved := func(t tables.Table) bool { return !slices.Contains(kindsSaved, t.Name) }
	s.tables = slices.DeleteFunc(tables.All(), isUnsaved)
	a.StatesFrom = max(a.Feed.First, a.Feed.Compact) // a command can outlive the states of its time
	if s.history, err = newRewinder(ctx, p.store, a.StatesFrom, a.Feed.Last); err != nil {
		return err
	}
	p.store = s.history
	p.lastTables = map[string]renderedTable{}
	p.allSummaries = map[int64]summary{}
	for _, t := range s.tables { // only these states have findings
		if err := s.save(ctx, t, a.Feed.Last); err != nil {
			return err
		}
	}
	if err := s.saveChanges(ctx); err != nil {
		return err
	}
	for _, t := range s.tables {
		if err := s.save(ctx, t, a.StatesFrom); err != nil {
			return err
		}
		slices.Reverse(a.States[t.Name])
	}
	if a.Timeline, err = s.history.timelineFrom(ctx, a.StatesFrom); err != nil {
		return err
	}
	if a.StatesFrom > a.Feed.First {
		a.Omitted = append(a.Omitted, fmt.Sprintf("the pods and tables before revision %d", a.StatesFrom))
	}
	// Undoing a write does not notice that the row which it restores is gone.
	var current, compact int64
	if err := p.db.QueryRowxContext(ctx, selectRevisions).Scan(&current, &compact); err != nil {
		return err
	}
	if compact > a.StatesFrom {
		return errors.New("the history was compacted while it was being saved; try again")
	}
	return nil
}

// saveChanges moves StatesFrom forward if the budget runs out.
func (s *stateSaver) saveChanges(ctx context.Context) error {
	writes := slices.DeleteFunc(slices.Clone(s.history.writes), func(w write) bool { return s.tableOf(w) < 0 })
	for i, w := range writes {
		if s.left.spent() {
			s.answers.StatesFrom = w.Revision
			break
		}
		if i%writesPrefetched == 0 {
			if err := s.prefetch(ctx, writes[i:min(len(writes), i+writesPrefetched)]); err != nil {
				return err
			}
		}
		if err := s.save(ctx, s.tables[s.tableOf(w)], w.Revision); err != nil {
			return err
		}
	}
	return nil
}

func (s *stateSaver) tableOf(w write) int {
	return slices.IndexFunc(s.tables, func(t tables.Table) bool { return strings.HasPrefix(w.Key, t.Prefix) })
}

// prefetch fills the page's caches with the rows that undoing some writes restores.
func (s *stateSaver) prefetch(ctx context.Context, writes []write) error {
	var ids []int64
	var pods []sqlstore.KV
	for _, w := range writes {
		if w.PrevID == 0 {
			continue
		}
		ids = append(ids, w.PrevID)
		if strings.HasPrefix(w.Key, podsPrefix) {
			pods = append(pods, sqlstore.KV{ID: w.PrevID, Key: w.Key})
		}
	}
	if _, err := s.page.summarize(ctx, ids); err != nil {
		return err
	}
	return s.page.look(ctx, pods)
}

// save adds the state of one kind. Only that of the pods has the nodes, which the page shows for all.
func (s *stateSaver) save(ctx context.Context, t tables.Table, revision int64) error {
	if s.oldest[t.Name] == revision { // a transaction can write several objects
		return nil
	}
	s.oldest[t.Name] = revision
	p := s.page
	saved := &state{Revision: revision, Kind: t.Name, At: s.history.requestAt(revision).At / int64(time.Second)}
	want := selection{pageSize: earlierPageSize}
	if revision == s.answers.Feed.Last {
		saved.found = s.found
		want.pageSize = largestPageSize
	}
	pods, err := p.living(ctx, podsPrefix, revision)
	if err != nil {
		return err
	}
	if t.Prefix == podsPrefix {
		if err := p.nodes(ctx, saved, pods); err != nil {
			return err
		}
	}
	if err := p.findFailures(ctx, saved, pods); err != nil {
		return err
	}
	rows, err := p.living(ctx, t.Prefix, revision)
	if err != nil {
		return err
	}
	if err := p.table(ctx, saved, t, rows, want); err != nil {
		return err
	}
	if err := p.addNotices(ctx, saved, t, ""); err != nil {
		return err
	}
	text, err := s.left.encode(saved)
	s.answers.States[t.Name] = append(s.answers.States[t.Name], text)
	return err
}
