package simulator

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"

	"kuberow/controllers/kubelet"
	"kuberow/raftlog"
	"kuberow/simulator/podstore"
	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

// savedPods is a runtime with a data directory. Each pod has one container, with an emptyDir at /work and a claim at
// /claim.
type savedPods struct {
	*Runtime
	t       testing.TB
	clock   *clocktesting.FakeClock
	dataDir string
	configs map[string]kubelet.ContainerConfig // by pod
}

func openSavedPods(t testing.TB, adjust func(*Config)) *savedPods {
	db := storetest.Open(t)
	quiet := slog.New(slog.DiscardHandler)
	node, err := raftlog.Start(context.Background(), db, raftlog.Options{HouseInterval: -1, Logger: quiet})
	must(t, err)
	t.Cleanup(func() { must(t, node.Stop()) })
	s := &savedPods{
		t: t, clock: clocktesting.NewFakeClock(noon), dataDir: t.TempDir(), configs: map[string]kubelet.ContainerConfig{},
	}
	config := Config{Clock: s.clock, Logger: quiet, ScratchFile: filepath.Join(s.dataDir, podstore.ScratchFile)}
	config.Store = &podstore.Store{DB: db.Reader(), Propose: func(ctx context.Context, d *sqlstore.PodData) error {
		_, err := node.Propose(ctx, &sqlstore.Command{PodData: d})
		return err
	}}
	if adjust != nil {
		adjust(&config)
	}
	s.Runtime, err = Open(t.Context(), config)
	must(t, err)
	t.Cleanup(s.kill)
	return s
}

func (s *savedPods) run(name, image string, command ...string) {
	pod := newPod(name, nil)
	emptyDir := &corev1.EmptyDirVolumeSource{}
	pod.Spec.Containers = []corev1.Container{{Name: "c", Image: image, Command: command}}
	pod.Spec.Volumes = []corev1.Volume{{Name: "work", EmptyDir: emptyDir}}
	sandbox, err := s.RunSandbox(s.t.Context(), pod)
	must(s.t, err)
	pod.Status.PodIP = sandbox.IPs[0]
	s.start(kubelet.ContainerConfig{
		Pod: pod, Container: &pod.Spec.Containers[0], Command: command, Original: true,
		Mounts: []kubelet.Mount{
			{Volume: "work", Path: "/work", EmptyDir: emptyDir}, {Volume: "claim", Path: "/claim", Persistent: name},
		},
	})
}

func (s *savedPods) start(config kubelet.ContainerConfig) {
	id, err := s.StartContainer(s.t.Context(), config)
	must(s.t, err)
	running := &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(s.clock.Now())}
	config.Pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: "c", Image: config.Container.Image, ContainerID: id, RestartCount: int32(config.Attempt),
		State: corev1.ContainerState{Running: running},
	}}
	s.configs[config.Pod.Name] = config
}

func (s *savedPods) id(name string) string {
	return s.configs[name].Pod.Status.ContainerStatuses[0].ContainerID
}

func (s *savedPods) try(name, script string) (string, error) {
	var out strings.Builder
	err := s.Exec(s.t.Context(), s.id(name), []string{"sh", "-c", "exec 2>&1; " + script}, kubelet.Streams{Stdout: &out})
	return out.String(), err
}

