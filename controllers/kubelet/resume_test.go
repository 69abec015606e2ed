package kubelet_test

import (
	"context"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/wire"
	"kuberow/controllers/kubelet"
	"kuberow/sqlstore"
)

const (
	failsLate  = `command: [sh, -c, "sleep 100; exit 3"], `
	fromSecret = `envFrom: [{secretRef: {name: s}}], `
)

// startJob starts a pod of a Job, and the Secret s with the key CODE.
func startJob(t *testing.T, keepReady bool, container, spec string) *simulation {
	s := startPod(t, keepReady, container, spec)
	s.edit("p", func(p *corev1.Pod) {
		p.OwnerReferences = []metav1.OwnerReference{{Kind: "Job", Name: "j", Controller: new(true)}}
	})
	s.putSecret("CODE", "3")
	return s
}

func (w *world) putSecret(key, value string) {
	w.put(secrets, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "s"}, Data: map[string][]byte{key: []byte(value)},
	})
	w.wake(secrets, "s")
}

func (s *simulation) expectEvent(pattern string) {
	s.t.Helper()
	s.expect(strings.Join(s.events, "\n"), pattern)
}

func TestContainerWaitsForAnUnreadableInput(t *testing.T) {
	for name, c := range map[string]struct{ container, spec string }{
		"envFrom":          {fromSecret, ""},
		"optional envFrom": {"envFrom: [{secretRef: {name: s, optional: true}}]", ""},
		"optional key":     {"env: [{name: A, valueFrom: {secretKeyRef: {name: s, key: CODE, optional: true}}}]", ""},
		"optional volume":  {scratch, "volumes: [{name: v, secret: {secretName: s, optional: true}}]"},
		"projected":        {scratch, "volumes: [{name: v, projected: {sources: [{secret: {name: s}}]}}]"},
	} {
		t.Run(name, func(t *testing.T) {
			for _, keepReady := range []bool{false, true} {
				s := startJob(t, keepReady, failsLate+c.container, c.spec)
				s.run(time.Minute)
				s.failReads(secrets, errNoKey)
				s.restart()
				s.run(time.Hour)
				s.expect(s.state(), "^Ready")
				s.expectEvent("Warning SimulationSuspended .*the key is missing")
				if s.count("SimulationSuspended") != 1 {
					t.Errorf("want one warning in %q", s.events)
				}
				s.expect(s.exec("true"), "is suspended")

				s.failReads(secrets, nil)
				s.run(5 * time.Minute)
				s.expect(s.state(), "^Error")
			}
		})
	}
}

func TestContainerWaitsForAMissingInput(t *testing.T) {
	for name, lose := range map[string]func(*simulation){
		"deleted":     func(s *simulation) { s.drop(secrets, "default", "s") },
		"key removed": func(s *simulation) { s.putSecret("OTHER", "") },
	} {
		t.Run(name, func(t *testing.T) {
			s := startJob(t, false, failsLate+"env: [{name: A, valueFrom: {secretKeyRef: {name: s, key: CODE}}}]", "")
			s.run(time.Minute)
			lose(s)
			for range 2 {
				s.restart()
				s.run(time.Hour)
				s.expect(s.state(), "^Ready")
			}
			s.expectEvent("SimulationSuspended .*(not found|couldn't find key)")

			s.putSecret("CODE", "3")
			s.run(101 * time.Second)
			s.expect(s.state(), "^Error")
		})
	}
}

func TestSuspendedInitContainerBlocksItsPod(t *testing.T) {
	s := startJob(t, false, sleeper, "initContainers: [{name: i, image: busybox, "+failsLate+fromSecret+"}]")
	s.run(time.Minute)
	s.failReads(secrets, errNoKey)
	s.restart()
	s.run(time.Hour)
	s.expect(s.state(), "^PodInitializing")

	s.failReads(secrets, nil)
	s.run(5 * time.Minute)
	s.expect(string(s.pod("p").Status.Phase), "Failed")
}

