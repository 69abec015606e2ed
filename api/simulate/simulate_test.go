package simulate_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"kuberow/api/simulate"
)

// Who misspells a key or a value is told so; who does not hears nothing, and of others' annotations nothing is said.
func TestCheckPod(t *testing.T) {
	right := map[string]string{"kubectl.kubernetes.io/restartedAt": "now", "kuberow.example/simulate": "x"}
	for _, a := range simulate.PodAnnotations() {
		value := a.Example
		if value[0] == '"' { // YAML needs the quotes
			value = value[1 : len(value)-1]
		}
		right[a.Key] = value
		if !a.OfPod {
			right[a.Key+".web"] = value
		}
	}
	if wrong := simulate.CheckPod(right, []string{"web"}); wrong != nil {
		t.Errorf("what is explained is refused: %v", wrong)
	}
	const keys = "simulate-cpu, simulate-crash-at, simulate-exit-after, simulate-exit-code, simulate-exit-reason, simulate-exit-times, simulate-log, simulate-memory, " +
		"simulate-missing-image, simulate-probe-fails-after, simulate-ready-delay, simulate-start-delay, simulate-stop-delay"
	want := map[string]string{
		"kuberow.dev/simulate-exti-code":       "unknown annotation; pods support " + keys,
		"kuberow.dev/exit-code":                "unknown annotation; pods support " + keys,
		"kuberow.dev/simulate-exit-after":      `invalid value "30": expected a duration such as 30s`,
		"kuberow.dev/simulate-exit-code.app":   `the pod has no container "app"; it has web, side`,
		"kuberow.dev/simulate-start-delay.web": "this annotation applies to the whole pod; remove the suffix .web",
	}
	given := map[string]string{}
	for key := range want {
		given[key] = "30"
	}
	if d := cmp.Diff(want, simulate.CheckPod(given, []string{"web", "side"})); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
}

func TestCheckNode(t *testing.T) {
	got := simulate.CheckNode(map[string]string{simulate.NodeFailure: "sleepy", "kuberow.dev/simulate-exit-code": "1", "node.alpha.kubernetes.io/ttl": "0"})
	want := map[string]string{
		simulate.NodeFailure:             `unknown node failure "sleepy"; valid values: disk-pressure, memory-pressure, not-ready, pid-pressure, silent`,
		"kuberow.dev/simulate-exit-code": "unknown annotation; nodes support simulate-failure",
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
	if got := simulate.CheckNode(map[string]string{simulate.NodeFailure: simulate.Silent}); len(got) != 0 {
		t.Errorf("a silent node: %v", got)
	}
}
