package nodes

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/api/stream"
	"kuberow/controllers/kubelet"
	"kuberow/server/imported"
	"kuberow/server/settings"
	"kuberow/simulator"
	"kuberow/simulator/podstore"
)

var errStarting error = apierrors.NewServiceUnavailable("the nodes are starting; try again in a moment")

// kubeletRouter reaches pods through the kubelet in this process. A follower forwards requests to the leader first.
type kubeletRouter struct {
	leader *Leader
	absent error // returned while there is no kubelet
}

func (r kubeletRouter) kubelet() (*kubelet.Kubelet, error) {
	k := r.leader.Kubelet.Load()
	if k == nil {
		return nil, r.absent
	}
	return k, nil
}

func (kubeletRouter) LocateKubelet(context.Context, string) (*url.URL, *http.Transport, error) {
	return nil, nil, nil
}

func (kubeletRouter) HasImportedLogs() bool { return false }

func (r kubeletRouter) Logs(ctx context.Context, pod *corev1.Pod, o *corev1.PodLogOptions, w io.Writer) error {
	k, err := r.kubelet()
	if err != nil {
		return err
	}
	return k.Logs(ctx, pod, o, w)
}

func (r kubeletRouter) Exec(
	ctx context.Context, pod *corev1.Pod, container string, command []string, s stream.Streams,
) error {
	k, err := r.kubelet()
	if err != nil {
		return err
	}
	return k.Exec(ctx, pod, container, command, s)
}

func (r kubeletRouter) Attach(ctx context.Context, pod *corev1.Pod, container string, s stream.Streams) error {
	k, err := r.kubelet()
	if err != nil {
		return err
	}
	return k.Attach(ctx, pod, container, s)
}

func (r kubeletRouter) Dial(ctx context.Context, pod *corev1.Pod, network string, port int32) (net.Conn, error) {
	k, err := r.kubelet()
	if err != nil {
		return nil, err
	}
	return k.Dial(ctx, pod, network, port)
}

func (r kubeletRouter) DialLoopback(ctx context.Context, pod *corev1.Pod, port int32) (net.Conn, error) {
	k, err := r.kubelet()
	if err != nil {
		return nil, err
	}
	return k.DialLoopback(ctx, pod, port)
}

func (r kubeletRouter) DialEndpoint(ctx context.Context, network, address string) (net.Conn, error) {
	if k := r.leader.Kubelet.Load(); k != nil {
		return k.DialEndpoint(ctx, network, address)
	}
	return (&net.Dialer{}).DialContext(ctx, network, address)
}

func (r kubeletRouter) usage(ctx context.Context, pods []types.UID) ([]kubelet.ContainerUsage, error) {
	k, err := r.kubelet()
	if err != nil {
		return nil, err
	}
	reporter, ok := k.Runtime.(kubelet.UsageReporter)
	if !ok {
		return nil, fmt.Errorf("the %s runtime does not report it", k.Runtime.Name())
	}
	return reporter.Usage(ctx, pods)
}

func (r kubeletRouter) shell() (*simulator.Runtime, error) {
	runtime := r.leader.Simulator.Load()
	if runtime == nil || r.leader.Kubelet.Load() == nil {
		return nil, r.absent
	}
	return runtime, nil
}

// importedRouter serves the logs that were imported, and never connects to an address of the source.
type importedRouter struct {
	Router
	logs       imported.Logs
	historical bool
}

func newImportedRouter(next Router, config *settings.Settings, r Routing) Router {
	now := r.Now
	if pinned := config.Stored.PinnedClock; pinned != 0 {
		now = func() time.Time { return time.Unix(pinned, 0) }
	}
	logs := imported.Logs{Store: podstore.Store{DB: r.Store.Reader()}, Baseline: r.Baseline, Now: now}
	return importedRouter{Router: next, logs: logs, historical: config.Mode == settings.Historical}
}

func (importedRouter) HasImportedLogs() bool { return true }

func (r importedRouter) Logs(ctx context.Context, pod *corev1.Pod, o *corev1.PodLogOptions, w io.Writer) error {
	if !r.logs.Covers(pod) {
		return r.Router.Logs(ctx, pod, o, w)
	}
	err := r.logs.Write(ctx, pod, o, w)
	if r.historical && errors.Is(err, imported.ErrNoLog) { // the pod may have run in a fork
		return r.Router.Logs(ctx, pod, o, w)
	}
	return err
}

func (importedRouter) DialEndpoint(context.Context, string, string) (net.Conn, error) {
	return nil, apierrors.NewServiceUnavailable(
		"this cluster was imported, and does not connect to the addresses of its source")
}
