package dockerhost

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/docker/docker/api/types/container"
)

// Many programs exit with 0 on their stop signal, which would complete a Job whose work is half done. A container
// that may do so is marked before it gets the signal. The mark is in its name, because labels cannot change.

const interruptedSuffix = "_interrupted"

// WasInterrupted reports whether the container may have exited only because its cluster was stopped.
func WasInterrupted(c container.InspectResponse) bool {
	return strings.HasSuffix(c.Name, interruptedSuffix)
}

// AlwaysRestarts reports whether a container with these labels is known to restart after any exit code.
func AlwaysRestarts(labels map[string]string) bool { return labels[LabelRestartPolicy] == "Always" }

// interrupt sends a container its stop signal.
func (s *stopper) interrupt(ctx context.Context, c container.InspectResponse, signal string) error {
	matters := s.markInterrupted && HasProcess(c.State.Status) && !AlwaysRestarts(c.Config.Labels)
	if !matters || WasInterrupted(c) || !s.mayHandle(ctx, c.ID, signal) {
		_, err := s.signal(ctx, c.ID, signal)
		return err
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	// Ctrl-C must not come between the mark and the signal.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), defaultGrace)
	defer cancel()
	name := strings.TrimPrefix(c.Name, "/")
	if err := s.engine.ContainerRename(ctx, c.ID, name+interruptedSuffix); err != nil {
		return err
	}
	if sent, err := s.signal(ctx, c.ID, signal); sent || err != nil {
		return err
	}
	return s.engine.ContainerRename(ctx, c.ID, name) // it has finished by itself in the meantime
}

// mayHandle is false if no process of the container has a handler for the signal, as in most scripts. Such a container
// either dies of the signal, or never notices it and may finish its work during the grace period.
func (s *stopper) mayHandle(ctx context.Context, id, signal string) bool {
	const sigtermBit = 1 << (15 - 1)
	const format = "pid,caught,args"
	if signal != "SIGTERM" && signal != "15" { // an image names another signal because it handles that one
		return true
	}
	top, err := s.engine.ContainerTop(ctx, id, []string{"-eo", format})
	if err != nil || len(top.Processes) == 0 {
		return true
	}
	return slices.ContainsFunc(top.Processes, func(row []string) bool {
		columns := strings.Fields(strings.Join(row, " "))
		if len(columns) < 3 {
			return true
		}
		if slices.Contains(columns, format) { // Podman also lists its own ps
			return false
		}
		caught, err := strconv.ParseUint(columns[1], 16, 64)
		return err != nil || caught&sigtermBit != 0
	})
}
