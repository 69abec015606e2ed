package kubelet_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers"
	"kuberow/controllers/kubelet"
)

// timeline runs the pod for d, and returns the states that a watcher sees, each with its second.
func (s *simulation) timeline(d time.Duration) string {
	var seen []string
	var last string
	s.onStatus = func() {
		state, _, _ := strings.Cut(s.state(), " ")
		if restarts := s.pod("p").Status.ContainerStatuses[0].RestartCount; restarts > 0 {
			state += fmt.Sprintf("(%d)", restarts)
		}
		if state != last {
			seen = append(seen, fmt.Sprintf("%.0f %s", s.clock.Since(start).Seconds(), state))
		}
		last = state
	}
	s.run(d)
	return strings.Join(seen, ", ")
}

const (
	restartsAlways = "restartPolicy: Always"
	probesPort80   = "tcpSocket: {port: 80}, periodSeconds: 10, failureThreshold: 3"
	slowToStop     = `command: [sh, -c, "trap 'sleep 2; exit 0' TERM; sleep 999 & wait"], `
)

func servesAfter(seconds int) string { return shell(fmt.Sprintf("sleep %d; httpd -f", seconds)) + ", " }

func TestTimeline(t *testing.T) {
	const lacksSecret = "envFrom: [{secretRef: {name: missing}}]"
	for name, c := range map[string]struct{ container, spec, want string }{
		"slow start":     {servesAfter(23) + "livenessProbe: {" + probesPort80 + "}", "", "0 Ready$"},
		"too slow start": {servesAfter(33) + "livenessProbe: {" + probesPort80 + "}", "", "0 Ready, 30 Error$"},
		"short delay": {sleeper + "livenessProbe: {initialDelaySeconds: 9, " + probesPort80 + "}", "",
			"0 Ready, 30 Error$"},
		"delay of a period": {sleeper + "livenessProbe: {initialDelaySeconds: 10, " + probesPort80 + "}", "",
			"0 Ready, 40 Error$"},
		"readiness at once":      {"image: nginx, readinessProbe: {" + probesPort80 + "}", "", "0 Ready$"},
		"startup after a period": {"image: nginx, startupProbe: {" + probesPort80 + "}", "", "0 Unready, 10 Ready$"},
		"liveness after startup": {
			sleeper + "startupProbe: {exec: {command: [ls]}, periodSeconds: 13}, livenessProbe: {" + probesPort80 + "}",
			"", "0 Unready, 13 Ready, 40 Error$"},
		"liveness cannot start": {sleeper + "livenessProbe: {exec: {command: [curl]}}", "", "0 Ready$"},
		"startup cannot start":  {sleeper + "startupProbe: {exec: {command: [curl]}}", "", "0 Unready$"},
		"its shell can":         {sleeper + "livenessProbe: {exec: {command: [sh, -c, curl]}}", "", "0 Ready, 1 Error$"},
		"crash loop": {shell("sleep 8; exit 1"), restartsAlways,
			`0 Ready, 8 Error, 8 Ready\(1\), 16 Error\(1\), 16 CrashLoopBackOff\(1\), 26 Ready\(2\)`},
		"exit at once": {"", restartsAlways, `0 Completed, 0 Completed\(1\), 0 CrashLoopBackOff\(1\), 10 Completed`},
		"killed with code 0": {slowToStop + "livenessProbe: {" + probesPort80 + "}", "restartPolicy: OnFailure",
			`0 Ready, 32 Ready\(1\)$`},
		"slow hook": {sleeper + "lifecycle: {postStart: {sleep: {seconds: 7}}}", "", "0 ContainerCreating, 7 Ready$"},
		"failed hook": {sleeper + "lifecycle: {postStart: {exec: {command: ['false']}}}", restartsAlways,
			"0 PostStartHookError, .*0 CrashLoopBackOff"},
		"deadline during a hook": {sleeper + "lifecycle: {postStart: {sleep: {seconds: 99}}}",
			"activeDeadlineSeconds: 5", "0 ContainerCreating, 5 Error$"},
		"deadline before the start": {lacksSecret, "activeDeadlineSeconds: 5",
			"0 CreateContainerConfigError, 5 ContainerStatusUnknown$"},
		"deadline after init": {lacksSecret, "activeDeadlineSeconds: 5, initContainers: [{name: i, image: busybox}]",
			"0 CreateContainerConfigError, 5 ContainerStatusUnknown$"},
		"deadline during init": {"",
			"activeDeadlineSeconds: 5, initContainers: [{name: i, image: busybox, " + lacksSecret + "}]",
			"0 PodInitializing$"},
	} {
		t.Run(name, func(t *testing.T) {
			s := startPod(t, false, c.container, c.spec)
			s.expect(s.timeline(time.Minute), "^"+c.want)
		})
	}
}

