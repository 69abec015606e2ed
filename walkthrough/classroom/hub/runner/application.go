package runner

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/server"
	"kuberow/server/hostnet"
	"kuberow/walkthrough/classroom/hub/workspace"
)

// The application tab reaches a Service or an Ingress through the port that kuberow url opens, so selectors, rules
// and NetworkPolicies apply as they do to any client outside the cluster.

const (
	applicationTimeout = 15 * time.Second
	anyHost            = "-" // stands for an Ingress rule without a host
)

// errNoResponse replaces the transport's errors, which name a loopback port that the student has never seen.
var errNoResponse = errors.New("the connection closed without an HTTP response; " +
	"check that the Service's targetPort is the port on which its pods serve HTTP")

// application is an entry of the tab's menu.
type application struct {
	Target string `json:"target"` // see workspace.AppRequest
	Label  string `json:"label"`
	Path   string `json:"path"` // where to begin
}

// applicationTransport opens a connection per request, so that a reload can reach another pod. It connects only to
// the container's loopback interface, where no certificate is valid.
var applicationTransport = &http.Transport{
	DisableKeepAlives: true,
	TLSClientConfig:   &tls.Config{InsecureSkipVerify: true},
}

func clientOf(s *shell) (*kubernetes.Clientset, error) {
	config, err := clientcmd.BuildConfigFromFlags("", s.desk.Cluster().Kubeconfig())
	if err != nil {
		return nil, err
	}
	config.Timeout = applicationTimeout
	return kubernetes.NewForConfig(config)
}

func listApplications(w http.ResponseWriter, r *http.Request, s *shell) error {
	client, err := clientOf(s)
	if err != nil {
		return err
	}
	own := metav1.ListOptions{FieldSelector: "metadata.namespace!=kube-system"}
	ingresses, err := client.NetworkingV1().Ingresses("").List(r.Context(), own)
	if err != nil {
		return fmt.Errorf("list the Ingresses: %w", err)
	}
	services, err := client.CoreV1().Services("").List(r.Context(), own)
	if err != nil {
		return fmt.Errorf("list the Services: %w", err)
	}
	all := []application{}
	for _, ingress := range ingresses.Items {
		all = append(all, ingressApplications(ingress)...)
	}
	for _, service := range services.Items {
		all = append(all, serviceApplications(service)...)
	}
	return json.NewEncoder(w).Encode(all)
}

func newApplication(kind string, object metav1.ObjectMeta, entrance, suffix string) application {
	label := kind + "/" + object.Name + suffix
	if object.Namespace != metav1.NamespaceDefault {
		label += " in " + object.Namespace
	}
	target := strings.Join([]string{kind, object.Namespace, object.Name, entrance}, ":")
	return application{Target: target, Label: label, Path: "/"}
}

func serviceApplications(service corev1.Service) (all []application) {
	if service.Namespace == metav1.NamespaceDefault && service.Name == "kubernetes" {
		return nil
	}
	for _, port := range service.Spec.Ports {
		if port.Protocol == corev1.ProtocolTCP {
			number := fmt.Sprint(port.Port)
			all = append(all, newApplication("service", service.ObjectMeta, number, ":"+number))
		}
	}
	return all
}

// ingressApplications returns one entry per host.
func ingressApplications(ingress networkingv1.Ingress) (all []application) {
	rules := ingress.Spec.Rules
	if len(rules) == 0 { // it has only a default backend
		rules = []networkingv1.IngressRule{{}}
	}
	seen := map[string]bool{}
	for _, rule := range rules {
		if seen[rule.Host] {
			continue
		}
		seen[rule.Host] = true
		suffix := " (" + cmp.Or(rule.Host, "any host") + ")"
		entry := newApplication("ingress", ingress.ObjectMeta, cmp.Or(rule.Host, anyHost), suffix)
		if rule.HTTP != nil && len(rule.HTTP.Paths) > 0 {
			entry.Path = cmp.Or(rule.HTTP.Paths[0].Path, "/")
		}
		all = append(all, entry)
	}
	return all
}

// locate returns the loopback address of a target.
func locate(ctx context.Context, s *shell, target string) (hostnet.URL, error) {
	parts := strings.Split(target, ":")
	if len(parts) != 4 {
		return hostnet.URL{}, fmt.Errorf("%q names no Service or Ingress", target)
	}
	client, err := clientOf(s)
	if err != nil {
		return hostnet.URL{}, err
	}
	kind := parts[0]
	entrance := parts[3]
	request := client.CoreV1().RESTClient().Post().AbsPath(server.URLsPath).
		Param("namespace", parts[1]).Param(kind, parts[2])
	if kind == "service" {
		request.Param("port", entrance)
	} else if entrance != anyHost {
		request.Param("host", entrance)
	}
	result := request.Do(ctx)
	if err := result.Error(); err != nil {
		return hostnet.URL{}, err
	}
	body, _ := result.Raw()
	var urls []hostnet.URL
	if err := json.Unmarshal(body, &urls); err != nil {
		return hostnet.URL{}, err
	}
	for _, u := range urls {
		hostless := strings.HasPrefix(u.Target, "*") && !strings.HasPrefix(u.Target, "*.")
		if strings.HasPrefix(u.URL, "http") && (entrance != anyHost || hostless) {
			return u, nil
		}
	}
	return hostnet.URL{}, fmt.Errorf("%s/%s has no such HTTP port or rule", kind, parts[2])
}

func serveApplication(w http.ResponseWriter, r *http.Request, s *shell) error {
	var request workspace.AppRequest
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), applicationTimeout)
	defer cancel()
	address, err := locate(ctx, s, request.Target)
	if err != nil {
		return err
	}
	response, err := fetchPage(ctx, address.URL, request)
	if err != nil {
		return fmt.Errorf("the request failed: %s", cmp.Or(address.Warning, err.Error()))
	}
	return json.NewEncoder(w).Encode(response)
}

func fetchPage(ctx context.Context, address string, r workspace.AppRequest) (*workspace.AppResponse, error) {
	base, err := url.Parse(address)
	if err != nil {
		return nil, err
	}
	origin := base.Scheme + "://" + base.Host
	request, err := http.NewRequestWithContext(ctx, r.Method, origin+r.URI, bytes.NewReader(r.Body))
	if err != nil {
		return nil, err
	}
	if r.ContentType != "" {
		request.Header.Set("Content-Type", r.ContentType)
	}
	response, err := applicationTransport.RoundTrip(request)
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, fmt.Errorf("the application did not respond within %s", applicationTimeout)
	}
	if err != nil {
		return nil, errNoResponse
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(io.LimitReader(response.Body, workspace.MaxPageBytes+1))
	if err != nil {
		return nil, err
	}
	if len(body) > workspace.MaxPageBytes {
		return nil, fmt.Errorf("the response is larger than %d MiB", workspace.MaxPageBytes>>20)
	}
	page := &workspace.AppResponse{Status: response.StatusCode, Body: body}
	page.ContentType = cmp.Or(response.Header.Get("Content-Type"), http.DetectContentType(body))
	if strings.HasPrefix(page.ContentType, "text/html") {
		page.Body = withPaneKeys(relativeLinks(body, r.Root()))
	}
	if to, err := response.Location(); err == nil {
		sameHost := to.Hostname() == base.Hostname() || strings.HasSuffix(r.Target, ":"+to.Hostname())
		if !sameHost || to.Scheme != base.Scheme {
			return nil, fmt.Errorf("the response redirects to %s, which this tab cannot open", to)
		}
		page.Location = to.RequestURI()
	}
	return page, nil
}
