package server

import (
	"context"
	"net/http"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/api/rest"
	"kuberow/internal/dbfile"
	"kuberow/sqlstore"
)

// Imported objects name another cluster's images, webhooks and endpoints. The imported cluster is inert, and neither
// its historical views nor its forks may run those images or connect to those addresses.

var errImportedEndpoint = apierrors.NewServiceUnavailable(
	"this cluster was imported, and does not connect to the addresses of its source")

// Raft returns the cluster's log. It is the only way to write to an imported cluster.
func Raft(c *Cluster) rest.Proposer { return c.member.node }

// describeSource completes "a fork of".
func (s *shared) describeSource() string {
	if s.stored.importedFrom == dbfile.RealNodesSource {
		return dbfile.RealNodesSource
	}
	return "an imported cluster"
}

// restrictImported selects the mode and the settings of a cluster with imported objects.
func (c *Cluster) restrictImported(context.Context) error {
	if c.stored.importedFrom == "" {
		return nil
	}
	config, subject := &c.config, "an imported cluster and its forks"
	if c.stored.importedFrom == dbfile.RealNodesSource {
		subject = "forks of " + dbfile.RealNodesSource
	}
	switch {
	case config.ContainerRuntime == "docker":
		return wrongFlag("--container-runtime=docker: %s never start containers", subject)
	case config.ContainerRuntime == runtimeNone:
		return wrongFlag("--container-runtime=none: %s never contact real nodes", subject)
	case c.mode == replicated || c.mode == deterministic:
		return wrongFlag("%s support neither other members nor --deterministic", subject)
	case c.stored.forked:
	case len(config.ListenClientURLs) > 0 || !config.Clock.IsZero():
		return wrongFlag("an imported cluster is read-only; for --listen-client-urls or --clock, use kuberow fork")
	default:
		c.mode, c.manager.pods.description = inert, "not running, as this is a read-only import"
	}
	config.ContainerRuntime = "simulated"
	config.PriorityAndFairness = false // the source's FlowSchemas may be missing
	config.DisableAdmissionPlugins = slices.Concat(config.DisableAdmissionPlugins,
		[]string{"MutatingAdmissionWebhook", "ValidatingAdmissionWebhook"})
	// Simulated usage would scale every workload down. An earlier item that names the autoscaler takes precedence.
	config.Controllers = slices.Concat(config.Controllers, []string{"-horizontal-pod-autoscaler-controller"})
	return nil
}

// rejectAPIWrites disconnects the API from Raft.
func (m *member) rejectAPIWrites(context.Context) error {
	m.proposer = readOnlyImport{}
	return nil
}

type readOnlyImport struct{}

// Propose implements rest.Proposer.
func (readOnlyImport) Propose(context.Context, *sqlstore.Command) (*sqlstore.Result, error) {
	return nil, &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusMethodNotAllowed, Reason: metav1.StatusReasonMethodNotAllowed,
		Message: "an imported cluster is read-only; create a simulated copy with kuberow fork",
	}}
}
