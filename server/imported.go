package server

import (
	"context"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/api/rest"
	"kuberow/sqlstore"
)

// Raft returns the cluster's log. It is the only way to write to an imported cluster.
func Raft(c *Cluster) rest.Proposer { return c.member.node }

// readOnlyImport disconnects the API of an imported cluster from Raft.
type readOnlyImport struct{}

// Propose implements rest.Proposer.
func (readOnlyImport) Propose(context.Context, *sqlstore.Command) (*sqlstore.Result, error) {
	return nil, &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusMethodNotAllowed, Reason: metav1.StatusReasonMethodNotAllowed,
		Message: "an imported cluster is read-only; create a simulated copy with kuberow fork",
	}}
}
