package stream

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/cri-streaming/pkg/streaming/remotecommand"
)

// exitsAtOnce is a node whose commands exit without reading their streams.
type exitsAtOnce struct{ Nodes }

func (exitsAtOnce) Exec(context.Context, *corev1.Pod, string, []string, Streams) error { return nil }
func (exitsAtOnce) Attach(context.Context, *corev1.Pod, string, Streams) error         { return nil }

func TestSessionOutlastsTheFirstTerminalSize(t *testing.T) {
	type sizes = chan remotecommand.TerminalSize
	s := &session{nodes: exitsAtOnce{}}
	sessions := map[string]func(context.Context, sizes) error{
		"exec": func(ctx context.Context, resize sizes) error {
			return s.ExecInContainer(ctx, "", "", "", nil, nil, nil, nil, resize != nil, resize, 0)
		},
		"attach": func(ctx context.Context, resize sizes) error {
			return s.AttachContainer(ctx, "", "", "", nil, nil, nil, resize != nil, resize)
		},
	}
	for name, serve := range sessions {
		for _, c := range []struct {
			name       string
			tty        bool
			sendsAfter time.Duration
			want       time.Duration
		}{
			{name: "no terminal"},
			{name: "late size", tty: true, sendsAfter: sizeTimeout / 2, want: sizeTimeout / 2},
			{name: "no size", tty: true, want: sizeTimeout},
		} {
			t.Run(name+"/"+c.name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { // time is simulated in here
					var resize sizes
					if c.tty {
						resize = make(sizes)
						defer close(resize)
					}
					if c.sendsAfter > 0 {
						time.AfterFunc(c.sendsAfter, func() { resize <- remotecommand.TerminalSize{Width: 80, Height: 24} })
					}
					start := time.Now()
					if err := serve(t.Context(), resize); err != nil || time.Since(start) != c.want {
						t.Errorf("the session lasted %s (error %v), want %s", time.Since(start), err, c.want)
					}
				})
			})
		}
	}
}
