package hints

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	podsecurity "k8s.io/pod-security-admission/admission"
	"k8s.io/utils/lru"
	"k8s.io/utils/ptr"

	"kuberow/api/admission"
	"kuberow/simulator"
)

// rememberedCommands bounds the concurrent commands that are known to have had their hint.
const rememberedCommands = 64

// Workloads warns when a workload gets a program that will not run. A command gets one such hint, and a second if a
// later program is assumed to exit with 0. Unless interactive is set, it gets only that kind.
// runtimeOf returns nil unless pods are simulated. remedy completes "To run it,".
func Workloads(runtimeOf func() *simulator.Runtime, remedy string, interactive bool) admission.Plugin {
	var mu sync.Mutex                     // Helm creates objects concurrently
	warned := lru.New(rememberedCommands) // whether the command's last hint was about an assumed success
	return admission.Plugin{Name: "WorkloadHints", Validate: func(a *admission.Attributes) error {
		pods := runtimeOf()
		isWorkload := podsecurity.DefaultPodSpecExtractor{}.HasPodSpec(a.Resource.GroupResource())
		if pods == nil || !isWorkload || a.Object == nil || a.DryRun || a.Subresource != "" || !Wanted(a.Agent) {
			return nil
		}
		mu.Lock()
		defer mu.Unlock()
		last, hadHint := warned.Get(a.Invocation)
		hadSuccess, _ := last.(bool)
		onlySuccess := hadHint || !interactive
		tasks := assumedTasks(a.Object)
		if hadSuccess || onlySuccess && len(tasks) == 0 {
			return nil
		}
		added := newAssumptions(a, pods)
		success := slices.IndexFunc(added, func(one simulator.Assumption) bool {
			return !one.Partial && slices.Contains(tasks, one.Container)
		})
		if len(added) == 0 || onlySuccess && success < 0 {
			return nil
		}
		a.Warn(describeAssumption(a.Object, added[max(success, 0)], remedy))
		if a.Invocation != "" {
			warned.Add(a.Invocation, success >= 0)
		}
		return nil
	}}
}

// assumedTasks returns the names of the containers that exit with 0 if the simulator cannot run them.
func assumedTasks(workload runtime.Object) (names []string) {
	_, spec, _ := podsecurity.DefaultPodSpecExtractor{}.ExtractPodSpec(workload)
	if spec == nil || needsVerdict(workload) {
		return nil
	}
	for _, c := range spec.InitContainers {
		if ptr.Deref(c.RestartPolicy, "") != corev1.ContainerRestartPolicyAlways {
			names = append(names, c.Name)
		}
	}
	if isJob(workload) {
		for _, c := range spec.Containers {
			names = append(names, c.Name)
		}
	}
	return names
}

func needsVerdict(workload runtime.Object) bool {
	template, spec, _ := podsecurity.DefaultPodSpecExtractor{}.ExtractPodSpec(workload)
	hook := cmp.Or(template.Annotations[simulator.HelmHook], hookOfJob(workload))
	return spec.RestartPolicy != corev1.RestartPolicyAlways && simulator.NeedsVerdict(hook, isJob(workload))
}

// newAssumptions leaves out what was already assumed before an update.
func newAssumptions(a *admission.Attributes, pods *simulator.Runtime) []simulator.Assumption {
	predict := func(object runtime.Object) []simulator.Assumption {
		_, spec, _ := podsecurity.DefaultPodSpecExtractor{}.ExtractPodSpec(object)
		if spec == nil {
			return nil
		}
		assumptions, _ := pods.Predict(a.Ctx, a.Namespace, spec) // a hint must not fail the request
		return assumptions
	}
	if a.Old == nil && !isNew(a) {
		return nil
	}
	after := predict(a.Object)
	if a.Old == nil || len(after) == 0 {
		return after
	}
	for _, old := range predict(a.Old) {
		after = slices.DeleteFunc(after, func(now simulator.Assumption) bool {
			return now.Container == old.Container && now.Image == old.Image && now.What == old.What
		})
	}
	return after
}

// maxHintWords keeps a hint short enough to be read, although a tutorial may print it many times. A longer one omits
// the assumed results, which the pod's event has too, unless one is an exit code.
const maxHintWords = 30

func describeAssumption(workload runtime.Object, a simulator.Assumption, remedy string) string {
	remedy = ". To run it, " + remedy
	subject := "the image " + a.Image
	if a.What != "" { // it may quote a script, with line breaks
		subject = strings.Join(strings.Fields(a.What), " ") + " in " + a.Image
	}
	reason := Prefix + "simulated pods cannot run " + subject
	hint := reason + "; " + outcome(workload, a) + remedy
	succeeds := !a.Partial && slices.Contains(assumedTasks(workload), a.Container)
	if a.What != "" && !succeeds && len(strings.Fields(hint)) > maxHintWords {
		return reason + remedy
	}
	return hint
}

// outcome lists only what matters to this container.
func outcome(workload runtime.Object, a simulator.Assumption) string {
	if a.Partial {
		return "it is assumed to succeed"
	}
	_, spec, _ := podsecurity.DefaultPodSpecExtractor{}.ExtractPodSpec(workload)
	all := slices.Concat(spec.InitContainers, spec.Containers)
	i := slices.IndexFunc(all, func(c corev1.Container) bool { return c.Name == a.Container })
	c := all[i]
	exits := isJob(workload)
	if i < len(spec.InitContainers) {
		exits = ptr.Deref(c.RestartPolicy, "") != corev1.ContainerRestartPolicyAlways
	}
	isSidecar := i < len(spec.InitContainers) && !exits
	if !isSidecar && needsVerdict(workload) {
		return "the pod will wait as NotSimulated"
	}

	var results []string
	if a.What == "" {
		results = append(results, "exist")
	}
	if a.What == "" && reliesOnImageUser(spec, &c) {
		results = append(results, "be non-root")
	}
	switch {
	case exits:
		results = append(results, "exit with 0")
	case len(a.Ports) == 0:
		results = append(results, "listen on every port")
	case len(a.Ports) == 1:
		results = append(results, fmt.Sprint("listen on port ", a.Ports[0]))
	default:
		results = append(results, "listen on its ports")
	}
	if cmp.Or(c.StartupProbe, c.ReadinessProbe, c.LivenessProbe) != nil {
		results = append(results, "pass probes")
	}
	last := len(results) - 1
	if last == 0 {
		return "it is assumed to " + results[0]
	}
	return "it is assumed to " + strings.Join(results[:last], ", ") + " and " + results[last]
}

func hookOfJob(workload runtime.Object) string {
	if job, ok := workload.(*batchv1.Job); ok {
		return job.Annotations[simulator.HelmHook]
	}
	return ""
}

func isJob(workload runtime.Object) bool {
	switch workload.(type) {
	case *batchv1.Job, *batchv1.CronJob:
		return true
	}
	return false
}

// reliesOnImageUser reports whether a container can start only if its image names a user other than root.
func reliesOnImageUser(spec *corev1.PodSpec, c *corev1.Container) bool {
	pod := ptr.Deref(spec.SecurityContext, corev1.PodSecurityContext{})
	own := ptr.Deref(c.SecurityContext, corev1.SecurityContext{})
	return ptr.Deref(cmp.Or(own.RunAsNonRoot, pod.RunAsNonRoot), false) && cmp.Or(own.RunAsUser, pod.RunAsUser) == nil
}
