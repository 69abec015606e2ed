// Package servers implements the main programs of simulated images: web servers, the sample applications of tutorials
// and load generators.
//
// A server opens its listeners and returns Process.Linger, so it has no coroutine while it is idle.
package servers

import (
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"kuberow/internal/model/imagemodel"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/vfs"
)

const (
	// requestCost is the modelled CPU time of an ordinary request.
	requestCost = 200 * time.Microsecond

	logTime       = "2006/01/02 15:04:05"
	accessLogTime = "02/Jan/2006:15:04:05 -0700"
)

// listenHTTP serves requests until p exits. A Listener that is Unknown needs no Handler.
func listenHTTP(p *kernel.Process, l *network.Listener, server *network.Server) error {
	handler := server.Handler
	server.Handler = func(r *network.Request) network.Response {
		p.Container.AddCPU(requestCost)
		return handler(r)
	}
	l.Accept = server.Accept
	p.OnExit(server.Close)
	return l.Listen(p)
}

// mustListen serves requests at [HOST:]PORT and logs to standard error, or exits as a Go server does.
func mustListen(p *kernel.Process, address string, handler network.Handler) {
	addr, err := parseAddress(address)
	if err == nil {
		err = listenHTTP(p, &network.Listener{Addr: addr}, &network.Server{Handler: handler, Log: p.Stderr()})
	}
	if err != nil {
		logf(p, "listen tcp %s: bind: %s", address, strings.ToLower(err.Error()))
		p.Exit(1)
	}
}

// parseAddress parses [HOST:]PORT.
func parseAddress(address string) (netip.AddrPort, error) {
	i := strings.LastIndex(address, ":")
	port, err := network.ParsePort(address[i+1:])
	if i <= 0 || err != nil {
		return network.AnyAddr(port), err
	}
	return netip.ParseAddrPort(strings.Replace(address, "localhost:", "127.0.0.1:", 1))
}

// runUntilSignal keeps a server running until it is asked to stop, and then exits with status.
func runUntilSignal(p *kernel.Process, status int) int {
	exit := func() { p.Exit(status) }
	p.Handle(kernel.SIGTERM, exit)
	p.Handle(kernel.SIGINT, exit)
	return p.Linger(kernel.Forever)
}

func writePIDFile(p *kernel.Process, name string) error {
	return p.FS().WriteFile(name, fmt.Appendln(nil, p.PID), 0o644)
}

// runWithPIDFile is runUntilSignal for a server that removes its PID file when it stops.
func runWithPIDFile(p *kernel.Process, graceful kernel.Signal, pidFile func() string) int {
	for _, signal := range []kernel.Signal{kernel.SIGTERM, kernel.SIGINT, graceful} {
		p.Handle(signal, func() {
			_ = p.FS().Remove(pidFile()) // the server stops anyway
			p.Exit(0)
		})
	}
	return p.Linger(kernel.Forever)
}

// goSignalStatus is the exit status of a Go program that receives an unhandled signal as process 1.
const goSignalStatus = 2

// daemonize forks a server into the background. It returns the status of a server that fails to start, and otherwise 0.
func daemonize(p *kernel.Process, server kernel.Program) int {
	status := 1
	started := false
	var queue kernel.WaitQueue
	report := func() {
		started = true
		queue.Wake()
	}
	p.Fork(func(child *kernel.Process) int {
		child.NewGroup()
		status = server(child)
		for fd := range kernel.MaxFiles {
			child.SetFile(fd, nil)
		}
		report()
		return status
	}).OnExit(report)
	if err := p.Wait(&queue, kernel.Instant{}, func() bool { return started }); err != nil {
		return 1
	}
	return status
}

// logLine formats a line as Go's log package does.
func logLine(p *kernel.Process, format string, args ...any) string {
	return p.Now().UTC().Format(logTime) + " " + fmt.Sprintf(format, args...) + "\n"
}

func logf(p *kernel.Process, format string, args ...any) {
	fmt.Fprint(p.Stderr(), logLine(p, format, args...))
}

func textf(format string, args ...any) network.Response {
	return network.Text(http.StatusOK, fmt.Sprintf(format, args...))
}

func requireNoArguments(p *kernel.Process, args []string) {
	if len(args) > 0 {
		p.NotSimulated("%s %s", p.Name(), args[0])
	}
}

// requireWorkerSwitch abandons a server that starts as root and cannot change the user of its workers.
func requireWorkerSwitch(p *kernel.Process) {
	if user := p.FS().User; user.UID == 0 && !user.Can(vfs.CapSetUID|vfs.CapSetGID) {
		p.UnknownSetting("%s as root without the capabilities SETUID and SETGID", p.Name())
	}
}

// Placeholder responds for a container whose real server is not simulated, until p exits. It listens on the given
// ports, or on all if there are none. It never blocks, so p need not be the running process.
func Placeholder(p *kernel.Process, image string, ports []uint16) {
	handler := func(r *network.Request) network.Response {
		response := guessResponse(p, r, "")
		// Recordings compare the first two lines, so only people get more.
		if isBrowser := strings.Contains(r.Header.Get("Accept"), "text/html"); isBrowser || network.HostOf(p).Hints() {
			response.Body += "kuberow: the image " + image +
				" runs only in a cluster started with --container-runtime=docker; see kuberow docs minikube\n"
		}
		return response
	}
	if len(ports) == 0 {
		ports = []uint16{0}
	}
	for _, port := range ports {
		l := &network.Listener{Addr: network.AnyAddr(port), Certificate: network.UntrustedCertificate, Fallback: true}
		_ = listenHTTP(p, l, &network.Server{Handler: handler}) // a fallback listener cannot conflict
	}
}

// guessResponse returns a placeholder's response, and reports it as a guess. what is as for Process.Guess.
func guessResponse(p *kernel.Process, r *network.Request, what string) network.Response {
	p.Guess(imagemodel.Guess{
		Kind: imagemodel.GuessedResponse, Port: r.Conn.Local.Port(), Path: r.URL.Path, Probe: r.Conn.Probe,
	}, what)
	r.Conn.Assume("the response of pod " + network.HostOf(p).Name)
	return textf("%s\nkuberow: this is a simulated response; the container's own server is not running\n",
		network.HostOf(p).Name)
}

// Pause waits for a signal.
func Pause(p *kernel.Process) int { return runUntilSignal(p, 0) }

// Entrypoint returns an image's entrypoint script, which runs its arguments. If they do not start with a program, they
// are passed to the image's main program.
func Entrypoint(main string) kernel.Program {
	return func(p *kernel.Process) int {
		args := p.Args[1:]
		if len(args) > 0 {
			if _, err := p.Lookup(args[0]); err == nil {
				return p.Exec(args)
			}
		}
		return p.Exec(append([]string{main}, args...))
	}
}
