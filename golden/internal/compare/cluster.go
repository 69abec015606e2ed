package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// timeout bounds a start, a shutdown and a request.
const timeout = 5 * time.Minute

// A cluster runs the programs of one system in a directory.
type cluster struct {
	endpoint
	system    system
	binaries  map[string]*string
	dir       string
	processes []process
}

type process struct {
	name   string
	cmd    *exec.Cmd
	exited chan struct{}
}

// create gives the cluster a directory below parent. The system's temporary directory is often in memory, where fsync
// is free.
func (c *cluster) create(parent string) (err error) {
	if c.dir, err = os.MkdirTemp(parent, "compare-"); err != nil {
		return err
	}
	if c.endpoint, err = writeCredentials(c.dir); err != nil {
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
	ports, err := freePorts()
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
		if err := p.await(ready); err != nil {
			return 0, err
		}
	}
	return time.Since(began), nil
}

// launch starts a program, which is killed if ctx is canceled.
func (c *cluster) launch(ctx context.Context, name string, args []string) (process, error) {
	log, err := os.Create(filepath.Join(c.dir, name+".log"))
	if err != nil {
		return process{}, err
	}
	defer log.Close()
	p := process{name, exec.CommandContext(ctx, *c.binaries[name], args...), make(chan struct{})}
	p.cmd.Dir = c.dir
	p.cmd.Stdout = log
	p.cmd.Stderr = log
	if err := p.cmd.Start(); err != nil {
		return process{}, err
	}
	go func() {
		_ = p.cmd.Wait() // the result is in ProcessState
		close(p.exited)
	}()
	return p, nil
}

// await polls ready. The interval is 1% of the time so far, which bounds both the error and the load on the server.
func (p process) await(ready func() error) error {
	for began := time.Now(); ; {
		err := ready()
		if err == nil {
			return nil
		}
		if time.Since(began) > timeout {
			return fmt.Errorf("%s is not ready after %s: %w", p.name, timeout, err)
		}
		select {
		case <-p.exited:
			return fmt.Errorf("%s exited during start-up: %s", p.name, p.cmd.ProcessState)
		case <-time.After(max(time.Millisecond, time.Since(began)/100)):
		}
	}
}

// stop shuts the programs down cleanly, so that the next start does not include crash recovery.
func (c *cluster) stop() error {
	for _, p := range slices.Backward(c.processes) {
		if err := p.cmd.Process.Signal(syscall.SIGTERM); err != nil {
			return fmt.Errorf("stop %s: %w", p.name, err)
		}
		select {
		case <-p.exited:
		case <-time.After(timeout):
			return fmt.Errorf("%s is still running %s after SIGTERM", p.name, timeout)
		}
	}
	c.processes = nil
	return nil
}

// reset kills the programs and deletes their data.
func (c *cluster) reset() error {
	for _, p := range slices.Backward(c.processes) {
		_ = p.cmd.Process.Kill() // fails if it has already exited
		<-p.exited
	}
	c.processes = nil
	return os.RemoveAll(filepath.Join(c.dir, dataDir))
}

func (c *cluster) pids() []int {
	var pids []int
	for _, p := range c.processes {
		pids = append(pids, p.cmd.Process.Pid)
	}
	return pids
}

// logTails returns the last lines of each program's log, for an error message.
func (c *cluster) logTails() string {
	var b strings.Builder
	for _, p := range c.system.programs {
		if log, err := os.ReadFile(filepath.Join(c.dir, p.name+".log")); err == nil {
			lines := slices.Collect(strings.Lines(string(log)))
			fmt.Fprintf(&b, "\nlast lines from %s:\n%s", p.name, strings.Join(lines[max(0, len(lines)-10):], ""))
		}
	}
	return b.String()
}

func freePorts() (ports, error) {
	var p ports
	for _, port := range []*string{&p.api, &p.store, &p.peer} {
		l, err := net.Listen("tcp", loopback("0"))
		if err != nil {
			return p, err
		}
		defer l.Close() // held until all are chosen, so that they differ
		*port = strconv.Itoa(l.Addr().(*net.TCPAddr).Port)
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
