package optest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"

	"kuberow/internal/base/screen"
)

// This file finds the operator in the manifests of --deploy. It needs no cluster.

const (
	deployFlag       = "--deploy"
	defaultContainer = "kubectl.kubernetes.io/default-container"
)

// A deployment is the container that the operator's process stands for. Its methods accept a nil receiver where a
// run without --deploy calls them.
type deployment struct {
	workload     manifest              // a Deployment or StatefulSet
	spec         appsv1.DeploymentSpec // the fields that both have
	container    corev1.Container
	webhookPorts []int
	probed       probeRecord
}

func (d *deployment) String() string { return d.workload.GetName() + "/" + d.container.Name }

func (d *deployment) is(m manifest) bool {
	return d != nil && d.workload.Unstructured == m.Unstructured
}

func (d *deployment) selects(pod *corev1.Pod) bool {
	if d == nil || pod.Namespace != d.workload.GetNamespace() {
		return false
	}
	return labels.SelectorFromSet(d.spec.Template.Labels).Matches(labels.Set(pod.Labels))
}

func (d *deployment) serviceAccount() string {
	pod := d.spec.Template.Spec
	return cmp.Or(pod.ServiceAccountName, pod.DeprecatedServiceAccount, "default")
}

func (m manifest) decode(into any) error {
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(m.Object, into); err != nil {
		return fmt.Errorf("%s from %s: %w", m, m.source, err)
	}
	return nil
}

func (rel *release) notef(format string, args ...any) {
	if note := fmt.Sprintf(format, args...); !slices.Contains(rel.notes, note) {
		rel.notes = append(rel.notes, note)
	}
}

// readDeployment returns the objects to apply, and makes the operator its pod's service account.
func (t *template) readDeployment(paths []string, choice string, setup []manifest) ([]manifest, error) {
	objects, err := readManifests(deployFlag, paths)
	if err != nil {
		return nil, err
	}
	objects = slices.DeleteFunc(objects, t.leaveOutHook)
	d, err := chooseContainer(objects, choice)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", deployFlag, err)
	}
	t.deployment = d
	t.namespace = cmp.Or(d.workload.GetNamespace(), boundNamespace(objects, d.serviceAccount()), t.namespace)
	t.user = serviceaccount.MakeUsername(t.namespace, d.serviceAccount())
	for i, m := range objects {
		objects[i].deployed = true
		m.SetNamespace(cmp.Or(m.GetNamespace(), t.namespace)) // as helm install would; resolve clears it if need be
	}
	t.noteUnused(objects)
	all := slices.Concat(setup, objects)
	objects = slices.DeleteFunc(objects, func(m manifest) bool { return m.callsService() && !t.keepServed(m, all) })
	return t.standInForCertManager(objects, setup)
}

// leaveOutHook reports whether an object is a Helm hook that is no part of an installation, such as a test.
func (rel *release) leaveOutHook(m manifest) bool {
	hook := m.GetAnnotations()["helm.sh/hook"]
	leave := hook != "" && !strings.Contains(hook, "install")
	if leave {
		rel.notef("%s is left out, because it is a Helm hook for %s.", m, hook)
	}
	return leave
}

// boundNamespace finds the namespace of a Helm release whose objects do not name it. Only the bindings have to.
func boundNamespace(objects []manifest, account string) string {
	for _, m := range objects {
		var binding rbacv1.RoleBinding
		_ = m.decode(&binding) // other kinds have no subjects
		for _, s := range binding.Subjects {
			if s.Kind == rbacv1.ServiceAccountKind && s.Name == account && s.Namespace != "" {
				return s.Namespace
			}
		}
	}
	return ""
}

