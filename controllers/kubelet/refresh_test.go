package kubelet_test

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/controllers/kubelet"
	"kuberow/simulator"
)

// earlierWorld is a history with one revision.
type earlierWorld struct {
	*world
	revision int64
}

func (e earlierWorld) ContainerStart(context.Context, *corev1.Pod, string) (int64, error) {
	return e.revision, nil
}

func (e earlierWorld) GetAt(
	ctx context.Context, gr schema.GroupResource, namespace, name string, _ int64,
) (runtime.Object, error) {
	if gr != configMaps && gr != secrets {
		return nil, errors.New("not retained")
	}
	return e.Get(ctx, gr, namespace, name)
}

func TestRestoredContainerKeepsItsVariablesIfTheyAreRetained(t *testing.T) {
	fill := func(w *world, value string) *world {
		w.put(secrets, secret("s", map[string][]byte{"A": []byte(value)}))
		w.put(configMaps, configMap("m", map[string]string{"B": value}))
		return w
	}
	for revision, want := range map[int64]string{1: "old old", 0: "new new"} {
		s := startPod(t, false, sleeper+"envFrom: [{secretRef: {name: s}}, {configMapRef: {name: m}}]", "")
		fill(s.world, "old")
		s.run(time.Second)
		fill(s.world, "new")
		restarted := must(simulator.Open(t.Context(), simulator.Config{Clock: s.clock, Reader: s.world}))
		t.Cleanup(func() { _ = restarted.Close(context.Background()) }) // there is no store
		s.start(restarted, func(c *kubelet.Config) { c.History = earlierWorld{fill(newWorld(t), "old"), revision} })
		s.run(time.Second)
		s.expect(s.exec("echo $A $B"), want)
	}
}

// Upstream renews a token after 80% of its life.
func TestShortestTokenDecidesWhenFilesAreRefreshed(t *testing.T) {
	observe(t, "volumeMounts: [{name: v}]", `volumes: [{name: v, projected: {sources: [
		{serviceAccountToken: {path: a, expirationSeconds: 5000}},
		{serviceAccountToken: {path: b, expirationSeconds: 1000}},
		{serviceAccountToken: {path: c, expirationSeconds: 9000}}]}}]`, func(o *observed) {
		type request = authenticationv1.TokenRequest
		o.k.Tokens = func(_ context.Context, _, _ string, r *request) (*request, error) {
			r.Status.Token = o.clock.Since(start).String()
			life := time.Duration(*r.Spec.ExpirationSeconds) * time.Second
			r.Status.ExpirationTimestamp.Time = o.clock.Now().Add(life)
			return r, nil
		}
		o.after(60, "run sandbox p, start c")
		o.after(780, "")
		o.after(20, "v=a:1m0s, v=b:14m20s, v=c:1m0s")
	})
}

func TestResizeOfAPodThatIsNotRunning(t *testing.T) {
	observe(t, "envFrom: [{secretRef: {name: missing}}], resources: {requests: {memory: 10Mi}}", "", func(o *observed) {
		o.edit("p", withMemory("20Mi"))
		o.reaction()
		if got := condition(o.pod("p"), corev1.PodResizeInProgress); got != "none" {
			o.t.Errorf("the resize is in progress: %s", got)
		}
	})
}

func TestResizeOfAWholePodReachesItsContainers(t *testing.T) {
	observe(t, "resources: {limits: {memory: 10Mi}}", "resources: {limits: {memory: 20Mi}}", func(o *observed) {
		o.change("spec: {resources: {limits: {memory: 30Mi}}}")
		o.expect("")
		if o.engine.resizedTo.Load() != 10 {
			o.t.Error("the engine was not told")
		}
	})
}

func TestPodThatIsNoLongerBoundIsRemoved(t *testing.T) {
	observe(t, "", "", func(o *observed) {
		o.change("spec: {nodeName: ''}") // as after restoring a snapshot
		o.expect("stop c within 30s, stop sandbox p, remove sandbox p")
		o.change("spec: {nodeName: real}")
		o.expect("")
	})
}

func TestOnlyAPodWithASandboxIsDialed(t *testing.T) {
	observe(t, "", "restartPolicy: Never", func(o *observed) {
		dialed := 0
		o.engine.answer = func() (net.Conn, error) {
			dialed++
			return nil, errDown
		}
		_, running := o.k.DialLoopback(o.t.Context(), o.pod("p"), 80)
		o.engine.exit(o.t, "p", "c", 0)
		o.reaction()
		_, finished := o.k.DialLoopback(o.t.Context(), o.pod("p"), 80)
		if dialed != 1 {
			o.t.Errorf("%d dials; errors: %v, %v", dialed, running, finished)
		}
	})
}

func TestServiceLinksAreDecidedPerPod(t *testing.T) {
	s := startPod(t, false, sleeper, "enableServiceLinks: null")
	s.put(services, service("default", "db", "10.96.0.9", corev1.ServicePort{Port: 80}))
	s.put(pods, newPod("a", func(p *corev1.Pod) { p.Spec.EnableServiceLinks = new(false) }))
	s.step("a", "p")
	s.expect(s.exec("echo $DB_SERVICE_HOST"), "10.96.0.9")
}
