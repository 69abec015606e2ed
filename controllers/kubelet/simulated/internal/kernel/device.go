package kernel

import (
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"kuberow/controllers/kubelet/simulated/internal/vfs"
)

// SystemFiles returns /dev, /proc and /sys, which every image should include.
func SystemFiles() []vfs.Entry {
	entries := []vfs.Entry{
		{Path: "/sys", Mode: fs.ModeDir | 0o555},
		{Path: "/dev/shm", Mode: fs.ModeDir | fs.ModeSticky | 0o777},
	}
	for name := range strings.FieldsSeq(`/dev/null /dev/zero /dev/random /dev/urandom /dev/tty /dev/stdin /dev/stdout
		/dev/stderr /dev/fd/0 /dev/fd/1 /dev/fd/2 /proc/self/fd/0 /proc/self/fd/1 /proc/self/fd/2
		/proc/1/fd/1 /proc/1/fd/2 /proc/1/cmdline /proc/1/environ /proc/1/status /proc/self/status /proc/mounts`) {
		entries = append(entries, vfs.Entry{Path: name, Mode: fs.ModeDevice | fs.ModeCharDevice | 0o666})
	}
	return entries
}

const errNoDevice vfs.Error = "No such device or address"

func (p *Process) openDevice(name string) (*File, error) {
	var content io.Reader
	switch first := p.Container.pids.processes[0]; name {
	case "/dev/stdin", "/dev/fd/0", "/proc/self/fd/0":
		return p.reopen(0)
	case "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1":
		return p.reopen(1)
	case "/dev/stderr", "/dev/fd/2", "/proc/self/fd/2":
		return p.reopen(2)
	case "/proc/1/fd/1":
		return first.reopen(1)
	case "/proc/1/fd/2":
		return first.reopen(2)
	case "/proc/1/cmdline":
		content = strings.NewReader(strings.Join(first.Args, "\x00") + "\x00")
	case "/proc/1/environ":
		content = strings.NewReader(strings.Join(first.Env, "\x00") + "\x00")
	case "/proc/1/status":
		content = p.readStatus(first)
	case "/proc/self/status":
		content = p.readStatus(p)
	case "/proc/mounts":
		content = strings.NewReader(p.MountTable("%s %s %s %s 0 0\n"))
	case "/dev/null":
		content = null{}
	case "/dev/zero":
		content = generator(func() uint64 { return 0 })
	case "/dev/random", "/dev/urandom":
		content = generator(p.Container.random.Uint64)
	case "/dev/tty":
		if t, ok := p.session.stderr.(*Terminal); ok {
			return &File{Reader: t, Writer: t, Terminal: t, kernel: p.Kernel(), references: 1}, nil
		}
	}
	if content == nil {
		return nil, errNoDevice
	}
	return p.NewFile(content, null{}, nil), nil
}

// readStatus returns a process's status file. It notes that fields are missing, which grep would otherwise hide.
func (p *Process) readStatus(of *Process) io.Reader {
	p.session.report("a simulated process's status has only its name, IDs and capabilities")
	var status strings.Builder
	user := of.FS().User
	effective, bounding := user.Capabilities()
	fmt.Fprintf(&status, "Name:\t%.15s\nPid:\t%d\nPPid:\t%d\n", of.Name(), of.PID, of.PPID)
	fmt.Fprintf(&status, "Uid:\t%d\t%[1]d\t%[1]d\t%[1]d\nGid:\t%d\t%[2]d\t%[2]d\t%[2]d\n", user.UID, user.GID)
	fmt.Fprintf(&status, "CapInh:\t%016x\nCapPrm:\t%016x\nCapEff:\t%016x\nCapBnd:\t%016x\nCapAmb:\t%016x\n",
		0, effective, effective, bounding, 0)
	return strings.NewReader(status.String())
}

func (p *Process) reopen(fd int) (*File, error) {
	if p.files[fd] == nil {
		return nil, vfs.ErrNotExist
	}
	return p.files[fd].Retain(), nil
}

// MountTable formats the device, path, type and options of each mount.
func (p *Process) MountTable(format string) string {
	var table strings.Builder
	for _, m := range p.FS().Mounts() {
		options := "rw,relatime"
		if m.ReadOnly {
			options = "ro,relatime"
		}
		fmt.Fprintf(&table, format, cmp.Or(m.Type, "/dev/simulated"), m.Path, cmp.Or(m.Type, "ext4"), options)
	}
	return table.String()
}

type null struct{}

func (null) Read([]byte) (int, error)    { return 0, io.EOF }
func (null) Write(b []byte) (int, error) { return len(b), nil }

type generator func() uint64

func (g generator) Read(b []byte) (int, error) {
	for i := range b {
		b[i] = byte(g())
	}
	return len(b), nil
}
