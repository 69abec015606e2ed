package main

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"kuberow/internal/base/freeport"
	"kuberow/test/upstreamtest"
)

// timeout bounds a request.
const timeout = 5 * time.Minute

// A cluster runs the programs of one system in a directory.
type cluster struct {
	endpoint
	system    system
	binaries  map[string]*string
	dir       string
	processes []*upstreamtest.Process
}

// create gives the cluster a directory below parent. The system's temporary directory is often in memory, where fsync
// is free.
func (c *cluster) create(parent string) (err error) {
	if c.dir, err = os.MkdirTemp(parent, "compare-"); err != nil {
		return err
	}
	c.tls = &tls.Config{}
	if c.token, c.tls.RootCAs, err = upstreamtest.WriteCredentials(c.dir); err != nil {
		return errors.Join(err, c.remove())
	}
	return nil
}

func (c *cluster) remove() error { return errors.Join(c.reset(), os.RemoveAll(c.dir)) }

// start returns the time from launching the first program until /readyz succeeds.
func (c *cluster) start(ctx context.Context) (time.Duration, error) {
	if err := os.MkdirAll(filepath.Join(c.dir, dataDir), 0o700); err != nil {
		return 0, err
	}
	starting, started := context.WithCancel(ctx)
	defer started()
	ports, err := freePorts(starting)
	if err != nil {
		return 0, err
	}
	c.address = loopback(ports.api)
	began := time.Now()
	for i, program := range c.system.programs {
		p, err := c.launch(ctx, program.name, program.args(ports))
		if err != nil {
			return 0, err
		}
		c.processes = append(c.processes, p)
		ready := func() error { return c.once(ctx, c.get("/readyz", "*/*"), io.Discard) }
		if i < len(c.system.programs)-1 {
			// If kube-apiserver started before its store listens, it would lose time in gRPC's backoff.
			ready = func() error { return listening(loopback(ports.store)) }
		}
		if err := p.Await(ready); err != nil {
			return 0, err
		}
	}
	return time.Since(began), nil
}

// launch starts a program, which is killed if ctx is canceled.
func (c *cluster) launch(ctx context.Context, name string, args []string) (*upstreamtest.Process, error) {
	cmd := exec.CommandContext(ctx, *c.binaries[name], args...)
	cmd.Dir = c.dir
	return upstreamtest.Launch(name, cmd)
}

// stop shuts the programs down cleanly, so that the next start does not include crash recovery.
func (c *cluster) stop() error {
	for _, p := range slices.Backward(c.processes) {
		if err := p.Stop(); err != nil {
			return err
		}
	}
	c.processes = nil
	return nil
}

// reset kills the programs and deletes their data.
func (c *cluster) reset() error {
	for _, p := range slices.Backward(c.processes) {
		p.Kill()
	}
	c.processes = nil
	return os.RemoveAll(filepath.Join(c.dir, dataDir))
}

func (c *cluster) pids() []int {
	var pids []int
	for _, p := range c.processes {
		pids = append(pids, p.PID())
	}
	return pids
}

// logTails returns the last lines of each program's log, for an error message.
func (c *cluster) logTails() string {
	var b strings.Builder
	for _, p := range c.system.programs {
		b.WriteString(upstreamtest.LogTail(c.dir, p.name))
	}
	return b.String()
}

func freePorts(ctx context.Context) (ports, error) {
	var p ports
	for _, port := range []*string{&p.api, &p.store, &p.peer} {
		number, err := freeport.Reserve(ctx)
		if err != nil {
			return p, err
		}
		*port = strconv.Itoa(number)
	}
	return p, nil
}

func listening(address string) error {
	conn, err := net.DialTimeout("tcp", address, time.Second)
	if err != nil {
		return err
	}
	return conn.Close()
}
