package kernel

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"strconv"
	"strings"

	"kuberow/simulator/internal/vfs"
)

// otherRoot is the unlisted directory in /proc/PID at which another container's files appear. The link root leads to
// it, so that a walk through /proc does not enter it.
const otherRoot = "rootfs"

// procFile returns the file with a path relative to /proc, or nil.
func (c *Container) procFile(name string) *vfs.ProcFile {
	first, rest, _ := strings.Cut(name, "/")
	switch p := c.process(first); {
	case p != nil:
		return c.processFile(p, rest)
	case name == "mounts":
		return procLink("self/mounts")
	case name == "self":
		return procLink(strconv.Itoa(cmp.Or(c.kernel.current, &Process{}).PID))
	case name != "":
		return nil
	}
	names := []string{"mounts", "self"}
	for _, p := range c.pids.processes {
		names = append(names, strconv.Itoa(p.PID))
	}
	return procDir(names...)
}

func (c *Container) process(pid string) *Process {
	n, _ := strconv.Atoi(pid) // no process has the ID 0
	for _, p := range c.pids.processes {
		if p.PID == n {
			return p
		}
	}
	return nil
}

// processFile returns a file in p's directory, as c sees it.
func (c *Container) processFile(p *Process, name string) *vfs.ProcFile {
	owner := p.FS().User
	root := "/"
	if p.Container != c {
		root = otherRoot
	}
	text := func(mode fs.FileMode, content func() string) *vfs.ProcFile {
		read := func() ([]byte, error) { return []byte(content()), nil }
		return &vfs.ProcFile{Entry: vfs.Entry{Mode: mode, UID: owner.UID, GID: owner.GID, Lazy: read}}
	}
	switch inRoot := vfs.Within(name, otherRoot); {
	case name == "environ" && !c.FS.User.CanTrace(owner):
		return &vfs.ProcFile{Entry: vfs.Entry{Mode: vfs.ModeDenied | 0o400}}
	case inRoot && !c.FS.User.CanTrace(owner):
		return &vfs.ProcFile{Entry: vfs.Entry{Mode: vfs.ModeDenied | fs.ModeDir}}
	case inRoot:
		return &vfs.ProcFile{Other: p.FS(), OtherPath: name[len(otherRoot):]}
	}
	switch name {
	case "":
		return procDir("cmdline", "comm", "cwd", "environ", "fd", "mounts", "root", "status")
	case "cmdline":
		return text(0o444, func() string { return strings.Join(p.Args, "\x00") + "\x00" })
	case "comm":
		return text(0o444, func() string { return fmt.Sprintf("%.15s\n", p.Name()) })
	case "cwd":
		return procLink(strings.TrimSuffix(root, "/") + p.Dir)
	case "environ":
		return text(0o400, func() string { return strings.Join(p.Env, "\x00") + "\x00" })
	case "fd":
		return procDir("0", "1", "2")
	case "fd/0", "fd/1", "fd/2":
		return &vfs.ProcFile{Entry: vfs.Entry{Mode: deviceMode}}
	case "mounts":
		return text(0o444, func() string { return p.MountTable("%s %s %s %s 0 0\n") })
	case "root":
		return procLink(root)
	case "status":
		return text(0o444, p.status)
	}
	return nil
}

func procDir(names ...string) *vfs.ProcFile {
	return &vfs.ProcFile{Entry: vfs.Entry{Mode: fs.ModeDir | 0o555}, Names: names}
}

func procLink(target string) *vfs.ProcFile {
	return &vfs.ProcFile{Entry: vfs.Entry{Mode: fs.ModeSymlink | 0o777, Data: []byte(target)}}
}

func (p *Process) status() string {
	user := p.FS().User
	effective, bounding := user.Capabilities()
	return fmt.Sprintf("Name:\t%.15s\nPid:\t%d\nPPid:\t%d\n", p.Name(), p.PID, p.PPID) +
		fmt.Sprintf("Uid:\t%d\t%[1]d\t%[1]d\t%[1]d\nGid:\t%d\t%[2]d\t%[2]d\t%[2]d\n", user.UID, user.GID) +
		fmt.Sprintf("CapInh:\t%016x\nCapPrm:\t%016x\nCapEff:\t%016x\nCapBnd:\t%016x\nCapAmb:\t%016x\n",
			0, effective, effective, bounding, 0)
}

var (
	statusPath     = regexp.MustCompile(`^/proc/\d+/status$`)
	descriptorPath = regexp.MustCompile(`/proc/(\d+)/fd/([0-2])$`)
	processPath    = regexp.MustCompile(`^/proc/(\d+|self)(/root/|/cwd/|/` + otherRoot + `/)?`)
)

// lacksSystemFile reports whether name is a file in /proc or /sys that a real container might have. The directory of
// a process that has exited, and a missing file in a process's root, are absent there too.
func (p *Process) lacksSystemFile(name string) bool {
	if !strings.HasPrefix(name, "/proc/") && !strings.HasPrefix(name, "/sys/") {
		return false
	}
	if m := processPath.FindStringSubmatch(name); m != nil {
		if m[2] != "" || m[1] != "self" && p.Container.process(m[1]) == nil {
			return false
		}
	}
	_, err := p.FS().Lstat(name)
	return errors.Is(err, fs.ErrNotExist)
}
