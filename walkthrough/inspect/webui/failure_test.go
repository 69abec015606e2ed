package webui

import "testing"

func TestFailureOf(t *testing.T) {
	const unready = `{"conditions":[{"type":"Ready","status":"False","lastTransitionTime":"1970-01-01T00:01:40Z"}]}`
	for _, c := range []struct {
		kind, status string
		want         string
	}{
		{"Pod", `{"containerStatuses":[{"state":{"waiting":{"reason":"ContainerCreating"}}}]}`, ""},
		{"Pod", `{"initContainerStatuses":[{"state":{"waiting":{"reason":"ErrImagePull"}}}]}`, "ErrImagePull"},
		{"Pod", `{"containerStatuses":[{"state":{"terminated":{"exitCode":1}}}]}`, "Error"},
		{"Pod", `{"phase":"Succeeded","conditions":[{"type":"Ready","status":"False"}]}`, ""},
		{"Pod", `{"phase":"Failed","reason":"Evicted"}`, "Evicted"},
		{"Pod", `{"conditions":[{"type":"PodScheduled","status":"False","reason":"SchedulingGated"}]}`, ""},
		{"Pod", unready, ""},
		{"Node", unready, "NotReady"},
		{"Widget", `{"phase":3,"conditions":[{"type":"Degraded","status":"True"}]}`, "Degraded"},
		{"ConfigMap", ``, ""},
	} {
		if got := failureOf(c.kind, []byte(c.status)); got != c.want {
			t.Errorf("%s %s: got %q, want %q", c.kind, c.status, got, c.want)
		}
	}
}
