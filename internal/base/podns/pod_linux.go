package podns

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// A Pod is the namespaces of a command that has started.
type Pod struct {
	network   *Network
	listeners []net.Listener
	counters  []*os.File // of the network namespace, which they keep alive

	mu      sync.Mutex // held during a request to the helper
	helper  link
	refused int // connections that Dial attempted in vain
}

// Available returns nil if Start works on this system. It has to try, because Ubuntu's AppArmor policy allows creating
// a user namespace, but not using it.
func Available(scratch string) error {
	cmd := exec.Command("sh", "-c", ":")
	mounts := []Mount{{Source: scratch, Target: "/var/run/secrets/" + helperName, ReadOnly: true}}
	p, err := Start(cmd, Spec{Scratch: scratch, Mounts: mounts, Hostname: helperName, Network: &Network{}}, cmd.Start)
	if err == nil {
		p.Close()
	}
	if cmd.Process != nil {
		exit := cmd.Wait() // even after an error
		err = cmp.Or(err, exit)
	}
	if errors.Is(err, unix.ENOSPC) && cmd.Process == nil { // which would blame the disk
		return errors.New("a limit in /proc/sys/user has been reached")
	}
	return err
}

// Start changes cmd to run in new namespaces, and calls start to start it. If start succeeds, the caller must wait for
// cmd, even after an error.
func Start(cmd *exec.Cmd, spec Spec, start func() error) (*Pod, error) {
	encoded, err := json.Marshal(spec)
	if err != nil {
		return nil, err
	}
	attributes, err := namespaces(spec)
	if err != nil {
		return nil, err
	}
	helper, otherEnd, err := newLink()
	if err != nil {
		return nil, err
	}
	cmd.Args = append([]string{helperName, string(encoded), cmd.Path}, cmd.Args...)
	cmd.Path = ownProgram
	cmd.ExtraFiles = []*os.File{otherEnd}
	cmd.SysProcAttr = attributes
	err = start()
	_ = otherEnd.Close()
	p := &Pod{network: spec.Network, helper: helper}
	if err == nil {
		err = p.awaitHelper()
	}
	if err != nil {
		p.Close()
		return nil, err
	}
	return p, nil
}

// namespaces keeps the user's IDs. Unless those are root's, the helper's capabilities survive its exec only as
// ambient ones.
func namespaces(spec Spec) (*syscall.SysProcAttr, error) {
	a := &syscall.SysProcAttr{
		Cloneflags:  unix.CLONE_NEWUSER | unix.CLONE_NEWNS | unix.CLONE_NEWUTS,
		AmbientCaps: []uintptr{unix.CAP_SYS_ADMIN, unix.CAP_SYS_CHROOT, unix.CAP_NET_ADMIN, unix.CAP_NET_BIND_SERVICE},
		UidMappings: []syscall.SysProcIDMap{{ContainerID: os.Geteuid(), HostID: os.Geteuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: os.Getegid(), HostID: os.Getegid(), Size: 1}},
	}
	if spec.Network != nil {
		a.Cloneflags |= unix.CLONE_NEWNET
	}
	if os.Geteuid() != 0 {
		return a, nil
	}
	// Root can use other users' files only if their IDs exist in the namespace.
	var err error
	if a.UidMappings, err = allIDs("/proc/self/uid_map"); err != nil {
		return nil, err
	}
	a.GidMappings, err = allIDs("/proc/self/gid_map")
	return a, err
}

// allIDs maps each ID of the current namespace to itself.
func allIDs(file string) (ranges []syscall.SysProcIDMap, err error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(string(text)) {
		var first, outside, size int
		if _, err := fmt.Sscan(line, &first, &outside, &size); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		ranges = append(ranges, syscall.SysProcIDMap{ContainerID: first, HostID: first, Size: size})
	}
	return ranges, nil
}

// awaitHelper receives a listener for each port, followed by the counters.
func (p *Pod) awaitHelper() error {
	_, files, err := p.helper.receive()
	if err != nil || p.network == nil {
		return err
	}
	p.counters = files[len(p.network.Ports):]
	sockets := files[:len(p.network.Ports)]
	defer closeAll(sockets)
	for _, socket := range sockets {
		listener, err := net.FileListener(socket)
		if err != nil {
			return err
		}
		p.listeners = append(p.listeners, listener)
		go Forward(listener, func() (net.Conn, error) { return net.Dial("tcp", p.network.Server) })
	}
	return nil
}

// Dial connects to a TCP port on which the command listens.
func (p *Pod) Dial(port int) (net.Conn, error) {
	if p.network == nil {
		return net.Dial("tcp", net.JoinHostPort(loopback, strconv.Itoa(port)))
	}
	conn, err := p.dialInside(loopback, port)
	if err != nil && p.network.Address != "" {
		return p.dialInside(p.network.Address, port)
	}
	return conn, err
}

func (p *Pod) dialInside(host string, port int) (net.Conn, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.helper.send(net.JoinHostPort(host, strconv.Itoa(port)), nil); err != nil {
		return nil, errHelperGone
	}
	_, files, err := p.helper.receive()
	if err != nil {
		p.refused++
		return nil, err
	}
	defer closeAll(files)
	return net.FileConn(files[0])
}

// ReachedOut reports whether the command has tried to reach an address that does not exist in its private network,
// but may on the host.
func (p *Pod) ReachedOut() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	failures := 0
	for _, file := range p.counters {
		text, err := io.ReadAll(io.NewSectionReader(file, 0, 1<<20))
		if err != nil && !errors.Is(err, os.ErrClosed) {
			return true // nothing shows that it has not
		}
		failures += countFailures(string(text))
	}
	return failures > p.refused
}

// Close releases the sockets. It does not end the command.
func (p *Pod) Close() {
	_ = p.helper.Close()
	for _, listener := range p.listeners {
		_ = listener.Close()
	}
	closeAll(p.counters)
}
