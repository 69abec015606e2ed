package kernel

import (
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"strconv"
	"strings"

	"kuberow/simulator/internal/vfs"
)

const deviceMode = fs.ModeDevice | fs.ModeCharDevice | 0o666

// SystemFiles returns /dev and the directories /proc and /sys, which every image should include.
func SystemFiles() []vfs.Entry {
	entries := []vfs.Entry{
		{Path: "/proc", Mode: fs.ModeDir | 0o555},
		{Path: "/sys", Mode: fs.ModeDir | 0o555},
		{Path: "/dev/shm", Mode: fs.ModeDir | fs.ModeSticky | 0o777},
	}
	for name := range strings.FieldsSeq(`/dev/null /dev/zero /dev/random /dev/urandom /dev/tty /dev/stdin /dev/stdout
		/dev/stderr`) {
		entries = append(entries, vfs.Entry{Path: name, Mode: deviceMode})
	}
	for fd := range MaxFiles {
		entries = append(entries, vfs.Entry{Path: fmt.Sprint("/dev/fd/", fd), Mode: deviceMode})
	}
	return entries
}

const errNoDevice vfs.Error = "No such device or address"

func (p *Process) openDevice(name string) (*File, error) {
	if m := descriptorPath.FindStringSubmatch(name); m != nil {
		return p.Container.process(m[1]).reopen(int(m[2][0] - '0'))
	}
	if fd, err := strconv.ParseUint(strings.TrimPrefix(name, "/dev/fd/"), 10, 8); err == nil && fd < MaxFiles {
		return p.reopen(int(fd))
	}
	var content io.Reader
	switch name {
	case "/dev/stdin":
		return p.reopen(0)
	case "/dev/stdout":
		return p.reopen(1)
	case "/dev/stderr":
		return p.reopen(2)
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

func (p *Process) reopen(fd int) (*File, error) {
	if p == nil || p.files[fd] == nil {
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
