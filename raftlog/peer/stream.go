package peer

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// A stream sends messages to one member: its goroutine opens a request whose body it goes on writing. While there is no connection it takes
// nothing, and Raft hears that the member cannot be reached.

// What waits to be sent is bounded in messages and in bytes.
const (
	queueCount = 4096
	queueBytes = 32 << 20
)

// pause is between two tries to connect.
const pause = 200 * time.Millisecond

type stream struct {
	t      *Transport
	member uint64
	url    string
	cancel context.CancelFunc

	mu sync.Mutex
	// guarded by mu
	queue  []*pb.Message
	bytes  int
	open   bool          // somebody takes what is put
	filled chan struct{} // holds a token after a put
}

func (t *Transport) newStream(member uint64, url string) *stream {
	ctx, cancel := context.WithCancel(t.ctx)
	s := &stream{t: t, member: member, url: url, cancel: cancel, filled: make(chan struct{}, 1)}
	t.work.Go(func() { s.run(ctx) })
	return s
}

// put queues a message, or says that it is dropped.
func (s *stream) put(m *pb.Message) bool {
	size := proto.Size(m)
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.open || len(s.queue) >= queueCount || s.bytes+size > queueBytes && len(s.queue) > 0 {
		return false
	}
	s.queue, s.bytes = append(s.queue, m), s.bytes+size
	select {
	case s.filled <- struct{}{}:
	default:
	}
	return true
}

func (s *stream) take() []*pb.Message {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := s.queue
	s.queue, s.bytes = nil, 0
	return all
}

// set opens or closes the queue.
func (s *stream) set(open bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open, s.queue, s.bytes = open, nil, 0
}

// run connects again and again. A member that just starts, or was started again, is not worth a word; one that stays away is.
func (s *stream) run(ctx context.Context) {
	said, away := false, time.Now()
	for ctx.Err() == nil {
		begun := time.Now()
		err := s.connect(ctx)
		s.t.unreachable(s.member)
		if time.Since(begun) > silence+beat { // it was there
			said, away = false, time.Now()
		}
		if !said && time.Since(away) > silence && ctx.Err() == nil {
			said = true
			s.t.log.Warn("member is unreachable; retrying", "member", s.member, "url", s.url, "error", err)
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
		}
	}
}

// connect sends until the connection breaks.
func (s *stream) connect(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	body, into := io.Pipe()
	// A canceled request returns only after net/http's read of the body does, and an idle stream writes nothing.
	context.AfterFunc(ctx, func() { _ = into.CloseWithError(ctx.Err()) })
	ended := make(chan error, 1)
	go func() {
		err := s.t.listen(ctx, cancel, s.url+messagesPath, body)
		_ = body.CloseWithError(errEnded)
		ended <- err
	}()
	s.set(true)
	defer s.set(false)
	w := bufio.NewWriterSize(into, 64<<10)
	for {
		select {
		case err := <-ended:
			return err
		case <-s.filled:
		}
		var err error
		for _, m := range s.take() {
			err = errors.Join(err, writeFrame(w, m))
		}
		if err = errors.Join(err, w.Flush()); err != nil {
			cancel()
			if why := <-ended; why != nil {
				return why
			}
			return err
		}
	}
}

// errEnded is what the writer of a stream finds when its reader is gone.
var errEnded = errors.New("the stream is closed")

// A member that takes a stream says every beat that it is there. After a silence the connection is given up: TCP would take minutes to find
// out, and after a cut in the network it waits long before it tries again.
const (
	beat    = 500 * time.Millisecond
	silence = 3 * time.Second
)

// listen sends a stream's request and reads the beats until there are none.
func (t *Transport) listen(ctx context.Context, cancel context.CancelFunc, url string, body io.Reader) error {
	quiet := time.AfterFunc(silence, cancel)
	defer quiet.Stop()
	header := http.Header{}
	if n := t.served(); n != nil {
		header.Set(headerApplied, strconv.FormatUint(n.Status().Applied, 10))
	}
	resp, err := t.post(ctx, url, body, -1, header)
	if errors.Is(err, errGone) {
		t.removed.Store(true)
	}
	if errors.Is(err, context.Canceled) {
		return errors.New("no response")
	}
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	for b := make([]byte, 16); err == nil; {
		quiet.Reset(silence)
		_, err = resp.Body.Read(b)
	}
	return fmt.Errorf("connection lost: %w", err)
}

// post sends a request to another member. Anything but 200 is an error with what it said.
func (t *Transport) post(ctx context.Context, url string, body io.Reader, size int64, header http.Header) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, body)
	if err != nil {
		return nil, err
	}
	req.ContentLength = size
	for name, values := range header {
		req.Header[name] = values
	}
	return answer(t.client.Do(req))
}

// errGone is what a member hears that was removed.
var errGone = errors.New("this member is no longer in the cluster")

// answer turns an answer that is not 200 into an error.
func answer(resp *http.Response, err error) (*http.Response, error) {
	if err != nil || resp.StatusCode == http.StatusOK {
		return resp, err
	}
	defer resp.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(resp.Body, 1000))
	if resp.StatusCode == http.StatusGone {
		return nil, fmt.Errorf("%w: %s", errGone, strings.TrimSpace(string(text)))
	}
	return nil, fmt.Errorf("%s: %s", resp.Status, strings.TrimSpace(string(text)))
}
