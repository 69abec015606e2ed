package hints

import (
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"
	podsecurity "k8s.io/pod-security-admission/admission"
	"k8s.io/utils/lru"

	"kuberow/api/admission"
	"kuberow/simulator"
)

// rememberedCommands bounds the concurrent commands that are known to have had their hint.
const rememberedCommands = 64

// Workloads warns once for each command that gives a workload an image which the simulator does not know.
// runtimeOf returns nil unless pods are simulated. remedy completes "To run them,".
func Workloads(runtimeOf func() *simulator.Runtime, remedy string) admission.Plugin {
	var mu sync.Mutex // Helm creates objects concurrently
	warned := lru.New(rememberedCommands)
	return admission.Plugin{Name: "WorkloadHints", Validate: func(a *admission.Attributes) error {
		pods := runtimeOf()
		isWorkload := podsecurity.DefaultPodSpecExtractor{}.HasPodSpec(a.Resource.GroupResource())
		if pods == nil || !isWorkload || a.Object == nil || a.DryRun || a.Subresource != "" || !Wanted(a.Agent) {
			return nil
		}
		mu.Lock()
		defer mu.Unlock()
		if _, hadHint := warned.Get(a.Invocation); hadHint || a.Old == nil && !isNew(a) {
			return nil
		}
		old := imagesOf(a.Old)
		for _, image := range imagesOf(a.Object) {
			if slices.Contains(old, image) || !pods.IsUnknown(a.Ctx, a.Namespace, image) {
				continue
			}
			a.Warn(Prefix + "simulated pods cannot run the programs of " + image + ": a server gets a stand-in, and " +
				"an init container or Job waits (see kuberow diagnose). To run them, " + remedy)
			if a.Invocation != "" {
				warned.Add(a.Invocation, true)
			}
			break
		}
		return nil
	}}
}

// imagesOf accepts nil.
func imagesOf(workload runtime.Object) (images []string) {
	if workload == nil {
		return nil
	}
	if _, spec, _ := (podsecurity.DefaultPodSpecExtractor{}).ExtractPodSpec(workload); spec != nil {
		for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
			images = append(images, c.Image)
		}
	}
	return images
}
