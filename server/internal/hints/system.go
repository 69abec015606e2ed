package hints

import (
	"net/http"
	"regexp"
	"slices"
	"sync/atomic"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/endpoints/request"

	"kuberow/api/kinds"
	"kuberow/controllers"
)

const builtIn = "the control plane, DNS, Ingress, metrics and storage are built in, so they have no pods or Services"

// systemNamespaces explains the namespaces in which tutorials look for the system's pods. "" stands for all.
var systemNamespaces = map[string]string{
	"":                     builtIn,
	"kube-system":          builtIn,
	"ingress-nginx":        "an Ingress controller is built in, and has no pods or Services; its class is kuberow",
	"kubernetes-dashboard": "a web UI is built in, and has no pods or Services; run kuberow ui",
}

var (
	searchCommands  = []string{"kubectl get", "kubectl describe", "kubectl logs", "kubectl wait"}
	systemResources = []string{"pods", "services", "endpoints", "endpointslices", "deployments", "daemonsets"}
)

// minikubeNode matches the names that minikube gives its nodes.
var minikubeNode = regexp.MustCompile(`^minikube(-m\d+)?$`)

const seeMinikube = "; see kuberow docs minikube"

// System explains why kubectl finds none of the system's pods and Services, or no node named minikube.
// The zero value is ready to use.
type System struct {
	listedAll atomic.Bool
}

// Explain returns the hint for a request, or "".
func (s *System) Explain(r *http.Request, reader kinds.Reader) string {
	info, ok := request.RequestInfoFrom(r.Context())
	if ok && info.Resource == "nodes" && minikubeNode.MatchString(info.Name) && Wanted(r.UserAgent()) {
		if _, err := reader.Get(r.Context(), controllers.Nodes, "", info.Name); apierrors.IsNotFound(err) {
			return Prefix + "nodes have other names here, which kubectl get nodes lists" + seeMinikube
		}
	}
	if !ok || !slices.Contains(searchCommands, r.Header.Get("Kubectl-Command")) {
		return ""
	}
	text := systemNamespaces[info.Namespace]
	if text == "" || !slices.Contains(systemResources, info.Resource) {
		return ""
	}
	isEmpty := func(namespace string) bool {
		pods, err := reader.List(r.Context(), controllers.Pods, namespace, nil)
		return err == nil && len(pods) == 0
	}
	listsAll := info.Namespace == ""
	if listsAll && r.Header.Get("Kubectl-Command") != "kubectl get" { // describing a node lists all pods too
		return ""
	}
	// People list all namespaces for other reasons too, so a list that has pods is explained only once.
	firstList := listsAll && isEmpty("kube-system") && !s.listedAll.Swap(true)
	if firstList || isEmpty(info.Namespace) {
		return Prefix + text + seeMinikube
	}
	return ""
}
