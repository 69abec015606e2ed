package server

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/warning"

	"kuberow/controllers"
	"kuberow/controllers/kubelet"
	"kuberow/internal/model/nodeos"
	"kuberow/server/internal/hints"
	"kuberow/server/internal/plane"
	"kuberow/server/nodes"
	"kuberow/simulator"
	"kuberow/simulator/ssh"
)

// newControlPlane returns nil without --system-pods. revision is not called before the store is open.
func newControlPlane(p *plan, src *sources, leader *nodes.Leader, revision func() int64) *plane.Components {
	config := p.config
	if !config.SystemPods || !config.Mode.Writable() {
		return nil
	}
	node := config.ControlPlaneNode()
	controlPlane := plane.New(plane.Config{
		Node: node, Now: src.clock.Now, Revision: revision, Encryption: p.encryption.Override,
		Anonymous: config.AnonymousAuth, Authorization: config.AuthorizationMode, HideCauses: config.HideCauses,
		// Any step of the kubelet ends with the simulator's report.
		Wake: func() { leader.Wake(kubelet.Name, controllers.Key{Name: node}) },
		Settings: func() []string {
			return []string{
				"$NAME", node, "$NODE", nodes.Address(config, node), "$ADVERTISE", config.AdvertiseAddress,
				"$AUTHORIZATION", strings.Join(config.AuthorizationMode, ","), "$PODS", config.ClusterCIDR,
				"$SERVICES", config.ServiceClusterIPRange, "$ISSUER", config.ServiceAccountIssuer,
			}
		},
	})
	if !config.Stored.HasSystemPods() {
		controlPlane.Presume()
	}
	return controlPlane
}

// gated makes a handler of the API follow the pods of the control plane.
func (a *apiServer) gated(next http.Handler) http.Handler {
	return a.plane.Gate(next, a.server.Brief, nodeos.ShellPath, SettledPath, URLsPath)
}

// serveShell is the endpoint of kuberow ssh.
func (a *apiServer) serveShell(w http.ResponseWriter, r *http.Request) {
	node := r.FormValue("node")
	runtime, err := a.shellOf(r.Context(), node)
	if err == nil {
		err = ssh.Serve(w, r, func(ctx context.Context, s nodeos.Session) (int, error) {
			return runtime.Shell(ctx, node, s)
		})
	}
	if err != nil {
		writeError(w, r, err)
	}
}

// shellOf checks a request for a node's shell. A node's root can do anything, so no role can grant it.
func (a *apiServer) shellOf(ctx context.Context, node string) (*simulator.Runtime, error) {
	switch who, _ := request.UserFrom(ctx); {
	case who == nil || !slices.Contains(who.GetGroups(), user.SystemPrivilegedGroup):
		return nil, apierrors.NewForbidden(schema.GroupResource{}, "",
			errors.New("kuberow ssh needs the group system:masters"))
	case !a.config.SystemPods && a.config.Hosted:
		return nil, apierrors.NewBadRequest("the nodes of this assignment have no shell")
	case !a.config.SystemPods:
		return nil, apierrors.NewBadRequest("the nodes of this cluster have no shell; " +
			"for simulated nodes that have one, use kuberow serve --system-pods, which cannot be undone; " +
			"on Docker or real nodes, use kubectl debug node/NAME -it --image=busybox")
	case !slices.Contains(a.pods.Names, node):
		return nil, apierrors.NewBadRequest(fmt.Sprintf(
			"node %q not found; this server runs %.200s", node, strings.Join(a.pods.Names, ", ")))
	}
	return a.pods.Shell()
}

// mentionSystemPods warns a user who looks for the system's pods in vain, and then calls next, which may be nil.
func (a *apiServer) mentionSystemPods(next func(*http.Request) error) func(*http.Request) error {
	interactive := a.config.Hints && a.config.Interactive && !a.config.HasImportedObjects()
	if !interactive && !a.config.OfferSystemPods {
		return next
	}
	var system hints.System
	return func(r *http.Request) error {
		listsPods := r.URL.Path == "/api/v1/namespaces/kube-system/pods" && r.Method == http.MethodGet
		canOffer := a.config.OfferSystemPods && a.leader.Simulator.Load() != nil
		if listsPods && canOffer && strings.Contains(r.Header.Get("Accept"), "as=Table") {
			pods, err := a.server.Reader().List(r.Context(), controllers.Pods, metav1.NamespaceSystem, nil)
			if err == nil && len(pods) == 0 {
				warning.AddWarning(r.Context(), "", "kuberow: the control plane and DNS are built in; "+
					"to see them as pods, use kuberow serve --system-pods, which rules out Docker for this cluster")
			}
		} else if interactive {
			if text := system.Explain(r, a.server.Reader()); text != "" {
				warning.AddWarning(r.Context(), "", text)
			}
		}
		if next == nil {
			return nil
		}
		return next(r)
	}
}
