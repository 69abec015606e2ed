package webui

import "testing"

func TestFailureOf(t *testing.T) {
	const unready = `{"conditions":[{"type":"Ready","status":"False","lastTransitionTime":"1970-01-01T00:01:40Z"}]}`
	for _, c := range []struct {
		kind, status string
		now          int64
		want         string
	}{
		{"Pod", `{"containerStatuses":[{"state":{"waiting":{"reason":"ContainerCreating"}}}]}`, 0, ""},
		{"Pod", `{"initContainerStatuses":[{"state":{"waiting":{"reason":"ErrImagePull"}}}]}`, 0, "ErrImagePull"},
		{"Pod", `{"containerStatuses":[{"state":{"terminated":{"exitCode":1}}}]}`, 0, "Error"},
		{"Pod", `{"phase":"Succeeded","conditions":[{"type":"Ready","status":"False"}]}`, 200, ""},
		{"Pod", `{"phase":"Failed","reason":"Evicted"}`, 0, "Evicted"},
		{"Pod", `{"conditions":[{"type":"PodScheduled","status":"False","reason":"SchedulingGated"}]}`, 0, ""},
		{"Pod", unready, 110, ""},
		{"Pod", unready, 130, "NotReady"},
		{"Node", unready, 100, "NotReady"},
		{"Widget", `{"phase":3,"conditions":[{"type":"Degraded","status":"True"}]}`, 0, "Degraded"},
		{"ConfigMap", ``, 0, ""},
	} {
		if got := failureOf(c.kind, []byte(c.status)).at(c.now); got != c.want {
			t.Errorf("%s %s at %d: got %q, want %q", c.kind, c.status, c.now, got, c.want)
		}
	}
}
