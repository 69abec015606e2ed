// Package ssh carries a node's shell between kuberow ssh and the server. It is not the SSH protocol: the client
// upgrades an HTTPS request, and both sides then send JSON frames. Unlike exec, it can ask the client to edit a file.
package ssh

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strconv"
	"sync"
	"time"

	"kuberow/internal/model/nodeos"
)

const protocol = "kuberow-ssh"

// frame is one message in either direction.
type frame struct {
	Type   string
	Data   []byte   `json:",omitempty"`
	Name   string   `json:",omitempty"`
	Args   []string `json:",omitempty"`
	ID     int64    `json:",omitempty"` // pairs a kuberow response with its request
	Status int      `json:",omitempty"`
	Error  string   `json:",omitempty"`
}

// The types of frames.
const (
	stdin, endOfInput = "stdin", "eof"
	stdout, stderr    = "stdout", "stderr"
	edit              = "edit"    // the server's request, and the client's response
	kuberow           = "kuberow" // likewise
	missing           = "missing"
	exit              = "exit"
)

func (f frame) err() error {
	if f.Error == "" {
		return nil
	}
	return errors.New(f.Error)
}

func (f frame) with(err error) frame {
	if err != nil {
		f.Error = err.Error()
	}
	return f
}

// sender is safe for concurrent use.
type sender struct {
	mu   sync.Mutex
	conn io.Writer
}

func (s *sender) send(f frame) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return json.NewEncoder(s.conn).Encode(f)
}

// stream sends each write as a frame of one type.
type stream struct {
	*sender
	kind string
}

func (s stream) Write(b []byte) (int, error) { return len(b), s.send(frame{Type: s.kind, Data: b}) }

// Shell runs a session and returns its exit status.
type Shell func(context.Context, nodeos.Session) (int, error)

// Serve upgrades a request and runs its session. It returns an error only if it has not responded.
func Serve(w http.ResponseWriter, r *http.Request, shell Shell) error {
	if r.Header.Get("Upgrade") != protocol {
		return errors.New("this endpoint is for kuberow ssh")
	}
	conn, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	_, _ = io.WriteString(conn, // if this fails, so does the first read
		"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: "+protocol+"\r\n\r\n")
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	out := &sender{conn: conn}
	edits := make(chan frame)
	commands := &clientCommands{out: out}
	input, typed := io.Pipe()
	go func() {
		defer cancel()
		receive(ctx, json.NewDecoder(buffered), typed, edits, commands)
	}()
	s := nodeos.Session{
		Command: r.FormValue("command"), Stdin: input, Stdout: stream{out, stdout}, Stderr: stream{out, stderr},
	}
	s.Missing = func(what string) {
		_ = out.send(frame{Type: missing, Name: what}) // a lost connection cancels ctx
	}
	if r.FormValue(kuberow) == "true" {
		s.Kuberow = commands.run
	}
	if s.Width, _ = strconv.Atoi(r.FormValue("width")); s.Width > 0 {
		s.Edit = func(ctx context.Context, name string, data []byte) ([]byte, error) {
			_ = out.send(frame{Type: edit, Name: name, Data: data}) // a lost connection cancels ctx
			select {
			case f := <-edits:
				return f.Data, f.err()
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}
	}
	status, err := shell(ctx, s)
	if errors.Is(err, context.Canceled) { // a client that is still there did not cause this
		err = errors.New("the server is stopping")
	}
	_ = input.Close()
	// The client closes first. Otherwise its late input could reset the connection before it has read this.
	if out.send(frame{Type: exit, Status: status}.with(err)) == nil {
		select {
		case <-ctx.Done():
		case <-time.After(2 * time.Second):
		}
	}
	return nil
}

func receive(
	ctx context.Context, frames *json.Decoder, typed io.WriteCloser, edits chan<- frame, commands *clientCommands,
) {
	for f := (frame{}); frames.Decode(&f) == nil; f = (frame{}) {
		switch f.Type {
		case stdin:
			_, _ = typed.Write(f.Data) // fails once the command has exited
		case endOfInput:
			_ = typed.Close()
		case kuberow:
			commands.finish(f)
		case edit:
			select {
			case edits <- f:
			case <-ctx.Done():
			}
		}
	}
}
