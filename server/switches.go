package server

import (
	"context"
	"fmt"
	"maps"
	"sync"

	"kuberow/server/datadir"
	"kuberow/server/internal/plane"
	"kuberow/server/nodes"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// What happens when one part of Kubernetes is missing? Rows of the table controller (schema.sql) say which controllers run. A
// start writes them; then any process may stop one and let it go on. It then sees what it missed, and acts on it.
//
// With several members only the leader has controllers. What is written into the table of any of them holds for all (agreed.go), and for the next leader.

// switches are what the table says, as far as this process has written it.
type switches struct {
	config *settings.Settings
	store  *sqlstore.Store
	plane  *plane.Components
	member *member
	leader *nodes.Leader
	mu     sync.Mutex
	known  map[string]bool // guarded by mu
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
func (s *switches) listSwitches(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	agreed, all := map[string]bool{}, map[string]bool{}
	var revision int64
	var wished bool
	if s.config.Mode == settings.Replicated {
		table, err := datadir.SwitchesIn(ctx, s.store.TableReader())
		if err == nil {
			revision, err = s.member.readAgreed(ctx, switchesKey, &agreed)
		}
		if err != nil {
			return err
		}
		wished = s.wish(table, agreed)
	} else if s.config.KeepStopped {
		var err error
		if agreed, err = datadir.SwitchesIn(ctx, s.store.TableReader()); err != nil {
			return err
		}
	}
	runner := s.leader.Runner.Load()
	for _, name := range runner.Names() {
		running, known := agreed[name]
		all[name] = running || !known
	}
	if s.config.Mode == settings.Replicated && (wished || !maps.Equal(agreed, all)) {
		if err := s.member.agree(ctx, switchesKey, all, revision); err != nil {
			return err
		}
	}
	s.plane.Switch(runner, stopped(all))
	return s.putSwitches(ctx, all)
}

// putSwitches has the table say which controllers run.
func (s *switches) putSwitches(ctx context.Context, all map[string]bool) error {
	err := s.store.Write(ctx, func(db sqlstore.Execer) error {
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
	s.known = all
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

// watch applies the changes that other processes make to the table.
func (s *switches) watch() { s.member.onChange(s.leader, s.readSwitches) }

func (s *switches) readSwitches(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	all, err := datadir.SwitchesIn(ctx, s.store.TableReader())
	if err == nil && s.config.Mode == settings.Replicated {
		all, err = s.agreeOnSwitches(ctx, all)
	}
	if err != nil {
		return err
	}
	if runner := s.leader.Runner.Load(); runner != nil {
		s.plane.Switch(runner, stopped(all))
	}
	return nil
}

// agreeOnSwitches tells the other members what somebody wrote into this one's table, and the table what was written into theirs.
func (s *switches) agreeOnSwitches(ctx context.Context, table map[string]bool) (map[string]bool, error) {
	agreed := map[string]bool{}
	revision, err := s.member.readAgreed(ctx, switchesKey, &agreed)
	if err != nil || revision == 0 { // nobody has led yet
		return table, err
	}
	if s.wish(table, agreed) {
		if err := s.member.agree(ctx, switchesKey, agreed, revision); err != nil {
			return nil, err
		}
	}
	if maps.Equal(table, agreed) {
		s.known = agreed
		return agreed, nil
	}
	return agreed, s.putSwitches(ctx, agreed)
}