// chooseContainer accepts WORKLOAD, CONTAINER, WORKLOAD/CONTAINER, or nothing if there is one workload.
func chooseContainer(objects []manifest, choice string) (*deployment, error) {
	all, err := containersIn(objects)
	if err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, errors.New("there is no Deployment or StatefulSet; pass other manifests to --setup")
	}
	matching := slices.DeleteFunc(slices.Clone(all), func(d *deployment) bool {
		return !slices.Contains([]string{"", d.workload.GetName(), d.container.Name, d.String()}, choice)
	})
	if len(matching) == 0 {
		return nil, fmt.Errorf("--container=%s matches none of these: %s", choice, listOf(all))
	}
	first := matching[0]
	oneWorkload := !slices.ContainsFunc(matching, func(d *deployment) bool { return !first.is(d.workload) })
	preferred := cmp.Or(first.spec.Template.Annotations[defaultContainer], "manager") // kubebuilder's name
	for _, d := range matching {
		if len(matching) == 1 || oneWorkload && d.container.Name == preferred {
			return d, nil
		}
	}
	return nil, fmt.Errorf("pass --container with the one that is the operator: %s", listOf(matching))
}

func containersIn(objects []manifest) (all []*deployment, err error) {
	for _, m := range objects {
		if m.GetAPIVersion() != "apps/v1" || m.GetKind() != "Deployment" && m.GetKind() != "StatefulSet" {
			continue
		}
		var workload struct {
			Spec appsv1.DeploymentSpec `json:"spec"`
		}
		if err := m.decode(&workload); err != nil {
			return nil, err
		}
		for _, c := range workload.Spec.Template.Spec.Containers {
			all = append(all, &deployment{workload: m, spec: workload.Spec, container: c})
		}
	}
	return all, nil
}

func listOf(containers []*deployment) string {
	var names []string
	for _, d := range containers {
		names = append(names, d.String())
	}
	return strings.Join(names, ", ")
}

// noteUnused names each setting that has no effect on the process, except for those that every pod has.
func (rel *release) noteUnused(objects []manifest) {
	d := rel.deployment
	pod := d.spec.Template.Spec
	for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
		if c.Name != d.container.Name {
			rel.notef("The container %s does not run.", c.Name)
		}
	}
	if d.spec.Replicas != nil && *d.spec.Replicas > 1 {
		rel.notef("One process stands for all %d replicas.", *d.spec.Replicas)
	}
	for _, setting := range []struct {
		name string
		set  bool
	}{
		{"workingDir", d.container.WorkingDir != ""}, {"lifecycle", d.container.Lifecycle != nil},
		{"hostAliases", len(pod.HostAliases) > 0}, {"dnsConfig", pod.DNSConfig != nil},
		{"hostNetwork", pod.HostNetwork}, {"volumeDevices", len(d.container.VolumeDevices) > 0},
	} {
		if setting.set {
			rel.notef("The setting %s has no effect.", setting.name)
		}
	}
	runsPods := []string{"Deployment", "StatefulSet", "DaemonSet", "Job", "CronJob", "Pod"}
	for _, m := range objects {
		if slices.Contains(runsPods, m.GetKind()) && !d.is(m) {
			rel.notef("%s is only simulated.", m)
		}
	}
}

// keepServed removes the webhooks that another program would serve, because they would block every request. It reports
// whether anything is left of the object.
func (rel *release) keepServed(m manifest, objects []manifest) bool {
	hooks, isList := m.Object["webhooks"].([]any)
	if !isList {
		served := rel.serves(m.serviceClients()[0], objects)
		switch {
		case !served && m.isCRD():
			rel.notef("%s cannot convert objects, because its Service does not lead to the operator.", m)
		case !served:
			rel.notef("%s is left out, because its Service does not lead to the operator.", m)
		}
		return served || m.isCRD()
	}
	hooks = slices.DeleteFunc(hooks, func(hook any) bool {
		fields, _ := hook.(map[string]any)
		config, _ := fields["clientConfig"].(map[string]any)
		leave := config["service"] != nil && !rel.serves(config, objects)
		if leave {
			rel.notef("The webhook %v is left out, because its Service does not lead to the operator.", fields["name"])
		}
		return leave
	})
	m.Object["webhooks"] = hooks
	return len(hooks) > 0
}

