package coreutils

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/options"
	"kuberow/simulator/internal/vfs"
)

type psColumn struct {
	title string
	width int
	value func(viewer, p *kernel.Process) any
}

var psColumns = map[string]psColumn{
	"pid":  {"PID  ", 5, func(_, p *kernel.Process) any { return p.PID }},
	"ppid": {"PPID ", 5, func(_, p *kernel.Process) any { return p.PPID }},
	"user": {"USER", -8, func(viewer, p *kernel.Process) any { return UserName(viewer, p.FS().User.UID) }},
	"time": {"TIME ", 5, func(_, _ *kernel.Process) any { return "0:00" }}, // usage is modelled per container
	"comm": {"COMMAND", -16, func(_, p *kernel.Process) any { return p.Name() }},
	"args": {"COMMAND", 0, func(_, p *kernel.Process) any { return commandLine(p) }},
}

func commandLine(p *kernel.Process) string {
	return strings.ReplaceAll(strings.Join(p.Args, " "), "\n", " ")
}

// ps lists all processes whatever its selection flags, as BusyBox does.
func ps(c *command) {
	names := choose(c.Has("o"), strings.Join(c.All("o"), ","), "pid,user,time,args")
	row := func(cell func(psColumn) any) {
		var line []byte
		for name := range strings.SplitSeq(names, ",") {
			column, ok := psColumns[name]
			if !ok || len(line) > maxWidth {
				c.unsupported("-o " + name)
			}
			line = fmt.Appendf(line, "%*v ", column.width, cell(column))
		}
		c.println(strings.TrimRight(string(line), " "))
	}
	row(func(column psColumn) any { return column.title })
	for _, p := range c.Container.Processes() {
		row(func(column psColumn) any { return column.value(c.Process, p) })
	}
}

func (c *command) signal(name string) kernel.Signal {
	signal, ok := kernel.ParseSignal(name)
	if !ok {
		c.fatal("bad signal name '%s'", name)
	}
	if signal.Stops() {
		c.NotSimulated("suspending a process with SIG%s", signal)
	}
	return signal
}

// signalOperand consumes -NAME, -NUMBER or -s NAME.
func (c *command) signalOperand() kernel.Signal {
	if c.accept("-s") {
		return c.signal(c.shift())
	}
	name, isOption := strings.CutPrefix(c.args[0], "-")
	namesSignal := len(name) > 1 || len(name) == 1 && isDigit(name[0])
	if isOption && namesSignal {
		return c.signal(c.shift()[1:])
	}
	return kernel.SIGTERM
}

func (c *command) send(signal kernel.Signal, p *kernel.Process, group bool) {
	if user := c.FS().User; !user.Can(vfs.CapKill) && user.UID != p.FS().User.UID {
		c.warn("can't kill pid %d: %v", p.PID, vfs.ErrNotPermitted)
		return
	}
	choose(group, p.SignalGroup, p.Signal)(signal)
	// Let the signal take effect, unless that would stop the container before this command can exit.
	if p != c.Container.Main() || p == c.Process {
		c.Sleep(0)
	}
}

func kill(c *command) {
	signal := c.signalOperand()
	c.parse(options.Negatives)
	c.need(1)
	for _, arg := range c.args {
		pid, err := strconv.Atoi(arg)
		all := c.Container.Processes()
		switch i := slices.IndexFunc(all, func(p *kernel.Process) bool { return p.PID == max(pid, -pid) }); {
		case err != nil:
			c.warn("invalid number '%s'", arg)
		case pid == -1:
			c.unsupported("of all processes")
		case pid == 0:
			c.send(signal, c.Process, true)
		case i < 0:
			c.warn("can't kill pid %d: No such process", pid)
		default:
			c.send(signal, all[i], pid < 0)
		}
	}
}

// findProcesses returns the other processes that match, and sets the status to 1 if there are none.
func (c *command) findProcesses(match func(*kernel.Process) bool) []*kernel.Process {
	found := slices.DeleteFunc(c.Container.Processes(), func(p *kernel.Process) bool {
		c.Work(1 + len(c.args)/16)
		return p == c.Process || !match(p)
	})
	if len(found) == 0 {
		c.status = 1
	}
	return found
}

func (c *command) processesNamed(names ...string) []*kernel.Process {
	return c.findProcesses(func(p *kernel.Process) bool { return slices.Contains(names, p.Name()) })
}

func (c *command) processesMatching() []*kernel.Process {
	expr := c.translate(c.shift(), true)
	re := c.compile(choose(c.Has("x"), "^(?:"+expr+")$", expr))
	return c.findProcesses(func(p *kernel.Process) bool {
		return re.matches(choose(c.Has("f"), commandLine(p), p.Name()))
	})
}

func pidof(c *command) {
	for i, p := range slices.Backward(c.processesNamed(c.args...)) {
		c.printf("%d%s", p.PID, choose(i == 0, "\n", " "))
	}
}

func pgrep(c *command) {
	for _, p := range c.processesMatching() {
		c.printf("%d%s\n", p.PID, choose(c.Has("l"), " "+p.Name(), ""))
	}
}

func pkill(c *command) {
	signal := c.signalOperand()
	c.parse("f x")
	for _, p := range c.processesMatching() {
		c.send(signal, p, false)
	}
}

func killall(c *command) {
	signal := c.signalOperand()
	c.parse("q")
	for _, name := range c.args {
		found := c.processesNamed(name)
		if len(found) == 0 && !c.Has("q") {
			c.warn("%s: no process killed", name)
		}
		for _, p := range found {
			c.send(signal, p, false)
		}
	}
}

func nohup(c *command) {
	c.Ignore(kernel.SIGHUP)
	if c.Terminal(1) != nil {
		c.Errorf("appending output to nohup.out")
		file, err := c.Open("nohup.out", vfs.Extend)
		c.must(err, cantOpen, "nohup.out")
		c.SetFile(1, file)
		file.Close()
	}
	if c.Terminal(2) != nil {
		c.SetFile(2, c.Stdout())
	}
	c.status = c.Exec(c.args)
}
