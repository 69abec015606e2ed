//go:build linux

package daemon

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"kuberow/docker/internal/agent"
	"kuberow/docker/internal/agent/firewall"
	"kuberow/internal/model/netmodel"
)

type sandbox struct {
	agent.Sandbox
	ns    *namespace
	table *firewall.Table
	rules firewall.Rules
	err   error // of the last update
}

// setUp also updates the other sandboxes, whose policies may admit the new address.
func (n *network) setUp(s agent.Sandbox) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.cluster.Model == nil {
		return errors.New("the agent has no network model yet")
	}
	if !n.canEnter {
		return nil
	}
	if known := n.sandboxes[s.PodUID]; known == nil || known.Sandbox != s {
		if err := n.add(s); err != nil {
			return err
		}
	} else if known.err == nil {
		return nil
	}
	added := n.sandboxes[s.PodUID]
	_ = n.syncSandboxes() // another sandbox's failure must not keep this pod from starting
	return added.err
}

func (n *network) add(s agent.Sandbox) error {
	ns, err := openNamespace(s.Process)
	if err != nil {
		return err
	}
	if err := n.routeServices(ns, s.Addr); err != nil {
		return errors.Join(err, ns.Close())
	}
	n.remove(s.PodUID)
	n.sandboxes[s.PodUID] = &sandbox{Sandbox: s, ns: ns, table: firewall.NewTable(ns.enter)}
	return nil
}

func (n *network) forget(uid string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.remove(uid)
}

func (n *network) remove(uid string) {
	if s := n.sandboxes[uid]; s != nil {
		_ = s.table.Close()
		_ = s.ns.Close()
		delete(n.sandboxes, uid)
	}
}

func (n *network) syncSandboxes() (err error) {
	for uid, s := range n.sandboxes {
		if !running(s.Process) {
			n.remove(uid)
		}
	}
	if n.fallback != nil {
		return nil //nolint:nilerr // the caller reports why there are no rules
	}
	cluster := n.cluster
	cluster.Model = n.withSandboxAddresses(cluster.Model)
	for uid, s := range n.sandboxes {
		pod := cluster.Model.Pod(uid)
		rules := cluster.Rules(netmodel.Peer{Addr: s.Addr, Pod: pod})
		if pod == nil { // a force-deleted pod stays isolated until its containers exit
			rules = rules.WithPoliciesOf(s.rules)
		}
		s.rules = rules
		s.err = s.table.Apply(rules)
		if s.err != nil {
			err = fmt.Errorf("pod at %s: %w", s.Addr, s.err)
		}
	}
	return err
}

// withSandboxAddresses corrects the addresses in the model, which come from pod statuses and lag behind. Otherwise a
// pod's first connections would be dropped, or would get the permissions of the address's previous owner.
func (n *network) withSandboxAddresses(m *netmodel.Model) *netmodel.Model {
	taken := map[netip.Addr]bool{}
	for _, s := range n.sandboxes {
		taken[s.Addr] = true
	}
	pods := slices.Clone(m.Pods)
	for i, pod := range pods {
		if s := n.sandboxes[pod.UID]; s != nil {
			pods[i].Addr = s.Addr
		} else if taken[pod.Addr] {
			pods[i].Addr = netip.Addr{}
		}
	}
	return &netmodel.Model{
		Addresses: m.Addresses, Pods: pods, Policies: m.Policies, Frontends: m.Frontends, Zones: m.Zones,
		Nodes: m.Nodes,
	}
}
