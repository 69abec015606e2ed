package kubelet_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers"
	"kuberow/controllers/internal/reconcile"
	"kuberow/internal/model/imagemodel"
)

// describe stores descriptions of images, as kuberow image does.
func (s *simulation) describe(text string) {
	registry := &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: imagemodel.ConfigMapNamespace, Name: imagemodel.ConfigMapName},
		Data:       map[string]string{imagemodel.DescriptionsKey: text},
	}
	s.put(configMaps, registry)
	keys := s.k.Controller().Keys[configMaps](view{s.world}, reconcile.Object{Now: registry})
	s.carryOut(s.k.Step(view{s.world}, slices.Concat(keys, []controllers.Key{key("p")})))
}

// statusOf describes a container as running, waiting with its reason, or exited with its code.
func (s *simulation) statusOf(name string) string {
	status := s.pod("p").Status
	for _, c := range slices.Concat(status.InitContainerStatuses, status.ContainerStatuses) {
		switch ended := c.LastTerminationState.Terminated; {
		case c.Name != name:
		case c.State.Terminated != nil:
			return fmt.Sprint("exited ", c.State.Terminated.ExitCode)
		case ended != nil:
			return fmt.Sprint("exited ", ended.ExitCode)
		case c.State.Waiting != nil:
			return c.State.Waiting.Reason
		default:
			return "running"
		}
	}
	return "absent"
}

// unknownProgram returns a container that reaches a program which the simulator lacks, in a random way.
func unknownProgram(random *rand.Rand) (image, fields string) {
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	image = pick("busybox", "example.com/team/shop", "postgres")
	program := "fdisk -l"
	if image != "busybox" {
		program = pick("pg_isready -h db", "/app/migrate", "python manage.py")
		if random.IntN(4) == 0 {
			return image, "env: [{name: POSTGRES_PASSWORD, value: a}], " + pick("", "args: [--once]", "args: [sync]")
		}
	}
	if random.IntN(5) == 0 {
		return image, "command: [" + strings.ReplaceAll(program, " ", ", ") + "]"
	}
	for range random.IntN(4) {
		program = fmt.Sprintf(pick("sleep 2; %s", "{ %s; } || true", "until { %s; }; do sleep 1; done", "x=$(%s)",
			"{ %s; } | cat", "if { %s; }; then exit 0; else exit 1; fi", "{ %s; } >/dev/null 2>&1; exit 0",
			"{ %s; } & wait", "f() { %s; }; f"), program)
	}
	return image, shell(program)
}

// The reference is the rule itself: a container that must exit has no code until one is stated, and then has that one.
func TestNoContainerGetsAnExitCodeByAssumption(t *testing.T) {
	places := []struct {
		name, hook, policy string
		job, init, server  bool
	}{
		{name: "init", init: true, policy: "Always"},
		{name: "init of a task", init: true},
		{name: "init of a Job", init: true, job: true},
		{name: "init of a hook", init: true, job: true, hook: "pre-upgrade"},
		{name: "Job", job: true},
		{name: "hook Job", job: true, hook: "pre-install,post-install"},
		{name: "hook pod", hook: "pre-delete"},
		{name: "test", hook: "test"},
		{name: "sidecar", init: true, server: true, policy: "Always"},
		{name: "server", server: true, policy: "Always"},
	}
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		place := places[seed%uint64(len(places))]
		image, fields := unknownProgram(random)
		t.Run(fmt.Sprint(seed, " ", place.name), func(t *testing.T) {
			name := "c"
			container := "image: " + image + ", " + fields
			spec := ""
			if place.init {
				name = "i"
				if place.server {
					container = "restartPolicy: Always, " + container
				}
				spec = "initContainers: [{name: i, " + container + "}]"
				container = sleeper
			}
			start := startPod
			if place.job {
				start = startJob
			}
			s := start(t, false, container, spec)
			s.setAnnotation("helm.sh/hook", place.hook)
			if place.policy != "" {
				s.edit("p", func(p *corev1.Pod) { p.Spec.RestartPolicy = corev1.RestartPolicyAlways })
			}
			code := random.IntN(3)
			before := "^NotSimulated$"
			after := fmt.Sprintf("^exited %d$", code)
			if place.server {
				before = "^running$"
				after = before
			}
			s.describe("[{name: other, taskExitCode: 9}]")
			s.run(time.Hour)
			s.expect(s.statusOf(name), before)
			if !place.server && random.IntN(2) == 0 {
				s.restart()
				s.run(time.Minute)
				s.expect(s.statusOf(name), before)
			}
			s.describe(fmt.Sprintf("[{name: %q, taskExitCode: %d}]", image, code))
			s.run(5 * time.Second)
			s.expect(s.statusOf(name), after)
			if t.Failed() {
				t.Log(image, fields)
			}
		})
	}
}

func TestStatedCodeNeverReplacesARealOne(t *testing.T) {
	s := startPod(t, false, sleeper, "initContainers: [{name: i, image: busybox, "+shell("exit 3")+"}]")
	s.describe(`[{name: "*", taskExitCode: 0}]`)
	s.run(time.Minute)
	s.expect(s.statusOf("i"), "^exited 3$")
}

func TestCodeStatedWhileTheSimulatorIsDownApplies(t *testing.T) {
	s := startPod(t, false, sleeper, unknownInit)
	s.run(time.Minute)
	s.put(configMaps, &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: imagemodel.ConfigMapNamespace, Name: imagemodel.ConfigMapName},
		Data:       map[string]string{imagemodel.DescriptionsKey: "[{name: shop, taskExitCode: 0}]"},
	})
	s.restart()
	s.run(time.Minute)
	s.expect(s.statusOf("i")+", "+s.state(), "^exited 0, Ready$")
}

// The reference is a pod that starts with the last description.
func TestRunningStandInFollowsItsDescription(t *testing.T) {
	const probe = "readinessProbe: {httpGet: {port: 80, path: /up}, periodSeconds: 1}, "
	descriptions := []string{
		"", "[{name: shop, taskExitCode: 1}]", "[{name: shop, ports: [81]}]",
		"[{name: shop, ports: [80], paths: {/up: {body: stated}}}]",
		"[{name: shop, ports: [80], paths: {/up: {status: 503}}}]",
	}
	observe := func(s *simulation) string {
		s.run(time.Minute)
		return s.state() + " " + s.statusOf("c") + " " + s.exec("wget -qO- localhost/up; nc -z localhost 81; echo $?")
	}
	seen := map[string]bool{}
	for _, command := range []string{"", "command: [serve]"} {
		for _, last := range descriptions {
			fresh := startPod(t, false, "image: shop, "+probe+command, restartsAlways)
			fresh.describe(last)
			want := observe(fresh)
			seen[want] = true
			for _, first := range descriptions {
				s := startPod(t, false, "image: shop, "+probe+command, restartsAlways)
				s.describe(first)
				observe(s)
				s.describe(last)
				if got := observe(s); got != want {
					t.Errorf("%q from %s to %s: got %q, want %q", command, first, last, got, want)
				}
			}
		}
	}
	if len(seen) < 4 {
		t.Errorf("the descriptions make too little difference: %v", seen)
	}
}
