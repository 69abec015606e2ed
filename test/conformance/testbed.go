package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// startTestbed starts a control plane with two stock workers, in a network that c.command then enters.
func (c *cluster) startTestbed(ctx context.Context) (stop func(), err error) {
	const ready = "testbed: ready in "
	args := []string{
		"-dir", c.dir, "-kuberow", c.kuberow, "-kubectl", c.kubectl, "-node-tools", c.nodeTools,
		"-source", c.source, "-programs", c.tools, "-upstream", c.upstream, "--",
	}
	cmd := exec.Command(filepath.Join(c.tools, "testbed"), append(args, c.serveFlags...)...)
	// The test bed exits when this pipe closes, so that it cannot outlive a killed run.
	if _, err := cmd.StdinPipe(); err != nil {
		return nil, err
	}
	log := filepath.Join(c.dir, "testbed.log")
	if stop, err = startDaemon(ctx, cmd, log, ready); err != nil {
		return nil, err
	}
	text, err := os.ReadFile(log)
	if err != nil {
		stop()
		return nil, err
	}
	_, rest, _ := strings.Cut(string(text), ready)
	c.network = firstLine(rest)
	return stop, nil
}
