package testbed

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"kuberow/test/images"
)

const (
	router   = "192.0.2.254" // the calling process
	registry = router + ":5000"

	// patience bounds each command and each wait.
	patience = 6 * time.Minute
)

// Addresses lists the machines that can exist. The name api resolves to the first three.
var Addresses = map[string]string{
	"cp": "192.0.2.1", "cp2": "192.0.2.2", "cp3": "192.0.2.3", "w1": "192.0.2.11", "w2": "192.0.2.12",
}

// Config names what the machines are made of.
type Config struct {
	Dir                    string // receives the logs, and has the same path on every machine
	Kuberow, Kubectl, Etcd string
	Tools                  string         // the directory of kubeadm, kubelet and upstream's other programs
	Examples               string         // the repository's examples directory
	Images                 []images.Image // served as both registry.k8s.io and docker.io
}

// A Bed is a network of machines. A process can have one at a time.
type Bed struct {
	Config
	programs []string // NAME=PATH
	machines map[string]*Machine
	registry *http.Server
}

// New creates the network and starts the registry.
func New(config Config) (*Bed, error) {
	if Network() == "" {
		return nil, errors.New("testbed.Isolate was not called")
	}
	b := &Bed{Config: config, machines: map[string]*Machine{}}
	if err := b.findPrograms(); err != nil {
		return nil, err
	}
	handler, err := images.Registry(b.Images)
	if err != nil {
		return nil, err
	}
	// The router forwards but has no routes, so a connection to any other network fails at once.
	if err := host(`mkdir -p "$2"; ip link add lan address 02:00:00:00:00:fe up type bridge; ip addr add $1/24 dev lan
		cd /proc/sys/net/ipv4; echo 1 >ip_forward; echo 0 >icmp_ratelimit`, router, b.Dir); err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", registry)
	if err != nil {
		return nil, err
	}
	b.registry = &http.Server{Handler: handler}
	go func() { _ = b.registry.Serve(listener) }() // returns when the bed closes
	return b, nil
}

func (b *Bed) findPrograms() (err error) {
	for _, path := range []*string{&b.Dir, &b.Kuberow, &b.Kubectl, &b.Etcd, &b.Tools, &b.Examples} {
		if *path, err = filepath.Abs(*path); err != nil {
			return err
		}
	}
	paths := map[string]string{"kuberow": b.Kuberow, "kubectl": b.Kubectl, "etcd": b.Etcd}
	paths["upstream-kubeadm"] = filepath.Join(b.Tools, "kubeadm") // boot.sh writes a kubeadm that calls it
	for _, name := range []string{"kubelet", "kube-proxy", "kube-controller-manager", "kube-scheduler"} {
		paths[name] = filepath.Join(b.Tools, name)
	}
	for name, path := range paths {
		if _, err := os.Stat(path); err != nil {
			return fmt.Errorf("find %s: %w", name, err)
		}
		b.programs = append(b.programs, name+"="+path)
	}
	for _, name := range []string{"containerd", "runc", "iptables", "conntrack", "curl", "/usr/lib/cni/ptp"} {
		if _, err := exec.LookPath(name); err != nil {
			return fmt.Errorf("%w; .ci/install lists the Debian packages that the test bed needs", err)
		}
	}
	return nil
}

// Close removes the machines and the network. The logs stay.
func (b *Bed) Close() error {
	err := b.registry.Close()
	for _, m := range b.machines {
		err = errors.Join(err, m.remove())
	}
	return errors.Join(err, host("ip link delete lan"))
}

// Await calls try until it succeeds, and returns its last error if that takes too long.
func Await(ctx context.Context, try func() error) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for delay := 100 * time.Millisecond; ; delay = min(2*delay, 3*time.Second) {
		err := try()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(delay):
		}
	}
}
