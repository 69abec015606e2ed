package raftlog

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"kuberow/sqlstore"
)

// Snapshots. A leader deletes old entries, whoever may still lack them. A member that does gets the leader's file instead:
//
//	storage.Snapshot    Raft asks how far one would reach, and makes a message of it
//	sendSnapshot        copies the file, corrects the message to what the copy holds, and streams both
//	ReceiveSnapshot     writes the copy beside cluster.db, checks it, and gives the message to Raft
//	install             takes the copy's tables over, in one transaction, when Raft wants it
//
// A copy lies in the data directory as long as it is needed; what a crash leaves of one, the next start deletes.

// A Snapshot is a message to another member with the file that it speaks of.
type Snapshot struct {
	Message *pb.Message
	Size    int64
	Digest  [sha256.Size]byte
	File    io.Reader
}

// copies is the pattern of the names of copies in the data directory. Nobody else gives a file such a name.
const copies = "peer-copy-*.db"

// removeCopies deletes what a crash has left.
func removeCopies(s *sqlstore.Store) {
	dir := filepath.Dir(s.Path())
	left, _ := fs.Glob(os.DirFS(dir), copies) // dir itself must not be read as a pattern
	for _, name := range left {
		_ = os.Remove(filepath.Join(dir, name))
	}
}

// copyName is a file name that nobody has.
func copyName(s *sqlstore.Store) (string, error) {
	f, err := os.CreateTemp(filepath.Dir(s.Path()), copies)
	if err != nil {
		return "", err
	}
	return f.Name(), f.Close()
}

// Snapshot is raft.Storage's: how far a copy of the file would reach at least.
func (s *storage) Snapshot() (*pb.Snapshot, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.applied == 0 {
		return nil, raft.ErrSnapshotTemporarilyUnavailable
	}
	return &pb.Snapshot{Metadata: &pb.SnapshotMetadata{Index: new(s.applied), Term: new(s.appliedTerm), ConfState: s.conf}}, nil
}

// sendSnapshots takes the snapshots out of messages and sends them beside.
func (n *Node) sendSnapshots(messages []*pb.Message) (others []*pb.Message) {
	for _, m := range messages {
		if m.GetType() != pb.MsgSnap {
			others = append(others, m)
			continue
		}
		n.done.Go(func() {
			ctx, cancel := n.untilStop()
			defer cancel()
			status, err := raft.SnapshotFinish, n.sendSnapshot(ctx, m)
			if err != nil {
				n.log.Warn("cannot send a snapshot to a lagging member; retrying", "member", m.GetTo(), "error", err)
				status = raft.SnapshotFailure
				select { // to copy the file again at once would help nobody
				case <-time.After(electionTicks * n.opts.Tick):
				case <-ctx.Done():
				}
			}
			n.tell(func() {
				if n.raw != nil {
					n.raw.ReportSnapshot(m.GetTo(), status)
				}
			})
		})
	}
	return others
}

