package datadir

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/jmoiron/sqlx"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/internal/base/dbfile"
	"kuberow/internal/base/screen"
)

// kuberow raft: writes raft_lab in the members' files, which server/raftfaults.go applies.

// Partition cuts the members of each group off from all that are not in it. One may be called leader: then it returns when the one that was cut off
// still leads, and knows that it is alone. On a busy machine the leadership may have moved just before the cut.
func Partition(ctx context.Context, dir string, groups [][]string) error {
	for {
		now, leader := make([][]string, len(groups)), ""
		for i, group := range groups {
			now[i] = slices.Clone(group)
			if at := slices.Index(group, "leader"); at >= 0 {
				var err error
				if leader, err = leaderBelow(ctx, dir); err != nil {
					return err
				}
				now[i][at] = leader
			}
		}
		if err := cut(ctx, dir, now); err != nil || leader == "" {
			return err
		}
		if leads, err := leadsAlone(ctx, dir, leader); err != nil || leads {
			return err
		}
	}
}

// cut writes the sides.
func cut(ctx context.Context, dir string, groups [][]string) error {
	return inLab(ctx, dir, func(db *sqlx.Tx) error {
		if _, err := db.ExecContext(ctx, `UPDATE raft_lab SET side = 0, obeyed = 0`); err != nil {
			return err
		}
		for i, group := range groups {
			for _, name := range group {
				id, err := findMember(ctx, db, name)
				if err != nil {
					return err
				}
				if _, err := db.ExecContext(ctx, `UPDATE raft_lab SET side = ? WHERE member = ?`, i+1, id); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// patience is how long a command waits for a member to react.
const patience = 30 * time.Second

// renewed is when raft_progress is surely of after the cut: a member looks at it once a second.
const renewed = 1500 * time.Millisecond

// leadsAlone waits until the file of a member that was cut off says that others are silent, or that it does not lead.
func leadsAlone(ctx context.Context, dir, member string) (bool, error) {
	dirs, err := MemberDirs(dir)
	if err != nil {
		return false, err
	}
	for _, d := range dirs {
		db, err := OpenToRead(d)
		if err != nil {
			return false, err
		}
		defer db.Close()
		var own string
		if err := db.GetContext(ctx, &own, `SELECT member_id FROM raft_state`); err != nil {
			return false, fmt.Errorf("read the member ID of %s: %w", d, err)
		}
		late := time.After(patience) // nobody is silent when none is on the other side, or the leader has just been killed
		for wait := renewed; own == member; wait = 20 * time.Millisecond {
			select {
			case <-time.After(wait):
			case <-late:
				return true, nil
			case <-ctx.Done():
				return false, ctx.Err()
			}
			var s struct{ Leads, Alone bool }
			if err := db.GetContext(ctx, &s, `SELECT role = 'leader' AS leads, EXISTS (SELECT * FROM raft_status WHERE state = 'silent') AS alone
				FROM raft_status WHERE member = ?`, member); err != nil {
				return false, fmt.Errorf("read the role of %s: %w", d, err)
			}
			if !s.Leads || s.Alone {
				return s.Leads, nil
			}
		}
	}
	return true, nil // its file is not among these
}

// leaderBelow is the number of the member that leads. Files may name different ones: the newest term is right.
func leaderBelow(ctx context.Context, dir string) (string, error) {
	dirs, err := MemberDirs(dir)
	if err != nil {
		return "", err
	}
	var newest struct{ Member, Term int64 }
	for _, member := range dirs {
		db, err := OpenToRead(member)
		if err != nil {
			return "", err
		}
		own := newest
		err = db.GetContext(ctx, &own, `SELECT s.member, raft_state.term FROM raft_status AS s, raft_state WHERE role = 'leader' AND raft_state.term > ?`, newest.Term)
		db.Close()
		if err != nil && !errors.Is(err, sql.ErrNoRows) {
			return "", fmt.Errorf("read the leader from %s: %w", member, err)
		}
		newest = own
	}
	if newest.Term == 0 {
		return "", errors.New("the cluster has no leader; see kuberow raft status")
	}
	return strconv.FormatInt(newest.Member, 10), nil
}

// Trouble is what one member can have: a column of raft_lab.
type Trouble string

// What there is.
const (
	Paused Trouble = "paused" // 0 or 1
	Loss   Trouble = "loss"   // percent
	Delay  Trouble = "delay"  // milliseconds
)

// Disturb gives a member trouble; 0 ends it.
func Disturb(ctx context.Context, dir, name string, with Trouble, much int64) error {
	return inLab(ctx, dir, func(db *sqlx.Tx) error {
		id, err := findMember(ctx, db, name)
		if err != nil {
			return err
		}
		_, err = db.ExecContext(ctx, `UPDATE raft_lab SET `+string(with)+` = ?, obeyed = 0 WHERE member = ?`, much, id)
		return err
	})
}

// Heal ends all of it.
func Heal(ctx context.Context, dir string) error {
	return inLab(ctx, dir, func(db *sqlx.Tx) error {
		_, err := db.ExecContext(ctx, healAll)
		return err
	})
}

// LiftFaults heals the stopped members below dir, because each needs a quorum to start. It returns a function that
// applies the faults again, or nil if there were none.
func LiftFaults(ctx context.Context, dir string) (restore func(context.Context) error, err error) {
	members, err := MemberDirs(dir)
	if err != nil {
		return nil, err
	}
	var faults []raftFault
	for _, member := range members {
		if lab, _ := HasLab(ctx, member); !lab { // a new member has no file yet
			continue
		}
		err := inLab(ctx, member, func(db *sqlx.Tx) error {
			var own []raftFault
			err := db.SelectContext(ctx, &own,
				`SELECT member, side, paused, loss, delay FROM raft_lab WHERE side OR paused OR loss OR delay`)
			if err != nil {
				return err
			}
			faults = append(faults, own...)
			_, err = db.ExecContext(ctx, healAll)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	if len(faults) == 0 {
		return nil, nil
	}
	return func(ctx context.Context) error { return applyFaults(ctx, dir, faults) }, nil
}

// raftFault is a row of raft_lab.
type raftFault struct{ Member, Side, Paused, Loss, Delay int64 }

const healAll = `UPDATE raft_lab SET side = 0, paused = 0, loss = 0, delay = 0, obeyed = 0`

func applyFaults(ctx context.Context, dir string, faults []raftFault) error {
	return inLab(ctx, dir, func(db *sqlx.Tx) error {
		for _, f := range faults {
			_, err := db.NamedExecContext(ctx, `UPDATE raft_lab
				SET side = :side, paused = :paused, loss = :loss, delay = :delay, obeyed = 0 WHERE member = :member`, f)
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// HasLab says whether the member of a directory was started with --lab.
func HasLab(ctx context.Context, dir string) (yes bool, err error) {
	db, err := OpenToRead(dir)
	if err != nil {
		return false, err
	}
	defer db.Close()
	err = db.GetContext(ctx, &yes, `SELECT EXISTS (SELECT 1 FROM raft_lab)`)
	return yes, err
}

// inLab writes wishes into the files of all members below dir, and returns when those that run obey.
func inLab(ctx context.Context, dir string, write func(db *sqlx.Tx) error) error {
	dirs, err := MemberDirs(dir)
	if err != nil {
		return err
	}
	for _, member := range dirs {
		if yes, err := HasLab(ctx, member); err != nil {
			return err
		} else if !yes {
			return fmt.Errorf("%s was started without fault injection; restart the members with kuberow cluster up 3 --lab", member)
		}
	}
	for _, member := range dirs {
		if err := writeWish(ctx, member, write); err != nil {
			return err
		}
	}
	for _, member := range dirs {
		if err := awaitLab(ctx, member); err != nil {
			return err
		}
	}
	return nil
}

func writeWish(ctx context.Context, member string, write func(db *sqlx.Tx) error) error {
	// Not openToWrite: a lab heals its members before they start and upgrade, and raft_lab has never changed.
	db, err := openFile(ctx, databasePath(member), dbfile.Write, "", nil)
	if err != nil {
		return err
	}
	defer db.Close()
	tx, err := db.BeginTxx(ctx, nil)
	if err != nil {
		return fmt.Errorf("update raft_lab: %w", err)
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, `INSERT OR IGNORE INTO raft_lab (member) SELECT id FROM raft_member`); err != nil { // those that came later
		return fmt.Errorf("update raft_lab: %w", err)
	}
	if err := write(tx); err != nil {
		return err
	}
	return tx.Commit()
}

// findMember finds one by its name or its number.
func findMember(ctx context.Context, db sqlx.QueryerContext, name string) (int64, error) {
	var ids []int64
	if err := sqlx.SelectContext(ctx, db, &ids, `SELECT id FROM raft_member WHERE name = ?1 OR CAST(id AS TEXT) = ?1 ORDER BY name = ?1 DESC LIMIT 1`, name); err != nil {
		return 0, fmt.Errorf("look up member %s: %w", name, err)
	}
	if len(ids) == 1 {
		return ids[0], nil
	}
	var names string
	err := sqlx.GetContext(ctx, db, &names, `SELECT group_concat(name, ', ') FROM raft_member`)
	return 0, errors.Join(err, fmt.Errorf("%w member %q; the members are %s", ErrUnknown, name, screen.Plain(names)))
}

// awaitLab returns when a member obeys. One that does not run will when it starts.
func awaitLab(ctx context.Context, dir string) error {
	db, err := OpenToRead(dir)
	if err != nil {
		return err
	}
	defer db.Close()
	look := time.NewTicker(20 * time.Millisecond)
	defer look.Stop()
	for begun := time.Now(); ; {
		var left int
		if err := db.GetContext(ctx, &left, `SELECT count(*) FROM raft_lab WHERE obeyed = 0`); err != nil {
			return fmt.Errorf("read raft_lab of %s: %w", dir, err)
		}
		if left == 0 || !runs(dir) {
			return nil
		}
		if time.Since(begun) > patience {
			return fmt.Errorf("%s did not apply the change within %s; check whether its process is suspended", dir, patience)
		}
		select {
		case <-look.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// runs says whether somebody listens where the kubeconfig of a directory says.
func runs(dir string) bool {
	config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(dir, "kubeconfig"))
	if err != nil {
		return false
	}
	c, err := net.DialTimeout("tcp", strings.TrimPrefix(config.Host, "https://"), time.Second)
	if err != nil {
		return false
	}
	c.Close()
	return true
}

// RaftStatus prints what each member below dir says of itself, and whom it follows.
func RaftStatus(ctx context.Context, dir string, out io.Writer) error {
	dirs, err := MemberDirs(dir)
	if err != nil {
		return err
	}
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(w, "NAME\tROLE\tTERM\tLEADER\tLAST\tCOMMIT\tAPPLIED\tLAB")
	for _, member := range dirs {
		db, err := OpenToRead(member)
		if err != nil {
			return err
		}
		var s struct {
			Name, Role, Leader, Lab     string
			Term, Last, Commit, Applied int64
		}
		err = db.GetContext(ctx, &s, `SELECT name, role, term, last_index AS last, commit_index AS "commit", applied_index AS applied,
			coalesce((SELECT name FROM raft_status WHERE role = 'leader'), '?') AS leader,
			coalesce((SELECT trim(iif(side, 'side ' || side || ' ', '') || iif(paused, 'paused ', '') || iif(loss, 'loses ' || loss || '% ', '') ||
				iif(delay, 'late by ' || delay || 'ms', '')) FROM raft_lab AS l WHERE l.member = s.member), '') AS lab
			FROM raft_status AS s WHERE term IS NOT NULL`)
		db.Close()
		if err != nil {
			return fmt.Errorf("read the status of %s: %w", member, err)
		}
		if !runs(member) {
			s.Role, s.Leader = "stopped", "?"
		}
		fmt.Fprintf(w, "%s\t%s\t%d\t%s\t%d\t%d\t%d\t%s\n",
			screen.Plain(s.Name), s.Role, s.Term, screen.Plain(s.Leader), s.Last, s.Commit, s.Applied, s.Lab)
	}
	return w.Flush()
}
