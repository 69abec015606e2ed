package login

import (
	"path"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/machine"
	"kuberow/simulator/internal/options"
	"kuberow/simulator/internal/vfs"
)

const (
	sshFailure = 255
	// maxConnections bounds a script that calls itself through ssh, because each connection has its own limits.
	maxConnections = 16
	// Nodes trust each other, so the options for keys and timeouts have nothing to change.
	connectionFlags = "o= i= q 4 C "
	sshFlags        = options.Leading + connectionFlags + "n t T A l="
)

func (l *Login) ssh(p *kernel.Process) int {
	before := options.Parse(p, p.Args[1:], sshFlags)
	if len(before.Operands) == 0 {
		p.Errorf("usage: ssh [root@]NODE [COMMAND]")
		return sshFailure
	}
	after := options.Parse(p, before.Operands[1:], sshFlags)
	requireRoot(p, after.String("l", before.String("l", "root")))
	m := l.findMachine(p, before.Operands[0])
	if l.connections > maxConnections {
		return p.NotSimulated("opening more than %d ssh connections", maxConnections)
	}
	if before.Has("n") || after.Has("n") {
		p.SetFile(0, &kernel.File{Reader: strings.NewReader("")})
	}
	p.Step(startSteps)
	c, hangUp, err := l.Connect(m)
	p.OnExit(hangUp)
	var status int
	if err == nil {
		status, err = p.RunIn(c, Shell(strings.Join(after.Operands, " ")))
	}
	if err != nil {
		p.Errorf("%v", err)
		return sshFailure
	}
	return status
}

func requireRoot(p *kernel.Process, user string) {
	if user != "root" {
		p.NotSimulated("%s as the user %s", p.Name(), user)
	}
}

// findMachine returns the node for [USER@]HOST, or exits.
func (l *Login) findMachine(p *kernel.Process, host string) *machine.Machine {
	if user, rest, ok := strings.Cut(host, "@"); ok {
		requireRoot(p, user)
		host = rest
	}
	if host == "localhost" || host == "127.0.0.1" {
		host = p.Container.Hostname
	}
	for _, m := range l.Machines {
		if host == m.Name || host == m.Address {
			return m
		}
	}
	p.Missing("the host " + host)
	p.Errorf("Could not resolve hostname %s: it is not a node of this cluster", host)
	p.Exit(sshFailure)
	return nil
}

// location is a path on some node.
type location struct {
	files *vfs.FS
	path  string
}

func (l location) child(name string) location { return location{l.files, path.Join(l.path, name)} }

func (l location) isDir() bool {
	info, err := l.files.Stat(l.path)
	return err == nil && info.IsDir()
}

func (l *Login) locate(p *kernel.Process, operand string) location {
	host, name, remote := strings.Cut(operand, ":")
	if !remote || strings.Contains(host, "/") {
		return location{p.FS(), p.Path(operand)}
	}
	if strings.ContainsAny(name, "*?[") {
		p.NotSimulated("scp with a remote pattern")
	}
	if !path.IsAbs(name) {
		name = "/root/" + strings.TrimPrefix(name, "~")
	}
	return location{l.findMachine(p, host).FS, name}
}

func (l *Login) scp(p *kernel.Process) (status int) {
	o := options.Parse(p, p.Args[1:], connectionFlags+"r")
	last := len(o.Operands) - 1
	if last < 1 {
		return p.Errorf("usage: scp [-r] [NODE:]SOURCE... [NODE:]TARGET")
	}
	target := l.locate(p, o.Operands[last])
	if last > 1 && !target.isDir() {
		return p.Errorf("%s: %v", target.path, vfs.ErrNotDir)
	}
	for _, operand := range o.Operands[:last] {
		from := l.locate(p, operand)
		to := target
		if target.isDir() {
			to = target.child(path.Base(from.path))
		}
		if from.isDir() && !o.Has("r") {
			status = p.Errorf("%s: not a regular file", from.path)
		} else if err := copyTree(p, from, to); err != nil {
			status = p.Errorf("%s to %s: %v", from.path, to.path, err)
		}
	}
	return status
}

func copyTree(p *kernel.Process, from, to location) error {
	p.Step(1)
	info, err := from.files.Stat(from.path)
	if err != nil {
		return err
	}
	if !info.IsDir() {
		data, err := from.files.ReadFile(from.path)
		if err != nil {
			return err
		}
		p.Work(len(data))
		return to.files.WriteFile(to.path, data, info.Mode().Perm())
	}
	entries, err := from.files.ReadDir(from.path)
	if err != nil {
		return err
	}
	if err := to.files.MkdirAll(to.path, info.Mode().Perm()); err != nil {
		return err
	}
	for _, entry := range entries {
		if err := copyTree(p, from.child(entry.Name()), to.child(entry.Name())); err != nil {
			return err
		}
	}
	return nil
}
