package wire

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"time"

	"kuberow/internal/base/process"
)

const (
	grace       = 5 * time.Second // for a command that was interrupted
	interrupted = 130             // the exit status by which shells tell of a signal
)

// Wait runs a command to its end. Ctrl-C reaches it as it would without kuberow; a signal to kuberow alone is passed on.
func Wait(ctx context.Context, cmd *exec.Cmd) (exit int, err error) {
	err = process.Run(ctx, cmd, process.Options{Grace: grace})
	if exited := new(exec.ExitError); errors.As(err, &exited) {
		if exited.ExitCode() < 0 {
			return interrupted, nil
		}
		return exited.ExitCode(), nil
	}
	if err != nil {
		return 0, fmt.Errorf("run %s: %w", cmd.Args[0], err)
	}
	return 0, nil
}
