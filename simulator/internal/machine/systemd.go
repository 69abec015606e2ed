package machine

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/options"
)

const (
	unitName      = "kubelet.service"
	unitTitle     = unitName + " - kubelet: The Kubernetes Node Agent"
	stoppedMarker = "/run/kubelet.stopped" // keeps the service stopped when the server restarts
	restartDelay  = 10 * time.Second
)

// service is the state of the kubelet's unit.
type service struct {
	unit     []unitFile        // as of the last daemon-reload
	running  *kernel.Container // nil unless its process runs
	settings *settings         // nil unless that is a kubelet, and has started
	failure  string            // why it exited; empty if it runs or was stopped
	since    time.Time
	starts   int
	retry    *kernel.Timer
	ignored  []string // what the last start could not simulate
}

type unitFile struct{ path, text string }

// readUnit returns the unit file and its drop-ins. A file in /etc overrides one of the same name in /usr/lib.
func (m *Machine) readUnit() (files []unitFile) {
	found := map[string]unitFile{} // the unit file itself sorts first
	for _, unit := range []string{"/usr/lib/systemd/system/" + unitName, "/etc/systemd/system/" + unitName} {
		names := map[string]string{"": unit}
		dropIns, _ := m.FS.ReadDir(unit + ".d")
		for _, info := range dropIns {
			if path.Ext(info.Name()) == ".conf" {
				names[info.Name()] = unit + ".d/" + info.Name()
			}
		}
		for key, name := range names {
			if data, err := m.FS.ReadFile(name); err == nil {
				found[key] = unitFile{name, string(data)}
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(found)) {
		files = append(files, found[key])
	}
	return files
}

var unitWord = regexp.MustCompile(`(?:"[^"]*"|\S)+`)

// commandLine returns the unit's ExecStart with its variables expanded.
func (m *Machine) commandLine() (args []string, err error) {
	var commands []string
	env := map[string]string{}
	assign := func(text string) {
		if name, value, ok := strings.Cut(strings.NewReplacer(`"`, "", "'", "").Replace(text), "="); ok {
			env[strings.TrimSpace(name)] = value
		}
	}
	for _, file := range m.service.unit {
		for line := range strings.Lines(strings.ReplaceAll(file.text, "\\\n", " ")) {
			switch key, value, _ := strings.Cut(strings.TrimSpace(line), "="); {
			case key == "" || strings.ContainsAny(key[:1], "#;["):
			case key == "ExecStart" && value == "":
				commands = nil
			case key == "ExecStart":
				commands = append(commands, value)
			case key == "Environment":
				for _, word := range unitWord.FindAllString(value, -1) {
					assign(word)
				}
			case key == "EnvironmentFile":
				name, optional := strings.CutPrefix(value, "-")
				data, err := m.FS.ReadFile(path.Join("/", name))
				if err != nil && !optional {
					return nil, fmt.Errorf("failed to load the environment file %s: %w", name, err)
				}
				for line := range strings.Lines(string(data)) {
					assign(line)
				}
			default:
				m.ignore(key + " in " + file.path)
			}
		}
	}
	if len(commands) != 1 {
		return nil, errors.New("the service needs exactly one ExecStart= setting")
	}
	for _, word := range strings.Fields(commands[0]) {
		if name, ok := strings.CutPrefix(word, "$"); ok {
			word = env[strings.Trim(name, "{}")]
		}
		args = append(args, strings.Fields(word)...)
	}
	return args, nil
}

// ignore reports a setting that has no effect here.
func (m *Machine) ignore(what string) { m.note(what + " is not simulated, and has no effect") }

// note adds a line to the journal and to the output of systemctl.
func (m *Machine) note(message string) {
	m.service.ignored = append(m.service.ignored, message)
	m.Log("kuberow", message)
}

// journal is the output of the service.
type journal struct{ *Machine }

func (j journal) Write(b []byte) (int, error) {
	j.Log("kubelet", string(b))
	return len(b), nil
}

func (m *Machine) start() {
	s := &m.service
	m.stop()
	s.ignored = nil
	args, err := m.commandLine()
	if err != nil {
		m.fail("Result: resources", err.Error())
		return
	}
	m.Log("systemd[1]", "Started "+unitTitle+".")
	c := m.NewContainer(nil, nil)
	c.Dir = "/"
	s.running = c
	exited := func(e kernel.Exit) {
		status := fmt.Sprintf("code=exited, status=%d", e.Code)
		if s.running == c {
			m.fail(status, "Main process exited, "+status)
			if e.Code > 128 { // killed, so another attempt may succeed
				m.retryLater()
			}
		}
	}
	command := kernel.Command{Args: args, Stdout: journal{m}, Stderr: journal{m}, OnExit: exited}
	if _, err := c.Start(command); err != nil {
		m.fail("code=exited, status=203/EXEC", "Failed at step EXEC: "+err.Error())
	}
}

func (m *Machine) stop() {
	s := &m.service
	if s.retry != nil {
		s.retry.Stop()
	}
	if s.running != nil {
		s.running.Kill(kernel.Exit{})
		m.Log("systemd[1]", "Stopped "+unitTitle+".")
	}
	s.running = nil
	s.settings = nil
	s.retry = nil
	s.failure = ""
	s.since = m.kernel.Now()
	m.OnKubelet()
}

func (m *Machine) fail(status, message string) {
	m.service.running = nil
	m.stop()
	m.service.failure = status
	m.Log("systemd[1]", unitName+": "+message)
}

// retryLater restarts a failed service. systemd would try every ten seconds, but the result is the same until a file
// changes, so only a change leads here.
func (m *Machine) retryLater() {
	if s := &m.service; s.failure != "" && s.retry == nil {
		s.retry = m.kernel.After(restartDelay, m.start)
	}
}

// requireKubelet abandons a command that names another unit.
func requireKubelet(p *kernel.Process, units []string) {
	for _, unit := range units {
		if strings.TrimSuffix(unit, ".service") != "kubelet" {
			p.NotSimulated("the unit %s", unit)
		}
	}
}

func (m *Machine) systemctl(p *kernel.Process) int {
	o := options.Parse(p, p.Args[1:], "l|full no-pager now")
	s := &m.service
	verbs := strings.Fields("cat enable is-active is-enabled restart start status stop")
	if p.FS().User.UID != 0 {
		return p.Errorf("Access denied")
	}
	if slices.Equal(o.Operands, []string{"daemon-reload"}) {
		s.unit = m.readUnit()
		m.retryLater()
		return 0
	}
	if len(o.Operands) < 2 || !slices.Contains(verbs, o.Operands[0]) {
		return p.NotSimulated("%s", strings.Join(p.Args, " "))
	}
	requireKubelet(p, o.Operands[1:])
	if !slices.Equal(s.unit, m.readUnit()) {
		_, _ = fmt.Fprintln(p.Stderr(), "Warning: The unit file or drop-ins of", unitName,
			"changed on disk. Run 'systemctl daemon-reload' to reload units.")
	}
	verb := o.Operands[0]
	wantsStart := verb == "start" || o.Has("now")
	switch {
	case verb == "cat":
		for _, file := range s.unit {
			p.Printf("# %s\n%s\n", file.path, file.text)
		}
	case verb == "is-enabled":
		p.Printf("enabled\n")
	case verb == "status" || verb == "is-active":
		return m.status(p, verb == "status")
	case verb == "stop":
		if err := m.FS.WriteFile(stoppedMarker, nil, 0o644); err != nil {
			return p.Errorf("%s: %v", stoppedMarker, err)
		}
		m.stop()
	case verb == "restart" || wantsStart && s.running == nil:
		if err := m.FS.Remove(stoppedMarker); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return p.Errorf("%s: %v", stoppedMarker, err)
		}
		m.start()
		p.Sleep(0) // the kubelet reads its files
		for _, message := range s.ignored {
			_, _ = fmt.Fprintln(p.Stderr(), "kuberow:", message)
		}
	}
	return 0
}

func (m *Machine) status(p *kernel.Process, full bool) int {
	s := &m.service
	state := "inactive"
	detail := "(dead)"
	code := 3
	if s.running != nil {
		state = "active"
		detail = "(running)"
		code = 0
	} else if s.failure != "" {
		state = "activating"
		detail = "(auto-restart) (" + s.failure + ")"
	}
	if !full {
		p.Printf("%s\n", state)
		return code
	}
	p.Printf("● %s\n", unitTitle)
	for _, file := range s.unit {
		if path.Base(file.path) == unitName {
			p.Printf("     Loaded: loaded (%s; enabled)\n", file.path)
		} else {
			p.Printf("    Drop-In: %s\n", file.path)
		}
	}
	p.Printf("     Active: %s %s since %s\n", state, detail, s.since.UTC().Format("Mon 2006-01-02 15:04:05 MST"))
	if s.running != nil {
		p.Printf("   Main PID: %d (%s)\n", s.running.Main().PID, strings.Join(s.running.Main().Args, " "))
	}
	p.Printf("\n")
	p.Join(p.Fork(func(p *kernel.Process) int { return p.Exec([]string{"tail", "-n", "10", journalFile}) }))
	return code
}
