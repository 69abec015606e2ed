package kubelet_test

// These tests compare everything that the kubelet does after a change, so they also notice what it should not do.

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/kubelet"
	"kuberow/controllers/podsupport"
)

func TestOnlyChangedFilesAreWritten(t *testing.T) {
	observe(t, "resources: {limits: {memory: 10M}}, volumeMounts: [{name: map}]", `volumes: [
		{name: scratch, emptyDir: {}}, {name: map, configMap: {name: m}},
		{name: label, downwardAPI: {items: [{path: f, fieldRef: {fieldPath: "metadata.labels['a']"}}]}},
		{name: note, downwardAPI: {items: [{path: f, fieldRef: {fieldPath: "metadata.annotations['a']"}}]}},
		{name: limit, downwardAPI: {items: [{path: f,
			resourceFieldRef: {containerName: c, resource: limits.memory}}]}}]`,
		func(o *observed) {
			o.change("metadata: {labels: {a: b}}")
			o.expect("label=f:b")
			o.change("metadata: {annotations: {a: c}}")
			o.expect("note=f:c")
			o.change("metadata: {generation: 2}, spec: {containers: [{resources: {limits: {memory: 20M}}}]}")
			o.expect("limit=f:20000000")
			o.putMap("2")
			o.expect("map=k:2")
			o.wake(configMaps, "m")
			o.drop(configMaps, "default", "m")
			o.expect("")
		})
}

func TestEachProbeRunsOncePerPeriod(t *testing.T) {
	observe(t, `startupProbe: {exec: {command: [started]}, periodSeconds: 1},
		livenessProbe: {exec: {command: [live]}, periodSeconds: 7},
		readinessProbe: {exec: {command: [ready]}, periodSeconds: 5}`, "", func(o *observed) {
		for _, c := range []struct {
			second time.Duration
			want   string
		}{{1, "exec started, exec ready"}, {6, "exec ready"}, {7, "exec live"}, {11, "exec ready"}} {
			if due := o.again[key("p")].Sub(start); due != c.second*time.Second {
				o.t.Errorf("%q is due after %s, want %d seconds", c.want, due, c.second)
			}
			o.clock.SetTime(start.Add(c.second * time.Second))
			o.expect(c.want)
		}
	})
}

func TestPreStopHookRunsOnce(t *testing.T) {
	const hook = "lifecycle: {preStop: {exec: {command: [bye]}}}, "
	observe(t, hook+"readinessProbe: {exec: {command: [ready]}, periodSeconds: 5}", "", func(o *observed) {
		o.engine.hold["c"] = make(chan struct{})
		o.remove("p", 30)
		o.expect("exec bye, stop c within 30s")
		o.change("metadata: {labels: {a: b}}")
		o.after(5, "exec ready")
		o.remove("p", 10)
		o.expect("stop c within 10s")
		o.expectStatus("Running")
	})
	observe(t, hook, "", func(o *observed) {
		o.engine.hold["c"] = make(chan struct{})
		o.remove("p", 0)
		o.expect("exec bye, stop c within 2s")
	})
}

func TestDeletionInterruptsAHook(t *testing.T) {
	observe(t, "lifecycle: {postStart: {sleep: {seconds: 20}}}", "", func(o *observed) {
		o.change("metadata: {labels: {a: b}}")
		o.after(10, "")
		if o.pod("p").Status.StartTime == nil {
			o.t.Error("a slow start has no status")
		}
		o.remove("p", 30)
		got := o.reaction()
		if o.pod("p") != nil {
			o.t.Errorf("the pod remains after %q", got)
		}
	})
}

func TestPodThatAControllerFailedIsStopped(t *testing.T) {
	observe(t, "", "", func(o *observed) {
		o.change("status: {phase: Failed}")
		o.expect("stop c within 30s, stop sandbox p")
	})
}

