package server

import (
	"context"
	"fmt"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/server/datadir"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// The past. A moment of a cluster is a fork of its file (sqlstore/fork.go). Started as any other directory it goes on from there, as a
// cluster of its own. Started here it stands still: the whole API reads, with every AGE as it was, and nothing can be written.

// StartPast serves the fork in config.DataDir as what it was at that moment.
func StartPast(ctx context.Context, config Config, m datadir.Moment) (*Cluster, error) {
	config.UnsafeNoFsync = true // the directory is temporary
	return start(ctx, config, &m)
}

// UntrustedSetting names a row in the setting table that marks a database as someone else's, such as a student's.
// Forks inherit it.
const UntrustedSetting = settings.UntrustedSetting

// rejectWrites takes the place of Raft in a historical cluster, and stops the views' clock at its moment.
func (m *member) rejectWrites(ctx context.Context, moment datadir.Moment) error {
	m.proposer = past(moment)
	return m.store.PinClock(ctx, moment.At.Unix())
}

// past is the log of a cluster that stands still.
type past datadir.Moment

// Propose implements rest.Proposer. What writes nothing, such as a dry run or a question for one's rights, does not come here.
func (p past) Propose(context.Context, *sqlstore.Command) (*sqlstore.Result, error) {
	return nil, &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusMethodNotAllowed, Reason: metav1.StatusReasonMethodNotAllowed,
		Message: fmt.Sprintf(
			"this is a read-only view of revision %d; create a writable copy with kuberow fork --at %d DIR",
			p.Revision, p.Revision),
	}}
}
