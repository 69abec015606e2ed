package server

import (
	"context"

	"kuberow/simulator/podstore"
	"kuberow/sqlstore"
)

// podStore returns the simulator's storage for the current leader term. Raft rejects its writes in later terms.
func (m *member) podStore() *podstore.Store {
	term, _ := m.node.Leads()
	return &podstore.Store{DB: m.store.TableReader(), Propose: func(ctx context.Context, data *sqlstore.PodData) error {
		_, err := m.node.Propose(ctx, &sqlstore.Command{Term: term, PodData: data})
		return err
	}}
}
