package server

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"time"

	"kuberow/internal/datadir"
	"kuberow/sqlstore"
)

// What happens when one part of Kubernetes is missing? Rows of the table controller (schema.sql) say which controllers run. A
// start writes them; then any process may stop one and let it go on. It then sees what it missed, and acts on it.
//
// With several members only the leader has controllers. What is written into the table of any of them holds for all (agreed.go), and for the next leader.

// switches are what the table says, as far as this process has written it.
type switches struct {
	mu    sync.Mutex
	known map[string]bool // guarded by mu
}

// wish puts into agreed what others have written into the table.
func (s *switches) wish(table, agreed map[string]bool) (changed bool) {
	for name, running := range table {
		if was, known := s.known[name]; known && was != running && agreed[name] != running {
			agreed[name], changed = running, true
		}
	}
	return changed
}

// listSwitches makes the rows, before the controllers start.
func (c *Cluster) listSwitches(ctx, _ context.Context) error {
	c.switches.mu.Lock()
	defer c.switches.mu.Unlock()
	agreed, all := map[string]bool{}, map[string]bool{}
	var revision int64
	var wished bool
	if c.peers != nil {
		table, err := datadir.SwitchesIn(ctx, c.store.Reader())
		if err == nil {
			revision, err = c.readAgreed(ctx, switchesKey, &agreed)
		}
		if err != nil {
			return err
		}
		wished = c.switches.wish(table, agreed)
	}
	runner := c.runner.Load()
	for _, name := range runner.Names() {
		running, known := agreed[name]
		all[name] = running || !known
	}
	if c.peers != nil && (wished || !maps.Equal(agreed, all)) {
		if err := c.agree(ctx, switchesKey, all, revision); err != nil {
			return err
		}
	}
	runner.Stop(stopped(all))
	return c.putSwitches(ctx, all)
}

// putSwitches has the table say which controllers run.
func (c *Cluster) putSwitches(ctx context.Context, all map[string]bool) error {
	err := c.store.Write(ctx, func(db sqlstore.Execer) error {
		if _, err := db.ExecContext(ctx, `DELETE FROM controller`); err != nil {
			return err
		}
		for name, running := range all {
			if _, err := db.ExecContext(ctx, `INSERT INTO controller (name, running) VALUES (?, ?)`, name, running); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("list the controllers: %w", err)
	}
	c.switches.known = all
	return nil
}

func stopped(all map[string]bool) (names []string) {
	for name, running := range all {
		if !running {
			names = append(names, name)
		}
	}
	return names
}

// wishes change when another process has written into the file. Of several members one must also look when they have agreed on something, or it leads.
type wishes struct {
	version, revision int64
	leads             bool
}

func (c *Cluster) wishes(ctx context.Context) (now wishes, err error) {
	if c.peers != nil {
		now.revision, now.leads = c.store.Revision(), c.runner.Load() != nil
	}
	now.version, err = c.store.DataVersion(ctx)
	return now, err
}

// watchSwitches follows what others write into them.
func (c *Cluster) watchSwitches(_, background context.Context) error {
	c.work.Go(func() {
		tick := time.NewTicker(movesInterval)
		defer tick.Stop()
		for seen := (wishes{}); ; {
			if now, err := c.wishes(background); err == nil && now != seen {
				if err := c.readSwitches(background); err == nil {
					seen = now
				}
			}
			select {
			case <-background.Done():
				return
			case <-tick.C:
			}
		}
	})
	return nil
}

func (c *Cluster) readSwitches(ctx context.Context) error {
	c.switches.mu.Lock()
	defer c.switches.mu.Unlock()
	all, err := datadir.SwitchesIn(ctx, c.store.Reader())
	if err == nil && c.peers != nil {
		all, err = c.agreeOnSwitches(ctx, all)
	}
	if err != nil {
		return err
	}
	if runner := c.runner.Load(); runner != nil {
		runner.Stop(stopped(all))
	}
	return nil
}

// agreeOnSwitches tells the other members what somebody wrote into this one's table, and the table what was written into theirs.
func (c *Cluster) agreeOnSwitches(ctx context.Context, table map[string]bool) (map[string]bool, error) {
	agreed := map[string]bool{}
	revision, err := c.readAgreed(ctx, switchesKey, &agreed)
	if err != nil || revision == 0 { // nobody has led yet
		return table, err
	}
	if c.switches.wish(table, agreed) {
		if err := c.agree(ctx, switchesKey, agreed, revision); err != nil {
			return nil, err
		}
	}
	if maps.Equal(table, agreed) {
		c.switches.known = agreed
		return agreed, nil
	}
	return agreed, c.putSwitches(ctx, agreed)
}
