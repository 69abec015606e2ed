package server

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"kuberow/internal/base/freeport"
	"kuberow/server/settings"
)

func startMember(ctx context.Context, dir string, m settings.Membership) (*Cluster, error) {
	config := DefaultConfig()
	config.DataDir, config.SecurePort, config.Nodes, config.ContainerRuntime, config.Logger = dir, 0, 0, "simulated", slog.New(slog.DiscardHandler)
	config.Membership = m
	return Start(ctx, config)
}

// first is a cluster of one member that others can join.
func first(t *testing.T) *Cluster {
	t.Helper()
	c, err := startMember(t.Context(), t.TempDir(), settings.Membership{Name: "first", ListenPeerURL: "https://127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Stop() })
	return c
}

// invite adds a member and makes its token.
func (c *Cluster) invite(t *testing.T, name string) (id uint64, m settings.Membership) {
	t.Helper()
	l, err := freeport.ForPeers.Listen(t.Context(), "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	at := "https://" + l.Addr().String()
	id, err = c.member.node.AddMember(t.Context(), name, at)
	if err != nil {
		t.Fatal(err)
	}
	token, err := c.member.peers.Invite(t.Context(), id, c.member.advertise)
	if err != nil {
		t.Fatal(err)
	}
	return id, settings.Membership{Name: name, ListenPeerURL: at, PeerListener: l, Join: token}
}

// A member that was removed says so whenever it is started, and does not wait for a cluster that it has none of.
func TestARemovedMemberSaysSo(t *testing.T) {
	c := first(t)
	id, invited := c.invite(t, "second")
	dir := t.TempDir()
	second, err := startMember(t.Context(), dir, invited)
	if err != nil {
		t.Fatal(err)
	}
	if err := c.member.node.RemoveMember(t.Context(), id); err != nil {
		t.Error(err)
	}
	<-second.Failed()
	second.Stop()
	if again, err := startMember(t.Context(), dir, settings.Membership{}); !errors.Is(err, errRemoved) {
		t.Errorf("it starts again: %v", err)
		if err == nil {
			again.Stop()
		}
	}
}

// Who gives a token and the directory of another cluster does not get that one instead.
func TestATokenIsNotForAnotherCluster(t *testing.T) {
	dir := t.TempDir()
	other, err := startMember(t.Context(), dir, settings.Membership{})
	if err != nil {
		t.Fatal(err)
	}
	if err := other.Stop(); err != nil {
		t.Fatal(err)
	}
	_, invited := first(t).invite(t, "second")
	if started, err := startMember(t.Context(), dir, invited); err == nil || !strings.Contains(err.Error(), "there is another cluster in "+dir) {
		t.Errorf("it starts: %v", err)
		if err == nil {
			started.Stop()
		}
	}
}

// A member that listens everywhere is reached where it was said to be at its first start.
func TestAMemberKeepsItsAddress(t *testing.T) {
	dir := t.TempDir()
	if c, err := startMember(t.Context(), dir, settings.Membership{ListenPeerURL: "https://0.0.0.0:0"}); err == nil {
		c.Stop()
		t.Error("it starts, and no other member can reach it")
	}
	const at = "https://192.0.2.1:2380"
	for _, advertised := range []string{at, ""} {
		c, err := startMember(t.Context(), dir, settings.Membership{ListenPeerURL: "https://0.0.0.0:0", AdvertisePeerURL: advertised})
		if err != nil {
			t.Fatal(err)
		}
		if c.member.advertise != at {
			t.Errorf("started with %q it is reached at %s, want %s", advertised, c.member.advertise, at)
		}
		if err := c.member.node.MoveMember(t.Context(), c.member.id, "", c.member.advertise); err != nil { // as it does itself, some time
			t.Error(err)
		}
		c.Stop()
	}
}
