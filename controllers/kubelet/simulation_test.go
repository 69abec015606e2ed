package kubelet_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/api/simulate"
	"kuberow/controllers/kubelet"
)

const (
	sleeper  = `command: [sleep, "9000"], `
	scratch  = `volumeMounts: [{name: v, mountPath: /v}]`
	emptyDir = `volumes: [{name: v, emptyDir: {}}]`
)

func TestSimulationModes(t *testing.T) {
	for name, c := range map[string]struct{ container, spec, full, ready, event string }{
		"no command":      {"", "", "Completed", "Ready", ""},
		"trivial":         {shell("if [ $(expr 3 % 2) = 1 ]; then sleep 2; exit 3; fi"), "", "Error", "Error", ""},
		"no shell":        {"image: pause, " + shell("true"), "", "StartError", "Completed", ""},
		"missing program": {"command: [nosuch]", "", "StartError .*not found", "Ready", ""},
		"image variable":  {shell("echo $HOME"), "", "Completed", "Ready", ""},
		"message":         {shell(`printf 'why\377' >/dev/termination-log`), "", "Completed why", "Ready", ""},
		"message from log": {"terminationMessagePolicy: FallbackToLogsOnError, command: [cat, /x]", "",
			"Error cat.*No such file", "Ready", ""},
		"not simulated": {shell("fdisk -l || exit 1"), "", "Ready", "Ready", "NotSimulated .*fdisk"},
		"unknown image": {"image: shop, livenessProbe: {exec: {command: ['false']}}", "",
			"Ready", "Ready", "NotSimulated The image shop"},
		"unknown files": {"image: shop, command: [cat, /app/x]", "", "Ready", "Ready", "content of the image"},
		"liveness": {sleeper + "livenessProbe: {exec: {command: ['false']}}", "",
			"Error", "Ready", "Liveness probe failed"},
		"slow probe": {sleeper + "readinessProbe: {exec: {command: [sleep, '2']}}", "", "Unready", "Ready", "timed out"},
		"patient probe": {sleeper + "readinessProbe: {exec: {command: [sleep, '2']}, timeoutSeconds: 3}", "",
			"Ready", "Ready", ""},
		"one connection": {shell("nc -l -p 80; sleep 999") + ", readinessProbe: {tcpSocket: {port: 80}}", "",
			"Unready", "Ready", "refused"},
		"gRPC probe": {sleeper + "readinessProbe: {grpc: {port: 1}}", "", "Unready", "Ready", "refused"},
		"server that breaks": {"image: agnhost, args: [liveness], readinessProbe: {httpGet: {path: /healthz, port: 8080}}",
			"", "Unready", "Ready", "statuscode: 500"},
		"failed hook": {sleeper + "lifecycle: {postStart: {exec: {command: ['false']}}}", "",
			"Error", "Ready", "FailedPostStartHook"},
		"slow hook": {sleeper + "lifecycle: {postStart: {sleep: {seconds: 99}}}", "", "ContainerCreating", "Ready", ""},
		"waiting init": {sleeper, "initContainers: [{name: i, image: busybox, " + shell("until ls /x; do sleep 1; done") + "}]",
			"PodInitializing", "Ready", ""},
		"root":           {sleeper, "securityContext: {runAsNonRoot: true}", "CreateContainerConfigError", "Ready", ""},
		"non-root nginx": {"image: nginx", "securityContext: {runAsUser: 1000}", "Error", "Ready", ""},
		"NFS":            {sleeper + scratch, "volumes: [{name: v, nfs: {}}]", "Ready", "Ready", "behind volume v"},
		"busy loop":      {shell("while :; do :; done"), "", "Ready", "Ready", ""},
		"fork bomb":      {shell("f() { f | f & }; f; sleep 99"), "", "ProcessLimitExceeded", "Ready", ""},
		"memory":         {shell("x=x; while :; do x=$x$x; done"), "", "OOMKilled", "Ready", ""},
		"output":         {"command: [cat, /dev/zero]", "", "OutputLimitExceeded", "Ready", ""},
		"recursion":      {shell("f() { f; }; f"), "", "NestingLimitExceeded", "Ready", ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := startPod(t, false, c.container, c.spec)
			s.run(time.Minute)
			s.expect(s.state(), "^"+c.full)
			s.expect(strings.Join(s.events, "\n"), c.event)

			s = startPod(t, true, c.container, c.spec)
			s.run(time.Minute)
			s.expect(s.state(), "^"+c.ready)
			s.expect(strings.Join(s.events, "\n"), `^(Normal .*\n?)*$`)
		})
	}
}

