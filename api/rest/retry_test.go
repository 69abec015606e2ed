package rest_test

import (
	"fmt"
	"strings"
	"testing"

	"kuberow/api"
	"kuberow/sqlstore"
)

// A patch is parsed once, so an attempt must not consume it.
func TestPatchSurvivesRetry(t *testing.T) {
	const merge = "application/merge-patch+json"
	s, proposer := racing(t, nil)
	for _, c := range []struct{ format, body, data string }{
		{"json-patch+json", `[{"op":"add","path":"/data","value":{"x":"2"}},
			{"op":"move","from":"/data/x","path":"/data/new"}]`, "map[new:2]"},
		{"merge-patch+json", `{"data":{"old":null,"new":"2"}}`, "map[new:2]"},
		{"strategic-merge-patch+json", `{"data":{"$patch":"replace","new":"2"}}`, "map[new:2]"},
		{"apply-patch+yaml", configMap("a", "", `"new":"2"`), "map[new:2 old:1]"},
	} {
		want(t, s, 201, "POST", configmaps, configMap("a", "", `"old":"1"`))
		proposer.act = func(*sqlstore.Command) {
			proposer.act = nil
			s.Do("PATCH", configmaps+"/a", `{"metadata":{"labels":{"first":"yes"}}}`, "Content-Type", merge)
		}
		got := want(t, s, 200, "PATCH", configmaps+"/a?fieldManager=m", c.body, "Content-Type", "application/"+c.format)
		if fmt.Sprint(got["data"]) != c.data || got.text("metadata", "labels", "first") != "yes" {
			t.Errorf("%s: want data %s and the competing label, got %v", c.format, c.data, got)
		}
		want(t, s, 200, "DELETE", configmaps+"/a", "")
	}
}

// A Job's labels are derived from its name, so nothing from an attempt with a taken name may remain.
func TestGeneratedNameRetryStartsClean(t *testing.T) {
	const jobs = "/apis/batch/v1/namespaces/default/jobs"
	const job = `{"metadata":{"generateName":"j-"},
		"spec":{"template":{"spec":{"restartPolicy":"Never","containers":[{"name":"c","image":"i"}]}}}}`
	calls := 0
	s, _ := racing(t, func(c *api.Config) {
		c.Random = func(n int) string {
			calls++
			return strings.Repeat(fmt.Sprint(calls/3), n) // the first two suffixes collide
		}
	})
	want(t, s, 201, "POST", jobs, job)
	got := want(t, s, 201, "POST", jobs, job)
	if name := got.text("spec", "template", "metadata", "labels", "job-name"); name != "j-11111" {
		t.Errorf("job-name label is %q, want j-11111", name)
	}
}
