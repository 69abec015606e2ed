package podns

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

const loopback = "127.0.0.1"

// bringUp configures the helper's network namespace. It returns a listener for each port, followed by the counters.
func (n *Network) bringUp() (files []*os.File, err error) {
	if err := configureLoopback(n.Address); err != nil {
		return nil, fmt.Errorf("configure the loopback interface: %w", err)
	}
	// Container runtimes allow low ports too. The setting belongs to the namespace, but /proc/sys may be read-only.
	_ = os.WriteFile("/proc/sys/net/ipv4/ip_unprivileged_port_start", []byte("0"), 0)
	for _, port := range n.Ports {
		listener, err := net.ListenTCP("tcp4", &net.TCPAddr{IP: net.ParseIP(loopback), Port: port})
		if err != nil {
			return nil, err
		}
		file, err := listener.File()
		if err := errors.Join(err, listener.Close()); err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	for _, name := range []string{"snmp", "snmp6"} {
		file, err := os.Open("/proc/self/net/" + name)
		if name == "snmp6" && errors.Is(err, fs.ErrNotExist) { // the kernel has no IPv6
			continue
		}
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}

func configureLoopback(address string) error {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer func() { _ = unix.Close(socket) }()
	request, _ := unix.NewIfreq("lo") // fails only for a long name
	request.SetUint16(unix.IFF_UP)
	if err := unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, request); err != nil || address == "" {
		return err
	}
	if err := setAlias(socket, unix.SIOCSIFADDR, address); err != nil {
		return err
	}
	return setAlias(socket, unix.SIOCSIFNETMASK, "255.255.255.255") // or the other pods' addresses would be local too
}

func setAlias(socket int, operation uint, address string) error {
	request, _ := unix.NewIfreq("lo:pod")
	if err := request.SetInet4Addr(net.ParseIP(address).To4()); err != nil {
		return err
	}
	return unix.IoctlIfreq(socket, operation, request)
}

// connect has a timeout because a listener that accepts nothing fills its queue.
func connect(address string) ([]*os.File, error) {
	conn, err := net.DialTimeout("tcp4", address, 10*time.Second)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	file, err := conn.(*net.TCPConn).File()
	return []*os.File{file}, err
}

// failureCounters count packets to an address without a route, and to a port on which nothing listens.
var failureCounters = []string{"OutNoRoutes", "AttemptFails", "NoPorts", "Ip6OutNoRoutes", "Udp6NoPorts"}

// countFailures reads /proc/net/snmp, in which a line of names precedes each line of values, or snmp6, which has one
// name and value per line.
func countFailures(text string) (sum int) {
	var above []string
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		for i, word := range words {
			value, err := strconv.Atoi(word)
			if err != nil {
				continue
			}
			name := words[0]
			if strings.HasSuffix(name, ":") && i < len(above) {
				name = above[i]
			}
			if slices.Contains(failureCounters, name) {
				sum += value
			}
		}
		above = words
	}
	return sum
}
