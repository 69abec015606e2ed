package hub

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/gorilla/websocket"
	"golang.org/x/time/rate"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/problem"
	"kuberow/walkthrough/classroom/hub/internal/workspaces"
	"kuberow/walkthrough/classroom/hub/workspace"
)

// A WebSocket lasts as long as one connection to the student's container, and closes with an ending.
//
//	to the browser:    binary: terminal output, of which the first message is old; text: a view
//	from the browser:  binary: keys; text: a workspace.Size
//
// The teacher's socket is the same, except that the hub ignores its messages.
//
// Scripts cannot see pings. With the parameter heartbeat, the hub also sends empty text messages, whose absence tells
// the page that the connection is lost. The page also passes the parameter stay, which never opens another
// assignment: the student may be away, and would get a score of 0 for it.

const (
	maxMessageBytes = 16 << 10
	maxTabs         = 8
	pingInterval    = 20 * time.Second // below the idle timeout of common proxies
	silenceTimeout  = 3 * pingInterval
	beatInterval    = 2 * time.Second
)

type socket struct {
	*websocket.Conn
	mu sync.Mutex // serializes writes
}

// upgrade checks the origin, because browsers let any site open a WebSocket.
func (h *hub) upgrade(w http.ResponseWriter, r *http.Request) *socket {
	upgrader := websocket.Upgrader{CheckOrigin: func(r *http.Request) bool {
		origin, err := url.Parse(r.Header.Get("Origin"))
		return err == nil && (strings.EqualFold(origin.Host, r.Host) || origin.String() == h.origin())
	}}
	conn, err := upgrader.Upgrade(w, r, nil)
	if err != nil {
		return nil // Upgrade has responded
	}
	conn.SetReadLimit(maxMessageBytes)
	c := &socket{Conn: conn}
	go c.repeat(r.Context(), websocket.PingMessage, pingInterval)
	if r.URL.Query().Has("heartbeat") {
		go c.repeat(r.Context(), websocket.TextMessage, beatInterval)
	}
	return c
}

// repeat sends empty messages until ctx ends.
func (c *socket) repeat(ctx context.Context, kind int, interval time.Duration) {
	for tick := time.Tick(interval); ; {
		select {
		case <-ctx.Done():
			return
		case <-tick:
			_ = c.send(kind, nil) // the reader notices a broken connection
		}
	}
}

func (c *socket) send(kind int, data []byte) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	_ = c.SetWriteDeadline(time.Now().Add(silenceTimeout))
	return c.WriteMessage(kind, data)
}

func (c *socket) sendView(v view) error {
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return c.send(websocket.TextMessage, text)
}

func (c *socket) Write(p []byte) (int, error) { return len(p), c.send(websocket.BinaryMessage, p) }

func (c *socket) end(why workspaces.Ending) {
	_ = c.send(websocket.CloseMessage, websocket.FormatCloseMessage(int(why), ""))
	_ = c.Close()
}

// receive passes on the browser's messages until it is gone.
func (c *socket) receive(ctx context.Context, s *student, input func(context.Context, int, []byte)) {
	c.SetPongHandler(func(string) error { return c.SetReadDeadline(time.Now().Add(silenceTimeout)) })
	for s.requests.Wait(ctx) == nil {
		_ = c.SetReadDeadline(time.Now().Add(silenceTimeout))
		kind, data, err := c.ReadMessage()
		if err != nil {
			return
		}
		input(ctx, kind, data)
	}
}

// showTerminal sends a terminal's output until either side is gone. It fails only if it cannot open the terminal.
func (c *socket) showTerminal(ctx context.Context, r *workspaces.Run, prefix string) error {
	recent, next, err := r.TerminalAt(ctx, prefix)
	if err != nil {
		return err
	}
	defer func() { _ = next.Close() }()
	_, _ = c.Write(recent)
	_, _ = io.Copy(c, workspace.Throttle(next, 2*workspace.MaxTerminalRate))
	return nil
}

func parseSize(message []byte) (size workspace.Size, ok bool) {
	err := json.Unmarshal(message, &size)
	return size, err == nil && min(size.Cols, size.Rows) > 1 && max(size.Cols, size.Rows) <= 1000
}

func (h *hub) serveStudentSocket(w http.ResponseWriter, r *http.Request, s *student) (any, error) {
	c := h.upgrade(w, r)
	if c == nil {
		return nil, nil
	}
	v, _ := h.viewOf(s)
	_ = c.sendView(v) // so that the student can choose other work, even if this does not start
	if r.URL.Query().Has("stay") && s.Phase(v.Assignment) != classdb.Opened {
		c.end(workspaces.ClosedAssignment)
		return nil, nil
	}
	running, err := s.workspace.Ensure()
	if s.currentPresence().tabs >= maxTabs {
		err = errors.New("this class is open in too many of your tabs")
	}
	if err != nil {
		v.Warning = err.Error()
		v.Retry = errors.Is(err, workspaces.ErrNoEngine) || errors.Is(err, workspaces.ErrNotStarted)
		_ = c.sendView(v)
		c.end(workspaces.FailedToStart)
		return nil, nil //nolint:nilerr // the student got the error over the socket
	}
	h.relay(c, s, running, &s.presence.tabs, func(ctx context.Context, kind int, data []byte) {
		if kind == websocket.BinaryMessage {
			s.workspace.Touch()
			_, _ = running.Call(ctx, http.MethodPost, "/input", data, 0)
		} else if size, ok := parseSize(data); ok {
			s.update(func() { s.presence.size = size })
			_ = running.Post(ctx, "/size", size)
		}
	})
	return nil, nil
}

func (h *hub) serveTeacherSocket(w http.ResponseWriter, r *http.Request, s *student) (any, error) {
	running := s.workspace.State().Run
	if running == nil {
		return nil, problem.New(http.StatusConflict, "this student's container is not running")
	}
	if c := h.upgrade(w, r); c != nil {
		h.relay(c, s, running, &s.presence.watchers, func(context.Context, int, []byte) {})
	}
	return nil, nil
}

// relay serves a socket until either side is gone. It counts itself in count meanwhile.
func (h *hub) relay(c *socket, s *student, r *workspaces.Run, count *int, input func(context.Context, int, []byte)) {
	s.update(func() { *count++ })
	defer s.update(func() { *count-- })
	ctx, cancel := context.WithCancel(h.ctx)
	defer cancel()
	go func() {
		defer cancel()
		c.receive(ctx, s, input)
	}()
	v, changed := h.viewOf(s)
	err := c.sendView(v) // before any output, which needs the terminal's size
	go func() {
		defer cancel()
		_ = c.showTerminal(ctx, r, "") // the browser reconnects
	}()
	for pace := rate.NewLimiter(4, 10); err == nil; {
		select {
		case <-ctx.Done():
			err = ctx.Err()
		case <-changed:
			_ = pace.Wait(ctx)
			v, changed = h.viewOf(s)
			err = c.sendView(v)
		}
	}
	c.end(r.Ending())
}
