package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"time"
)

const daemonTimeout = 10 * time.Minute

// startDaemon starts a server and waits until its log contains ready.
func startDaemon(ctx context.Context, cmd *exec.Cmd, logPath, ready string) (stop func(), err error) {
	log, err := os.Create(logPath)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	cmd.Stdout = log
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, daemonTimeout)
	defer cancel()
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait(); cancel() }()
	stop = func() { // a signal fails only if the process has already exited
		_ = cmd.Process.Signal(syscall.SIGTERM)
		kill := time.AfterFunc(daemonTimeout, func() { _ = cmd.Process.Kill() })
		<-exited
		kill.Stop()
	}
	for ; ; time.Sleep(100 * time.Millisecond) {
		failed := ctx.Err() != nil
		text, err := os.ReadFile(logPath)
		if failed || err != nil {
			stop()
			return nil, fmt.Errorf("%s did not start:\n%s", cmd.Path, text)
		}
		if bytes.Contains(text, []byte(ready)) {
			return stop, nil
		}
	}
}