func TestRunningPodIsNotAdmittedAgain(t *testing.T) {
	observe(t, "", "schedulerName: other", func(o *observed) {
		o.put(nodes, fromYAML[corev1.Node]("metadata: {name: node-1}, spec: {taints: [{key: a, effect: NoExecute}]}"))
		o.change("metadata: {labels: {kubernetes.io/os: windows}}")
		o.expect("")
		o.k.Stop()
		clear(o.engine.boxes)
		o.boot()
		o.expect("run sandbox p, start c")
		o.k.Stop()
		o.change("status: {phase: Pending, startTime: null}") // as if the server had stopped before its first write
		o.boot()
		o.expect("")
		o.expectStatus("Running")
	})
}

func TestHousekeepingFindsWhatNoEventReported(t *testing.T) {
	observe(t, "", "", func(o *observed) {
		housekeep := func(want string) {
			o.t.Helper()
			o.housekeep()
			o.expect(want)
		}
		o.put(corev1.Resource("persistentvolumes"), fromYAML[corev1.PersistentVolume]("spec: {hostPath: {}}"))
		housekeep("")
		o.engine.boxes["p-uid"].Containers[0].State = kubelet.StateExited
		housekeep("start c")
		o.after(700, "")
		clear(o.engine.boxes)
		housekeep("run sandbox p, start c")
	})
}

func TestResizeWarnsOncePerObstacle(t *testing.T) {
	observe(t, "resources: {requests: {memory: 10Mi}}", "", func(o *observed) {
		o.put(pods, newPod("other", withMemory("50Mi")))
		o.edit("p", withMemory("60Mi"))
		o.expect("ResizeDeferred")
		o.after(6, "")
		o.engine.broken.Store(true)
		o.edit("p", withMemory("50Mi"))
		o.expect("ResizeError")
		o.after(6, "")
		o.engine.broken.Store(false)
		o.change("spec: {containers: [{resources: {requests: {memory: 200Mi}}}]}")
		o.expect("ResizeInfeasible")
	})
}

func TestOnlyALimitedVolumeOnDiskEvicts(t *testing.T) {
	for emptyDir, want := range map[string]string{
		"sizeLimit: 9":                 "stop c within 2s, stop sandbox p, Evicted",
		"sizeLimit: 10":                "",
		"sizeLimit: 0":                 "",
		"sizeLimit: 9, medium: Memory": "",
	} {
		observe(t, "", "volumes: [{name: v, emptyDir: {"+emptyDir+"}}]", func(o *observed) {
			o.engine.used.Store(10)
			o.after(60, want)
		})
	}
}

func TestEphemeralContainerJoinsOnlyItsTarget(t *testing.T) {
	observe(t, "", "", func(o *observed) {
		o.change(`spec: {ephemeralContainers: [{name: a, image: i, imagePullPolicy: Never, targetContainerName: c},
			{name: b, image: i, imagePullPolicy: Never}]}`)
		o.expect("start a, start b")
		if a, b := o.engine.config("a").Target, o.engine.config("b").Target; a != "fake://p-c-0" || b != "" {
			o.t.Errorf("the targets are %q and %q", a, b)
		}
	})
}

func TestStreamsOfAFinishedPod(t *testing.T) {
	observe(t, "", "restartPolicy: Never", func(o *observed) {
		o.engine.exit(o.t, "p", "c", 0)
		o.expect("stop sandbox p")
		if o.k.Exec(o.t.Context(), o.pod("p"), "c", []string{"ls"}, streamsOf()) == nil {
			o.t.Error("exec succeeded")
		}
		o.rebootOn(noisyRuntime{o.engine})
		for stream, want := range map[string]string{"All": "outerr", "Stdout": "out", "Stderr": "err"} {
			var log strings.Builder
			err := o.k.Logs(o.t.Context(), o.pod("p"), &corev1.PodLogOptions{Container: "c", Stream: &stream}, &log)
			if err != nil || log.String() != want {
				o.t.Errorf("%s: got %q, %v", stream, &log, err)
			}
		}
	})
}

