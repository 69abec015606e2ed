package kubelet_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/api/simulate"
)

const unknownInit = "initContainers: [{name: i, image: shop}]"

func (s *simulation) setAnnotation(key, value string) {
	s.edit("p", func(p *corev1.Pod) { p.Annotations = map[string]string{key: value} })
}

func TestJobNeverSucceedsByAssumption(t *testing.T) {
	for name, container := range map[string]string{
		"image":      "image: shop",
		"program":    "image: python, command: [python, -c, 'raise SystemExit(1)']",
		"subcommand": "image: shop, args: [test, all]",
		"script":     shell("sleep 5; fdisk; exit 1"),
		"listing":    "image: shop, " + shell(`[ -z "$(ls /opt)" ]`),
		"search":     "image: shop, " + shell(`find / -name "*.sql" | grep -q .`),
		"pattern":    "image: shop, " + shell(`test -e /etc/*.cfg`),
		"directory":  "image: shop, command: [/srv]",
		"Redis":      "image: redis, " + shell("redis-server & sleep 2; redis-cli lpush a b"),
		"probe":      "command: [fdisk], livenessProbe: {tcpSocket: {port: 80}}",
	} {
		t.Run(name, func(t *testing.T) {
			s := startJob(t, false, container, "")
			for range 2 {
				s.run(time.Hour)
				if s.state() != "NotSimulated" {
					t.Fatalf("the container is %s after %q", s.state(), s.events)
				}
				message := s.pod("p").Status.ContainerStatuses[0].State.Waiting.Message
				s.expect(message, `is not simulated.*Docker.*: kuberow image \w+ --task-exit-code=0$`)
				s.restart()
			}
			s.run(time.Second)
			s.setAnnotation(simulate.ExitCode, "0")
			s.run(2 * time.Second)
			s.expect(s.state()+string(s.pod("p").Status.Phase), "^Completed Succeeded$")

			s = startJob(t, true, container, "")
			s.run(time.Minute)
			s.expect(s.state(), "^Completed")
		})
	}
}

func TestOnlyContainersThatMustExitWaitForAResult(t *testing.T) {
	for _, c := range []struct {
		job                         bool
		hook, container, spec, want string
	}{
		{hook: "test", container: "image: shop", want: "NotSimulated"},
		{hook: "pre-install, test-success", container: "image: shop", want: "NotSimulated"},
		{container: "image: shop, command: [serve]", want: "Ready"},
		{container: sleeper, spec: unknownInit, want: "PodInitializing"},
		{job: true, hook: "pre-install", container: "image: shop", want: "NotSimulated"},
		{hook: "post-upgrade", container: "image: shop", want: "NotSimulated"},
		{job: true, container: "command: ['true']", spec: unknownInit, want: "PodInitializing"},
		{job: true, container: "image: shop", spec: "activeDeadlineSeconds: 9", want: "Error"},
		{
			job: true, container: "command: ['true']", want: "Completed",
			spec: "initContainers: [{name: i, image: shop, restartPolicy: Always}]",
		},
	} {
		start := startPod
		if c.job {
			start = startJob
		}
		s := start(t, false, c.container, c.spec)
		s.setAnnotation("helm.sh/hook", c.hook)
		s.run(time.Hour)
		s.expect(s.state(), "^"+c.want)
	}
}
