package optest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"kuberow/controllers/kubelet"
	"kuberow/internal/base/podns"
	"kuberow/server"
)

// This file gives the operator's process what the kubelet would give its container.

const accountDir = "/var/run/secrets/kubernetes.io/serviceaccount"

// A container is how to start the operator.
type container struct {
	args, env  []string
	shell      []string    // nil for the usual one
	namespaces *podns.Spec // nil on the host
}

// resolve asks the kubelet's code for the settings of a container.
func (t *template) resolve(ctx context.Context, c *server.Cluster, admin *rest.Config, pod *corev1.Pod, name string,
) (kubelet.ContainerConfig, error) {
	// A token is valid in every copy of the template. It must outlast the test, and the pod if the script deletes that.
	tokens := func(ctx context.Context, namespace, account string, request *authenticationv1.TokenRequest,
	) (*authenticationv1.TokenRequest, error) {
		audience := strings.Join(request.Spec.Audiences, ",")
		if known, ok := t.tokens.Load(audience); ok {
			return known.(*authenticationv1.TokenRequest), nil
		}
		request.Spec.BoundObjectRef = nil
		request.Spec.ExpirationSeconds = new(int64((30 * 24 * time.Hour).Seconds()))
		issued, err := corev1client.NewForConfigOrDie(admin).ServiceAccounts(namespace).
			CreateToken(ctx, account, request, metav1.CreateOptions{})
		if err == nil {
			t.tokens.Store(audience, issued)
		}
		return issued, err
	}
	config, err := kubelet.Resolve(ctx, c.Reader(), tokens, pod, name)
	if err != nil {
		return config, fmt.Errorf("the container %s cannot start: %w", name, err)
	}
	return config, nil
}

// noteReplaced names the variables and volumes that the operator does not get.
func (rel *release) noteReplaced(config kubelet.ContainerConfig) {
	rel.noteVariables(config)
	for _, m := range config.Mounts {
		if m.Files == nil && m.EmptyDir == nil {
			rel.notef("An empty directory stands for the volume %s.", m.Volume)
		}
		if path.Clean("/"+m.Path) == "/" {
			rel.notef("The volume %s is not mounted, because its path is the root directory.", m.Volume)
		}
	}
}

// settings returns those of the operator's container. Without --deploy, it only has a service account.
func (r *run) settings(ctx context.Context) (kubelet.ContainerConfig, error) {
	if d := r.current.deployment; d != nil {
		api, err := r.apiAddress()
		if err != nil {
			return kubelet.ContainerConfig{}, err
		}
		pod := withVariables(r.pod, apiVariables(api))
		if r.placement != inPod { // the operator may listen on its address, which the host does not have
			pod.Status.PodIP = "127.0.0.1"
		}
		return r.resolve(ctx, r.cluster, r.admin, pod, d.container.Name)
	}
	account := kubelet.Mount{Volume: "account", Path: accountDir, Files: []kubelet.File{
		{Path: "token", Data: []byte(r.token)},
		{Path: "ca.crt", Data: r.admin.CAData},
		{Path: "namespace", Data: []byte(r.namespace)},
	}}
	return kubelet.ContainerConfig{Mounts: []kubelet.Mount{account}}, nil
}

// furnish writes the operator's volumes, and returns how to start it.
func (r *run) furnish(ctx context.Context) (*container, error) {
	env, err := r.environment(r.home, r.operatorHome)
	if err != nil {
		return nil, err
	}
	c := &container{env: env}
	if r.placement == onHost && r.pod == nil {
		return c, nil
	}
	config, err := r.settings(ctx)
	if err != nil {
		return nil, &failure{problem: err.Error(), setup: true}
	}
	mounts, err := r.writeVolumes(config.Mounts)
	if err != nil {
		return nil, err
	}
	if r.placement == onHost {
		r.linkTemporary(mounts)
	} else {
		r.linkTemporaryInPod(mounts)
	}
	adapt := func(text string) string { return text }
	if r.placement == onHost {
		adapt = func(text string) string { return relocate(text, mounts) }
	}
	for _, arg := range arguments(config.Command, config.Args) {
		c.args = append(c.args, adapt(arg))
	}
	if r.pod != nil {
		c.env = append(c.env, "HOSTNAME="+hostname(r.pod))
	}
	for _, v := range config.Env {
		if !isFixed(v.Name) {
			c.env = append(c.env, v.Name+"="+adapt(v.Value))
		}
	}
	if len(unusualNames(config.Env)) > 0 {
		c.shell, _ = tolerantShell() // see noteVariables
	}
	if r.placement == onHost {
		return c, nil
	}
	return c, r.enclose(c, mounts)
}

