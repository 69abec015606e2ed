package crossings

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"kuberow/server/feature"
)

// A member is a data directory and its server. A cluster without the feature members has one.
type member struct {
	dir string

	// The rest describes the latest start.
	binary  string
	started start
	command *process    // kuberow serve, or the kuberow cluster that runs it
	server  *os.Process // nil while the member is down
	api     *client
	etcdURL string
}

func (r *run) running() []*member {
	return slices.DeleteFunc(slices.Clone(r.members), func(m *member) bool { return m.server == nil })
}

func (r *run) anyMember() *member { return pick(r, r.running()...) }

// allHave reports whether every member runs with a feature that is valid for one start.
func (r *run) allHave(name feature.Name) bool {
	return r.has(name) && !slices.ContainsFunc(r.members, func(m *member) bool { return m.started < oneStart })
}

// moveTo makes a new home with one member the cluster's. It returns the member's data directory.
func (r *run) moveTo(prefix string) string {
	r.home = r.newPath(prefix)
	r.members = []*member{{dir: filepath.Join(r.home, "1")}}
	return r.members[0].dir
}

// start starts members as the manual says to, and waits until they are ready.
func (r *run) start(kind start, members ...*member) {
	r.t.Helper()
	r.startWith(kind, r.flags(kind), members...)
}

func (r *run) startWith(kind start, flags []string, members ...*member) {
	r.t.Helper()
	for _, m := range members {
		r.launchMember(m, kind, r.startCommand(m, flags))
	}
	r.awaitReady(members...)
}

func (r *run) startCommand(m *member, flags []string) []string {
	switch {
	case r.has(feature.Members):
		return append([]string{"cluster", "start", m.dir, "--"}, flags...)
	case r.has(feature.Ephemeral):
		return append([]string{"serve"}, flags...)
	}
	return append([]string{"serve", "--data-dir", m.dir, "--secure-port=0"}, flags...)
}

// startTogether starts all members with kuberow cluster up.
func (r *run) startTogether(kind start) {
	r.t.Helper()
	args := []string{"cluster", "up", strconv.Itoa(len(r.members)), "--data-dir", r.home, "--"}
	command := r.launch(r.workDir(kind), append(args, r.flags(kind)...)...)
	for _, m := range r.members {
		*m = member{dir: m.dir, binary: r.binary, started: kind, command: command}
	}
	r.awaitReady(r.members...)
}

func (r *run) launchMember(m *member, kind start, args []string) {
	r.t.Helper()
	*m = member{dir: m.dir, binary: r.binary, started: kind, command: r.launch(r.workDir(kind), args...)}
}

var readyLine = regexp.MustCompile(`ready; export KUBECONFIG=(\S+)/kubeconfig,(?:.* --endpoints ([^\s;]+))?.*\n`)

func (r *run) awaitReady(members ...*member) {
	r.t.Helper()
	for _, m := range members {
		r.await("the ready line of "+m.dir, func() error {
			exited := m.command.exited()
			output := m.command.output()
			for _, match := range readyLine.FindAllStringSubmatch(output, -1) {
				if match[1] == m.dir || r.has(feature.Ephemeral) {
					m.dir = match[1]
					m.etcdURL = match[2]
					return nil
				}
			}
			if exited {
				r.t.Fatalf("%s did not start:\n%s", m.command.cmd, output)
			}
			return expect(false, output)
		})
		m.server = r.findServer(m)
		m.api = r.connect(m.dir)
	}
}

// findServer returns the member's own process. kuberow cluster writes its ID to a file.
func (r *run) findServer(m *member) *os.Process {
	if m.command.cmd.Args[1] != "cluster" {
		return m.command.cmd.Process
	}
	text, err := os.ReadFile(filepath.Join(m.dir, "pid"))
	r.must(err)
	pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
	r.must(err)
	server, err := os.FindProcess(pid)
	r.must(err)
	return server
}

// stop sends a signal to the servers of some members, and waits until they have exited.
func (r *run) stop(signal os.Signal, members ...*member) {
	r.t.Helper()
	for _, m := range members {
		r.note("signal %s: %s", m.dir, signal)
		r.must(m.server.Signal(signal))
	}
	for _, m := range members {
		r.awaitExit(m)
	}
}

func (r *run) awaitExit(m *member) {
	r.t.Helper()
	r.await("the server of "+m.dir+" to exit", func() error {
		return expect(m.server.Signal(syscall.Signal(0)) != nil, "it is running")
	})
	m.server = nil
}

func (r *run) anySignal() os.Signal { return pick(r, os.Interrupt, os.Kill) }

func (r *run) anyStart() start { return pick(r, plainStart, plainStart, oneStart, flaggedStart) }

// startAll starts a cluster whose members are all down.
func (r *run) startAll(kind start) {
	r.t.Helper()
	if r.has(feature.Members) && r.oneIn(2) {
		r.startTogether(kind)
	} else {
		r.start(kind, r.members...)
	}
}

func (r *run) restartAll(signal os.Signal, kind start) {
	r.t.Helper()
	r.stop(signal, r.members...)
	r.startAll(kind)
}