// serves reports whether the Service of a clientConfig may lead to the operator, and remembers the port.
func (rel *release) serves(config map[string]any, objects []manifest) bool {
	namespace, _, _ := unstructured.NestedString(config, "service", "namespace")
	name, _, _ := unstructured.NestedString(config, "service", "name")
	port, _, _ := unstructured.NestedInt64(config, "service", "port")
	m, found := find(objects, "Service", namespace, name)
	if !found {
		rel.notef("The Service %s/%s is not in the manifests. Its webhooks fail unless the operator creates it.",
			namespace, name)
		return true
	}
	var service corev1.Service
	_ = m.decode(&service) // the server rejects a malformed one
	d := rel.deployment
	target := d.targetPort(&service, int32(cmp.Or(port, 443)))
	if target != 0 && !slices.Contains(d.webhookPorts, target) {
		d.webhookPorts = append(d.webhookPorts, target)
	}
	return target != 0
}

// targetPort returns the port of the operator's container that a port of a Service leads to, or 0.
func (d *deployment) targetPort(service *corev1.Service, port int32) int {
	selector := labels.SelectorFromSet(service.Spec.Selector)
	selected := !selector.Empty() && selector.Matches(labels.Set(d.spec.Template.Labels))
	i := slices.IndexFunc(service.Spec.Ports, func(p corev1.ServicePort) bool { return p.Port == port })
	if i < 0 || !selected || service.Namespace != d.workload.GetNamespace() {
		return 0
	}
	target := service.Spec.Ports[i].TargetPort
	if target.Type == intstr.Int {
		target.IntVal = cmp.Or(target.IntVal, port)
	}
	for _, c := range slices.Concat([]corev1.Container{d.container}, d.spec.Template.Spec.Containers) {
		for _, p := range c.Ports {
			declared := p.ContainerPort == target.IntVal || target.Type == intstr.String && p.Name == target.StrVal
			if declared && c.Name == d.container.Name {
				return int(p.ContainerPort)
			}
			if declared {
				return 0
			}
		}
	}
	return int(target.IntVal) // a container need not declare a port that is given by number
}

func find(objects []manifest, kind, namespace, name string) (manifest, bool) {
	for _, m := range objects {
		inNamespace := cmp.Or(m.GetNamespace(), metav1.NamespaceDefault) == namespace
		if m.GetKind() == kind && m.GetName() == name && inNamespace {
			return m, true
		}
	}
	return manifest{}, false
}

// arguments returns what follows the executable.
func arguments(command, args []string) []string {
	return slices.Concat(command[min(len(command), 1):], args)
}

// showArguments quotes the arguments whose start or end would otherwise be unclear.
func showArguments(args []string) string {
	var words []string
	for _, arg := range args {
		quoted := strconv.Quote(arg)
		if arg == "" || strings.ContainsAny(arg, " '") || quoted != `"`+arg+`"` {
			arg = quoted
		}
		words = append(words, arg)
	}
	return strings.Join(words, " ")
}

// noteDeployment shows the arguments before expansion, which may insert a Secret.
func (t *test) noteDeployment() {
	d := t.deployment
	if d == nil {
		return
	}
	text := fmt.Sprintf("The operator stands for the container %s of %s.\n", d.container.Name, d.workload)
	var lines []string
	if args := arguments(d.container.Command, d.container.Args); len(args) > 0 {
		lines = append(lines, "Its arguments are: "+showArguments(args))
	}
	lines = append(lines, "Its image, resource limits, liveness probe and security context have no effect.")
	if len(d.probes()) == 0 {
		lines = append(lines, "It has no HTTP or TCP readiness probe, so the script may start before it is ready.")
	}
	lines = append(lines, t.notes...)
	t.note(screen.Plain(strings.TrimSpace(text)) + "\n" + strings.TrimSuffix(indent(lines, len(lines)), "\n"))
}
