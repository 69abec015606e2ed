package nettools

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/options"
)

const ncBacklog = 16

type ncCommand struct {
	*kernel.Process
	options *options.Options
	timeout time.Duration
	program []string // the arguments after -e
}

func nc(p *kernel.Process) int {
	n := &ncCommand{Process: p}
	args := p.Args[1:]
	if i := slices.Index(args, "-e"); i >= 0 {
		args, n.program = args[:i], args[i+1:]
	}
	o := options.Parse(p, args, "l k v z n w= p= s=")
	n.options = o
	n.timeout = o.Seconds("w", 0)
	switch listen := o.Has("l"); {
	case listen && (!o.Has("p") || len(o.Operands) > 0):
		return p.NotSimulated("nc -l in a form other than nc -l [-s ADDR] -p PORT")
	case listen:
		return n.listen()
	case o.Has("p", "s"):
		return p.NotSimulated("nc with a source address or port")
	case len(o.Operands) == 2:
		return n.connect(o.Operands[0], o.Operands[1])
	case len(o.Operands) == 1 && strings.Contains(o.Operands[0], ":"):
		host, port, _ := strings.Cut(o.Operands[0], ":")
		return n.connect(host, port)
	}
	fmt.Fprintln(p.Stderr(), "Usage: nc [OPTIONS] HOST PORT  - connect\nnc [OPTIONS] -l -p PORT  - listen")
	return 1
}

func (n *ncCommand) notef(format string, args ...any) {
	if n.options.Has("v") {
		fmt.Fprintf(n.Stderr(), format+"\n", args...)
	}
}

func (n *ncCommand) address(host, service string) netip.AddrPort {
	port, err := network.ParsePort(service)
	if err != nil {
		n.Exit(n.Errorf("%v", err))
	}
	return netip.AddrPortFrom(mustResolve(n.Process, host, host), port)
}

func (n *ncCommand) connect(host, port string) int {
	to := n.address(host, port)
	conn, err := network.Dial(n.Process, to, network.After(n.Monotonic(), n.timeout))
	if err != nil {
		n.notef("nc: %s (%s): %v", host, to, err)
		return explain(n.Process, host, err)
	}
	n.OnExit(conn.Close)
	n.notef("%s (%s) open", host, to)
	if n.options.Has("z") {
		return 0
	}
	return n.serve(n.Process, conn)
}

func (n *ncCommand) listen() int {
	var pending backlog
	n.OnExit(pending.close)
	addr := n.address(n.options.String("s", "0.0.0.0"), n.options.String("p", ""))
	l := &network.Listener{Addr: addr, Accept: pending.add}
	if err := l.Listen(n.Process); err != nil {
		return n.Errorf("bind: %v", err)
	}
	n.notef("listening on %s ...", addr)
	persistent := len(n.program) > 0 && (n.options.Has("k") || len(n.options.All("l")) > 1)
	for {
		n.Step(1)
		conn, err := pending.next(n.Process, network.After(n.Monotonic(), n.timeout))
		if err != nil {
			return n.Errorf("timeout")
		}
		if persistent {
			n.Fork(func(child *kernel.Process) int { return n.accept(child, conn) }).OnExit(conn.Close)
			continue
		}
		l.Close()
		n.OnExit(conn.Close)
		return n.accept(n.Process, conn)
	}
}

func (n *ncCommand) accept(p *kernel.Process, conn *network.Conn) int {
	n.notef("connect to %s from %s (%[2]s)", conn.Local, conn.Remote)
	return n.serve(p, conn)
}

// serve hands the connection to the program of -e, or copies between it and the standard streams.
func (n *ncCommand) serve(p *kernel.Process, conn *network.Conn) int {
	if len(n.program) > 0 {
		socket := p.NewFile(conn, conn, nil)
		p.SetFile(0, socket)
		p.SetFile(1, socket)
		return p.Exec(n.program)
	}
	conn.Timeout = n.timeout
	sender := p.Fork(func(sender *kernel.Process) int {
		_, _ = kernel.Copy(conn, sender.Stdin()) // nc does not report a peer that stops reading
		conn.CloseWrite()
		return 0
	})
	p.OnExit(func() { sender.Exit(0) })
	if _, err := kernel.Copy(p.Stdout(), conn); err == nil && p.Terminal(0) == nil {
		p.Join(sender)
	}
	return 0
}

// backlog holds connections until a process accepts them.
type backlog struct {
	conns   []*network.Conn
	arrived kernel.WaitQueue
}

func (b *backlog) add(conn *network.Conn) {
	if len(b.conns) == ncBacklog {
		conn.Close()
		return
	}
	b.conns = append(b.conns, conn)
	b.arrived.Wake()
}

func (b *backlog) next(p *kernel.Process, deadline kernel.Instant) (conn *network.Conn, err error) {
	if err = p.Wait(&b.arrived, deadline, func() bool { return len(b.conns) > 0 }); err == nil {
		conn = b.conns[0]
		b.conns = b.conns[1:]
	}
	return conn, err
}

func (b *backlog) close() {
	for _, conn := range b.conns {
		conn.Close()
	}
}
