package kubelet

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestEarlierSecretValuesAreRememberedUpToALimit(t *testing.T) {
	large := strings.Repeat("x", maxSecretBytes-len("old"))
	for name, c := range map[string]struct {
		values []string // at each start of a container
		kept   bool
	}{
		"at the limit":            {[]string{"old", large, "new"}, true},
		"over the limit":          {[]string{"old", large + "x", "new"}, false},
		"restarts without change": {[]string{"old", large + "x", large + "x"}, true},
	} {
		var s secretValues
		for _, value := range c.values {
			s.add("pod", []string{value})
		}
		if slices.Contains(s.of("pod"), "old") != c.kept {
			t.Errorf("%s: want the first value kept: %t", name, c.kept)
		}
	}
}

func TestEachAttemptHasItsOwnTerminationMessage(t *testing.T) {
	ended := func(id, message string) corev1.PodStatus {
		return statusFrom(t, fmt.Sprintf(
			"containerStatuses: [{name: c, state: {terminated: {containerID: %q, message: %s}}}]", id, message))
	}
	for _, c := range []struct{ before, now, want string }{{"a", "a", "stored"}, {"a", "b", "new"}, {"", "", "new"}} {
		pod := testPod("Always", "c")
		pod.Status = ended(c.before, "stored")
		next := ended(c.now, "new")
		new(Kubelet).hideSecretsInStatus(pod, &next)
		if got := next.ContainerStatuses[0].State.Terminated.Message; got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
