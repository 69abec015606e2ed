package docker

import (
	"net/netip"
	"strings"
	"testing"
)

func TestPodAddressesAdvanceAndWrapAround(t *testing.T) {
	pods := netip.MustParsePrefix("10.0.0.0/28")
	used := map[netip.Addr]bool{}
	for _, last := range []string{"1", "2", "8", "13"} { // the gateway, the agent, a pod and a node
		used[netip.MustParseAddr("10.0.0."+last)] = true
	}
	for reserved, want := range map[string]string{
		"10.0.0.12/30": "9 10 11 3 4 5 6 7 9 10",
		"":             "14 3 4 5 6 7 9 10 11 12",
	} {
		nodes, _ := netip.ParsePrefix(reserved)
		var addresses podAddresses
		var got []string
		for range 10 {
			got = append(got, strings.TrimPrefix(addresses.next(pods, nodes, used).String(), "10.0.0."))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("without %s: got %v, want %s", reserved, got, want)
		}
	}
	var addresses podAddresses
	if got := addresses.next(netip.MustParsePrefix("10.0.0.0/30"), netip.Prefix{}, used); got.IsValid() {
		t.Errorf("got %s from a full range", got)
	}
}
