package firewall

import (
	"errors"
	"fmt"
	"net/netip"
	"reflect"
	"slices"
	"time"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"github.com/mdlayher/netlink"

	"kuberow/internal/model/netmodel"
)

var (
	table = &nftables.Table{Name: "kuberow", Family: nftables.TableFamilyINet}

	// The priority follows that of iptables, so a service mesh's rules still see the Service address.
	servicesChain = baseChain("services", nftables.ChainTypeNAT, nftables.ChainHookOutput, -90)
	egressChain   = baseChain("egress", nftables.ChainTypeFilter, nftables.ChainHookPostrouting, 0)
	ingressChain  = baseChain("ingress", nftables.ChainTypeFilter, nftables.ChainHookInput, 0)

	frontends = &nftables.Set{
		Table: table, Name: "frontends", IsMap: true, DataType: nftables.TypeVerdict,
		KeyType: nftables.MustConcatSetType(nftables.TypeIPAddr, nftables.TypeInetProto, nftables.TypeInetService),
	}
)

func baseChain(
	name string, kind nftables.ChainType, hook *nftables.ChainHook, priority nftables.ChainPriority,
) *nftables.Chain {
	return &nftables.Chain{Table: table, Name: name, Type: kind, Hooknum: hook, Priority: &priority}
}

// A transaction and its acknowledgements must fit in the socket's buffers, which a rootless agent cannot enlarge
// much. Each frontend and each filter changes atomically, but a large update is split.
const (
	socketBuffer = 16 << 20
	batchSize    = 32
)

const commitTimeout = 15 * time.Second

// Table is the nftables table of one network namespace. The nftables library numbers sets with a global counter,
// so even different tables must not be used concurrently.
type Table struct {
	enter     func(func() error) error
	conn      *nftables.Conn // nil if the kernel's state is unknown
	socket    *netlink.Conn
	installed Rules
	pending   int // rules and deletions since the last commit
	err       error
}

// NewTable returns the table of the namespace in which enter runs its argument.
func NewTable(enter func(func() error) error) *Table { return &Table{enter: enter} }

// Close releases the namespace, and leaves the rules in place.
func (t *Table) Close() error {
	conn := t.conn
	*t = Table{enter: t.enter}
	if conn == nil {
		return nil
	}
	return conn.CloseLasting()
}

// Apply installs what has changed. The first call, and the first after an error, replaces the table.
func (t *Table) Apply(r Rules) error {
	if t.conn == nil {
		if err := t.enter(t.connect); err != nil {
			return fmt.Errorf("connect to nftables: %w", err)
		}
		t.recreate()
	}
	if !reflect.DeepEqual(r.ingress, t.installed.ingress) {
		t.setFilter(ingressChain, expr.MetaKeyIIF, sourceAddr, r.ingress)
	}
	if !reflect.DeepEqual(r.egress, t.installed.egress) {
		t.setFilter(egressChain, expr.MetaKeyOIF, destinationAddr, r.egress)
	}
	stale := t.setServices(r.services)
	t.commit()
	if t.err != nil {
		return errors.Join(fmt.Errorf("install nftables rules: %w", t.err), t.Close())
	}
	t.installed = r
	if len(stale) == 0 {
		return nil
	}
	return t.enter(stale.delete)
}

func (t *Table) connect() (err error) {
	t.conn, err = nftables.New(nftables.AsLasting(), nftables.WithSockOptions(func(c *netlink.Conn) error {
		t.socket = c
		return errors.Join(c.SetReadBuffer(socketBuffer), c.SetWriteBuffer(socketBuffer))
	}))
	return err
}

func (t *Table) recreate() {
	t.conn.AddTable(table) // deleting a missing table is an error
	t.conn.DelTable(table)
	t.conn.AddTable(table)
	for _, chain := range []*nftables.Chain{servicesChain, egressChain, ingressChain} {
		t.conn.AddChain(chain)
	}
	t.check(t.conn.AddSet(frontends, nil))
	t.add(servicesChain, isIPv4, gotoFrontend())
}

func (t *Table) add(chain *nftables.Chain, parts ...clause) {
	t.conn.AddRule(&nftables.Rule{Table: table, Chain: chain, Exprs: slices.Concat(parts...)})
	t.pending++
}

// check keeps the first error.
func (t *Table) check(err error) {
	if t.err == nil {
		t.err = err
	}
}

func (t *Table) commit() {
	// After the kernel rejects a transaction, the library waits for acknowledgements that never come.
	t.check(t.socket.SetDeadline(time.Now().Add(commitTimeout)))
	if t.err == nil {
		t.check(firstError(t.conn.Flush()))
	}
	t.pending = 0
}

// firstError drops the errors of a transaction's remaining messages.
func firstError(err error) error {
	if first, ok := errors.AsType[*netlink.OpError](err); ok {
		return first
	}
	return err
}

// Check reports whether the kernel has every feature that rules use. Call it in a disposable network namespace.
func Check() error {
	t := NewTable(func(f func() error) error { return f() })
	defer t.Close()
	addr := netip.MustParseAddrPort("192.0.2.1:1")
	allow := netmodel.Allow{
		Peers: []netmodel.AddrRange{{First: addr.Addr(), Last: addr.Addr()}},
		Ports: netmodel.PortRange{Protocol: netmodel.UDP, First: 1, Last: 2},
	}
	return t.Apply(Rules{
		services: map[socket]service{{netmodel.UDP, addr}: {backends: []netip.AddrPort{addr}, affinity: time.Second}},
		ingress:  filter{Filter: netmodel.Filter{Isolated: true, Allow: []netmodel.Allow{allow}}},
	})
}
