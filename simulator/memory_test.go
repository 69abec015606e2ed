package simulator

import (
	"context"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	clocktesting "k8s.io/utils/clock/testing"

	"kuberow/controllers/kubelet"
	"kuberow/simulator/podstore"
	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

// redisPod is a Redis container that outlives its runtime.
type redisPod struct {
	*Runtime
	t       *testing.T
	config  Config
	command []string
}

const redisID = "simulated://redis"

func startRedis(t *testing.T, isExercise bool, command ...string) *redisPod {
	p := &redisPod{t: t, command: command, config: Config{
		Clock: clocktesting.NewFakeClock(noon), Logger: slog.New(slog.DiscardHandler),
		ScratchFile: filepath.Join(t.TempDir(), podstore.ScratchFile), RepeatScripts: true,
		Store: &podstore.Store{
			DB: storetest.Open(t).Reader(), Propose: func(context.Context, *sqlstore.PodData) error { return nil },
		},
	}}
	p.open()
	p.config.RepeatScripts = isExercise
	return p
}

func (p *redisPod) open() {
	r, err := Open(p.t.Context(), p.config)
	must(p.t, err)
	p.t.Cleanup(func() { must(p.t, r.Close(context.Background())) })
	pod := runningPod("redis", netip.MustParseAddr("10.244.0.9"))
	pod.Spec.Containers[0].Image = "redis"
	pod.Status.ContainerStatuses[0].Image = "redis"
	r.Restore([]*corev1.Pod{pod})
	r.Resume(p.t.Context(), []kubelet.ContainerConfig{{Pod: pod, Container: &pod.Spec.Containers[0], Command: p.command}})
	p.Runtime = r
}

func (p *redisPod) exec(script string) string {
	p.t.Helper()
	var out strings.Builder
	must(p.t, p.Exec(p.t.Context(), redisID, []string{"sh", "-c", script}, kubelet.Streams{Stdout: &out, Stderr: &out}))
	return out.String()
}

func TestRedisKeepsItsKeysAcrossARestart(t *testing.T) {
	for name, c := range map[string]struct {
		isExercise bool
		command    []string
		dumped     int // not in an exercise, where a crash must still lose the keys
	}{
		"default":          {dumped: 1},
		"no save points":   {command: []string{"redis-server", "--save", ""}},
		"exercise":         {isExercise: true},
		"exercise, script": {isExercise: true, command: []string{"sh", "-c", "redis-server & wait"}},
	} {
		t.Run(name, func(t *testing.T) {
			p := startRedis(t, c.isExercise, c.command...)
			p.exec("redis-cli set old 1; redis-cli save; redis-cli del old; redis-cli set new 2")
			for range 2 {
				must(t, p.Close(t.Context()))
				p.open()
			}
			const script = "redis-cli keys '*'; redis-cli get new; grep -c new dump.rdb; true"
			if got, want := p.exec(script), fmt.Sprintf("new\n2\n%d\n", c.dumped); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func TestRedisExitsIfItsKeysWereNotStored(t *testing.T) {
	for isStored, want := range map[bool]int32{true: 0, false: interruptedCode} {
		p := startRedis(t, false)
		must(t, p.Close(t.Context()))
		if !isStored {
			must(t, os.RemoveAll(p.config.ScratchFile))
		}
		p.open()
		if got := p.containers[redisID].ExitCode; got != want {
			t.Errorf("stored: %v: got the exit code %d, want %d", isStored, got, want)
		}
	}
}

func TestAConfigurationFileIsNotAScript(t *testing.T) {
	for argument, want := range map[string]bool{"/config/redis.conf": false, "/config/start": true} {
		config := kubelet.ContainerConfig{Args: []string{argument}, Mounts: []kubelet.Mount{{Path: "/config"}}}
		if got := runsScript(config); got != want {
			t.Errorf("%s: got %v, want %v", argument, got, want)
		}
	}
}
