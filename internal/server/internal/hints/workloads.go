package hints

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"
	podsecurity "k8s.io/pod-security-admission/admission"
	"k8s.io/utils/lru"

	"kuberow/api/admission"
	"kuberow/controllers/kubelet/simulated"
)

// rememberedCommands bounds the concurrent commands that are known to have had their hint.
const rememberedCommands = 64

// Workloads warns when a workload gets a program that will not run, at most once per command. simulator returns nil
// unless pods are simulated. canSwitch says whether this cluster can move to Docker.
func Workloads(simulator func() *simulated.Runtime, canSwitch bool) admission.Plugin {
	var mu sync.Mutex // Helm creates objects concurrently
	warned := lru.New(rememberedCommands)
	return admission.Plugin{Name: "WorkloadHints", Validate: func(a *admission.Attributes) error {
		pods := simulator()
		isWorkload := podsecurity.DefaultPodSpecExtractor{}.HasPodSpec(a.Resource.GroupResource())
		if pods == nil || !isWorkload || a.Object == nil || a.DryRun || a.Subresource != "" || !Wanted(a.Agent) {
			return nil
		}
		mu.Lock()
		defer mu.Unlock()
		if _, done := warned.Get(a.Invocation); done {
			return nil
		}
		if added := newAssumptions(a, pods); len(added) > 0 {
			a.Warn(Prefix + describeAssumption(added[0], canSwitch))
			if a.Invocation != "" {
				warned.Add(a.Invocation, nil)
			}
		}
		return nil
	}}
}

// newAssumptions leaves out what was already assumed before an update.
func newAssumptions(a *admission.Attributes, pods *simulated.Runtime) []simulated.Assumption {
	predict := func(object runtime.Object) []simulated.Assumption {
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
		after = slices.DeleteFunc(after, func(now simulated.Assumption) bool {
			return now.Container == old.Container && now.Image == old.Image && now.What == old.What
		})
	}
	return after
}

func describeAssumption(a simulated.Assumption, canSwitch bool) string {
	subject := "the image " + a.Image
	if a.What != "" { // it may quote a script, and a header cannot have a line break
		subject = strings.Join(strings.Fields(a.What), " ") + " in " + subject
	}
	ports := "every port"
	if len(a.Ports) > 0 {
		ports = "port " + strings.ReplaceAll(strings.Trim(fmt.Sprint(a.Ports), "[]"), " ", " and ")
	}
	remedy := "use a cluster on Docker (kuberow docs docker)"
	if canSwitch {
		remedy = "restart with kuberow serve --container-runtime=docker"
	}
	if a.Partial {
		return fmt.Sprintf("pods are simulated, so %s will not run, and is assumed to succeed. To run it, %s",
			subject, remedy)
	}
	return fmt.Sprintf("pods are simulated, so %s will not run. The image is assumed to exist, listen on %s, pass its "+
		"probes and exit with 0 in a Job. To run it, %s. For other such workloads, see kuberow diagnose",
		subject, ports, remedy)
}
