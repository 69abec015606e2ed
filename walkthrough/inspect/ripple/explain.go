package ripple

import (
	"context"
	"fmt"
	"io"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
)

// Section is one chain of causes in an explanation.
type Section struct {
	Heading string // empty for an object's creation, or a deletion that needs only one chain
	Chain   []Row
}

// Explain returns the output of kuberow why: the creation of an object that exists, and the deletion of one that is
// terminating or gone. It returns nil if the history does not have the key.
func Explain(ctx context.Context, db sqlx.QueryerContext, key string) ([]Section, error) {
	chain, err := Why(ctx, db, key)
	if err != nil || len(chain) == 0 {
		return nil, err
	}
	var newest int64
	err = sqlx.GetContext(ctx, db, &newest, `SELECT coalesce(max(id), 0) FROM kv WHERE key = ?`, key)
	if err != nil {
		return nil, fmt.Errorf("find the newest row of %s: %w", key, err)
	}
	deletion, err := DeletionAt(ctx, db, newest)
	if err != nil {
		return nil, err
	}
	sections := []Section{{Chain: chain}}
	switch {
	case deletion == nil:
	case chain[0].Version != 0:
		if err := deletion.findUsers(ctx, db, key); err != nil {
			return nil, err
		}
		sections = append(sections, deletion.Sections()...)
	case len(deletion.Holds) == 0: // a forced deletion writes twice
	case deletion.isGraceful():
		chain[0].note = "once none of its containers was running"
	default:
		sections = deletion.Sections()
	}
	for _, s := range sections {
		if err := annotate(ctx, db, s.Chain); err != nil {
			return nil, err
		}
	}
	return sections, nil
}

// isGraceful reports whether a pod waited only for its kubelet, which reacted to the request itself.
func (d *Deletion) isGraceful() bool {
	if len(d.Request) == 0 || len(d.Holds) != 1 || d.Holds[0].Name != gracePeriod {
		return false
	}
	release := d.Holds[0].Release
	return len(release) == 2 && release[0].Writer() == "kubelet" && release[1].ID == d.Request[0].ID
}

// Sections returns the request, and then each hold with its release.
func (d *Deletion) Sections() []Section {
	sections := []Section{{"Deletion requested:", d.Request}}
	if len(d.Request) == 0 {
		sections[0].Heading = "Who requested the deletion is not in the retained history."
	}
	for _, hold := range d.Holds {
		heading := fmt.Sprintf("Held by %s, until:", hold)
		if len(hold.Release) == 0 {
			heading = fmt.Sprintf("Still held by %s.", hold)
		}
		if hold.inUse != "" {
			heading = fmt.Sprintf("Still held by %s, because %s.", hold, hold.inUse)
		}
		sections = append(sections, Section{heading, hold.Release})
	}
	return sections
}

// annotate adds what each write of a chain changed.
func annotate(ctx context.Context, db sqlx.QueryerContext, chain []Row) (err error) {
	for i := range chain {
		r := &chain[i]
		switch {
		case r.word() == "changed" && r.ID == 0:
			r.note = "this version is compacted"
			r.shortNote = "changed (compacted)"
		case r.word() == "changed":
			r.note, r.shortNote, err = Change(ctx, db, r)
		case i > 0:
			r.requested, err = RequestedBy(ctx, db, chain, i)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Writes returns the rows of all sections.
func Writes(sections []Section) (rows []Row) {
	for _, s := range sections {
		rows = append(rows, s.Chain...)
	}
	return rows
}

// PrintSections prints each chain under its heading.
func PrintSections(sections []Section, width int, out io.Writer) error {
	for i, s := range sections {
		heading := ""
		if i > 0 {
			heading = "\n"
		}
		if s.Heading != "" {
			heading += screen.Wrap(screen.Plain(s.Heading), "", width) + "\n"
		}
		if _, err := io.WriteString(out, heading); err != nil {
			return err
		}
		if err := PrintWhy(s.Chain, width, out); err != nil {
			return err
		}
	}
	return nil
}
