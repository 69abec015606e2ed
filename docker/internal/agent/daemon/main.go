//go:build linux

// Package daemon is the agent's program. It has no credentials and stores nothing: each server that attaches sends
// the whole state, and the agent keeps serving that state while no server is attached.
package daemon

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"runtime"
	"runtime/debug"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"kuberow/docker/internal/agent"
	"kuberow/docker/internal/agent/firewall"
	"kuberow/docker/internal/agent/volume"
)

// controlSocket is abstract, so only processes in the agent's network namespace can connect to it.
const controlSocket = "@kuberow-agent"

// connectTimeout applies to connections that have no deadline of their own.
const connectTimeout = 30 * time.Second

// Main runs the command in os.Args, and exits.
func Main() {
	runtime.LockOSThread() // "docker exec" joins the main thread's namespace
	// The agent is mostly idle, so it trades speed for memory.
	runtime.GOMAXPROCS(2)
	debug.SetGCPercent(50)
	syscall.Umask(0o022)
	err := errors.New("this program is started by kuberow serve")
	switch os.Args[len(os.Args)-1] {
	case agent.CommandServe:
		err = serve()
	case agent.CommandRelay:
		err = relay()
	case agent.CommandForward:
		err = forwardPort(os.Args[1 : len(os.Args)-1])
	case agent.CommandHelper:
		inner, outer := net.Pipe()
		go newNetwork().serveSession(inner)
		err = joinStdio(outer)
	case agent.CommandArchive:
		inner, outer := net.Pipe()
		go serveArchives(inner)
		err = joinStdio(outer)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "kuberow-agent:", err)
		os.Exit(1)
	}
	os.Exit(0)
}

func serve() error {
	listener, err := net.Listen("unix", controlSocket)
	if err != nil {
		return err
	}
	n := newNetwork()
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		go n.serveSession(conn)
	}
}

// relay waits for the agent, whose container may have only just started.
func relay() error {
	for start := time.Now(); ; time.Sleep(10 * time.Millisecond) {
		conn, err := net.Dial("unix", controlSocket)
		if err == nil {
			return joinStdio(conn)
		}
		if time.Since(start) > connectTimeout {
			return err
		}
	}
}

// joinStdio returns as soon as either side closes.
func joinStdio(conn net.Conn) error {
	done := make(chan error, 2)
	pass := func(to io.Writer, from io.Reader) {
		_, err := io.Copy(to, from)
		done <- err
	}
	go pass(conn, os.Stdin)
	go pass(os.Stdout, conn)
	return <-done
}

func (n *network) serveSession(conn net.Conn) {
	defer conn.Close()
	session, err := agent.Accept(conn)
	if err != nil {
		return
	}
	defer n.detach(session)
	session.Serve(func(r agent.Request) (response agent.Response, conn net.Conn, err error) {
		switch {
		case r.Network != nil:
			response, err = n.set(*r.Network, session)
		case r.SetUp != nil:
			err = n.setUp(*r.SetUp)
		case r.Forget != "":
			n.forget(r.Forget)
		case r.Enter != nil:
			err = withRoot(r.Enter, func(*os.Root) error { return nil })
		case r.Check:
			err = inNewNamespace(firewall.Check)
		case r.Dial != nil:
			conn, err = n.dialPod(*r.Dial)
		case r.File != nil:
			err = withRoot(r.File.Inside, func(root *os.Root) error {
				response, err = volume.Do(root, *r.File)
				return err
			})
		default:
			err = errors.New("unknown request")
		}
		return response, conn, err
	})
}

func serveArchives(conn net.Conn) {
	defer conn.Close()
	session, err := agent.Accept(conn)
	if err != nil {
		return
	}
	session.ServeArchives(
		func(w io.Writer) error { return volume.Pack(agent.ArchiveDir, w) },
		func(r io.Reader) error { return volume.Unpack(agent.ArchiveDir, r) })
}

func dial(d agent.Dial) (conn net.Conn, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), cmp.Or(d.Timeout, connectTimeout))
	defer cancel()
	// Racing IPv4 against IPv6 would open sockets on other threads, and so in the wrong namespace.
	dialer := net.Dialer{FallbackDelay: -1}
	if d.Source.IsValid() && d.Network == "udp" {
		dialer.LocalAddr = &net.UDPAddr{IP: d.Source.AsSlice()}
	} else if d.Source.IsValid() {
		dialer.LocalAddr = &net.TCPAddr{IP: d.Source.AsSlice()}
		dialer.Control = choosePortLate
	}
	if d.Inside == nil {
		return dialer.DialContext(ctx, d.Network, d.Address)
	}
	ns, err := openNamespace(*d.Inside)
	if err != nil {
		return nil, err
	}
	defer ns.Close()
	err = ns.enter(func() error {
		conn, err = dialer.DialContext(ctx, d.Network, d.Address)
		return err
	})
	return conn, err
}

// choosePortLate lets connections to different backends share a source port, so a load test does not exhaust them.
func choosePortLate(_, _ string, c syscall.RawConn) error {
	return c.Control(func(fd uintptr) { _ = unix.SetsockoptInt(int(fd), unix.SOL_IP, unix.IP_BIND_ADDRESS_NO_PORT, 1) })
}
