package etcd_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/cert"

	"kuberow/api/etcd"
	"kuberow/raftlog"
	"kuberow/raftlog/peer"
	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

type member struct {
	*clientv3.Client
	id        uint64
	node      *raftlog.Node
	transport *peer.Transport
}

// startMembers starts three members and returns them with the leader first.
func startMembers(t *testing.T, now *clock) []member {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	ca, err := cert.NewSelfSignedCACert(cert.Config{CommonName: "test"}, key)
	must(t, err)
	listeners := []net.Listener{listen(t), listen(t), listen(t)}
	var rows []sqlstore.Member
	for i, l := range listeners {
		url := "https://" + l.Addr().String()
		rows = append(rows, sqlstore.Member{ID: uint64(i + 1), Name: fmt.Sprint(i), PeerURL: url})
	}
	var all []member
	quiet := slog.New(slog.DiscardHandler)
	for i, row := range rows {
		store := storetest.Open(t)
		must(t, raftlog.Found(t.Context(), store, row.ID, rows))
		transport, err := peer.New(peer.Identity{Cluster: 1, Member: row.ID, CA: ca, Key: key}, nil, quiet)
		must(t, err)
		node, err := raftlog.Start(t.Context(), store, raftlog.Options{
			Transport: transport, Logger: quiet, Clock: now, HouseInterval: -1, Tick: 200 * time.Millisecond,
		})
		must(t, err)
		transport.Serve(node)
		transport.Listen(listeners[i])
		t.Cleanup(func() {
			transport.Close()
			must(t, node.Stop())
		})
		client := serve(t, listen(t), etcd.Options{Store: store, Log: node, Clock: now.Now, Settle: node.ReadIndex})
		all = append(all, member{client, row.ID, node, transport})
	}
	leader := -1
	must(t, wait.PollUntilContextCancel(patient(t), 10*time.Millisecond, true, func(context.Context) (bool, error) {
		leader = slices.IndexFunc(all, func(m member) bool { return m.node.Leader() })
		return leader >= 0, nil
	}))
	all[0], all[leader] = all[leader], all[0]
	return all
}

func TestFollowersAgreeWithTheLeader(t *testing.T) {
	t.Parallel()
	now := &clock{}
	ctx := patient(t)
	all := startMembers(t, now)
	leader := all[0]
	follower := all[1]
	must(t, leader.node.ExpireLeases(ctx))

	follower.transport.SetLab(peer.Lab{Delay: 100 * time.Millisecond})
	lease, err := leader.Grant(ctx, 1000)
	must(t, err)
	if kept, err := follower.KeepAliveOnce(ctx, lease.ID); err != nil || kept.TTL != 1000 {
		t.Fatalf("keep-alive at a lagging follower: %v, error %v", kept, err)
	}
	put, err := leader.Put(ctx, "a", "1")
	must(t, err)
	_, err = follower.Compact(ctx, put.Header.Revision)
	must(t, err)
	follower.transport.SetLab(peer.Lab{})

	now.ahead.Add(int64(600 * time.Second))
	_, err = leader.KeepAliveOnce(ctx, lease.ID)
	must(t, err)
	now.ahead.Add(int64(600 * time.Second))
	if left, err := follower.TimeToLive(ctx, lease.ID); err != nil || left.TTL < 100 || left.TTL > 400 {
		t.Errorf("TTL at a follower: %v, error %v; want about 400", left, err)
	}

	if _, err := leader.MoveLeader(ctx, 99); !errors.Is(err, rpctypes.ErrBadLeaderTransferee) {
		t.Errorf("transfer to an unknown member: %v", err)
	}
	_, err = leader.MoveLeader(ctx, follower.id)
	must(t, err)
	if got := leader.node.Status().Leader; got != follower.id {
		t.Errorf("leader = %d, want %d", got, follower.id)
	}
	if left, err := leader.TimeToLive(ctx, lease.ID); err != nil || left.TTL != 1000 {
		t.Errorf("TTL after a leader change: %v, error %v; want 1000", left, err)
	}
}

// minorityLog is the log of a member that cannot reach a majority.
type minorityLog struct{ leader atomic.Uint64 }

func (l *minorityLog) Status() raftlog.Status {
	return raftlog.Status{Member: 1, Leader: l.leader.Load()}
}

func (l *minorityLog) Propose(context.Context, *sqlstore.Command) (*sqlstore.Result, error) {
	return nil, &sqlstore.Error{Code: sqlstore.CodeTimeout}
}

func TestMemberWithoutMajority(t *testing.T) {
	t.Parallel()
	log := &minorityLog{}
	ctx := patient(t)
	log.leader.Store(2)
	client := serve(t, listen(t), etcd.Options{Store: storetest.Open(t), Log: log, Clock: time.Now})
	if _, err := client.Put(ctx, "a", "1"); !errors.Is(err, rpctypes.ErrTimeout) {
		t.Errorf("put: %v, want a timeout", err)
	}
	required := clientv3.WithRequireLeader(ctx)
	strict := client.Watch(required, "a")
	lenient := client.Watch(ctx, "a")
	log.leader.Store(0)
	if closed := <-strict; !errors.Is(closed.Err(), rpctypes.ErrNoLeader) {
		t.Errorf("open watch: %v, want no leader", closed.Err())
	}
	stream, err := etcdserverpb.NewLeaseClient(client.ActiveConnection()).LeaseKeepAlive(required)
	must(t, err)
	if _, err := stream.Recv(); !errors.Is(err, rpctypes.ErrGRPCNoLeader) {
		t.Errorf("new stream: %v, want no leader", err)
	}
	if _, err := client.Put(required, "a", "1"); !errors.Is(err, rpctypes.ErrNoLeader) {
		t.Errorf("put: %v, want no leader", err)
	}
	url := "http://" + strings.TrimPrefix(client.Endpoints()[0], "http://") + "/v3/kv/put"
	put, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(`{"key":"YQ=="}`))
	must(t, err)
	put.Header.Set("Grpc-Metadata-Hasleader", "true")
	response, err := http.DefaultClient.Do(put)
	must(t, err)
	defer response.Body.Close()
	if body, _ := io.ReadAll(response.Body); !strings.Contains(string(body), "no leader") {
		t.Errorf("put as JSON: %s, want no leader", body)
	}
	must(t, client.RequestProgress(ctx))
	if progress := <-lenient; !progress.IsProgressNotify() {
		t.Errorf("a watch that requires no leader was closed: %v", progress.Err())
	}
}
