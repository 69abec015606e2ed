package peer

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"sync"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"
)

const messagesPath = "/raft/messages"

// headerApplied is the entry as of which a member knows itself to be one. Who has applied as much, and does not know it, knows that it was removed, and
// answers 410; who has not may only be behind.
const headerApplied = "Kuberow-Applied"

// handler answers the other members. Whoever is none of them gets 403 before anything that it sent is read.
func (t *Transport) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST "+messagesPath, t.members(t.messages))
	mux.HandleFunc("POST /raft/snapshot", t.members(t.snapshot))
	mux.HandleFunc("GET /raft/log", withoutBody(t.members(t.excerpt)))
	mux.HandleFunc("GET /raft/leases/{id}", withoutBody(t.members(t.serveLease)))
	mux.HandleFunc("POST /raft/join", withoutBody(t.join))
	mux.HandleFunc("/", t.members(func(_ uint64, w http.ResponseWriter, r *http.Request) error {
		t.mu.Lock()
		others := t.others
		t.mu.Unlock()
		if others == nil {
			return errors.New("no handler for this path")
		}
		others.ServeHTTP(w, r)
		return nil
	}))
	return mux
}

// withoutBody rejects a request that has a body, without reading it.
func withoutBody(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.ContentLength != 0 {
			w.Header().Set("Connection", "close")
			http.Error(w, "this request must not have a body", http.StatusRequestEntityTooLarge)
			return
		}
		next(w, r)
	}
}

// members lets members in, and nobody else.
func (t *Transport) members(serve func(from uint64, w http.ResponseWriter, r *http.Request) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		c := http.NewResponseController(w)
		if err := c.EnableFullDuplex(); err != nil { // else no answer leaves before the request has ended, and a stream never does
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		from, err := memberOf(r.TLS, t.id.Cluster)
		if err != nil {
			http.Error(w, err.Error(), http.StatusForbidden)
			return
		}
		node := t.served()
		if !t.belongs(from) {
			since, err := strconv.ParseUint(r.Header.Get(headerApplied), 10, 64)
			if err == nil && node != nil && node.Status().Applied >= since && !t.apart(from) {
				http.Error(w, fmt.Sprintf("member %d was removed", from), http.StatusGone)
				return
			}
			http.Error(w, fmt.Sprintf("member %d was removed or is not yet known to this member", from), http.StatusForbidden)
			return
		}
		if node == nil {
			http.Error(w, "this member is starting", http.StatusServiceUnavailable)
			return
		}
		if t.apart(from) && r.URL.Path != messagesPath { // whose messages are dropped one by one: a cut in the network leaves connections open
			http.Error(w, "this member is partitioned", http.StatusServiceUnavailable)
			return
		}
		if err := serve(from, w, r); err != nil {
			t.log.Warn("peer request rejected", "member", from, "path", r.URL.Path, "error", err)
			http.Error(w, err.Error(), http.StatusBadRequest)
		}
	}
}

// messages gives the node what a stream brings, until it ends.
func (t *Transport) messages(from uint64, w http.ResponseWriter, r *http.Request) error {
	c := http.NewResponseController(w)
	if err := c.Flush(); err != nil { // the answer begins while the request goes on
		return err
	}
	over, beats := make(chan struct{}), sync.WaitGroup{}
	beats.Go(func() {
		tick := time.NewTicker(beat)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				if !t.belongs(from) { // it shall ask again, and hear why
					_ = c.SetReadDeadline(time.Now())
					return
				}
				if _, err := io.WriteString(w, "."); err != nil || c.Flush() != nil {
					return
				}
			case <-over:
				return
			}
		}
	})
	defer beats.Wait()
	defer close(over)
	in := bufio.NewReaderSize(r.Body, 64<<10)
	for {
		m, err := readFrame(in)
		switch {
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), r.Context().Err() != nil, t.ctx.Err() != nil, errors.Is(err, os.ErrDeadlineExceeded):
			return nil // the other end is gone
		case err != nil:
			return err
		}
		if err := t.own(from, m); err != nil {
			return err
		}
		if !t.apart(from) {
			t.carry(func() { t.served().Receive(m) })
		}
	}
}

// own refuses a message that is not its sender's, or not for this member.
func (t *Transport) own(from uint64, m *pb.Message) error {
	if m.GetFrom() != from || m.GetTo() != t.id.Member {
		return fmt.Errorf("member %d sent a message from %d to %d", from, m.GetFrom(), m.GetTo())
	}
	if m.GetType() == pb.MsgProp && len(m.GetEntries()) == 0 { // which Raft would panic at
		return fmt.Errorf("member %d sent an empty proposal", from)
	}
	return nil
}

func (t *Transport) snapshot(from uint64, _ http.ResponseWriter, r *http.Request) error {
	s, err := described(r.Header, r.ContentLength, r.Body)
	if err == nil {
		err = t.own(from, s.Message)
	}
	if err != nil {
		return err
	}
	return t.served().ReceiveSnapshot(r.Context(), s)
}
