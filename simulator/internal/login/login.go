// Package login has the programs that exist only in an administrator's shell on a node, such as kubectl and ssh.
// A pod never gets them, even if it mounts the node's files, because they act with the administrator's rights.
package login

import (
	"context"
	"maps"
	"net/netip"

	"kuberow/internal/model/nodeos"
	"kuberow/simulator/internal/coreutils"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/machine"
	"kuberow/simulator/internal/network"
)

// Login is one session of kuberow ssh, with the connections that it opens to other nodes.
type Login struct {
	Session      nodeos.Session // its Missing is called inside the kernel
	Machines     map[string]*machine.Machine
	ControlPlane string
	Network      *network.Network
	Native       nodeos.RunNative

	connections int
}

// Shell returns the arguments that run a command line, or an interactive shell if it is empty.
func Shell(line string) []string {
	if line == "" {
		return []string{"bash"}
	}
	return []string{"bash", "-c", line}
}

// Connect returns a container for commands on a node. The caller must call hangUp, even after an error.
func (l *Login) Connect(m *machine.Machine) (c *kernel.Container, hangUp func(), err error) {
	host := l.Network.AddHost(network.Pod{Name: m.Name, Node: m.Name, Addr: netip.MustParseAddr(m.Address)})
	c = m.NewContainer(host, l.programs())
	c.OnMissing = l.Session.Missing
	l.connections++
	hangUp = func() {
		l.connections--
		c.Kill(kernel.Exit{})
		host.Close()
	}
	_, err = c.Start(kernel.Command{Args: []string{"sshd"}, Program: machine.Idle})
	return c, hangUp, err
}

func (l *Login) programs() map[string]kernel.Program {
	programs := map[string]kernel.Program{
		"ssh": l.ssh, "scp": l.scp, "kuberow": l.kuberow, "not-simulated": notSimulated,
		"envsubst": coreutils.Envsubst,
	}
	maps.Copy(programs, machine.Editors(l.Session.Edit))
	if l.Native != nil {
		maps.Copy(programs, map[string]kernel.Program{
			"kubectl": l.native("kubectl"), "k": l.native("kubectl"),
			"awk": l.native("awk"), "gawk": l.native("awk"), "jq": l.native("jq"),
		})
	}
	return programs
}

// kuberow passes its arguments to the client.
func (l *Login) kuberow(p *kernel.Process) int {
	if l.Session.Kuberow == nil {
		return p.NotSimulated("kuberow on a node (run it on your own machine)")
	}
	args := p.Args[1:]
	var output []byte
	var status int
	err := p.Outside(kernel.Instant{}, func(ctx context.Context) {
		output, status = l.Session.Kuberow(ctx, args)
	})
	if err != nil {
		return p.Errorf("%v", err)
	}
	p.Printf("%s", output)
	return status
}

// notSimulated prints those of the named programs that cannot run on the node.
func notSimulated(p *kernel.Process) int {
	for _, name := range p.Args[1:] {
		p.Step(1)
		if !p.Simulates(name) {
			p.Printf("%s\n", name)
		}
	}
	return 0
}
