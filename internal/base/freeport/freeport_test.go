package freeport

import (
	"fmt"
	"net"
	"testing"
)

func listen(t *testing.T, r Range, port int) (net.Listener, int) {
	t.Helper()
	listener, err := r.Listen(t.Context(), fmt.Sprint("127.0.0.1:", port))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	return listener, listener.Addr().(*net.TCPAddr).Port
}

func TestReservedPortCanBeOpenedButIsNotChosen(t *testing.T) {
	reserved, err := Reserve(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if _, chosen := listen(t, Range{first: reserved, count: 1}, 0); chosen == reserved {
		t.Fatalf("port 0 became the reserved port %d", reserved)
	}
	if _, opened := listen(t, ForClients, reserved); opened != reserved {
		t.Errorf("port %d became %d", reserved, opened)
	}
}

func TestClientsNeverGetThePortOfAPeer(t *testing.T) {
	for range 200 {
		listener, client := listen(t, ForClients, 0)
		if client >= ForPeers.first && client < ForPeers.first+ForPeers.count {
			t.Fatalf("port %d is one for peers", client)
		}
		if err := listener.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
