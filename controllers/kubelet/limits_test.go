package kubelet_test

// The expected results are those of the packages lifecycle, allocation and prober of k8s.io/kubernetes/pkg/kubelet.

import (
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiserver/pkg/authentication/user"

	"kuberow/api/simulate"
	"kuberow/controllers"
)

func TestNodeChecksAPodThatAClientBound(t *testing.T) {
	for _, c := range []struct{ name, binder, requests, otherNode, want string }{
		{"exact fit", "alice", "cpu: 1, memory: 0", "node-1", ""},
		{"too large", "alice", "cpu: 2", "node-1", "OutOfcpu"},
		{"other pod is elsewhere", "alice", "cpu: 2", "node-2", ""},
		{"resource that the node lacks", "alice", "hugepages-2Mi: 1", "node-1", "OutOfhugepages-2Mi"},
		{"already checked by the scheduler", user.KubeScheduler, "cpu: 2", "node-1", ""},
	} {
		w := newSimulator(t)
		w.put(nodes, fromYAML[corev1.Node](`metadata: {name: node-1}, status: {allocatable: {cpu: 4, memory: 1}},
			spec: {taints: [{key: a, effect: NoSchedule}]}`))
		w.put(pods, setFields(podWith("resources: {requests: {cpu: 3, memory: 2}}", "nodeName: "+c.otherNode),
			"metadata: {name: earlier, uid: earlier}"))
		unbound := podWith("", "nodeName: ''")
		pod := podWith("resources: {requests: {"+c.requests+"}}", "")
		w.put(pods, pod)
		for _, change := range []controllers.Object{
			{Prev: unbound, Now: unbound, User: "editor"},
			{Prev: unbound, Now: pod, User: c.binder},
			{Prev: pod, Now: pod, User: "editor"},
		} {
			w.k.Controller().Keys[pods](view{w}, change)
		}
		w.settle("p")
		if got := w.pod("p").Status.Reason; got != c.want {
			t.Errorf("%s: the reason is %q, want %q", c.name, got, c.want)
		}
	}
}

func TestOnlyTheResizedResourceDecidesOnARestart(t *testing.T) {
	w, _ := withFullRuntime(t)
	w.put(pods, podWith(`resources: {requests: {memory: 10Mi}, limits: {memory: 20Mi, cpu: 1}}, resizePolicy: [
		{resourceName: memory, restartPolicy: NotRequired}, {resourceName: cpu, restartPolicy: RestartContainer}]`, ""))
	for _, step := range []struct{ resources, want string }{
		{"", "10Mi 20Mi 0"},
		{"limits: {memory: 100Mi}", "10Mi 100Mi 0"},
		{"requests: {memory: 100Mi}", "100Mi 100Mi 0"}, // all that the node has
		{"limits: {cpu: 2}", "100Mi 100Mi 1"},
		{"requests: {memory: 101Mi}, limits: {memory: 101Mi}", "100Mi 100Mi 1 Pending/Infeasible"},
		{"requests: {memory: 100Mi}, limits: {memory: 100Mi}", "100Mi 100Mi 1"},
	} {
		w.edit("p", func(p *corev1.Pod) { setFields(&p.Spec.Containers[0].Resources, step.resources) })
		w.wantResize(step.want)
	}
}

func TestHTTPProbeResults(t *testing.T) {
	// The path is a status code, or a number of redirects.
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch n := must(strconv.Atoi(r.URL.Path[1:])); {
		case n >= 100:
			w.WriteHeader(n)
		case n > 0:
			http.Redirect(w, r, strconv.Itoa(n-1), http.StatusFound)
		}
	}))
	defer web.Close()
	for _, c := range []struct{ action, warning string }{
		{"port: 1, path: /299", ""},
		{"port: 65535, path: /9", ""},
		{"port: 80, path: /300", "Probe terminated redirects"},
		{"port: 80, path: /101", "failed with statuscode: 101"},
		{"port: 80, path: /400", "failed with statuscode: 400"},
		{"port: 80, path: /10", "stopped after 10 redirects"},
		{"port: 0, path: /200", "invalid port number"},
		{"port: 65536, path: /200", "invalid port number"},
	} {
		w, f := withFake(t)
		f.answer = func() (net.Conn, error) { return net.Dial("tcp", web.Listener.Addr().String()) }
		w.put(pods, podWith("readinessProbe: {timeoutSeconds: 300, httpGet: {"+c.action+"}}", ""))
		warning := func() string {
			_, text, _ := strings.Cut(strings.Join(w.events, "\n"), "Warning ")
			return text
		}
		w.until("p", "result", func() bool { return warning() != "" || c.warning == "" && w.ready("p") })
		if got := warning(); !strings.Contains(got, c.warning) || c.warning == "" && got != "" {
			t.Errorf("%s: got the warning %q, want %q", c.action, got, c.warning)
		}
	}
}

func TestReadinessNeedsItsSuccessThreshold(t *testing.T) {
	s := startPod(t, false, "image: nginx, readinessProbe: {successThreshold: 3, "+probesPort80+"}", "")
	s.expect(s.timeline(time.Minute), "^0 Unready, 20 Ready$")
}

func TestTerminatingPodIsNotProbedForLiveness(t *testing.T) {
	s := startPod(t, false,
		sleeper+"lifecycle: {preStop: {sleep: {seconds: 99}}}, livenessProbe: {"+probesPort80+"}", "")
	s.run(time.Second)
	s.remove("p", 60)
	s.run(time.Minute)
	s.expect(s.state(), "Deleted")
	if events := strings.Join(s.events, "\n"); strings.Contains(events, "Unhealthy") {
		t.Error(events)
	}
}

func TestGracePeriodEndsASlowStop(t *testing.T) {
	for _, c := range []struct{ container, annotations string }{
		{shell(`trap "" TERM; sleep 999`), ""},
		{"image: nginx", simulate.StopDelay + ": 99s"},
	} {
		s := startPod(t, false, c.container, "")
		s.edit("p", func(p *corev1.Pod) { setFields(&p.Annotations, c.annotations) })
		s.run(time.Second)
		s.remove("p", 10)
		s.expect(s.timeline(time.Minute), "^11 Error$")
	}
}

func TestReadyDelayNeedsNoPassingProbe(t *testing.T) {
	s := startPod(t, false, sleeper+"readinessProbe: {"+probesPort80+"}", "")
	s.edit("p", func(p *corev1.Pod) { setFields(&p.Annotations, simulate.ReadyDelay+": 25s") })
	s.expect(s.timeline(time.Minute), "^0 Unready, 25 Ready$")
}
