package datadir

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jmoiron/sqlx"
)

// The logs of several members side by side, for kuberow raft log. Two members that have an entry of one index and one term have the same entry there,
// and the same before it (Raft's paper, 5.3). So a line is an entry, a column is a member, and where two lines have one index the members disagreed.

// LogLine is an entry of Raft's log.
type LogLine struct {
	Index, Term int64
	Entry       string   // what it is about
	Marks       []string // what it is to each member; "" where one never had it
}

// What an entry is to a member.
const (
	Committed   = "●" // as far as the member knows
	Uncommitted = "○"
	Overwritten = "✗"
)

// Logs reads the newest entries of the members below dir: those with one of the words in them, and the elections between them; without words all.
func Logs(ctx context.Context, dir string, words []string, limit int) (members []string, lines []LogLine, err error) {
	dirs, err := MemberDirs(dir)
	if err != nil {
		return nil, nil, err
	}
	type place struct{ index, term int64 }
	all := map[place]*LogLine{}
	for i, member := range dirs {
		name, own, err := readLog(ctx, member, words, limit)
		if err != nil {
			return nil, nil, err
		}
		members = append(members, name)
		for _, e := range own {
			at := place{e.Index, e.Term}
			if all[at] == nil {
				all[at] = &LogLine{e.Index, e.Term, e.Entry, make([]string, len(dirs))}
			}
			all[at].Marks[i] = e.Mark
		}
	}
	for _, at := range slices.SortedFunc(maps.Keys(all), func(a, b place) int { return cmp.Or(cmp.Compare(a.index, b.index), cmp.Compare(a.term, b.term)) }) {
		lines = append(lines, *all[at])
	}
	if limit > 0 && len(lines) > limit {
		lines = lines[len(lines)-limit:]
	}
	return members, lines, nil
}

// ownEntry is one that a member has, or had.
type ownEntry struct {
	Index, Term int64
	Entry, Mark string
}

func readLog(ctx context.Context, dir string, words []string, limit int) (name string, entries []ownEntry, err error) {
	db, err := OpenToRead(dir)
	if err != nil {
		return "", nil, err
	}
	defer db.Close()
	wanted := "1"
	args := []any{Committed, Uncommitted, Overwritten}
	for i, word := range words {
		if i == 0 {
			wanted = "op = 'elect'"
		}
		wanted += " OR instr(entry, ?) > 0"
		args = append(args, word)
	}
	if limit <= 0 {
		limit = -1 // SQLite's word for none
	}
	if err = db.GetContext(ctx, &name, `SELECT name FROM raft_member JOIN raft_state ON member_id = id`); err == nil {
		err = sqlx.SelectContext(ctx, db, &entries, `
			SELECT idx AS "index", term, trim(op || ' ' || replace(key, '/registry/', '')) AS entry, mark FROM (
				SELECT idx, term, op, key, iif(idx <= (SELECT commit_index FROM raft_state), ?, ?) AS mark FROM raft_log
				UNION ALL
				SELECT idx, term, op, key, ? FROM raft_overwritten)
			WHERE `+wanted+` ORDER BY idx DESC, term DESC LIMIT ?`, append(args, limit)...)
	}
	if err != nil {
		return "", nil, fmt.Errorf("read the log of %s: %w", dir, err)
	}
	return name, entries, nil
}
