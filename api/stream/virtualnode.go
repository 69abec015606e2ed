package stream

import (
	"fmt"
	"net/http"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/endpoints/request"
)

// virtualKubelets is an optional extension of Nodes. It returns nil for a node whose kubelet has no endpoints.
type virtualKubelets interface {
	KubeletEndpoints(node string) http.Handler
}

// virtualNodeProxy serves nodes/proxy for a virtual node, whose kubelet is in this process.
func (h *Handler) virtualNodeProxy(
	w http.ResponseWriter, r *http.Request, info *request.RequestInfo, name, port string,
) error {
	var kubelet http.Handler
	if nodes, ok := h.Nodes.(virtualKubelets); ok {
		kubelet = nodes.KubeletEndpoints(name)
	}
	if kubelet == nil {
		return apierrors.NewServiceUnavailable("this node has no kubelet endpoints; use pods/proxy, logs or exec")
	}
	obj, err := h.Reader.Get(r.Context(), corev1.Resource("nodes"), "", name)
	if err != nil {
		return err
	}
	advertised := strconv.Itoa(int(obj.(*corev1.Node).Status.DaemonEndpoints.KubeletEndpoint.Port))
	if port != "" && port != advertised && port != "10250" { // clients often assume upstream's
		return apierrors.NewServiceUnavailable(fmt.Sprintf(
			"on a virtual node, nodes/proxy reaches only the kubelet, and not port %s; use pods/proxy", port))
	}
	inner := r.Clone(r.Context())
	inner.URL.Path = proxiedPath(r, info)
	inner.URL.RawPath = ""
	kubelet.ServeHTTP(w, inner)
	return nil
}
