package server

import (
	"context"
	"fmt"
	"time"

	"kuberow/raftlog/peer"
	"kuberow/sqlstore"
)

// Consensus is seen when something goes wrong. With --lab the rows of the table raft_lab (schema.sql) say what: each member follows its own file, and
// cuts its own connections, in both directions. So it is enough that one side knows. Clients are answered as before.

// labRow is a row of raft_lab.
type labRow struct {
	Member     uint64
	Side, Loss int
	Paused     bool
	Delay      int64 // milliseconds
	Obeyed     bool
}

// raftFaults injects the faults listed in raft_lab.
type raftFaults struct {
	*lifecycle
	store  *sqlstore.Store
	member *member
	lab    bool
}

// start makes the rows and follows them, or deletes those of an earlier start.
func (f *raftFaults) start(ctx context.Context) error {
	change := `DELETE FROM raft_lab`
	if f.lab {
		change = `INSERT OR IGNORE INTO raft_lab (member) SELECT id FROM raft_member`
	} else if rows, err := f.labRows(ctx); err != nil || len(rows) == 0 {
		return err
	}
	err := f.store.Write(ctx, func(db sqlstore.Execer) error {
		_, err := db.ExecContext(ctx, change)
		return err
	})
	if err != nil {
		return fmt.Errorf("initialize raft_lab: %w", err)
	}
	if !f.lab {
		return nil
	}
	resume := func() {}
	f.onStop(func() error { resume(); return nil })
	f.member.onCommit(func(ctx context.Context) (err error) {
		resume, err = f.obey(ctx, resume)
		return err
	})
	return nil
}

func (f *raftFaults) labRows(ctx context.Context) (rows []labRow, err error) {
	err = f.store.TableReader().SelectContext(ctx, &rows, `SELECT member, side, paused, loss, delay, obeyed FROM raft_lab`)
	return rows, err
}

// obey does what the rows say, and says so in them. resume ends the pause that there was; the new one ends the one that there is.
func (f *raftFaults) obey(ctx context.Context, resume func()) (func(), error) {
	rows, err := f.labRows(ctx)
	if err != nil {
		return resume, err
	}
	var own labRow
	for _, r := range rows {
		if r.Member == f.member.id {
			own = r
		}
	}
	lab, told := peer.Lab{Apart: map[uint64]bool{}, Loss: own.Loss, Delay: time.Duration(own.Delay) * time.Millisecond}, true
	for _, r := range rows {
		lab.Apart[r.Member] = r.Side != own.Side
		told = told && r.Obeyed
	}
	f.member.peers.SetLab(lab)
	resume()
	resume = func() {}
	if own.Paused {
		resume = f.member.node.Pause()
	}
	if told {
		return resume, nil
	}
	return resume, f.store.Write(ctx, func(db sqlstore.Execer) error {
		for _, r := range rows { // but for what was changed meanwhile
			if _, err := db.ExecContext(ctx, `UPDATE raft_lab SET obeyed = 1 WHERE (member, side, paused, loss, delay) = (?, ?, ?, ?, ?)`,
				r.Member, r.Side, r.Paused, r.Loss, r.Delay); err != nil {
				return err
			}
		}
		return nil
	})
}
