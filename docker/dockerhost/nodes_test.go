package dockerhost

import (
	"net/netip"
	"testing"
)

func TestNodeRangeIsTheEndOfThePodRange(t *testing.T) {
	for pods, want := range map[string]string{
		"10.97.0.0/16": "10.97.255.0/24", "10.96.0.0/12": "10.111.255.0/24", "192.168.4.0/24": "192.168.4.192/26",
	} {
		if got := NodeRange(netip.MustParsePrefix(pods)); got.String() != want {
			t.Errorf("%s: got %s, want %s", pods, got, want)
		}
	}
}

func TestEachKubeletHasItsOwnAddress(t *testing.T) {
	gateway := netip.MustParseAddr("10.97.0.1")
	shared := Nodes{Count: 300, Shared: gateway}
	separate := Nodes{Count: 62, Shared: gateway, Range: netip.MustParsePrefix("10.97.0.192/26")}
	for _, c := range []struct {
		nodes      Nodes
		name, want string
	}{
		{shared, "node-1", "10.97.0.1:12250"}, {shared, "node-250", "10.97.0.1:12499"},
		{separate, "node-1", "10.97.0.193:10250"}, {separate, "node-62", "10.97.0.254:10250"},
	} {
		at := c.nodes.Kubelet(c.name)
		if at.String() != c.want || c.nodes.WithKubeletAt(at) != c.name {
			t.Errorf("%s is at %s, which leads to %q; want %s", c.name, at, c.nodes.WithKubeletAt(at), c.want)
		}
	}
	for _, name := range []string{"node-0", "node-01", "node-251", "node-301", "1", "worker"} {
		if at := shared.Kubelet(name); at.Port() != 0 {
			t.Errorf("%s has a kubelet at %s", name, at)
		}
	}
	for _, text := range []string{"10.97.0.1:10250", "10.97.0.2:12250", "10.97.0.255:10250", "10.97.1.193:10250"} {
		at := netip.MustParseAddrPort(text)
		if found := shared.WithKubeletAt(at) + separate.WithKubeletAt(at); found != "" {
			t.Errorf("%s leads to %s", at, found)
		}
	}
	if err := separate.Check(gateway); err != nil {
		t.Error(err)
	}
	if separate.Check(netip.MustParseAddr("10.97.0.254")) == nil {
		t.Error("accepted a gateway among the nodes")
	}
	separate.Count++
	if separate.Check(gateway) == nil {
		t.Error("accepted a node at the broadcast address")
	}
}