func TestAnnotationsPrecedeCommandsAndProbes(t *testing.T) {
	s := startPod(t, false, "command: ['false'], readinessProbe: {tcpSocket: {port: 1}}", "")
	s.edit("p", func(p *corev1.Pod) {
		p.Annotations = map[string]string{simulate.ExitAfter: "1m", simulate.ReadyDelay: "1s"}
	})
	s.run(59 * time.Second)
	s.expect(s.state(), "^Ready")
	s.run(time.Second)
	s.expect(s.state(), "^Completed")
}

func TestPassingProbeRestsUntilAFileChanges(t *testing.T) {
	for _, probe := range []string{"httpGet: {path: /, port: 80}", "exec: {command: [cat, index.html]}"} {
		s := startPod(t, false, "image: nginx, workingDir: /usr/share/nginx/html, readinessProbe: {"+probe+"}", "")
		s.run(time.Hour)
		if s.syncs > 2 {
			t.Errorf("%s: %d syncs in an idle hour", probe, s.syncs)
		}
		for _, change := range [][2]string{{"rm", "^Unready"}, {"touch", "^Ready"}, {"rm", "^Unready"}} {
			s.expect(s.exec(change[0]+" index.html"), "^$")
			s.run(2 * time.Second)
			s.expect(s.state(), change[1])
		}
	}
}

func TestSimulatedTermination(t *testing.T) {
	slow := shell("trap 'sleep 5; exit' TERM; sleep 999 & wait")
	for name, c := range map[string]struct {
		container, spec string
		takes           time.Duration
	}{
		"trap":          {slow, "", 5},
		"ignored":       {shell("trap '' TERM; while sleep 1; do :; done"), "", 30},
		"hook and trap": {slow + ", lifecycle: {preStop: {exec: {command: [sleep, '3']}}}", "", 8},
		"endless hook":  {sleeper + "lifecycle: {preStop: {exec: {command: [sleep, '99']}}}", "", 30},
		"sidecar last":  {slow, "initContainers: [{name: s, image: busybox, restartPolicy: Always, " + slow + "}]", 10},
	} {
		t.Run(name, func(t *testing.T) {
			s := startPod(t, false, c.container, c.spec)
			s.run(0)
			s.remove("p", 30)
			s.run((c.takes - 1) * time.Second)
			if s.pod("p") == nil {
				t.Error("terminated too early")
			}
			s.run(time.Second)
			s.expect(s.state(), "Deleted")
		})
	}
}

func TestDeletedPodShowsWhetherItWasKilled(t *testing.T) {
	for container, want := range map[string]string{
		"command: [sleep, infinity]":                 "^Error",
		shell("trap 'exit 0' TERM; sleep 99 & wait"): "^Completed",
		"image: nginx":                               "^Completed",
		"image: example.com/shop":                    "^Completed",
	} {
		s := startPod(t, false, container, "restartPolicy: Always")
		s.run(0)
		var last string
		s.onStatus = func() { last = s.state() }
		s.remove("p", 30)
		s.run(time.Minute)
		s.expect(last, want)
	}
}

func TestSimulatedExec(t *testing.T) {
	for _, c := range []struct{ container, spec, script, want string }{
		{scratch, emptyDir + ", securityContext: {runAsUser: 7, runAsGroup: 8, fsGroup: 9}",
			"id -u; touch /v/f; ls -ln /v/f; touch /f", `^7\n.* 7 +9 .*\n.*Permission denied`},
		{"securityContext: {readOnlyRootFilesystem: true}", "", "touch /tmp/f", "Read-only file system"},
		{"workingDir: /new/dir", "", "touch f; pwd", `^/new/dir\n$`},
		{scratch, "volumes: [{name: v, hostPath: {path: /etc, type: Directory}}]", "ls /v", "^$"},
		{scratch, "volumes: [{name: v, emptyDir: {medium: Memory, sizeLimit: 1Ki}}]",
			"head -c 2000 /dev/zero >/v/f", "No space left"},
		{"", "shareProcessNamespace: true", "ps", `(?s) 1 .*/pause.*sleep 9000`},
		{"", "hostname: h, hostAliases: [{ip: 192.0.2.9, hostnames: [a]}]", "cat /etc/hosts", `(?s)0\.2\th\n.*2\.9\ta\n`},
		{"", "", "fdisk 2>/dev/null || echo invented", `^kuberow: .*fdisk is not simulated\n.*126$`},
	} {
		for _, keepReady := range []bool{false, true} {
			s := startPod(t, keepReady, sleeper+c.container, c.spec)
			s.run(0)
			s.expect(s.exec(c.script), c.want)
		}
	}
}