// untilStop is a context that ends with the node.
func (n *Node) untilStop() (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	go func() { // ends when cancel is called at the latest
		select {
		case <-n.stop:
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}

// sendSnapshot sends a copy of the file.
func (n *Node) sendSnapshot(ctx context.Context, m *pb.Message) error {
	s, done, err := n.TakeSnapshot(ctx)
	if err != nil {
		return err
	}
	defer done()
	s.Message.To, s.Message.From, s.Message.Term = m.To, m.From, m.Term
	return n.opts.Transport.SendSnapshot(ctx, s)
}

// TakeSnapshot copies the file and says how far the copy reaches. done deletes it.
func (n *Node) TakeSnapshot(ctx context.Context) (s *Snapshot, done func(), err error) {
	path := filepath.Join(filepath.Dir(n.store.Path()), fmt.Sprintf("peer-copy-%d-%d.db", n.incarnation, n.seq.Add(1)))
	if err := n.store.Backup(ctx, path); err != nil {
		return nil, nil, err
	}
	remove := func() { _ = os.Remove(path) }
	meta, err := describe(ctx, path)
	if err != nil {
		remove()
		return nil, nil, err
	}
	f, err := os.Open(path) // a copy: nobody has it open in SQLite
	if err != nil {
		remove()
		return nil, nil, err
	}
	done = func() { _ = f.Close(); remove() }
	s = &Snapshot{Message: &pb.Message{Type: pb.MsgSnap.Enum(), Snapshot: &pb.Snapshot{Metadata: meta}}, File: f}
	hash := sha256.New()
	if s.Size, err = io.Copy(hash, f); err == nil {
		_, err = f.Seek(0, io.SeekStart)
	}
	if err != nil {
		done()
		return nil, nil, err
	}
	hash.Sum(s.Digest[:0])
	return s, done, nil
}

// describe reads how far a copy reaches.
func describe(ctx context.Context, path string) (*pb.SnapshotMetadata, error) {
	db, err := sqlstore.OpenCopy(ctx, path)
	if err != nil {
		return nil, err
	}
	defer db.Close()
	st, _, _, err := load(db)
	if err != nil {
		return nil, err
	}
	return &pb.SnapshotMetadata{Index: new(st.applied), Term: new(st.appliedTerm), ConfState: st.conf}, nil
}

// incoming is a copy that waits for Raft to want it. Owned by run until the writer gets it.
type incoming struct {
	path string
	done chan error
}

// errNotWanted says that this member has what a snapshot would bring.
var errNotWanted = errors.New("the snapshot is older than what this member has")

// ReceiveSnapshot takes another member's file, and returns when it is installed, or not needed.
func (n *Node) ReceiveSnapshot(ctx context.Context, s *Snapshot) error {
	path, err := copyName(n.store)
	if err != nil {
		return fmt.Errorf("receive snapshot: %w", err)
	}
	defer os.Remove(path)
	if err := s.save(path); err != nil {
		return fmt.Errorf("receive snapshot: %w", err)
	}
	if err := sqlstore.PrepareCopy(ctx, path); err != nil {
		return fmt.Errorf("receive snapshot: %w", err)
	}
	in := &incoming{path, make(chan error, 1)}
	n.tell(func() {
		if n.raw == nil || n.incoming != nil || n.alone() {
			in.done <- errors.New("this member cannot install a snapshot now")
			return
		}
		n.incoming = in
		_ = n.raw.Step(s.Message)
	})
	select { // not ctx: who installs the copy needs it until then
	case err = <-in.done:
	case <-n.ended:
		err = errStopped()
	}
	if errors.Is(err, errNotWanted) {
		return nil
	}
	return err
}

// save writes the file, and compares it with what the sender said of it.
func (s *Snapshot) save(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	hash := sha256.New()
	size, err := io.Copy(io.MultiWriter(f, hash), io.LimitReader(s.File, s.Size+1))
	switch {
	case err != nil:
		return err
	case size != s.Size || [sha256.Size]byte(hash.Sum(nil)) != s.Digest:
		return fmt.Errorf("the file was damaged in transit: received %d of %d bytes", size, s.Size)
	}
	return f.Close()
}

// install has the store take the copy over, and with it what else is in the work.
func (n *Node) install(ctx context.Context, w work) error {
	meta := w.GetSnapshot().GetMetadata()
	err := n.store.Install(ctx, w.copy.path, func(tx *sqlstore.Tx) error {
		if err := n.storage.restart(tx, meta); err != nil {
			return err
		}
		if err := n.carryOut(tx, w); err != nil {
			return err
		}
		return n.prepare(tx)
	})
	if err == nil {
		n.counted = true
		n.announce()
	}
	w.copy.done <- err
	return err
}

// restart begins the log anew behind a snapshot.
func (s *storage) restart(tx *sqlstore.Tx, meta *pb.SnapshotMetadata) error {
	if tx.Applied() != meta.GetIndex() {
		return fmt.Errorf("the snapshot holds entry %d, but its metadata specifies %d", tx.Applied(), meta.GetIndex())
	}
	if err := tx.Exec(`DELETE FROM raft_log`); err != nil {
		return err
	}
	s.conf, s.reformed, s.bytes, s.rows = meta.GetConfState(), true, 0, meta.GetIndex()
	s.mu.Lock()
	s.applied, s.appliedTerm = meta.GetIndex(), meta.GetTerm()
	s.snapshotIndex, s.snapshotTerm = s.applied, s.appliedTerm
	s.mu.Unlock()
	return tx.Exec(`UPDATE raft_state SET snapshot_index = ?, snapshot_term = ? WHERE one = 1`, int64(meta.GetIndex()), int64(meta.GetTerm()))
}
