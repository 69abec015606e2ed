package raftlog

import (
	"errors"
	"slices"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"

	"kuberow/sqlstore"
)

// A writer writes what Raft wants written while there are several members: see share.go. It lives until a transaction fails, and
// with it goes all that Raft had in memory. What it has to write is bounded by what Raft lets be under way.
type writer struct {
	works *queue[work]
	stop  chan struct{}
	ended chan struct{}

	// owned by the writer's goroutine, see company.go
	unsynced bool        // there is something in the file that the disk may not have, and that Raft must not forget
	owed     *pb.Message // this leader's word that it has its own entries, once they are on its disk
	since    time.Time   // when the first such word was owed
	alone    time.Time   // until when it does not wait for the others' word
}

// startWriter starts the writer if there is none, and gives Raft a connection to read on beside it.
func (n *Node) startWriter() (err error) {
	if n.reader == nil {
		if n.reader, err = n.store.OwnReader(); err != nil {
			return err
		}
	}
	n.storage.db = n.reader
	if n.writer == nil {
		w := &writer{works: newQueue[work](), stop: make(chan struct{}), ended: make(chan struct{})}
		n.writer = w
		go n.write(w)
	}
	return nil
}

// endWriter waits until the writer has ended, and closes what only it needed.
func (n *Node) endWriter() {
	if n.writer != nil {
		close(n.writer.stop)
		<-n.writer.ended
		for _, w := range n.writer.works.take() {
			if w.copy != nil {
				w.copy.done <- errEnded
			}
		}
		n.writer, n.writing, n.installing = nil, 0, 0
	}
	if n.reader != nil {
		n.reader.Close()
		n.reader = nil
	}
	if err := n.sync(durable); err != nil {
		n.log.Warn("cannot enable fsync on commit", "error", err)
	}
}

// write is the writer's goroutine.
func (n *Node) write(w *writer) {
	defer close(w.ended)
	for {
		works, d, ok := n.next(w)
		if !ok {
			return
		}
		w.unsynced = d == ordered && (w.unsynced || slices.ContainsFunc(works, n.matters))
		err := n.record(w, works, d)
		if errors.Is(err, errEnded) {
			return
		}
		if sqlstore.CodeOf(err) == sqlstore.CodeFull { // somebody must free some: meanwhile this member knows who leads, but for a moment in ten ticks
			n.tell(func() {
				if n.writer == w {
					n.hold(err)
					refuse(n.waiting.takeAll(func(*proposal) bool { return true }), unknownOutcome(err))
				}
			})
			select {
			case <-w.stop:
				return
			case <-time.After(electionTicks * n.opts.Tick):
			}
		}
		if err != nil {
			n.tell(func() {
				if n.writer != w {
					return
				}
				if !n.unsaved {
					n.log.Warn("cannot save raft state; reloading it from the database and retrying", "error", err)
				}
				n.unsaved = true
				n.crash(unknownOutcome(err))
			})
			return
		}
		own, others := w.heardOf(works, d)
		n.send(others)
		applied := position{n.storage.applied, n.storage.appliedTerm}
		n.tell(func() {
			if n.writer != w {
				return
			}
			n.writing -= len(works)
			for _, m := range works {
				if m.copy != nil {
					n.installing--
				}
			}
			n.applied = applied
			n.heldUp, n.unsaved = nil, false
			for _, m := range own {
				_ = n.raw.Step(m) // it is dropped when the term has changed since
			}
			n.storage.hears(n.raw.BasicStatus().Applied)
			n.pruneSoon()
			n.release()
		})
	}
}

// errEnded says that the writer shall end.
var errEnded = errors.New("the raft writer is stopping")

// record writes works in one transaction. While another program holds the file it waits, and says so.
func (n *Node) record(w *writer, works []work, d durability) error {
	d = d || durability(!n.counted) // no two starts may have the same number
	if i := slices.IndexFunc(works, func(w work) bool { return w.copy != nil }); i >= 0 {
		return n.recordWithSnapshot(w, works, i)
	}
	tx, err := n.begin(d)
	for sqlstore.CodeOf(err) == sqlstore.CodeBusy {
		busy := err
		n.tell(func() { n.hold(busy) })
		select {
		case <-w.stop:
			return errEnded
		case <-time.After(n.opts.Tick):
		}
		tx, err = n.begin(d)
	}
	if err != nil {
		return err
	}
	defer tx.Rollback()
	for _, m := range works {
		if err := n.carryOut(tx, m); err != nil {
			return err
		}
	}
	if err := n.commit(tx); err != nil {
		return err
	}
	n.storage.trim()
	n.answer()
	return nil
}

// recordWithSnapshot is record when work i brings a snapshot, which is a transaction of its own.
func (n *Node) recordWithSnapshot(w *writer, works []work, i int) error {
	if i > 0 {
		if err := n.record(w, works[:i], durable); err != nil {
			works[i].copy.done <- err
			return err
		}
	}
	ctx, cancel := n.untilStop()
	defer cancel()
	if err := n.sync(durable); err != nil {
		works[i].copy.done <- err
		return err
	}
	if err := n.install(ctx, works[i]); err != nil || i+1 == len(works) {
		return err
	}
	return n.record(w, works[i+1:], durable)
}

// hold is for a member whose file another program has locked, or whose disk is full: it refuses proposals until it can write again, and does not lead meanwhile.
func (n *Node) hold(err error) {
	n.heldUp = err
	n.handOver()
}
