package kubelet_test

import (
	"cmp"
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"kuberow/api/kinds"
	"kuberow/api/stream"
	"kuberow/controllers"
	"kuberow/controllers/kubelet"
	"kuberow/simulator"
)

// simulation runs one simulated pod, named p, whose main container is named c.
type simulation struct {
	*world
	runtime   *simulator.Runtime
	keepReady bool
	exercise  bool
	syncs     int
	cluster   kinds.Cluster
}

// startPod starts a BusyBox pod that is never restarted, with the given YAML fields of its container and its spec.
func startPod(t *testing.T, keepReady bool, container, spec string) *simulation {
	t.Helper()
	s := &simulation{world: newWorld(t), keepReady: keepReady}
	s.restart()
	pod := newPod("p")
	c := &pod.Spec.Containers[0]
	pod.Spec.RestartPolicy = corev1.RestartPolicyNever
	c.Image = "busybox"
	c.TerminationMessagePath = "/dev/termination-log"
	for into, fields := range map[any]string{c: container, &pod.Spec: spec} {
		if err := yaml.UnmarshalStrict([]byte("{"+fields+"}"), into); err != nil {
			t.Fatal(err)
		}
	}
	s.put(pods, pod)
	return s
}

func shell(script string) string {
	return "command: [sh, -c, '" + strings.ReplaceAll(script, "'", "''") + "']"
}

// restart replaces the kubelet and the simulator.
func (s *simulation) restart() {
	r, err := simulator.Open(s.t.Context(), simulator.Config{
		Clock: s.clock, Reader: s.world, KeepReady: s.keepReady, Cluster: &s.cluster, RepeatScripts: s.exercise,
	})
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = r.Close(context.Background()) }) // there is no store
	s.runtime = r
	s.start(r, func(c *kubelet.Config) { c.Cluster = &s.cluster })
}

// run does what the controller runner would do for d.
func (s *simulation) run(d time.Duration) {
	end := s.clock.Now().Add(d)
	s.again[key("p")] = s.clock.Now()
	for {
		for len(s.woken) > 0 {
			s.again[<-s.woken] = s.clock.Now()
		}
		due := slices.SortedFunc(maps.Keys(s.again), func(a, b controllers.Key) int {
			return cmp.Or(s.again[a].Compare(s.again[b]), cmp.Compare(a.Name, b.Name))
		})
		if len(due) == 0 || s.again[due[0]].After(end) {
			s.clock.SetTime(end)
			return
		}
		s.clock.SetTime(s.again[due[0]])
		delete(s.again, due[0])
		if due[0] == key("p") {
			s.syncs++
			s.settle("p")
		} else {
			s.step()
		}
	}
}

func (s *simulation) exec(script string) string {
	var stdout, stderr strings.Builder
	streams := stream.Streams{Stdout: &stdout, Stderr: &stderr}
	if err := s.k.Exec(s.t.Context(), s.pod("p"), "c", []string{"sh", "-c", script}, streams); err != nil {
		stderr.WriteString(err.Error())
	}
	return stdout.String() + stderr.String()
}

func (s *simulation) log() string {
	var out strings.Builder
	if err := s.k.Logs(s.t.Context(), s.pod("p"), &corev1.PodLogOptions{Container: "c"}, &out); err != nil {
		return err.Error()
	}
	return out.String()
}

// state is Deleted, Ready, Unready, or the container's reason and termination message.
func (s *simulation) state() string {
	pod := s.pod("p")
	if pod == nil {
		return "Deleted"
	}
	switch c := pod.Status.ContainerStatuses[0]; {
	case c.State.Waiting != nil:
		return c.State.Waiting.Reason
	case c.State.Terminated != nil:
		return c.State.Terminated.Reason + " " + c.State.Terminated.Message
	case c.Ready:
		return "Ready"
	}
	return "Unready"
}

func (s *simulation) expect(got, pattern string) {
	s.t.Helper()
	if !regexp.MustCompile(pattern).MatchString(got) {
		s.t.Errorf("got %.2000q, want a match for %q; events: %q", got, pattern, s.events)
	}
}
