package play

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/internal/pager"
)

// urlVariable holds the secret loopback URL to which the programs in a shell post their requests.
const urlVariable = "KUBEROW_HEARD"

// maxCommandBytes is above the usual operating system limits for a command line.
const maxCommandBytes = 4 << 20

// listen serves the requests from one terminal until ctx is canceled.
func (t Terminal) listen(ctx context.Context) (url string, err error) {
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", fmt.Errorf("listen for the shell's commands: %w", err)
	}
	if t.held == nil {
		t.held = new(heldText)
	}
	mux := http.NewServeMux()
	secret := rand.Text()
	mux.HandleFunc("POST /"+secret, t.serve)
	base := func(net.Listener) context.Context { return ctx }
	server := &http.Server{Handler: mux, ReadHeaderTimeout: 10 * time.Second, BaseContext: base}
	// A request that closes the shell still gets its reply.
	context.AfterFunc(ctx, func() { _ = server.Shutdown(context.Background()) })
	go func() { _ = server.Serve(l) }()
	return "http://" + l.Addr().String() + "/" + secret, nil
}

func (t Terminal) serve(w http.ResponseWriter, req *http.Request) {
	r := Request{Screen: screen.Of(os.Stdout)} // each time, because the window can be resized
	body, err := io.ReadAll(http.MaxBytesReader(w, req.Body, maxCommandBytes))
	if err == nil {
		err = json.Unmarshal(body, &r)
	}
	if t.afterSQLite != nil && len(r.Words) > 0 && r.Words[0] == "sqlite3" {
		t.afterSQLite(req.Context())
	}
	switch {
	case err != nil || r.Action == Ran && len(r.Words) == 0:
		http.Error(w, "invalid or oversized request", http.StatusBadRequest)
	case t.Actions[r.Action] != nil && (r.Action == Ran || r.Exercise == t.Exercise):
		_ = json.NewEncoder(w).Encode(t.held.reply(r, func() Reply { return t.Actions[r.Action](req.Context(), r) }))
	case r.Action == Ran && t.Heard != nil:
		_ = json.NewEncoder(w).Encode(Reply{Text: t.Heard(req.Context(), r.Words, r.Status)})
	default:
		http.NotFound(w, req)
	}
}

// A process sends one request. Its child processes are part of the same command, and send none.
var sessionURL, answered = os.Getenv(urlVariable), false

func init() { _ = os.Unsetenv(urlVariable) }

// Inside reports whether this process was started from an exercise's shell.
func Inside() bool { return sessionURL != "" }

// Send returns the session's reply, or [errors.ErrUnsupported] if there is no session with that action.
func Send(r Request) (reply Reply, err error) {
	if !Inside() {
		return reply, errors.ErrUnsupported
	}
	if runtime.GOOS == "windows" { // the session may delete the directory, which fails while a process is in it
		_ = os.Chdir(os.TempDir())
	}
	// Ctrl-C closes the connection, which cancels a check that is still running.
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	r.Captured = !screen.Of(os.Stderr).Terminal
	body, _ := json.Marshal(r) // every field can be encoded
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, sessionURL, bytes.NewReader(body))
	if err != nil {
		return reply, err
	}
	response, err := new(http.Transport).RoundTrip(req) // without a proxy
	answered = err != nil || response.StatusCode != http.StatusNotFound
	if err != nil {
		return reply, fmt.Errorf("reach the %s: %w", r.Exercise, err)
	}
	defer func() { _ = response.Body.Close() }()
	if !answered {
		return reply, errors.ErrUnsupported
	}
	err = json.NewDecoder(response.Body).Decode(&reply)
	return reply, err
}

// Report sends [Ran] for a command line that has sent no other request, and prints the reply. A session can thus
// react to commands without a hook in the shell's prompt.
func Report(args []string, status int, out io.Writer) {
	r := Request{Action: Ran, Words: append([]string{ProgramName(args[0])}, args[1:]...), Status: status}
	if len(args) > 1 && r.Words[0] == "kuberow" {
		r.Exercise = Exercise(args[1])
		if args[1] == "kubectl" {
			r.Words = args[1:]
		}
	}
	if !answered && !isCompletion(r.Words[1:]) {
		reply, _ := Send(r) // without a session, the command exits as it would anywhere else
		Fprint(context.Background(), out, reply.Text)
	}
}

// ProgramName returns the name by which a program was called.
func ProgramName(path string) string { return strings.TrimSuffix(filepath.Base(path), ".exe") }

// Print calls [Fprint] with standard output.
func Print(ctx context.Context, text string) { Fprint(ctx, os.Stdout, text) }

// Fprint pauses after each screenful, except in a pipeline or a background job, where that would block or steal input.
func Fprint(ctx context.Context, out io.Writer, text string) {
	if Hosted(ctx) {
		return
	}
	pager.Print(ctx, out, text, screen.Of(os.Stdout).Terminal && screen.Of(os.Stderr).Terminal && inForeground())
}
