package peer

import (
	"bufio"
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"

	"kuberow/raftlog"
	"kuberow/sqlstore"
)

// A Transport is raftlog's way to the other members. It begins before the node does, which needs it: Serve tells it whom to give
// what comes.
type Transport struct {
	id     Identity
	log    *slog.Logger
	keys   func() (map[string][]byte, error)
	server *http.Server
	client *http.Client
	ctx    context.Context
	cancel context.CancelFunc
	work   sync.WaitGroup
	lab    atomic.Pointer[Lab]

	removed atomic.Bool // another member has said so

	mu sync.Mutex
	// guarded by mu
	node    *raftlog.Node
	others  http.Handler
	streams map[uint64]*stream
	known   map[uint64]bool // who belongs to the cluster
}

// New makes the transport of a member.
//
// keys are the files that a new member needs, by name.
func New(id Identity, keys func() (map[string][]byte, error), log *slog.Logger) (*Transport, error) {
	server, client, err := id.TLS()
	if err != nil {
		return nil, err
	}
	t := &Transport{id: id, keys: keys, log: log, client: &http.Client{Transport: &http.Transport{TLSClientConfig: client}}, streams: map[uint64]*stream{}}
	t.SetLab(Lab{})
	t.server = &http.Server{Handler: t.handler(), TLSConfig: server, ReadHeaderTimeout: 10 * time.Second, MaxHeaderBytes: 64 << 10,
		ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelDebug)}
	t.ctx, t.cancel = context.WithCancel(context.Background())
	return t, nil
}

// Listen answers the other members on l until Close.
func (t *Transport) Listen(l net.Listener) {
	t.work.Go(func() {
		if err := t.server.ServeTLS(l, "", ""); !errors.Is(err, http.ErrServerClosed) {
			t.log.Error("the peer listener failed", "error", err)
		}
	})
}

// SetMembers says where the others listen.
func (t *Transport) SetMembers(all []sqlstore.Member) {
	t.mu.Lock()
	defer t.mu.Unlock()
	urls := map[uint64]string{}
	t.known = map[uint64]bool{}
	for _, m := range all {
		t.known[m.ID] = true
		if m.ID != t.id.Member && m.PeerURL != "" {
			urls[m.ID] = m.PeerURL
		}
	}
	for id, s := range t.streams {
		if urls[id] != s.url {
			s.cancel()
			delete(t.streams, id)
		}
	}
	for id, url := range urls {
		if t.streams[id] == nil && t.ctx.Err() == nil {
			t.streams[id] = t.newStream(id, url)
		}
	}
}

// Serve gives node what other members send from now on.
func (t *Transport) Serve(node *raftlog.Node) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.node = node
}

// ServeOthers has h answer what members ask beside this package's own.
func (t *Transport) ServeOthers(h http.Handler) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.others = h
}

// URL is where a member can be reached; "" when that is not known.
func (t *Transport) URL(member uint64) string {
	if s := t.stream(member); s != nil && !t.apart(member) {
		return s.url
	}
	return ""
}

// RoundTripper sends requests to other members, as this one.
func (t *Transport) RoundTripper() http.RoundTripper { return t.client.Transport }

func (t *Transport) served() *raftlog.Node {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.node
}

// Removed says that another member knows this one to have been removed. Raft itself tells only who hears of that entry in time.
func (t *Transport) Removed() bool { return t.removed.Load() }

// belongs says whether a member is one still, or already.
func (t *Transport) belongs(member uint64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.known[member]
}

func (t *Transport) stream(member uint64) *stream {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.streams[member]
}

// Close ends all streams.
func (t *Transport) Close() {
	t.cancel()
	_ = t.server.Close()
	t.work.Wait()
	t.client.CloseIdleConnections()
}

// Send is raftlog.Transport's.
func (t *Transport) Send(messages []*pb.Message) {
	for _, m := range messages {
		if t.apart(m.GetTo()) {
			t.unreachable(m.GetTo())
			continue
		}
		t.carry(func() {
			if s := t.stream(m.GetTo()); s == nil || !s.put(m) {
				t.unreachable(m.GetTo())
			}
		})
	}
}

// unreachable tells Raft that messages to a member were lost, so that it sends one at a time until one is answered.
func (t *Transport) unreachable(member uint64) {
	if n := t.served(); n != nil {
		n.Unreachable(member)
	}
}

// The headers of a snapshot.
const (
	headerMessage = "Kuberow-Message"
	headerDigest  = "Kuberow-Digest"
)

// SendSnapshot is raftlog.Transport's.
func (t *Transport) SendSnapshot(ctx context.Context, s *raftlog.Snapshot) error {
	to := t.stream(s.Message.GetTo())
	if to == nil || t.apart(to.member) {
		return errors.New("the member cannot be reached")
	}
	header, err := describe(s)
	if err != nil {
		return err
	}
	resp, err := t.post(ctx, to.url+"/raft/snapshot", s.File, s.Size, header)
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

// describe puts what a snapshot says of its file into headers.
func describe(s *raftlog.Snapshot) (http.Header, error) {
	var message bytes.Buffer
	w := bufio.NewWriter(&message)
	if err := errors.Join(writeFrame(w, s.Message), w.Flush()); err != nil {
		return nil, err
	}
	return http.Header{headerMessage: {hex.EncodeToString(message.Bytes())}, headerDigest: {hex.EncodeToString(s.Digest[:])}}, nil
}

// described is describe's inverse.
func described(h http.Header, size int64, file io.Reader) (*raftlog.Snapshot, error) {
	message, err := hex.DecodeString(h.Get(headerMessage))
	if err != nil {
		return nil, fmt.Errorf("read snapshot: %w", err)
	}
	s := &raftlog.Snapshot{Size: size, File: file}
	if s.Message, err = readFrame(bufio.NewReader(bytes.NewReader(message))); err != nil {
		return nil, err
	}
	digest, err := hex.DecodeString(h.Get(headerDigest))
	if err != nil || len(digest) != len(s.Digest) || size < 0 {
		return nil, errors.New("read snapshot: its digest or its size is missing")
	}
	copy(s.Digest[:], digest)
	return s, nil
}
