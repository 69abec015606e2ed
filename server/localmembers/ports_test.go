package localmembers

import (
	"fmt"
	"net"
	"os"
	"testing"
)

// A member that starts again finds its port: no outgoing connection of its neighbours, which dial it meanwhile, can have come from there.
func TestNoOutgoingConnectionTakesAMembersPort(t *testing.T) {
	first := 49152 // RFC 6335
	if text, err := os.ReadFile("/proc/sys/net/ipv4/ip_local_port_range"); err == nil {
		if _, err := fmt.Sscan(string(text), &first); err != nil {
			t.Fatal(err)
		}
	}
	if first <= 20000 {
		t.Skipf("this system gives outgoing connections all ports from %d", first)
	}
	dirs, err := Found(t.Context(), t.TempDir(), 5)
	if err != nil {
		t.Fatal(err)
	}
	members, err := Reopen(t.Context(), dirs)
	if err != nil {
		t.Fatal(err)
	}
	defer closeListeners(members)
	for i, m := range members {
		if port := m.PeerListener.Addr().(*net.TCPAddr).Port; port >= first {
			t.Errorf("member %d listens on %d, which a connection can take from %d on", i+1, port, first)
		}
	}
}
