package firewall

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"

	"kuberow/internal/model/netmodel"
)

// rangesPerSet keeps a set's elements within the 64 KiB of one netlink attribute.
const rangesPerSet = 1000

func (t *Table) setFilter(chain *nftables.Chain, device expr.MetaKey, peer clause, f filter) {
	t.conn.FlushChain(chain)
	t.add(chain, isEstablished, verdict(true))
	t.add(chain, isLoopback(device), verdict(true))
	for to, allowed := range f.overrides {
		port := netmodel.PortRange{Protocol: to.protocol, First: to.addr.Port(), Last: to.addr.Port()}
		t.add(chain, isIPv4, destinationAddr, equals(to.addr.Addr().AsSlice()...), toPorts(port), verdict(allowed))
	}
	if !f.Isolated {
		return
	}
	for _, allow := range f.Allow {
		for peers := range slices.Chunk(allow.Peers, rangesPerSet) {
			t.add(chain, isIPv4, peer, inSet(t.addRanges(peers)), toPorts(allow.Ports), verdict(true))
		}
	}
	t.add(chain, verdict(false))
}

// addRanges creates a set that the kernel deletes together with the rule that uses it.
func (t *Table) addRanges(ranges []netmodel.AddrRange) *nftables.Set {
	var elements []nftables.SetElement
	for _, r := range ranges {
		elements = append(elements, nftables.SetElement{Key: r.First.AsSlice()})
		if end := r.Last.Next(); end.IsValid() {
			elements = append(elements, nftables.SetElement{Key: end.AsSlice(), IntervalEnd: true})
		}
	}
	set := &nftables.Set{Table: table, Anonymous: true, Constant: true, Interval: true, KeyType: nftables.TypeIPAddr}
	t.check(t.conn.AddSet(set, elements))
	return set
}

func (t *Table) setServices(services map[socket]service) staleFlows {
	stale := staleFlows{}
	changed := func(at socket) {
		if at.protocol == netmodel.UDP {
			stale[at.addr] = services[at].backends
		}
		if t.pending++; t.pending >= batchSize {
			t.commit()
		}
	}
	for at, s := range services {
		old, exists := t.installed.services[at]
		if !exists {
			jump := &expr.Verdict{Kind: expr.VerdictGoto, Chain: t.conn.AddChain(at.chain()).Name}
			t.check(t.conn.SetAddElements(frontends, []nftables.SetElement{{Key: at.key(), VerdictData: jump}}))
		} else if old.affinity == s.affinity && slices.Equal(old.backends, s.backends) {
			continue
		}
		t.clearService(at, old, s)
		t.fillService(at, s)
		changed(at)
	}
	for at, old := range t.installed.services {
		if _, kept := services[at]; !kept {
			t.check(t.conn.SetDeleteElements(frontends, []nftables.SetElement{{Key: at.key()}}))
			t.clearService(at, old, service{})
			t.conn.DelChain(at.chain())
			changed(at)
		}
	}
	return stale
}

// clearService keeps the affinity sets that next uses, so a pod stays with its backend while others come and go.
func (t *Table) clearService(at socket, old, next service) {
	t.conn.FlushChain(at.chain())
	for _, backend := range old.backends {
		if old.affinity > 0 && (old.affinity != next.affinity || !slices.Contains(next.backends, backend)) {
			t.conn.DelSet(old.affinitySet(at, backend))
		}
	}
}

func (t *Table) fillService(at socket, s service) {
	chain := at.chain()
	use := make([]clause, len(s.backends))
	for i, backend := range s.backends {
		use[i] = translateTo(backend)
		if s.affinity > 0 {
			recent := s.affinitySet(at, backend)
			t.check(t.conn.AddSet(recent, nil))
			use[i] = slices.Concat(sourceAddr, addToSet(recent), use[i])
			t.add(chain, isIPv4, sourceAddr, inSet(recent), use[i])
		}
	}
	for i := range use { // each rule takes an equal share of what the earlier ones left
		t.add(chain, isIPv4, oneIn(len(use)-i), use[i])
	}
	t.add(chain, verdict(false))
}

func (s socket) chain() *nftables.Chain {
	return &nftables.Chain{Table: table, Name: fmt.Sprintf("%s/%s/%d", s.protocol, s.addr.Addr(), s.addr.Port())}
}

// affinitySet contains the pod's address if the pod has recently used the backend.
func (s service) affinitySet(at socket, backend netip.AddrPort) *nftables.Set {
	return &nftables.Set{
		Table: table, Name: fmt.Sprintf("%s/%s/%d/%s", at.chain().Name, backend.Addr(), backend.Port(), s.affinity),
		KeyType: nftables.TypeIPAddr, Dynamic: true, HasTimeout: true, Timeout: s.affinity,
	}
}
