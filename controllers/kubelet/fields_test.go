package kubelet_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	nodev1 "k8s.io/api/node/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"kuberow/controllers/podsupport"
)

// limitedRuntime is an engine that lacks some abilities.
type limitedRuntime struct {
	*fakeRuntime
	gaps podsupport.Gaps
}

func (r limitedRuntime) MissingAbilities() podsupport.Gaps { return r.gaps }
func (r limitedRuntime) OnAbilityChange(func())            {}

// onEngineWithout stores a pod named p, whose spec has the given YAML fields.
func onEngineWithout(t *testing.T, spec string, abilities ...podsupport.Ability) (*world, *fakeRuntime) {
	w := newWorld(t)
	r := limitedRuntime{fakeRuntime: newFake(w.clock)}
	for _, a := range abilities {
		r.gaps = append(r.gaps, podsupport.Gap{Ability: a, Cause: "cause", Fix: "fix"})
	}
	w.start(r)
	w.put(nodev1.Resource("runtimeclasses"), &nodev1.RuntimeClass{
		ObjectMeta: metav1.ObjectMeta{Name: "gvisor"}, Handler: "runsc",
	})
	pod := newPod("p")
	if err := yaml.UnmarshalStrict([]byte("{"+spec+"}"), &pod.Spec); err != nil {
		t.Fatal(err)
	}
	w.put(pods, pod)
	return w, r.fakeRuntime
}

func (w *world) awaitEvent(text string) {
	w.t.Helper()
	w.until("p", text, func() bool {
		return slices.ContainsFunc(w.events, func(e string) bool { return strings.Contains(e, text) })
	})
	w.rest("p")
}

const localAppArmor = `securityContext: {appArmorProfile: {type: Localhost, localhostProfile: deny-write}}`

func TestFieldsThatTheEngineCannotApply(t *testing.T) {
	for _, c := range []struct {
		spec, event string
		phase       corev1.PodPhase
	}{
		{localAppArmor, "AppArmor Cannot enforce AppArmor: cause; fix", corev1.PodFailed},
		{`hostUsers: false`, "FailedCreatePodSandBox Failed to create pod sandbox: can't set", corev1.PodPending},
		{`runtimeClassName: gvisor`, "no runtime is configured", corev1.PodPending},
		{`runtimeClassName: deleted`, `RuntimeClass "deleted" not found`, corev1.PodPending},
		{`securityContext: {seccompProfile: {type: Localhost}}`, "cannot load seccomp profile", corev1.PodPending},
		{`resources: {limits: {memory: 16Mi}}`, "NotApplied The memory limit is not enforced", corev1.PodRunning},
	} {
		t.Run(c.spec, func(t *testing.T) {
			w, _ := onEngineWithout(t, c.spec, podsupport.Abilities...)
			w.awaitEvent(c.event)
			w.until("p", string(c.phase), func() bool { return w.pod("p").Status.Phase == c.phase })
			if started := w.told("Normal Started Container started"); started != (c.phase == corev1.PodRunning) {
				t.Errorf("started = %v; events: %q", started, w.events)
			}
		})
	}
}

func TestAnEphemeralContainerCannotBypassAdmission(t *testing.T) {
	w, _ := onEngineWithout(t, "", podsupport.AppArmor)
	w.awaitEvent("Container started")
	w.edit("p", func(p *corev1.Pod) {
		text := "ephemeralContainers: [{name: debug, image: busybox, " + localAppArmor + "}]"
		if err := yaml.UnmarshalStrict([]byte(text), &p.Spec); err != nil {
			t.Fatal(err)
		}
	})
	w.awaitEvent("Cannot enforce AppArmor")
	if s := w.pod("p").Status; s.Phase != corev1.PodRunning || s.EphemeralContainerStatuses[0].State.Waiting == nil {
		t.Errorf("status = %+v", s)
	}
}

