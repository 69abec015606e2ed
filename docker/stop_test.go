package docker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/docker/docker/api/types/container"
	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/kubelet"
	"kuberow/docker/dockerhost"
)

const awaitTrap = "until test -e /tmp/trapped; do sleep 0.1; done"

func trapping(signal, handler string) string {
	return fmt.Sprintf("trap '%s' %s; touch /tmp/trapped; while true; do sleep 600 & wait; done", handler, signal)
}

func TestEveryRemovalSendsTheStopSignal(t *testing.T) {
	r := engine(t)
	ctx := t.Context()
	kept := kubelet.Mount{Volume: "kept", Path: "/kept", Persistent: "kept"}
	other := kubelet.Mount{Volume: "other", Path: "/other", Persistent: "other"}
	t.Cleanup(func() {
		ctx := context.Background()
		noError(t, errors.Join(r.RemoveVolume(ctx, "kept"), r.RemoveVolume(ctx, "other")))
	})
	info, err := r.engine.Info(ctx)
	noError(t, err)
	canPause := !slices.Contains(info.SecurityOptions, "name=rootless") // pausing needs cgroups
	reader := start(t, r, pod(trapping("TERM", "exit")), kept)
	for _, way := range []string{"StopContainer", "StopSandbox", "RemoveSandbox", "RemoveVolume", "freeName"} {
		p := pod(trapping("TERM", "echo "+way+" >/kept/last; exit"))
		id := start(t, r, p, kept, other)
		wantOutput(t, r, id, awaitTrap, "")
		if canPause {
			noError(t, r.engine.ContainerPause(ctx, engineID(id)))
		}
		switch way {
		case "StopContainer":
			noError(t, r.StopContainer(ctx, id, time.Minute))
		case "StopSandbox":
			noError(t, r.StopSandbox(ctx, p.UID))
		case "RemoveSandbox":
			noError(t, r.RemoveSandbox(ctx, p.UID))
		case "RemoveVolume":
			noError(t, r.RemoveVolume(ctx, "other"))
		case "freeName":
			noError(t, r.freeName(ctx, r.sandboxName(p)+"_c_0"))
		}
		wantOutput(t, r, reader, "cat /kept/last", way)
	}
}

// The kubelet repeats a stop that a deletion has interrupted, with the deletion's grace period.
func TestARepeatedStopSendsNoSecondSignal(t *testing.T) {
	r := engine(t)
	for name, stop := range map[string]func(context.Context, *corev1.Pod, string) error{
		"StopContainer": func(ctx context.Context, _ *corev1.Pod, id string) error {
			return r.StopContainer(ctx, id, time.Hour)
		},
		"StopSandbox": func(ctx context.Context, p *corev1.Pod, _ string) error { return r.StopSandbox(ctx, p.UID) },
	} {
		t.Run(name, func(t *testing.T) {
			p := pod(trapping("TERM", "echo signal; touch /tmp/signaled"))
			p.Spec.TerminationGracePeriodSeconds = new(int64(3600))
			id := start(t, r, p)
			wantOutput(t, r, id, awaitTrap, "")
			ctx, interrupt := context.WithCancel(t.Context())
			done := make(chan error, 1)
			go func() { done <- stop(ctx, p, id) }()
			wantOutput(t, r, id, "until test -e /tmp/signaled; do sleep 0.1; done", "")
			interrupt()
			if err := <-done; !errors.Is(err, context.Canceled) {
				t.Fatalf("the interrupted stop returned %v", err)
			}

			noError(t, r.StopContainer(t.Context(), id, time.Second))
			if got := exited(t, r, p.UID); got.ExitCode != 137 {
				t.Errorf("the container was not killed: %+v", got)
			}
			var log strings.Builder
			noError(t, r.Logs(t.Context(), id, kubelet.LogOptions{}, &log, io.Discard))
			if log.String() != "signal\n" {
				t.Errorf("want one signal, got %q", &log)
			}
		})
	}
}

func TestAContainerOfAnEarlierReleaseGetsItsOwnStopSignal(t *testing.T) {
	r := engine(t)
	ctx := t.Context()
	p := pod(trapping("USR1", "exit 7"))
	c := &p.Spec.Containers[0]
	config := r.containerConfig(kubelet.ContainerConfig{Pod: p, Container: c, Command: c.Command})
	config.StopSignal = "SIGUSR1"
	delete(config.Labels, dockerhost.LabelGrace)
	delete(config.Labels, dockerhost.LabelStopOrder)
	host := &container.HostConfig{NetworkMode: "none"}
	created, err := r.engine.ContainerCreate(ctx, config, host, nil, nil, r.sandboxName(p)+"_c_0")
	noError(t, err)
	noError(t, r.engine.ContainerStart(ctx, created.ID, container.StartOptions{}))
	wantOutput(t, r, created.ID, awaitTrap, "")
	stale, err := r.containers(ctx, container.ListOptions{Filters: r.mine(p.UID)})
	noError(t, err)

	noError(t, r.StopSandbox(ctx, p.UID))
	if got := exited(t, r, p.UID); got.ExitCode != 7 {
		t.Errorf("the handler did not run: %+v", got)
	}

	t.Log("a container may exit or be removed after it was listed")
	noError(t, dockerhost.StopPods(ctx, r.engine, stale, dockerhost.StopOptions{}))
	noError(t, r.RemoveSandbox(ctx, p.UID))
	noError(t, dockerhost.StopPods(ctx, r.engine, stale, dockerhost.StopOptions{}))
}
