package settings

import (
	"errors"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"

	utilnet "k8s.io/apimachinery/pkg/util/net"
)

// Host is everything that Resolve may ask about the machine.
type Host interface {
	// Abs returns the absolute form of a path.
	Abs(path string) string
	// CheckFile returns why a path is not a file that can be read.
	CheckFile(path string) error
	// HasAddress reports whether the server can listen on an address.
	HasAddress(netip.Addr) bool
	// DefaultAddress returns the address of the interface with the default route.
	DefaultAddress() (netip.Addr, error)
}

// ThisHost is the Host on which the process runs.
type ThisHost struct{}

// Abs implements Host.
func (ThisHost) Abs(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return path
}

// CheckFile implements Host. It opens only regular files, because opening a pipe would block.
func (ThisHost) CheckFile(path string) error {
	info, err := os.Stat(path)
	if err == nil && !info.Mode().IsRegular() {
		return errors.New("not a regular file")
	}
	file, err := os.Open(path)
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
		return pathErr.Err // the caller names the file
	} else if err != nil {
		return err
	}
	return file.Close()
}

// HasAddress implements Host. If the addresses are unknown, listening will show.
func (ThisHost) HasAddress(addr netip.Addr) bool {
	own, err := net.InterfaceAddrs()
	if err != nil {
		return addr.IsValid()
	}
	return slices.ContainsFunc(own, func(a net.Addr) bool {
		network, ok := a.(*net.IPNet)
		return ok && network.IP.Equal(addr.AsSlice())
	})
}

// DefaultAddress implements Host.
func (ThisHost) DefaultAddress() (netip.Addr, error) {
	ip, err := utilnet.ResolveBindAddress(net.IPv4zero)
	addr, _ := netip.AddrFromSlice(ip.To4())
	return addr, err
}
