package kubelet_test

// These tests cover an engine that fails or hangs.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers/kubelet"
)

// errHang is the fault of a call that returns only when it is canceled.
var errHang = errors.New("the call hangs")

// setFault makes a method of the engine fail, or work again if err is nil.
func (r observedRuntime) setFault(method string, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.faults[method] = err
}

func (r observedRuntime) fault(ctx context.Context, method string) error {
	r.mu.Lock()
	err := r.faults[method]
	r.mu.Unlock()
	if errors.Is(err, errHang) {
		<-ctx.Done()
		return ctx.Err()
	}
	return err
}

func (r observedRuntime) Version(ctx context.Context) (string, error) {
	return "1", r.fault(ctx, "Version")
}

func (r observedRuntime) HasVolume(ctx context.Context, handle string) (bool, error) {
	return handle != "pruned", r.fault(ctx, "HasVolume")
}

func (r observedRuntime) VolumeUsage(ctx context.Context, _ types.UID, _ string) (int64, error) {
	return r.used.Load(), r.fault(ctx, "VolumeUsage")
}

func (r observedRuntime) List(ctx context.Context) ([]kubelet.Sandbox, error) {
	all, err := r.fullRuntime.List(ctx)
	return all, cmp.Or(err, r.fault(ctx, "List"))
}

func (r observedRuntime) Sandbox(ctx context.Context, uid types.UID) (kubelet.Sandbox, bool, error) {
	s, found, err := r.fullRuntime.Sandbox(ctx, uid)
	return s, found, cmp.Or(err, r.fault(ctx, "Sandbox"))
}

func (r observedRuntime) RemoveContainer(ctx context.Context, id string) error {
	if err := r.fault(ctx, "RemoveContainer"); err != nil {
		return err
	}
	return r.fullRuntime.RemoveContainer(ctx, id)
}

func (r observedRuntime) UpdateFiles(ctx context.Context, uid types.UID, name string, files []kubelet.File) error {
	if err := r.fault(ctx, "UpdateFiles"); err != nil {
		return err
	}
	return r.fullRuntime.UpdateFiles(ctx, uid, name, files)
}

func TestFailedCallIsReportedUnlessShutdownCanceledIt(t *testing.T) {
	editMap := func(o *observed) { o.putMap("2") }
	fillVolume := func(o *observed) {
		o.engine.used.Store(10)
		o.clock.Step(10 * time.Second)
	}
	crashTwice := func(o *observed) {
		o.engine.exit(o.t, "p", "c", 1)
		o.reaction()
		o.after(700, "")
		o.engine.exit(o.t, "p", "c", 1)
	}
	const volumes = "volumes: [{name: map, configMap: {name: m}}, {name: v, emptyDir: {sizeLimit: 9}}]"
	for _, c := range []struct {
		method       string
		cause        func(*observed)
		works, fails string
	}{
		{"List", (*observed).housekeep, "", "log"},
		{"HasVolume", (*observed).housekeep, "", "log"},
		{"UpdateFiles", editMap, "map=k:2", "log"},
		{"VolumeUsage", fillVolume, "stop c within 2s, stop sandbox p, Evicted", "SizeLimitNotEnforced"},
		{"RemoveContainer", crashTwice, "start c, remove fake://p-c-0", "start c, log"},
	} {
		for fault, want := range map[error]string{nil: c.works, errDown: c.fails, errHang: ""} {
			t.Run(fmt.Sprint(c.method, ",", fault), func(t *testing.T) {
				observe(t, "", volumes, func(o *observed) {
					o.putClaim("data", provisioned("h"))
					o.engine.setFault(c.method, fault)
					c.cause(o)
					if errors.Is(fault, errHang) {
						o.reaction()
						o.k.Stop()
					}
					o.expect(want)
				})
			})
		}
	}
}

func TestFailedCallIsRetriedAfterADelay(t *testing.T) {
	observe(t, "", "volumes: [{name: map, configMap: {name: m}}]", func(o *observed) {
		o.engine.setFault("UpdateFiles", errDown)
		o.putMap("2")
		o.expect("log")
		o.engine.setFault("UpdateFiles", nil)
		o.after(10, "map=k:2")

		o.engine.setFault("Sandbox", errDown)
		o.engine.exit(o.t, "p", "c", 1)
		synctest.Wait()
		o.engine.setFault("Sandbox", nil)
		o.expect("log")
		o.after(1, "start c")
	})
}

// rebootWithoutEngine replaces the kubelet with one that cannot connect.
func (o *observed) rebootWithoutEngine(fault error) {
	o.k.Stop()
	o.engine.setFault("Version", fault)
	o.k = kubelet.New(o.k.Config)
	if err := o.k.Start(o.t.Context()); err != nil {
		o.t.Fatal(err)
	}
	o.t.Cleanup(o.k.Stop)
	synctest.Wait()
}

func TestOutageIsLoggedOnceAndLeavesPodsAlone(t *testing.T) {
	observe(t, "", "", func(o *observed) {
		o.engine.noNetwork.Store(true)
		o.engine.setFault("List", errDown)
		o.rebootWithoutEngine(errDown)
		o.expect("log")
		o.housekeep()
		o.after(60, "")
	})
}

func TestNodesWaitTenSecondsForASilentEngine(t *testing.T) {
	for _, c := range []struct {
		fault    error
		seconds  time.Duration
		starting bool
	}{{errHang, 9, true}, {errHang, 10, false}, {errDown, 0, false}} {
		observe(t, "", "", func(o *observed) {
			o.rebootWithoutEngine(c.fault)
			o.reaction()
			o.after(c.seconds, "")
			if o.k.Starting() != c.starting {
				o.t.Errorf("%v for %d seconds: want Starting = %t", c.fault, c.seconds, c.starting)
			}
			o.k.Stop()
			o.expect("")
		})
	}
}

func TestPeriodicChecksWakeNoUnchangedPod(t *testing.T) {
	for _, spec := range []string{"", "os: {name: windows}"} { // the second is rejected, and has no sandbox
		observe(t, "", spec, func(o *observed) {
			o.housekeep()
			o.clock.Step(time.Minute) // for the network's check
			synctest.Wait()
			if len(o.woken) > 0 {
				o.t.Errorf("%q: the pod was woken", spec)
			}
		})
	}
}

func TestProbeDoesNotHastenTheRetryOfAnotherContainer(t *testing.T) {
	const blocked = "ephemeralContainers: [{name: e, image: i, " + fromSecret + "}]"
	for _, probe := range []string{"livenessProbe", "readinessProbe"} {
		probe += ": {exec: {command: [check]}, initialDelaySeconds: 2, periodSeconds: 3}"
		observe(t, probe, blocked, func(o *observed) {
			o.clock.Step(3 * time.Second)
			o.step("p")
			synctest.Wait()
			o.k.Stop() // a status update would cause a retry
			o.expect("exec check")
		})
	}
}

func TestShutdownStartsNoMoreWork(t *testing.T) {
	observe(t, "lifecycle: {postStart: {sleep: {seconds: 20}}}", "", func(o *observed) {
		o.change("metadata: {labels: {a: b}}")
		o.expect("")
		o.k.Stop()
		o.expect("")
	})
}
