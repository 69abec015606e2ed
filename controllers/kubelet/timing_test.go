package kubelet_test

// These tests cover when the probes and hooks of a simulated pod run.

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/api/simulate"
)

func (s *simulation) annotate(fields string) {
	s.edit("p", func(p *corev1.Pod) { setFields(&p.Annotations, fields) })
}

func TestTimelineWithDelays(t *testing.T) {
	const twice = "readinessProbe: {successThreshold: 2, " + probesPort80 + "}"
	for _, c := range []struct{ container, annotations, want string }{
		{twice, simulate.ReadyDelay + ": 25s", "^0 Unready, 35 Ready$"},
		{"livenessProbe: {" + probesPort80 + "}", simulate.StopDelay + ": 9s", "^0 Ready, 30 "},
	} {
		s := startPod(t, false, sleeper+c.container, restartsAlways)
		s.annotate(c.annotations)
		s.expect(s.timeline(time.Minute), c.want)
	}
}

func TestChangedReadyDelayTakesEffectByTheNextProbe(t *testing.T) {
	for _, container := range []string{"image: nginx", "image: nginx, readinessProbe: {" + probesPort80 + "}"} {
		for _, after := range []map[string]string{{simulate.ReadyDelay: "1s"}, nil} {
			s := startPod(t, false, container, "")
			s.annotate(simulate.ReadyDelay + ": 1h")
			s.run(5 * time.Second)
			s.edit("p", func(p *corev1.Pod) { p.Annotations = after })
			s.expect(s.timeline(time.Minute), "^(5|10) Ready$")
		}
	}
}

func TestHealthyPodNeedsNoSyncsAndKeepsItsProbePeriod(t *testing.T) {
	const check = "{exec: {command: [cat, /up]}, periodSeconds: 10, failureThreshold: 2}"
	for wait, want := range map[time.Duration]string{13: "^30 Unready$", 603: "^620 Unready$"} {
		s := startPod(t, false, shell("touch /up; sleep 9999")+", startupProbe: "+check+", readinessProbe: "+check, "")
		s.run(wait * time.Second)
		if s.syncs > 10 {
			t.Errorf("%d syncs in %d seconds", s.syncs, wait)
		}
		s.exec("rm /up")
		s.expect(s.timeline(time.Minute), want)
	}
}

func TestOnlyAStartupProbeIsTriedEarly(t *testing.T) {
	const counts = ": {exec: {command: [sh, -c, 'echo ran >>/runs']}, periodSeconds: 10}"
	for probe, want := range map[string]string{"startupProbe": "^ran\n$", "livenessProbe": "No such file"} {
		s := startPod(t, false, sleeper+probe+counts, "")
		s.k.EarlyStartupProbes = true
		s.run(time.Second)
		s.expect(s.exec("cat /runs"), want)
	}
}

func TestProbesThatRunRightAfterARestart(t *testing.T) {
	const passes = "startupProbe: {exec: {command: [ls]}, periodSeconds: 10}, "
	const needsFile = "readinessProbe: {exec: {command: [cat, /up]}, periodSeconds: 10}"
	for _, c := range []struct {
		probes  string
		early   bool
		restart time.Duration
		want    string
	}{
		{passes + needsFile, false, 15, "15 Unready$"}, // the restart loses the file
		{passes + "readinessProbe: {exec: {command: [ls]}}", false, 15, "^(15 Ready)?$"},
		{passes, true, 5, "5 Ready$"},
	} {
		s := startPod(t, false, sleeper+c.probes, "")
		s.run(0)
		s.exec("touch /up")
		s.run(c.restart * time.Second)
		s.restart()
		s.k.EarlyStartupProbes = c.early
		s.expect(s.timeline(time.Second), c.want)
	}
}

func TestSimulatedPreStopHookRunsOnce(t *testing.T) {
	for name, c := range map[string]struct {
		remove func(*simulation)
		runs   int
	}{
		"graceful": {func(s *simulation) { s.remove("p", 30) }, 1},
		"no time":  {func(s *simulation) { s.remove("p", 0) }, 1},
		"forced":   {func(s *simulation) { s.drop(pods, "default", "p") }, 1},
	} {
		s := startPod(t, false, slowToStop+"lifecycle: {preStop: {exec: {command: ['false']}}}", "")
		s.run(0)
		c.remove(s)
		s.run(time.Second)
		if s.pod("p") != nil {
			s.annotate("causes: another-sync")
		}
		s.run(time.Minute)
		if s.count("FailedPreStopHook") != c.runs {
			t.Errorf("%s: want %d failures in %q", name, c.runs, s.events)
		}
	}
}

func TestPodThatIsKeptReadyStillRunsItsHook(t *testing.T) {
	s := startPod(t, true, sleeper+"lifecycle: {postStart: {exec: {command: [touch, /ran]}}}", "")
	s.edit("p", func(p *corev1.Pod) { p.Labels = map[string]string{corev1.LabelOSStable: "windows"} })
	s.run(0)
	s.expect(s.exec("ls /ran"), "^/ran\n$")
}

func TestEditDuringAHookStartsNothingTwice(t *testing.T) {
	s := startPod(t, false, sleeper+"lifecycle: {postStart: {sleep: {seconds: 20}}}", "")
	s.run(5 * time.Second)
	s.annotate("a: b")
	s.expect(s.timeline(time.Minute), "^20 Ready$")
	if s.count("Container started") != 1 {
		t.Errorf("got %q", s.events)
	}
}

func TestSidecarDoesNotWaitForOneThatNeverStarted(t *testing.T) {
	const sidecar = "restartPolicy: Always, image: nginx, "
	s := startPod(t, false, "", "initContainers: [{name: a, "+sidecar+"}, {name: b, "+sidecar+fromSecret+"}]")
	s.run(0)
	s.remove("p", 30)
	s.run(time.Second)
	s.expect(s.state(), "Deleted")
}

func TestOnlyAnAssumedProbeSkipsItsDelay(t *testing.T) {
	const probe = ", readinessProbe: {initialDelaySeconds: 30, " + probesPort80 + "}"
	for image, want := range map[string]string{"example.com/shop": "^(0 Unready, )?0 Ready$", "nginx": "^0 Unready, 30 Ready$"} {
		s := startPod(t, false, "image: "+image+probe, "")
		s.k.NoProbeDelay = true
		s.expect(s.timeline(time.Minute), want)
	}
}
