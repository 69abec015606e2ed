package cli

import (
	"net/netip"
	"testing"

	"kuberow/server/settings"
)

func TestANewMemberServesRealNodesOnTheClustersPort(t *testing.T) {
	for first, want := range map[string]string{
		"192.0.2.1:6443": " --advertise-address 192.0.2.2",
		"192.0.2.1:7443": " --advertise-address 192.0.2.2 --secure-port 7443",
	} {
		cluster := settings.RuntimeRecord{Name: settings.None}
		cluster.Real.Members = []settings.MemberAddress{{ID: 1, Address: netip.MustParseAddrPort(first)}}
		if got := addressFlags(cluster, "https://192.0.2.2:2380"); got != want {
			t.Errorf("beside %s: got %q, want %q", first, got, want)
		}
	}
}
