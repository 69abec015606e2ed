package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"kuberow/docker/dockerhost"
)

// snapshot save leaves pausing to a second process, which outlives it even after kill -9. That process prints one
// JSON string, which is empty or an error, and resumes the containers when its standard input closes.

func pauseInChild(ids []string) (resume func() error, err error) {
	nothing := func() error { return nil }
	self, err := os.Executable()
	if err != nil {
		return nothing, err
	}
	child := exec.Command(self, append([]string{"snapshot", "pause"}, ids...)...)
	detach(child)
	input, inputErr := child.StdinPipe()
	output, outputErr := child.StdoutPipe()
	if err := errors.Join(inputErr, outputErr); err != nil {
		return nothing, err
	}
	if err := child.Start(); err != nil {
		return nothing, err
	}
	resume = func() error { return errors.Join(input.Close(), child.Wait()) }
	var failure string
	if err := json.NewDecoder(output).Decode(&failure); err != nil {
		return resume, fmt.Errorf("the process that pauses them has failed: %w", err)
	}
	if failure != "" {
		return resume, errors.New(failure)
	}
	return resume, nil
}

func snapshotPause() *cobra.Command {
	return &cobra.Command{
		Use: "pause CONTAINER...", Hidden: true,
		RunE: func(c *cobra.Command, ids []string) error {
			signal.Ignore(syscall.SIGPIPE) // the parent may be gone before it reads the result
			ctx := context.WithoutCancel(c.Context())
			engine, err := dockerhost.Connect(ctx)
			if err != nil {
				return err
			}
			defer engine.Close()
			var failure string
			if err := dockerhost.Pause(ctx, engine.Client, ids); err != nil {
				failure = err.Error()
			}
			_ = json.NewEncoder(c.OutOrStdout()).Encode(failure)
			waiting, stop := context.WithCancel(c.Context())
			go func() {
				defer stop()
				_, _ = io.Copy(io.Discard, c.InOrStdin())
			}()
			<-waiting.Done()
			return dockerhost.Resume(ctx, engine.Client, ids)
		},
	}
}
