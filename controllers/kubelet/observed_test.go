package kubelet_test

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers"
	"kuberow/controllers/kubelet"
)

// observed runs the pod p on an engine that records its calls.
type observed struct {
	*world
	engine  observedRuntime
	history []string // the events of all reactions
}

type observedRuntime struct {
	*fullRuntime
	faults map[string]error // by method; mu guards it
}

func (r observedRuntime) Exec(_ context.Context, _ string, command []string, _ kubelet.Streams) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.call("exec %s", command[0])
	return nil
}

// Write records a warning in the kubelet's log among the calls.
func (r observedRuntime) Write(line []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.call("log")
	return len(line), nil
}

// observe starts a pod, and then the test.
func observe(t *testing.T, container, spec string, test func(*observed)) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		o := &observed{world: w}
		o.engine = observedRuntime{&fullRuntime{fakeRuntime: newFake(w.clock)}, map[string]error{}}
		w.put(nodes, fromYAML[corev1.Node]("metadata: {name: node-1}, status: {allocatable: {memory: 100Mi}}"))
		w.put(configMaps, configMap("m", map[string]string{"k": "1"}))
		w.put(pods, podWith(container, spec))
		o.boot()
		o.reaction()
		test(o)
	})
}

func (o *observed) boot() {
	o.start(o.engine, func(c *kubelet.Config) {
		c.Logger = slog.New(slog.NewTextHandler(o.engine, &slog.HandlerOptions{Level: slog.LevelWarn}))
	})
}

// rebootOn replaces the kubelet with one that uses a wrapper of the engine.
func (o *observed) rebootOn(r kubelet.Runtime) {
	o.k.Stop()
	o.start(r, func(c *kubelet.Config) { c.Logger = o.k.Logger })
	synctest.Wait()
}

// add stores a pod of any name, and discards the reaction.
func (o *observed) add(pod *corev1.Pod) {
	o.put(pods, pod)
	o.reactionOf(pod.Name)
}

func (o *observed) putMap(value string) {
	o.put(configMaps, configMap("m", map[string]string{"k": value}))
	o.wake(configMaps, "m")
}

func (o *observed) housekeep() {
	o.carryOut(o.k.Step(view{o.world}, []controllers.Key{{}}))
}

func (o *observed) killSandbox() {
	o.engine.boxes["p-uid"].Ready = false
	o.engine.events <- "p-uid"
}

func (o *observed) change(fields string) { o.edit("p", func(p *corev1.Pod) { setFields(p, fields) }) }

// reaction returns the calls to the engine, the files written and the reasons of warnings.
func (o *observed) reaction() string { return o.reactionOf("p") }

func (o *observed) reactionOf(pod string) string {
	for busy := true; busy; {
		synctest.Wait()
		busy = o.step(pod) > 0
		synctest.Wait()
		for len(o.woken) > 0 {
			busy = true
			<-o.woken
		}
	}
	all := append(o.engine.calls, o.engine.updated...)
	for _, event := range o.events {
		if words := strings.Fields(event); words[0] == corev1.EventTypeWarning {
			all = append(all, words[1])
		}
	}
	o.engine.calls = nil
	o.engine.updated = nil
	o.history = append(o.history, o.events...)
	o.events = nil
	return strings.Join(all, ", ")
}

func (o *observed) expect(want string) {
	o.t.Helper()
	if got := o.reaction(); got != want {
		o.t.Errorf("got %q, want %q", got, want)
	}
}

func (o *observed) after(seconds time.Duration, want string) {
	o.t.Helper()
	o.clock.Step(seconds * time.Second)
	o.expect(want)
}

func (o *observed) expectStatus(want string) {
	o.t.Helper()
	status := o.pod("p").Status
	if got := strings.TrimSpace(fmt.Sprint(status.Phase, " ", status.Reason)); got != want {
		o.t.Errorf("the pod is %q, want %q", got, want)
	}
}

func (o *observed) expectMessage(text string) {
	o.t.Helper()
	if !strings.Contains(strings.Join(o.history, "\n"), text) {
		o.t.Errorf("want %q in the events %q", text, o.history)
	}
}