func TestTimelineAfterAnImageChange(t *testing.T) {
	for _, c := range []struct{ image, spec, want string }{
		{"alpine", "restartPolicy: OnFailure", `^2 Ready\(1\)$`},
		{"busybox:typo", restartsAlways, `^(\d+ (ErrImagePull|ImagePullBackOff)(, )?)+$`},
	} {
		s := startPod(t, false, slowToStop, c.spec)
		s.run(0)
		s.edit("p", func(p *corev1.Pod) { p.Spec.Containers[0].Image = c.image })
		s.expect(s.timeline(time.Minute), c.want)
	}
}

func TestAnEarlyStartupProbeCountsOnlyIfItPasses(t *testing.T) {
	for container, want := range map[string]string{
		"image: nginx, ": "^0 Ready$",
		servesAfter(23):  "^0 Unready, 30 Ready$",
		servesAfter(33):  "^0 Unready, 30 Error$",
	} {
		s := startPod(t, false, container+"startupProbe: {"+probesPort80+"}", "")
		s.start(s.runtime, func(c *kubelet.Config) { c.EarlyStartupProbes = true })
		s.expect(s.timeline(time.Minute), want)
	}
}

func TestAStartedContainerStaysReadyWhenTheSimulatorRestarts(t *testing.T) {
	s := startPod(t, false, "image: nginx, startupProbe: {tcpSocket: {port: 80}, periodSeconds: 2}", "")
	s.run(3 * time.Second)
	s.restart()
	s.expect(s.timeline(time.Minute)+s.state(), "^Ready$")
}

func TestAContainerRestartsWhileItsStatusIsRejected(t *testing.T) {
	s := startPod(t, false, shell("sleep 8; exit 1"), restartsAlways)
	s.run(0)
	for range 15 {
		s.clock.Step(time.Second)
		s.k.Step(view{s.world}, []controllers.Key{key("p")}) // its writes are dropped
	}
	s.expect(s.exec("echo running"), "^running")
}

func TestSimulatedMountPoints(t *testing.T) {
	const files = "volumes: [{name: v, downwardAPI: {items: [{path: f, fieldRef: {fieldPath: metadata.name}}]}}]"
	const refused = "^StartError .*not a directory"
	for _, c := range []struct{ mount, spec, want string }{
		{"/etc/group", files, refused},
		{"/etc/group, subPath: misspelled", files, refused},
		{"/etc/group, subPath: f", files, "^Ready"},
		{"/tmp, subPath: f", files, refused},
		{"/tmp", files, "^Ready"},
		{"/new, subPath: f", files, "^Ready"},
		{"/etc/group, subPath: f", emptyDir, refused},

		// On a real node, these sources may be files.
		{"/etc/group", "volumes: [{name: v, hostPath: {path: /etc/group}}]", "^Ready"},
		{"/etc/group, subPath: f", emptyDir + ", " + unknownInit, "^Ready"},
	} {
		for keepReady, want := range map[bool]string{false: c.want, true: "^Ready"} {
			t.Run(c.mount, func(t *testing.T) {
				s := startPod(t, keepReady, sleeper+"volumeMounts: [{name: v, mountPath: "+c.mount+"}]", c.spec)
				s.describe("[{name: shop, taskExitCode: 0}]")
				s.run(time.Minute)
				s.expect(s.state(), want)
			})
		}
	}
}
