package testbed

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

//go:embed boot.sh
var bootScript string

// joinCgroups is the start of a script. It moves the shell into the cgroups that CGROUPS lists.
const joinCgroups = `for dir in $CGROUPS; do echo $$ >"$dir/cgroup.procs"; done; unset CGROUPS; `

// A Machine runs commands as root, in /root.
type Machine struct {
	Name    string
	bed     *Bed
	init    *Process
	cgroups []string // one per hierarchy
	proxy   *Process // kube-proxy, once started
	unified bool     // cgroup v2, where commands run in a child cgroup
}

// Machine returns the machine of that name, and boots it on first use.
func (b *Bed) Machine(ctx context.Context, name string) (*Machine, error) {
	if m := b.machines[name]; m != nil {
		return m, nil
	}
	if Addresses[name] == "" {
		return nil, fmt.Errorf("no machine is named %s", name)
	}
	m := &Machine{Name: name, bed: b}
	if err := m.boot(ctx); err != nil {
		return nil, fmt.Errorf("boot %s: %w", name, err)
	}
	b.machines[name] = m
	return m, m.connect(ctx)
}

func (m *Machine) boot(ctx context.Context) error {
	all, err := hierarchies()
	if err != nil {
		return err
	}
	var options []string
	for _, h := range all {
		dir, err := h.create(filepath.Join(os.Getenv(cgroupVariable), m.Name))
		if err != nil {
			return err
		}
		m.cgroups = append(m.cgroups, dir)
		m.unified = h.controllers == ""
		options = append(options, h.controllers)
	}
	args := []string{"-ec", joinCgroups + `exec unshare --cgroup bash -ec "$@"`, "sh", bootScript, "boot.sh"}
	cmd := exec.Command("sh", append(append(args, m.Name, m.bed.Examples), m.bed.programs...)...)
	cmd.Dir = m.bed.Dir
	cmd.Env = append(environment(m.cgroups), "HIERARCHIES="+strings.Join(options, " "))
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:   syscall.CLONE_NEWNET | syscall.CLONE_NEWPID | syscall.CLONE_NEWUTS | syscall.CLONE_NEWIPC,
		Unshareflags: syscall.CLONE_NEWNS,
		Setpgid:      true,
	}
	if m.init, err = m.start("boot", cmd); err != nil {
		return err
	}
	_, err = m.init.Await(ctx, "booted")
	return err
}

func (m *Machine) connect(ctx context.Context) error {
	if err := host(`ip link add $1 master lan up type veth peer name eth0 netns $2`, m.Name, m.pid()); err != nil {
		return err
	}
	hosts := "127.0.0.1 localhost\n"
	for name, address := range Addresses {
		hosts += address + " " + name + "\n"
	}
	for _, name := range []string{"cp", "cp2", "cp3"} {
		hosts += Addresses[name] + " api\n"
	}
	_, err := m.Run(ctx, `ip link set lo up; ip link set eth0 up; ip addr add $1/24 dev eth0; ip route add default via $2
		echo 1 >/proc/sys/net/ipv4/ip_forward
		echo "nameserver $2" >/etc/resolv.conf; echo "multi on" >/etc/host.conf; printf %s "$3" >/etc/hosts`,
		Addresses[m.Name], router, hosts)
	return err
}

// remove kills process 1, and with it all the machine's processes and mounts.
func (m *Machine) remove() error {
	return errors.Join(
		host("ip link delete $1", m.Name), // the kernel would do so later, when the name may be needed again
		m.init.Stop(context.Background(), syscall.SIGKILL),
		host(removeScript, m.cgroups...),
	)
}

func (m *Machine) pid() string { return strconv.Itoa(m.init.cmd.Process.Pid) }

func environment(cgroups []string) []string {
	return []string{"PATH=/usr/local/bin:/usr/sbin:/usr/bin", "HOME=/root", "CGROUPS=" + strings.Join(cgroups, " ")}
}

// command returns a command that runs a bash script on the machine, in its own process group.
func (m *Machine) command(ctx context.Context, script string, args []string) *exec.Cmd {
	const enter = joinCgroups + `exec nsenter --target $0 --mount --uts --ipc --net --pid --cgroup bash -ec "$@"`
	cmd := exec.CommandContext(ctx, "sh", append([]string{"-ec", enter, m.pid(), "cd\n" + script, m.Name}, args...)...)
	cmd.Dir = "/"
	cmd.Env = environment(m.cgroups)
	if m.unified {
		cmd.Env = environment([]string{m.cgroups[0] + "/init"})
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	return cmd
}

// Run runs a bash script that stops at the first error, and returns its standard output and standard error.
func (m *Machine) Run(ctx context.Context, script string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	out, err := m.command(ctx, script, args).CombinedOutput()
	if err != nil {
		err = fmt.Errorf("on %s: %s\n%s%w", m.Name, script, out, err)
	}
	return strings.TrimSpace(string(out)), err
}

// WriteFile creates an executable file on the machine, and its directory.
func (m *Machine) WriteFile(ctx context.Context, path, content string) error {
	_, err := m.Run(ctx, `printf %s "$2" | install -D /dev/stdin "$1"`, path, content)
	return err
}

// Start runs a script in the background. Its output is appended to MACHINE-NAME.log in the bed's directory.
func (m *Machine) Start(name, script string, args ...string) (*Process, error) {
	return m.start(name, m.command(context.Background(), script, args))
}

func (m *Machine) start(name string, cmd *exec.Cmd) (*Process, error) {
	p := &Process{cmd: cmd, log: filepath.Join(m.bed.Dir, m.Name+"-"+name+".log"), exited: make(chan struct{})}
	log, err := os.OpenFile(p.log, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	if p.offset, err = log.Seek(0, io.SeekEnd); err != nil {
		return nil, err
	}
	cmd.Stdout = log
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	go func() {
		_ = cmd.Wait() // Await reports an early exit
		close(p.exited)
	}()
	return p, nil
}
