package workspace

import (
	"bufio"
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-yamux/v5"
)

// A container outlives a killed hub, which may have stopped in the middle of a frame. So the standard streams carry
// lines, on which both ends can resynchronize. The hub starts a yamux session with a greeting, which the container
// repeats. Every other line is a piece of that session in base64, which no engine mistakes for its detach keys.

// greeting includes the protocol's version.
const greeting = "#kuberow-class-1 "

const maxPiece = 24 << 10 // encoded, it fits bufio.Scanner's default limit

// lineWriter writes whole lines for any number of sessions.
type lineWriter struct {
	mu  sync.Mutex
	out io.Writer
}

// greet ends any incomplete line first.
func (w *lineWriter) greet(line string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	_, err := fmt.Fprintf(w.out, "\n%s\n", line)
	return err
}

// sessionConn reads what the line reader has decoded, and writes lines until it is closed.
type sessionConn struct {
	net.Conn // one end of a pipe
	lines    *lineWriter
	closed   chan struct{}
	close    func()
}

func newSession(lines *lineWriter, onClose func()) (session *sessionConn, received net.Conn) {
	ours, theirs := net.Pipe()
	c := &sessionConn{Conn: ours, lines: lines, closed: make(chan struct{})}
	c.close = sync.OnceFunc(func() {
		close(c.closed)
		_ = ours.Close()
		onClose()
	})
	return c, theirs
}

func (c *sessionConn) Write(p []byte) (int, error) {
	c.lines.mu.Lock()
	defer c.lines.mu.Unlock()
	select {
	case <-c.closed: // the next session may have begun
		return 0, net.ErrClosed
	default:
	}
	for piece := range slices.Chunk(p, maxPiece) {
		if _, err := c.lines.out.Write(append(base64.StdEncoding.AppendEncode(nil, piece), '\n')); err != nil {
			return 0, err
		}
	}
	return len(p), nil
}

func (c *sessionConn) Close() error {
	c.close()
	return nil
}

func decodeLine(to io.Writer, line []byte) error {
	piece, err := base64.StdEncoding.AppendDecode(nil, line)
	if err == nil {
		_, err = to.Write(piece)
	}
	return err
}

func muxConfig(incoming uint32) *yamux.Config {
	config := yamux.DefaultConfig()
	config.LogOutput = io.Discard
	config.ConnectionWriteTimeout = time.Minute // a busy engine is not a lost one
	config.MaxIncomingStreams = incoming
	config.MaxStreamWindowSize = config.InitialStreamWindowSize
	return config
}

// dial starts the hub's end of a session. The session calls detach when it closes, which must interrupt in and out.
func dial(in io.Reader, out io.Writer, detach func()) (*yamux.Session, error) {
	lines := &lineWriter{out: out}
	scanner := bufio.NewScanner(in)
	hello := greeting + rand.Text()
	if err := lines.greet(hello); err != nil {
		return nil, err
	}
	for scanner.Text() != hello { // skip the rest of an earlier session
		if !scanner.Scan() {
			return nil, errors.Join(errors.New("the container did not respond"), scanner.Err())
		}
	}
	conn, received := newSession(lines, detach)
	go func() {
		for scanner.Scan() && decodeLine(received, scanner.Bytes()) == nil {
		}
		_ = received.Close()
	}()
	return yamux.Client(conn, muxConfig(0), nil) // the container cannot open streams
}

// accept calls serve for each session, after closing the one before. It returns at the end of in.
func accept(in io.Reader, out io.Writer, serve func(*yamux.Session)) error {
	lines := &lineWriter{out: out}
	scanner := bufio.NewScanner(in)
	conn, received := newSession(lines, func() {})
	conn.close()
	for scanner.Scan() {
		if !bytes.HasPrefix(scanner.Bytes(), []byte(greeting)) {
			_ = decodeLine(received, scanner.Bytes()) // fails for what a killed hub left
			continue
		}
		conn.close()
		if err := lines.greet(scanner.Text()); err != nil {
			return err
		}
		conn, received = newSession(lines, func() {})
		session, err := yamux.Server(conn, muxConfig(256), nil)
		if err != nil {
			return err
		}
		go serve(session)
	}
	return scanner.Err()
}