func TestProbesWaitForAResumedCommand(t *testing.T) {
	const check = "exec: {command: [cat, /up]}, "
	slow := shell("sleep 50; touch /up; sleep 99999") + ", " + fromSecret
	for _, probes := range []string{
		"livenessProbe: {" + check + "initialDelaySeconds: 60}",
		"livenessProbe: {" + check + "}, startupProbe: {" + check + "failureThreshold: 99}",
	} {
		s := startJob(t, false, slow+probes, "")
		s.exercise = true
		s.run(2 * time.Minute)
		for _, err := range []error{nil, errNoKey} {
			s.failReads(secrets, err)
			s.restart()
			s.run(time.Hour)
			s.expect(s.state(), "^Ready")
		}
		s.failReads(secrets, nil)
		s.run(time.Hour)
		s.expect(s.state()+s.exec("ls /up; rm /up"), "^Ready/up")
		s.run(time.Minute)
		s.expect(s.state(), "^Error")
	}
}

func TestPlaceholderSurvivesSuspension(t *testing.T) {
	s := startPod(t, false, "image: shop, ports: [{containerPort: 80}], "+fromSecret, "")
	s.putSecret("CODE", "3")
	s.run(time.Minute)
	s.failReads(secrets, errNoKey)
	s.restart()
	for _, err := range []error{errNoKey, nil} {
		s.failReads(secrets, err)
		s.run(time.Minute)
		conn, err := s.runtime.DialLoopback(t.Context(), "p-uid", 80)
		if err != nil {
			t.Fatal(err)
		}
		_ = conn.Close() // only the connection matters
	}
	s.expect(s.exec("echo $CODE"), "^3\n$")
}

func TestStoppedJobDoesNotSucceed(t *testing.T) {
	const hook = "lifecycle: {preStop: {exec: {command: ['true']}}}"
	for _, keepReady := range []bool{false, true} {
		for _, err := range []error{nil, errNoKey} {
			s := startJob(t, keepReady, failsLate+fromSecret+hook, "activeDeadlineSeconds: 90")
			s.run(time.Minute)
			s.failReads(secrets, err)
			s.restart()
			s.run(time.Hour)
			s.expect(s.state(), "^Error")
			if err != nil && !keepReady {
				s.expectEvent("FailedPreStopHook")
			}
		}
	}
}

func TestChangedVariableIsNotReplayed(t *testing.T) {
	s := startJob(t, false, shell("sleep $CODE")+", "+fromSecret, "")
	s.putSecret("CODE", "3000")
	s.run(time.Minute)
	s.putSecret("CODE", "30")
	s.restart()
	s.run(29 * time.Second)
	s.expect(s.state(), "^Ready")
	s.expectEvent("SimulationRestarted .*current values")
	s.run(time.Second)
	s.expect(s.state(), "^Completed")
}

func TestJobOfAnotherRuntimeIsNotAssumedToSucceed(t *testing.T) {
	for name, c := range map[string]struct{ container, want string }{
		"unknown image":       {"image: shop", "Ready"},
		"unsupported program": {shell("sleep 5; fdisk"), "Ready"},
		"missing program":     {"command: [/data/run]", "Ready"},
		"script that fails":   {shell("sleep 5; cat /missing"), "Error"},
		"script that works":   {shell("sleep 5; ls /"), "Completed"},
	} {
		t.Run(name, func(t *testing.T) {
			for _, keepReady := range []bool{false, true} {
				s := startJob(t, keepReady, c.container, "")
				s.edit("p", func(p *corev1.Pod) {
					running := &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(start)}
					p.Status.Phase = corev1.PodRunning
					p.Status.ContainerStatuses = []corev1.ContainerStatus{{
						Name: "c", Image: p.Spec.Containers[0].Image, ContainerID: "docker://1",
						State: corev1.ContainerState{Running: running},
					}}
				})
				s.restart()
				s.run(time.Hour)
				s.expect(s.state(), "^"+c.want)
				if c.want == "Ready" {
					s.expectEvent("NotSimulated .*has no result")
				}
			}
		})
	}
}

