package wire

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// tap reads one exchange along while it passes. What an answer says is told in the Read that gives its last bytes, so before the
// client has them; who reads slowly makes the client wait, and nobody else.
type tap struct {
	exchange *Exchange
	witness  Witness
	sent     *collector
	down, up counter // bytes of a stream, from the server and to it
	ended    sync.Once
}

func newTap(e *Exchange, w Witness) *tap {
	w.Began(e)
	return &tap{exchange: e, witness: w}
}

// longest is how much of a body is read along, packed or not.
const longest = 8 << 20

// request reads a request's body, before the server is asked. One that refuses does not wait for the body, and then the client sends no
// more of it: with HTTP/2 on both sides whoever still reads here would do so for ever, and the answer would have no end.
func (t *tap) request(body io.ReadCloser) io.ReadCloser {
	t.sent = &collector{}
	rest := &along{ReadCloser: body, to: t.sent}
	begin, _ := io.ReadAll(io.LimitReader(rest, longest)) // an error comes again with the rest
	return struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(begin), rest), body}
}

// answer looks at the head of an answer, and sees that its body is read along.
func (t *tap) answer(r *http.Response) error {
	e := t.exchange
	e.Headed, e.Status, e.Answer.Header = time.Now(), r.StatusCode, r.Header.Clone()
	if e.Stays() {
		t.unpackSent()
	}
	t.witness.Headed(e)
	if !e.Stays() {
		body := &collector{}
		to := io.Writer(body)
		if e.Unread {
			to = &t.down
		}
		r.Body = &along{ReadCloser: r.Body, to: to, left: r.ContentLength, end: func() { t.finish(body) }}
		return nil
	}
	switch {
	case e.Status == http.StatusSwitchingProtocols:
		connection := r.Body.(io.ReadWriteCloser) // as net/http promises for this status
		r.Body = t.upgrade(connection, r.Header)
	case e.watches():
		r.Body = &along{ReadCloser: r.Body, to: io.MultiWriter(&t.down, t.events()), left: -1}
	default:
		r.Body = &along{ReadCloser: r.Body, to: &t.down, left: -1}
	}
	return nil
}

// finish unpacks what was said, and tells it.
func (t *tap) finish(body *collector) {
	t.ended.Do(func() {
		t.unpackSent()
		body.into(&t.exchange.Answer)
		t.exchange.Answer.Size += t.down.Load()
		t.exchange.Sent.Size += t.up.Load()
		t.exchange.Ended = time.Now()
		t.witness.Ended(t.exchange)
	})
}

// end tells of an exchange whose answer has no end, or that has no answer.
func (t *tap) end() { t.finish(&collector{}) }

func (t *tap) unpackSent() {
	if t.sent != nil {
		t.sent.into(&t.exchange.Sent)
	}
}

// fail answers in the server's place, as an API server would that cannot reach another.
func (t *tap) fail(w http.ResponseWriter, err error) {
	t.exchange.Err = err
	status := apierrors.NewServiceUnavailable(fmt.Sprintf("kuberow wire: %v", err)).Status()
	if tooLarge := new(http.MaxBytesError); errors.As(err, &tooLarge) {
		status = apierrors.NewRequestEntityTooLargeError(fmt.Sprintf("kuberow wire: limit is %d", tooLarge.Limit)).Status()
	}
	status.Kind, status.APIVersion = "Status", "v1"
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(int(status.Code))
	json.NewEncoder(w).Encode(status)
}

// collector keeps a body, or the beginning of a long one.
type collector struct {
	mu   sync.Mutex // the server may answer while the request is still on its way
	size int64
	body bytes.Buffer
}

// Write implements io.Writer.
func (c *collector) Write(p []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.size += int64(len(p))
	if room := longest - c.body.Len(); room > 0 {
		c.body.Write(p[:min(room, len(p))])
	}
	return len(p), nil
}

func (c *collector) into(m *Message) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if m.Size = max(m.Size, c.size); c.size == 0 {
		return
	}
	if m.Long = c.size > longest; m.Long {
		return
	}
	m.Body = bytes.Clone(c.body.Bytes())
	if m.Header.Get("Content-Encoding") == "gzip" {
		m.Body = nil
		if z, err := gzip.NewReader(bytes.NewReader(c.body.Bytes())); err == nil {
			m.Body, err = io.ReadAll(io.LimitReader(z, 8*longest))
			if m.Long = err != nil || len(m.Body) == 8*longest; m.Long {
				m.Body = nil
			}
		}
	}
}

// along passes bytes on, and gives them to somebody else before.
type along struct {
	io.ReadCloser
	to   io.Writer
	left int64  // bytes until the end; -1 when the body does not say
	end  func() // called before the last of them are passed on
}

// Read implements io.Reader.
func (a *along) Read(p []byte) (int, error) {
	n, err := a.ReadCloser.Read(p)
	if n > 0 {
		a.to.Write(p[:n])
	}
	if a.left > 0 {
		a.left = max(a.left-int64(n), 0)
	}
	if a.end != nil && (err != nil || a.left == 0) {
		a.end()
	}
	return n, err
}

// counter counts what passes.
type counter struct{ atomic.Int64 }

// Write implements io.Writer.
func (c *counter) Write(p []byte) (int, error) {
	c.Add(int64(len(p)))
	return len(p), nil
}