func (s *savedPods) exec(name, script string) string {
	s.t.Helper()
	out, err := s.try(name, script)
	if err != nil {
		s.t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return out
}

// kill ends the runtime without a save.
func (s *savedPods) kill() {
	s.cancel()
	s.kernel.Close()
}

// resume opens a new runtime, and restarts the containers that it interrupts.
func (s *savedPods) resume() {
	var err error
	s.Runtime, err = Open(s.t.Context(), s.config)
	must(s.t, err)
	var configs []kubelet.ContainerConfig
	for _, config := range s.configs {
		s.Restore([]*corev1.Pod{config.Pod})
		configs = append(configs, config)
	}
	s.Resume(s.t.Context(), configs)
	for _, config := range configs {
		if !s.containers[s.id(config.Pod.Name)].running() {
			config.Attempt++
			s.start(config)
		}
	}
}

func (s *savedPods) restart() {
	s.t.Helper()
	must(s.t, s.Close(s.t.Context()))
	s.resume()
}

// events returns the messages of the new events with a reason.
func (s *savedPods) events(reason string) (messages []string) {
	for _, e := range s.Report(s.t.Context()).Events {
		if e.Reason == reason {
			messages = append(messages, e.Message)
		}
	}
	return messages
}

// breakDisk makes saves to the ScratchFile fail, even for root.
func (s *savedPods) breakDisk() (repair func()) {
	dir := filepath.Join(s.dataDir, podstore.ScratchDir)
	must(s.t, os.Rename(dir, dir+".away"))
	return func() { must(s.t, os.Rename(dir+".away", dir)) }
}

// The reference is a runtime that stores nothing and never restarts.
func TestFilesSurviveRestartsAndKills(t *testing.T) {
	names := []string{"a", "b", "c"}
	for seed := range uint64(3) {
		random := rand.New(rand.NewPCG(seed, 0))
		got := openSavedPods(t, nil)
		want := openSavedPods(t, func(c *Config) { c.Store = nil; c.ScratchFile = "" })
		for _, name := range names {
			got.run(name, "busybox", "sleep", "infinity")
			want.run(name, "busybox", "sleep", "infinity")
		}
		file := func() string {
			return []string{"/tmp", "/work", "/claim", "/home"}[random.IntN(4)] + fmt.Sprint("/f", random.IntN(2))
		}
		for step := range 40 {
			name := names[random.IntN(len(names))]
			script := []string{
				fmt.Sprintf("echo %d >>%s", step, file()), "mkdir " + file(), "rm -r " + file(), "mv " + file() + " " + file(),
				fmt.Sprintf("echo %d >%s/inner", step, file()), "chmod 700 " + file(), "rm /etc/group",
			}[random.IntN(7)] + "; true"
			got.exec(name, script)
			want.exec(name, script)
			switch random.IntN(6) {
			case 0:
				got.restart()
			case 1:
				got.kill()
				got.resume()
			}
			const list = `ls /etc; for f in $(find /tmp /work /claim /home); do stat -c '%n %a' $f; cat $f; done; true`
			if got, want := got.exec(name, list), want.exec(name, list); got != want {
				t.Fatalf("seed %d, step %d: got\n%s\nwant\n%s", seed, step, got, want)
			}
		}
	}
}

func TestDeletedPodsFilesLeaveTheDisk(t *testing.T) {
	s := openSavedPods(t, nil)
	s.run("kept", "busybox", "sleep", "infinity")
	s.run("gone", "busybox", "sleep", "infinity")
	s.exec("gone", "echo private >/work/small; yes private | head -c 50000 >/tmp/large")
	s.exec("kept", "echo public >/tmp/note")
	repair := s.breakDisk()
	must(t, s.RemoveSandbox(t.Context(), "gone"))
	if s.save(t.Context()) == nil {
		t.Error("the save succeeded without its directory")
	}
	repair()
	must(t, s.Close(t.Context()))
	data, err := os.ReadFile(s.config.ScratchFile)
	must(t, err)
	if text := string(data); strings.Contains(text, "private") || !strings.Contains(text, "public") || len(text) > 40000 {
		t.Errorf("the file has %d bytes, and the wrong pod's data", len(text))
	}
}

func TestFailedSaveReachesTheWriter(t *testing.T) {
	for _, file := range []string{"/tmp/f", "/work/f"} {
		s := openSavedPods(t, func(c *Config) { c.RepeatScripts = true })
		s.run("exec", "busybox", "sleep", "infinity")
		s.run("loop", "busybox", "sh", "-c", "sleep 100; echo background >"+file+"; sleep 9999")
		s.exec("exec", "echo old >"+file)

		repair := s.breakDisk()
		if _, err := s.try("exec", "echo new >"+file); err == nil || !strings.Contains(err.Error(), s.config.ScratchFile) {
			t.Errorf("%s: the exec returned %v", file, err)
		}
		s.exec("exec", "cat "+file+"; touch /claim/f") // other commands are not to blame
		s.Report(t.Context())
		s.clock.Step(100*time.Second + scratchDelay)
		events := s.Report(t.Context()).Events
		if len(events) != 1 || events[0].Reason != "FailedVolumeSave" || events[0].Pod.Name != "loop" {
			t.Errorf("%s: got the events %+v", file, events)
		}

		repair()
		s.clock.Step(saveRetry)
		s.Report(t.Context())
		s.kill()
		s.resume()
		if got := s.exec("exec", "cat "+file) + s.exec("loop", "cat "+file); got != "new\nbackground\n" {
			t.Errorf("%s: after the retry, got %q", file, got)
		}

		s.breakDisk()
		s.clock.Step(100 * time.Second)
		s.Advance()
		if s.Close(t.Context()) == nil {
			t.Errorf("%s: Close succeeded without saving", file)
		}
	}
}

func TestVolumeThatIsTooLargeToSaveHasAnEvent(t *testing.T) {
	s := openSavedPods(t, func(c *Config) { c.MaxScratchBytes = 1 << 10 })
	s.run("p", "busybox", "sleep", "infinity")
	s.exec("p", "seq 1000 >/work/f; seq 1000 >>/work/f")
	if got := s.events("VolumeNotSaved"); len(got) != 1 || !strings.Contains(got[0], "emptyDir work") {
		t.Errorf("got the events %q", got)
	}
}

// The reference sends the real signal before it stops.
func TestCleanStopSavesRedisAsSIGTERMWould(t *testing.T) {
	const wait = "; sleep 9999"
	for _, options := range []string{
		"--dir /claim", "--dir /work", "--dir /tmp", "--dir /claim --dbfilename other", `--dir /claim --save ""`,
	} {
		for _, script := range []string{"redis-server %s" + wait, "redis-server %s & wait" + wait} {
			script = fmt.Sprintf(script, options)
			var results []string
			for _, beforeStop := range []string{"kill $(cat /tmp/pid)", "true"} {
				s := openSavedPods(t, nil)
				s.run("db", "redis", "sh", "-c", script)
				var log strings.Builder
				must(t, s.Logs(t.Context(), s.id("db"), kubelet.LogOptions{}, &log, &log))
				pid, _, _ := strings.Cut(log.String(), ":M")
				s.exec("db", "echo "+pid+" >/tmp/pid; redis-cli set key value; "+beforeStop)
				s.restart()
				results = append(results, s.exec("db", "redis-cli get key; ls /claim /work"))
			}
			keeps := !strings.Contains(options, "/tmp") && !strings.Contains(options, "--save")
			if results[1] != results[0] || strings.HasPrefix(results[1], "value") != keeps {
				t.Errorf("%s: got %q after a stop, and %q after SIGTERM", script, results[1], results[0])
			}
		}
	}
}

func TestCleanStopSavesARedisThatAnExecStarted(t *testing.T) {
	s := openSavedPods(t, func(c *Config) { c.RepeatScripts = true })
	s.run("db", "redis", "sleep", "infinity")
	const start = "redis-server --dir /work >/dev/null 2>&1 &"
	s.exec("db", start)
	s.exec("db", "redis-cli set key value")
	s.restart()
	s.exec("db", start)
	if got := s.exec("db", "redis-cli get key"); got != "value\n" {
		t.Errorf("got %q", got)
	}
}

func TestCleanStopRunsNoPartOfAScript(t *testing.T) {
	s := openSavedPods(t, nil)
	s.run("db", "redis", "sh", "-c", "trap 'touch /claim/trap' TERM EXIT; redis-server & wait; touch /claim/after")
	s.restart()
	if got := s.exec("db", "ls /claim"); got != "" {
		t.Errorf("the script created %q", got)
	}
}

// The reference is what the command appends to its claim.
func TestScriptThatRunsAgainHasAnEvent(t *testing.T) {
	const script = "echo run >>/claim/runs; sleep 9999"
	for _, command := range [][]string{
		{"sh", "-c", script}, {"env", "A=b", "sh", "-c", script}, {"/claim/start"}, {"timeout", "9999", "/claim/start"},
		{"sh", "-c", "sh /claim/start; sleep 9999"}, {"sh", "-c", "echo trivial; sleep 9999"}, {"httpd", "-f"},
	} {
		for _, keepReady := range []bool{false, true} {
			s := openSavedPods(t, func(c *Config) { c.RepeatScripts = true; c.KeepReady = keepReady })
			s.run("p", "busybox", "sleep", "infinity")
			s.exec("p", "echo '"+script+"' >/claim/start; chmod +x /claim/start; touch /claim/runs")
			must(t, s.RemoveSandbox(t.Context(), "p"))
			s.run("p", "busybox", command...)
			s.exec("p", "true >/claim/runs")
			s.restart()
			events := s.events("SimulationRestarted")
			runs := strings.Count(s.exec("p", "cat /claim/runs"), "run")
			events = slices.Concat(events, s.events("SimulationRestarted")) // an exec's shell is not the script
			if len(events) != runs || s.configs["p"].Attempt != 0 {
				t.Errorf("%q, ready mode %v: %d runs and %d restarts, with the events %q",
					command, keepReady, runs, s.configs["p"].Attempt, events)
			}
		}
	}
}

// besideLargeVolumes starts the pod "small", and others that hold megabytes of files together.
func besideLargeVolumes(t testing.TB, megabytes int) *savedPods {
	s := openSavedPods(t, nil)
	s.run("small", "busybox", "sleep", "infinity")
	for i := range 4 {
		name := fmt.Sprint("large-", i)
		s.run(name, "busybox", "sleep", "infinity")
		s.withContainer(s.id(name), func(c *container) {
			must(t, c.processes.FS.WriteFile("/tmp/data", make([]byte, megabytes<<20/4), 0o644))
		})
	}
	s.exec("small", "echo a >>/tmp/note")
	return s
}

func BenchmarkSmallWriteBesideLargeVolumes(b *testing.B) {
	for _, megabytes := range []int{0, 16, 100} {
		b.Run(fmt.Sprint(megabytes, "MiB"), func(b *testing.B) {
			s := besideLargeVolumes(b, megabytes)
			b.ReportAllocs()
			for b.Loop() {
				s.exec("small", "echo a >>/tmp/note")
			}
		})
	}
}
