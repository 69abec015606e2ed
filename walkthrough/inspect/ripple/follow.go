package ripple

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jmoiron/sqlx"
)

// Following. The file says which command lines wrote; that one has settled only the running server knows, so it is asked.
// Each look at the file finds the writes since the last one. A command line that wrote since then may go on, and is
// left until the next look; one that is quiet and settled is told of. Should it write again later, as kubectl drain does, it is told of again, whole.
// The same goes for a command to which an outside controller reacts late, or never stops reacting.

// Follower tells of command lines as they happen.
type Follower struct {
	DB *sqlx.DB
	// Settled says whether nothing is left to do that the command line of a revision began.
	Settled func(ctx context.Context, revision int64) (bool, error)
	Tell    func(rows []Row) error
	Pause   time.Duration // between two looks
}

// writesAtOnce bounds a look: a program that writes without end is told of with delay, but all of it.
const writesAtOnce = 100

// maxBusyLooks is how many looks a ripple may keep growing before it is drawn anyway.
const maxBusyLooks = 50

// ownWrite is a write that a person or a foreign client asked for.
type ownWrite struct{ Revision, Origin int64 }

// Follow tells of every command line that wrote after a revision, in order of their beginnings, until ctx ends.
func (f *Follower) Follow(ctx context.Context, after int64) error {
	tick := time.NewTicker(f.Pause)
	defer tick.Stop()
	open := map[int64]int{}   // how many looks found it growing
	told := map[int64]int64{} // up to which revision, until the looks have come that far
	for ctx.Err() == nil {
		wrote, next, err := f.writes(ctx, after)
		if err != nil {
			return unlessEnded(ctx, err)
		}
		after = next
		busy := map[int64]bool{}
		for _, w := range wrote {
			if w.Revision > told[w.Origin] {
				busy[w.Origin] = true
			}
		}
		for origin := range busy {
			open[origin]++
		}
		maps.DeleteFunc(told, func(_, last int64) bool { return last <= after })
		for _, origin := range slices.Sorted(maps.Keys(open)) {
			if busy[origin] && open[origin] < maxBusyLooks {
				continue
			}
			last, err := f.tellIfSettled(ctx, origin)
			if err != nil {
				return unlessEnded(ctx, err)
			}
			if last != 0 {
				delete(open, origin)
				told[origin] = last
			}
		}
		select {
		case <-ctx.Done():
		case <-tick.C:
		}
	}
	return nil
}

// unlessEnded: who stops following is told of no error.
func unlessEnded(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// writes finds what people wrote after a revision, and how far it has looked.
func (f *Follower) writes(ctx context.Context, after int64) (wrote []ownWrite, next int64, err error) {
	if err = f.DB.GetContext(ctx, &next, `SELECT current_revision FROM store`); err == nil {
		err = f.DB.SelectContext(ctx, &wrote, `SELECT revision, origin FROM request WHERE revision > ? AND revision <= ? AND step = 0 AND `+foreign+`
			ORDER BY revision LIMIT ?`, after, next, writesAtOnce)
	}
	if err != nil {
		return nil, 0, fmt.Errorf("find new commands: %w", err)
	}
	if len(wrote) == writesAtOnce {
		next = wrote[len(wrote)-1].Revision
	}
	var reactions []ownWrite
	err = f.DB.SelectContext(ctx, &reactions, `
		SELECT max(revision) AS revision, origin FROM request AS effect
		WHERE revision > ? AND revision <= ? AND cause_inferred AND agent NOT IN (SELECT name FROM controller)
		GROUP BY +origin
		HAVING EXISTS (SELECT 1 FROM request WHERE revision = effect.origin AND `+foreign+`)`, after, next)
	if err != nil {
		return nil, 0, fmt.Errorf("find new reactions: %w", err)
	}
	return append(wrote, reactions...), next, nil
}

// tellIfSettled gives the last revision that it told of; 0 when it is too early.
func (f *Follower) tellIfSettled(ctx context.Context, origin int64) (last int64, err error) {
	if ok, err := f.Settled(ctx, origin); err != nil || !ok {
		return 0, err
	}
	rows, err := Read(ctx, f.DB, origin)
	if err != nil || len(rows) == 0 { // compaction was faster
		return origin, err
	}
	return rows[len(rows)-1].Revision, f.Tell(rows)
}
