// Package podns lets a command believe that it is in a pod. On Linux, it gives the command its own mounts, host name
// and loopback interface through an unprivileged user namespace. That is for convenience, not confinement: the command
// keeps the user's identity and files.
//
// A Go program cannot move itself into a user namespace, so this program is started again inside one, as a helper
// (helper_linux.go). The helper arranges the mounts (mounts_linux.go) and the network (network_linux.go), and runs the
// command as its child.
//
// No route leads out of the network namespace. But a socket belongs to the namespace in which it was created, whoever
// uses it, so the helper creates sockets and passes them to this process (link_linux.go).
//
// [Cover] is the small form, for a command that needs only one mount.
package podns

import (
	"io"
	"net"
)

// Spec describes what the command sees.
type Spec struct {
	Scratch  string // a directory of the host, in which nothing is created
	Mounts   []Mount
	Needed   []Needed
	Hostname string   // "" for the host's
	Network  *Network // nil for the host's
}

// A Mount shows a file or directory of the host at another path, which need not exist. The source must be the caller's
// own: as in a pod's volume, the mount points of whatever lies below the target are created in it.
type Mount struct {
	Source, Target string
	ReadOnly       bool
}

// Needed is a file or directory of the host that stays at its path even if a mount covers a directory above it. It is
// then read-only unless Writable is set, so that a command that empties the mount cannot delete it.
type Needed struct {
	Path     string // absolute
	Writable bool
}

// A Network is a private loopback interface.
type Network struct {
	Address string // an IPv4 address in addition to 127.0.0.1, or ""
	Ports   []int  // of 127.0.0.1, which lead to Server
	Server  string // a TCP address of the host
}

// Forward joins each connection that a listener accepts to a new one, until the listener is closed.
func Forward(listener net.Listener, dial func() (net.Conn, error)) {
	for {
		client, err := listener.Accept()
		if err != nil {
			return
		}
		go join(client, dial)
	}
}

// join closes both connections when either ends. Each peer learns of an error that way.
func join(client net.Conn, dial func() (net.Conn, error)) {
	defer client.Close()
	server, err := dial()
	if err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(server, client)
		_ = server.Close()
	}()
	_, _ = io.Copy(client, server)
	_ = server.Close()
}