func (r *run) apiAddress() (netip.AddrPort, error) {
	return netip.ParseAddrPort(strings.TrimPrefix(r.admin.Host, "https://"))
}

// enclose adds the namespaces. In a private network, the API server keeps its port, so the kubeconfig works unchanged.
func (r *run) enclose(c *container, mounts []podns.Mount) error {
	api, err := r.apiAddress()
	if err != nil {
		return err
	}
	for _, v := range apiVariables(api) {
		c.env = append(c.env, v.Name+"="+v.Value)
	}
	spec := &podns.Spec{Scratch: r.home, Mounts: append(r.operatorHome.Mounts(), mounts...), Needed: r.needed()}
	c.namespaces = spec
	var names []string
	if r.pod != nil {
		spec.Hostname = hostname(r.pod)
		names = append(names, spec.Hostname)
	}
	if r.placement == inPod {
		spec.Network = &podns.Network{Server: api.String(), Ports: []int{int(api.Port())}}
		if r.pod != nil {
			spec.Network.Address = r.pod.Status.PodIP
		}
		if !r.listensOn(443) { // some clients use the Service's name instead of the variables
			spec.Network.Ports = append(spec.Network.Ports, 443)
			const service = "kubernetes.default"
			names = append(names, service+".svc", service+".svc.cluster.local", service)
		}
	}
	if len(names) == 0 {
		return nil
	}
	hosts, err := os.ReadFile("/etc/hosts")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	file := filepath.Join(r.home, "hosts")
	spec.Mounts = append(spec.Mounts, podns.Mount{Source: file, Target: "/etc/hosts"})
	return os.WriteFile(file, fmt.Appendf(hosts, "\n127.0.0.1 %s\n", strings.Join(names, " ")), 0o644)
}

func hostname(pod *corev1.Pod) string {
	name := cmp.Or(pod.Spec.Hostname, pod.Name)
	return strings.TrimRight(name[:min(len(name), validation.DNS1123LabelMaxLength)], "-.")
}

func (r *run) listensOn(port int) bool {
	declares := func(p corev1.ContainerPort) bool { return int(p.ContainerPort) == port }
	d := r.current.deployment
	return slices.Contains(r.webhookPorts, port) || d != nil && slices.ContainsFunc(d.container.Ports, declares)
}

// linkTemporary shows the mounts below /tmp in the run's TMPDIR too, where controller-runtime looks for its
// certificate. If the system allows no links, the operator reports the missing file.
func (r *run) linkTemporary(mounts []podns.Mount) {
	for _, m := range mounts {
		if below, found := strings.CutPrefix(path.Clean(m.Target), "/tmp/"); found {
			link := filepath.Join(r.tmp(), filepath.FromSlash(below))
			_ = os.MkdirAll(filepath.Dir(link), 0o700)
			_ = os.Remove(link)
			_ = os.Symlink(m.Source, link)
		}
	}
}

// linkTemporaryInPod links to the targets, because a volume may hide the sources. On the host, those links lead to
// other people's files, so they must not be followed here.
func (r *run) linkTemporaryInPod(mounts []podns.Mount) {
	tmp, err := os.OpenRoot(r.tmp())
	if err != nil {
		return
	}
	defer tmp.Close()
	for _, m := range mounts {
		if below, found := strings.CutPrefix(path.Clean(m.Target), "/tmp/"); found {
			_ = tmp.MkdirAll(path.Dir(below), 0o700)
			_ = tmp.Remove(below)
			_ = tmp.Symlink(m.Target, below)
		}
	}
}

// absolutePath matches one at the start of a value, as in --config=/etc/app/config.yaml.
var absolutePath = regexp.MustCompile(`(^|[=,: ])/[^=,: ]*`)

// relocate makes the paths in an argument or a variable lead to the volumes, when nothing can be mounted.
func relocate(text string, mounts []podns.Mount) string {
	return absolutePath.ReplaceAllStringFunc(text, func(match string) string {
		start := strings.IndexByte(match, '/')
		var innermost podns.Mount
		for _, m := range mounts {
			m.Target = path.Clean(m.Target)
			if strings.HasPrefix(match[start:]+"/", m.Target+"/") && len(m.Target) > len(innermost.Target) {
				innermost = m
			}
		}
		return match[:start] + innermost.Source + match[start+len(innermost.Target):]
	})
}
