package cli

import (
	"context"
	"errors"
	"os/exec"

	"kuberow/walkthrough/classroom/play"
)

// runInstalledSQLite runs the user's sqlite3 as a child, so that this process can report the command to its lesson.
func runInstalledSQLite(ctx context.Context, program string, args []string, streams Streams) error {
	ctx, stop := play.Attended(ctx) // Ctrl-C only interrupts a query
	defer stop()
	waitForServer := []string{"-cmd", ".timeout 30000"}
	cmd := exec.CommandContext(ctx, program, append(waitForServer, args...)...)
	cmd.Stdin = streams.In
	cmd.Stdout = streams.Out
	cmd.Stderr = streams.ErrOut
	err := cmd.Run()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return ExitStatus(max(exit.ExitCode(), 1)) // the code is -1 after a signal
	}
	return err
}
