package simulator

import (
	"errors"
	"strings"
	"testing"
	"time"

	"kuberow/controllers/kubelet"
)

func TestSyncReturnsOnceAClaimIsSaved(t *testing.T) {
	for name, c := range map[string]struct {
		hasTurns bool
		failure  error
		want     string
	}{
		"running clock":  {want: "status 0"},
		"standing clock": {hasTurns: true, want: "status 0"},
		"full disk":      {failure: errors.New("the disk is full"), want: "the disk is full\nstatus 1"},
	} {
		t.Run(name, func(t *testing.T) {
			pod := startClaimPod(t, "sleep 5; echo new >/data/f; sync; echo status $?; sleep 9999")
			if c.hasTurns {
				pod.config.Turn = func(f func(func(time.Duration))) { f(func(time.Duration) {}) }
			}
			pod.failure = c.failure
			pod.clock.Step(5 * time.Second)
			must(t, pod.kernel.Settle(t.Context()))
			pod.Report(t.Context())
			pod.failure = nil
			var log strings.Builder
			must(t, pod.Logs(t.Context(), pod.id, kubelet.LogOptions{}, &log, &log))
			if !strings.Contains(log.String(), c.want) {
				t.Errorf("got the log %q, want %q", log.String(), c.want)
			}
			if c.failure == nil {
				pod.wantStored("f", "new\n")
			}
		})
	}
}