func TestRepairedPodIsRestored(t *testing.T) {
	corrupt := wire.CheckStoredForm(&sqlstore.KV{Key: "/registry/pods/default/p", Value: []byte("garbage")})
	for _, addressTaken := range []bool{false, true} {
		s := startJob(t, false, failsLate, "")
		s.run(time.Minute)
		before := s.pod("p")
		s.drop(pods, "default", "p")
		s.failReads(pods, corrupt)
		s.restart()
		s.failReads(pods, nil)
		if addressTaken {
			other, err := s.runtime.RunSandbox(t.Context(), newPod("other"))
			if err != nil || other.IPs[0] != before.Status.PodIP {
				t.Fatalf("the other pod has the addresses %v, error %v", other.IPs, err)
			}
		}

		s.put(pods, before.DeepCopy())
		s.run(time.Second)
		after := s.pod("p").Status
		was := before.Status.ContainerStatuses[0]
		if c := after.ContainerStatuses[0]; c.RestartCount != 0 || c.ContainerID != was.ContainerID {
			t.Errorf("the container was replaced: %+v", c)
		}
		if changed := after.PodIP != before.Status.PodIP; changed != addressTaken {
			t.Errorf("the address went from %s to %s", before.Status.PodIP, after.PodIP)
		}
		s.expect(s.state()+s.exec("echo up"), "^Readyup")
		if s.count("SimulationRestored") != 1 || !addressTaken && s.count("PodIPChanged") > 0 {
			t.Errorf("got the events %q", s.events)
		}
		if addressTaken {
			s.expectEvent("Warning PodIPChanged .*" + after.PodIP)
		}
		s.run(100 * time.Second)
		s.expect(s.state(), "^Error")
	}
}

func TestRestartReportsALostEmptyDir(t *testing.T) {
	s := startPod(t, false, sleeper+scratch, "volumes: [{name: v, emptyDir: {}}]")
	s.run(0)
	s.expect(s.exec("touch /v/a"), "^$")
	s.restart()
	s.run(0)
	s.expect(s.exec("ls /v"), "^$")
	s.expectEvent("SimulationRestarted .*wrote to emptyDir v")
}

func TestRestartReportsRereadVariables(t *testing.T) {
	s := startJob(t, false, sleeper+fromSecret, "")
	s.putSecret("CODE", "old")
	s.run(time.Minute)
	s.putSecret("CODE", "new")
	s.expect(s.exec("printenv CODE"), "^old\n$")
	s.restart()
	s.run(0)
	s.expect(s.exec("printenv CODE"), "^new\n$")
	s.expectEvent("SimulationRestarted .*current values of ConfigMaps and Secrets")
}

func TestCorruptPodDoesNotAffectAReadableOne(t *testing.T) {
	s := startPod(t, false, sleeper, "")
	s.run(0)
	s.start(must(openSimulated(s.clock, s.world)), func(c *kubelet.Config) { c.Reader = oneCorruptPod{s.world} })
	s.run(time.Second)
	if s.state() != "Ready" || s.count("SimulationRestored") > 0 {
		t.Errorf("the pod is %s after %q", s.state(), s.events)
	}
}

// oneCorruptPod lists the readable pods together with an error.
type oneCorruptPod struct{ *world }

func (r oneCorruptPod) List(
	ctx context.Context, gr schema.GroupResource, namespace string, s labels.Selector,
) ([]runtime.Object, error) {
	all, err := r.world.List(ctx, gr, namespace, s)
	if gr == pods {
		err = wire.CheckStoredForm(&sqlstore.KV{Key: "/registry/pods/default/other", Value: []byte("garbage")})
	}
	return all, err
}