func TestUnmountableVolumeBlocksOnlyItsUsers(t *testing.T) {
	const missing = "volumes: [{name: v, configMap: {name: missing}}], "
	for _, c := range []struct{ container, spec, want string }{
		{"", "", "Running"},
		{"volumeMounts: [{name: v}]", "", "Pending"},
		{"", "ephemeralContainers: [{name: e, volumeMounts: [{name: v}]}]", "Pending"},
	} {
		observe(t, c.container, missing+c.spec, func(o *observed) { o.expectStatus(c.want) })
	}
}

func TestPodWithoutAnAttemptGetsANewSandbox(t *testing.T) {
	const setup = "restartPolicy: Never, initContainers: [{name: i, image: i, imagePullPolicy: Never}]"
	observe(t, "envFrom: [{secretRef: {name: missing}}]", setup, func(o *observed) {
		o.engine.exit(o.t, "p", "i", 0)
		o.reaction()
		o.killSandbox()
		if got := o.reaction(); !strings.Contains(got, "run sandbox p") {
			o.t.Errorf("got %q", got)
		}
	})
}

func TestContainerRestartsWithoutItsRuntimeClass(t *testing.T) {
	observe(t, "", "", func(o *observed) {
		o.change("spec: {runtimeClassName: deleted}")
		o.rebootOn(o.engine)
		o.expect("")
		o.engine.exit(o.t, "p", "c", 1)
		o.expect("start c")
	})
}

// unlimitingRuntime cannot enforce CPU limits.
type unlimitingRuntime struct{ observedRuntime }

func (unlimitingRuntime) OnAbilityChange(func()) {}

func (unlimitingRuntime) MissingAbilities() podsupport.Gaps {
	return podsupport.Gaps{{Ability: podsupport.CPULimits}}
}

func TestOnlyTheFirstWorkingSandboxWarnsOfIgnoredFields(t *testing.T) {
	observe(t, "resources: {limits: {cpu: 1}}", "nodeName: ''", func(o *observed) {
		o.rebootOn(unlimitingRuntime{o.engine})
		o.engine.broken.Store(true)
		o.change("spec: {nodeName: node-1}")
		o.expect("log, FailedCreatePodSandBox")
		o.engine.broken.Store(false)
		o.engine.boxes["p-uid"] = &kubelet.Sandbox{PodUID: "p-uid", Name: "p"} // left by the failed attempt
		o.after(1, "run sandbox p, start c, NotApplied")
		o.killSandbox()
		o.expect("stop c within 30s, run sandbox p, start c")
	})
}

func TestFailedPodIsRemovedOnlyAfterItHasStopped(t *testing.T) {
	observe(t, "", "", func(o *observed) {
		o.engine.hold["c"] = make(chan struct{})
		o.change("status: {phase: Failed}")
		o.remove("p", 30)
		o.expect("stop c within 30s")
		if o.pod("p") == nil {
			o.t.Error("the pod was removed while its container ran")
		}
	})
}

func TestEveryFailedPullIsReported(t *testing.T) {
	observe(t, "imagePullPolicy: Always", "nodeName: ''", func(o *observed) {
		o.engine.pullErr = errDown
		o.change("spec: {nodeName: node-1}")
		o.expect("run sandbox p, pull nginx:1, Failed, Failed") // the cause, and ErrImagePull
		o.after(5, "Failed")                                    // ImagePullBackOff
		o.after(5, "pull nginx:1, Failed, Failed")
	})
}

// noisyRuntime has a log with both streams.
type noisyRuntime struct{ observedRuntime }

func (noisyRuntime) Logs(_ context.Context, _ string, _ kubelet.LogOptions, stdout, stderr io.Writer) error {
	must(io.WriteString(stdout, "out"))
	must(io.WriteString(stderr, "err"))
	return nil
}