// The sandbox stands for one that an earlier release created without the setting.
func TestAnExistingSandboxDoesNotBypassItsCheck(t *testing.T) {
	w, _ := onEngineWithout(t, "", podsupport.UserNamespaces)
	w.awaitEvent("Container started")
	w.edit("p", func(p *corev1.Pod) {
		p.Spec.HostUsers = new(false)
		p.Spec.Containers[0].Image = "nginx" // restarts the container
	})
	w.awaitEvent("Error: can't set")
}

func TestOnlyAMountedVolumeBlocksAPod(t *testing.T) {
	const volume = `volumes: [{name: v, secret: {secretName: missing}}]`
	w, _ := onEngineWithout(t, volume)
	w.awaitEvent("Container started")
	w.edit("p", func(p *corev1.Pod) {
		text := "ephemeralContainers: [{name: debug, image: busybox, volumeMounts: [{name: v, mountPath: /v}]}]"
		if err := yaml.UnmarshalStrict([]byte(text), &p.Spec); err != nil {
			t.Fatal(err)
		}
	})
	w.awaitEvent(`cannot find volume "v"`)

	w, _ = onEngineWithout(t, volume+`, containers: [{name: c, image: busybox, volumeMounts: [{name: v, mountPath: /v}]}]`)
	w.awaitEvent("FailedMount")
}

func TestRejectionOfAControlledPodIsDelayed(t *testing.T) {
	w, _ := onEngineWithout(t, localAppArmor, podsupport.AppArmor)
	w.edit("p", func(p *corev1.Pod) {
		p.OwnerReferences = []metav1.OwnerReference{{Kind: "ReplicaSet", Name: "r", Controller: new(true)}}
	})
	w.rest("p")
	if phase := w.pod("p").Status.Phase; phase != corev1.PodPending || len(w.events) > 0 {
		t.Fatalf("phase = %s, events = %q", phase, w.events)
	}
	w.clock.Step(10 * time.Second)
	w.until("p", "failed", func() bool { return w.pod("p").Status.Reason == "AppArmor" })
}

func TestRecursiveReadOnlyIfPossible(t *testing.T) {
	const spec = `volumes: [{name: v, emptyDir: {}}], containers: [{name: c, image: busybox,
		volumeMounts: [{name: v, mountPath: /v, readOnly: true, recursiveReadOnly: IfPossible}]}]`
	for want, lacking := range map[string][]podsupport.Ability{
		"true Enabled": nil, "false Disabled": {podsupport.RecursiveReadOnly},
	} {
		w, runtime := onEngineWithout(t, spec, lacking...)
		w.awaitEvent("Container started")
		status := w.pod("p").Status.ContainerStatuses[0].VolumeMounts[0]
		got := fmt.Sprintf("%v %s", runtime.config("c").Mounts[0].RecursiveReadOnly, *status.RecursiveReadOnly)
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestNodesShowMissingAbilities(t *testing.T) {
	w, _ := onEngineWithout(t, "", podsupport.MemoryLimits)
	all := w.k.NodeConditions(metav1.Time{})
	c := all[len(all)-2]
	got := fmt.Sprintf("%s=%s %s; then %s", c.Type, c.Status, c.Message, all[len(all)-1].Type)
	if want := "kuberow.dev/MemoryLimits=False memory limits are not enforced: cause; fix; then Ready"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSimulatorWarnsAboutFieldsUnlessPodsStayReady(t *testing.T) {
	for _, keepReady := range []bool{false, true} {
		s := startPod(t, keepReady, "command: [sleep, infinity]", localAppArmor+", hostUsers: false")
		s.run(time.Minute)
		s.expect(s.state(), "^Ready$")
		warnings := strings.Count(strings.Join(s.events, "\n"), "Warning NotSimulated")
		if keepReady && warnings != 0 || !keepReady && warnings != 2 {
			t.Errorf("keepReady = %v: events = %q", keepReady, s.events)
		}
	}
}
