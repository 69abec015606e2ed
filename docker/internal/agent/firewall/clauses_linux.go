package firewall

import (
	"encoding/binary"
	"net/netip"
	"slices"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"

	"kuberow/internal/model/netmodel"
)

// A clause is part of a rule. nftables is a register machine: one expression loads a value into register 1, and the
// next tests it and abandons the rule on a mismatch.
type clause = []expr.Any

var protocolNumbers = map[netmodel.Protocol]byte{
	netmodel.TCP: unix.IPPROTO_TCP, netmodel.UDP: unix.IPPROTO_UDP, netmodel.SCTP: unix.IPPROTO_SCTP,
}

var (
	sourceAddr      = clause{&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: 12, Len: 4}}
	destinationAddr = clause{&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: 16, Len: 4}}

	isIPv4        = metaEquals(expr.MetaKeyNFPROTO, unix.NFPROTO_IPV4)
	isEstablished = clause{
		&expr.Ct{Register: 1, Key: expr.CtKeySTATE},
		&expr.Bitwise{
			SourceRegister: 1, DestRegister: 1, Len: 4,
			Mask: native(expr.CtStateBitESTABLISHED | expr.CtStateBitRELATED), Xor: native(0),
		},
		&expr.Cmp{Op: expr.CmpOpNeq, Register: 1, Data: native(0)},
	}
)

func native(n uint32) []byte    { return binary.NativeEndian.AppendUint32(nil, n) }
func portBytes(n uint16) []byte { return binary.BigEndian.AppendUint16(nil, n) }

func destinationPort(register uint32) expr.Any {
	return &expr.Payload{DestRegister: register, Base: expr.PayloadBaseTransportHeader, Offset: 2, Len: 2}
}

func equals(value ...byte) clause {
	return clause{&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: value}}
}

func metaEquals(key expr.MetaKey, value ...byte) clause {
	return append(clause{&expr.Meta{Key: key, Register: 1}}, equals(value...)...)
}

// isLoopback relies on lo being interface 1 in every namespace.
func isLoopback(device expr.MetaKey) clause { return metaEquals(device, native(1)...) }

func toPorts(r netmodel.PortRange) clause {
	if r == (netmodel.PortRange{}) {
		return nil
	}
	return append(metaEquals(expr.MetaKeyL4PROTO, protocolNumbers[r.Protocol]), destinationPort(1),
		&expr.Range{Op: expr.CmpOpEq, Register: 1, FromData: portBytes(r.First), ToData: portBytes(r.Last)})
}

func inSet(set *nftables.Set) clause {
	return clause{&expr.Lookup{SourceRegister: 1, SetName: set.Name, SetID: set.ID}}
}

func addToSet(set *nftables.Set) clause {
	return clause{&expr.Dynset{SrcRegKey: 1, SetName: set.Name, SetID: set.ID, Operation: unix.NFT_DYNSET_OP_UPDATE}}
}

func oneIn(n int) clause {
	random := &expr.Numgen{Register: 1, Modulus: uint32(n), Type: unix.NFT_NG_RANDOM}
	return append(clause{random}, equals(native(0)...)...)
}

func verdict(accept bool) clause {
	if accept {
		return clause{&expr.Verdict{Kind: expr.VerdictAccept}}
	}
	return clause{&expr.Verdict{Kind: expr.VerdictDrop}}
}

func translateTo(backend netip.AddrPort) clause {
	return clause{
		&expr.Immediate{Register: 1, Data: backend.Addr().AsSlice()},
		&expr.Immediate{Register: 2, Data: portBytes(backend.Port())},
		&expr.NAT{Type: expr.NATTypeDestNAT, Family: unix.NFPROTO_IPV4, RegAddrMin: 1, RegProtoMin: 2},
	}
}

// gotoFrontend is "ip daddr . meta l4proto . th dport vmap @frontends".
func gotoFrontend() clause {
	return slices.Concat(destinationAddr, clause{
		&expr.Meta{Key: expr.MetaKeyL4PROTO, Register: unix.NFT_REG32_01},
		destinationPort(unix.NFT_REG32_02),
		&expr.Lookup{
			SourceRegister: 1, SetName: frontends.Name, SetID: frontends.ID,
			DestRegister: unix.NFT_REG_VERDICT, IsDestRegSet: true,
		},
	})
}

// key is what gotoFrontend looks up. Each field is padded to four bytes.
func (s socket) key() []byte {
	protocol := []byte{protocolNumbers[s.protocol], 0, 0, 0}
	return slices.Concat(s.addr.Addr().AsSlice(), protocol, portBytes(s.addr.Port()), []byte{0, 0})
}