func TestSimulatorRestart(t *testing.T) {
	s := startPod(t, false, shell("date; sleep $T; echo two; exit 3")+", env: [{name: T, value: '10'}]", "")
	s.run(5 * time.Second)
	s.restart()
	s.run(5 * time.Second)
	s.expect(s.log()+s.state(), `^.*12:00:00.*\ntwo\nError`)

	s = startPod(t, false, shell("for i in 1 2 3; do echo $i; sleep 4; done"), "")
	s.exercise = true
	s.run(5 * time.Second)
	s.restart()
	s.run(0)
	s.expect(s.log()+s.state(), `^1\nReady$`)
	s.expect(strings.Join(s.events, "\n"), "SimulationRestarted")
}

func TestInterruptedScriptIsCounted(t *testing.T) {
	script := shell("touch /a; sleep 9000")
	for _, c := range []struct{ container, policy, want string }{
		{script, "Always", "^1 Ready"},
		{script, "OnFailure", "^1 Ready"},
		{script, "Never", "^0 Unknown The simulator restarted"},
		{"command: [env, sh, -c, 'touch /a; sleep 9000']", "Always", "^1 Ready"},
		{shell("echo a; sleep 9000"), "Never", "^0 Ready"},
		{"image: nginx", "Never", "^0 Ready"},
		{"command: [httpd, -f]", "Never", "^0 Ready"},
		{"image: shop, command: [/start.sh, now]", "Never", "^0 Ready"},
	} {
		for _, keepReady := range []bool{false, true} {
			s := startPod(t, keepReady, c.container, "restartPolicy: "+c.policy)
			s.run(time.Minute)
			s.restart()
			s.run(time.Minute)
			s.expect(fmt.Sprint(s.pod("p").Status.ContainerStatuses[0].RestartCount, " ", s.state()), c.want)
		}
	}
}

func (s *simulation) usage() kubelet.ContainerUsage {
	all, err := s.runtime.Usage(s.t.Context(), []types.UID{"p-uid"})
	if err != nil || len(all) != 1 {
		s.t.Fatalf("usage: %v, %v", all, err)
	}
	return all[0]
}

func TestLongClockJump(t *testing.T) {
	s := startPod(t, false, shell("while :; do :; done")+", resources: {limits: {cpu: 200m}}", "")
	s.runtime.Jump(24 * time.Hour)
	for range 2 {
		s.run(12 * time.Hour)
		s.expect(fmt.Sprint(s.usage().NanoCores), "^200000000$")
	}
	s.expect(s.log(), `^kuberow: the clock jumped; this script skips 23h.*\n$`)

	s.edit("p", func(p *corev1.Pod) { p.Annotations = map[string]string{simulate.CPU: "1.5", simulate.Memory: "1Ki"} })
	s.run(0)
	s.expect(fmt.Sprint(s.usage().NanoCores, s.usage().MemoryBytes), "^1500000000 1024$")
}

func TestSkippedScriptKeepsPassingItsProbe(t *testing.T) {
	heartbeat := shell("while :; do touch /beat; done") + ", livenessProbe: {exec: {command: [rm, /beat]}, periodSeconds: 10}"
	s := startPod(t, false, heartbeat, "")
	s.runtime.Jump(time.Hour)
	s.run(time.Hour)
	s.expect(s.log()+s.state(), `skips .*\nReady$`)
}

func TestLongLogKeepsItsEnd(t *testing.T) {
	s := startPod(t, false, "command: [seq, '100000']", "")
	s.run(10 * time.Minute)
	s.expect(s.log(), `^[89]\d{4}\n[\d\n]*\n100000\n$`)
}

func TestArgumentOfAnUnknownImageIsNotCalledAProgram(t *testing.T) {
	for fields, want := range map[string]string{
		"args: [--config=/etc/shop]": "image shop",
		"args: [serve]":              "image shop",
		"command: [serve]":           "program serve",
		"args: [sh, -c, serve]":      "program serve",
	} {
		s := startPod(t, false, "image: shop, "+fields, "")
		s.run(time.Minute)
		s.expect(s.state(), "^Ready")
		s.expectEvent("NotSimulated The " + want + " is not simulated")
	}
}
