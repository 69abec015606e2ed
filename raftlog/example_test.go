package raftlog_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"kuberow/raftlog"
	"kuberow/sqlstore"
)

// An election needs a majority of the members, and so does a write. Two of three elect a leader that has every
// acknowledged write. One alone asks for votes, but gets none.
func Example_lostLeader() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	panicOn(err)
	defer os.RemoveAll(dir)
	c := startCluster(ctx, dir)
	defer c.close()

	first := c.create(ctx, "/a")
	firstTerm := c.node(first).Status().Term
	fmt.Println("three members wrote /a at revision", c.revisionOf(ctx, first, "/a"))

	c.stop(first)
	second := c.create(ctx, "/b") // waits for an election
	fmt.Println("another member leads, in a later term:", c.node(second).Status().Term > firstTerm)
	fmt.Println("it has /a at revision", c.revisionOf(ctx, second, "/a"))
	fmt.Println("two members wrote /b at revision", c.revisionOf(ctx, second, "/b"))

	c.stop(second)
	last := 1 + 2 + 3 - first - second
	fmt.Println("one member wins an election:", c.winsElection(last))

	// Output:
	// three members wrote /a at revision 2
	// another member leads, in a later term: true
	// it has /a at revision 2
	// two members wrote /b at revision 3
	// one member wins an election: false
}

// winsElection waits until a member leads, or has lost an election. It has lost one when it begins the next.
func (c *cluster) winsElection(id uint64) bool {
	const twoElections = 4 // each asks the two other members
	before := c.voteRequests[id].Load()
	for poll := time.Tick(10 * time.Millisecond); c.node(id).Status().Leader != id; <-poll {
		if c.voteRequests[id].Load() >= before+twoElections {
			return false
		}
	}
	return true
}

// createCommand writes a key unless it exists. That makes it safe to repeat a proposal whose outcome is unknown.
func createCommand(key string) *sqlstore.Command {
	return &sqlstore.Command{Txn: &sqlstore.Txn{
		Compare: []sqlstore.Compare{{Key: key, Target: sqlstore.CompareMod, Result: sqlstore.Equal, Int: 0}},
		Then:    []sqlstore.Op{{Type: sqlstore.OpPut, Key: key, Value: []byte("value")}},
	}}
}

// create proposes a key until a leader has applied it, and returns that leader's ID.
func (c *cluster) create(ctx context.Context, key string) uint64 {
	poll := time.Tick(10 * time.Millisecond)
	for {
		for id := range c.stores {
			if node := c.node(id); node != nil && node.Leader() {
				if _, err := node.Propose(ctx, createCommand(key)); err == nil {
					return id
				}
			}
		}
		<-poll
	}
}

// A cluster is three members in one process, each with its own file. It is also the network between them.
type cluster struct {
	stores       map[uint64]*sqlstore.Store
	voteRequests [4]atomic.Int64 // by sender

	mu      sync.Mutex
	running map[uint64]*raftlog.Node
}

func startCluster(ctx context.Context, dir string) *cluster {
	c := &cluster{stores: map[uint64]*sqlstore.Store{}, running: map[uint64]*raftlog.Node{}}
	members := []sqlstore.Member{{ID: 1, Name: "one"}, {ID: 2, Name: "two"}, {ID: 3, Name: "three"}}
	quiet := slog.New(slog.DiscardHandler)
	for _, m := range members {
		file := filepath.Join(dir, m.Name+".db")
		store, err := sqlstore.Open(ctx, sqlstore.Options{Path: file, ClusterID: 1, NoSync: true, Logger: quiet})
		panicOn(err)
		panicOn(raftlog.Found(ctx, store, m.ID, members))
		node, err := raftlog.Start(ctx, store, raftlog.Options{Transport: c, Logger: quiet})
		panicOn(err)
		c.stores[m.ID] = store
		c.mu.Lock()
		c.running[m.ID] = node
		c.mu.Unlock()
	}
	return c
}

// node returns nil for a member that has stopped.
func (c *cluster) node(id uint64) *raftlog.Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.running[id]
}

func (c *cluster) revisionOf(ctx context.Context, id uint64, key string) int64 {
	row, _, err := c.stores[id].Get(ctx, key, 0)
	panicOn(err)
	return row.ModRevision
}

func (c *cluster) stop(id uint64) {
	if node := c.node(id); node != nil {
		panicOn(node.Stop())
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.running, id)
}

func (c *cluster) close() {
	for id, store := range c.stores {
		c.stop(id)
		panicOn(store.Close())
	}
}

// Send drops the messages for a member that has stopped, as a real network would.
func (c *cluster) Send(messages []*raftpb.Message) {
	for _, m := range messages {
		if m.GetType() == raftpb.MsgPreVote { // the first message of an election
			c.voteRequests[m.GetFrom()].Add(1)
		}
		if node := c.node(m.GetTo()); node != nil {
			node.Receive(proto.CloneOf(m))
		}
	}
}

func (c *cluster) SetMembers([]sqlstore.Member) {}

func (c *cluster) SendSnapshot(context.Context, *raftlog.Snapshot) error {
	return errors.New("no member of this example falls that far behind")
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
