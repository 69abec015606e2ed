package play

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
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

	"kuberow/internal/screen"
	"kuberow/walkthrough/internal/pager"
)

// When one of the desk's programs has ended, it tells whoever keeps the desk what it was asked to do, and prints what it hears back. So an
// exercise can speak without a hook in anybody's prompt, and never while one types. The way is a request to a port on
// loopback; the environment has its address, which nobody can guess.

// Heard gives what to say after a command line. Its words begin with the name of the program.
type Heard func(ctx context.Context, words []string, status int) string

const earVariable = "KUBEROW_HEARD"

// maxCommandBytes is above the usual operating system limits for a command line.
const maxCommandBytes = 4 << 20

type said struct {
	Words  []string `json:"words"`
	Status int      `json:"status"`
}

// listen gives the address for the programs of one terminal, until ctx ends.
func listen(ctx context.Context, heard Heard) (url string, err error) {
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", fmt.Errorf("listen for the shell's commands: %w", err)
	}
	mux := http.NewServeMux()
	secret := rand.Text()
	mux.HandleFunc("POST /"+secret, func(w http.ResponseWriter, req *http.Request) {
		var s said
		body, err := io.ReadAll(http.MaxBytesReader(w, req.Body, maxCommandBytes))
		if err != nil || json.Unmarshal(body, &s) != nil || len(s.Words) == 0 {
			http.Error(w, "kuberow: invalid or oversized command report", http.StatusBadRequest)
			return
		}
		_, _ = io.WriteString(w, heard(req.Context(), s.Words, s.Status))
	})
	server := &http.Server{Handler: mux, ReadHeaderTimeout: 10 * time.Second}
	context.AfterFunc(ctx, func() { server.Close() })
	go func() { _ = server.Serve(l) }() // whose end is that of ctx
	return "http://" + l.Addr().String() + "/" + secret, nil
}

// ear is where this program tells its end. Those that it starts are a part of it, and tell nobody.
var ear = func() string {
	url := os.Getenv(earVariable)
	_ = os.Unsetenv(earVariable)
	return url
}()

// Inside says whether this program was typed at a desk.
func Inside() bool { return ear != "" }

// Exit ends the process as os.Exit does; at a desk it first says what there is to say.
func Exit(status int) {
	if Inside() && !isCompletion(os.Args[1:]) {
		words := append([]string{strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe")}, os.Args[1:]...)
		pager.Print(context.Background(), os.Stderr, tell(ear, said{words, status}), interactive())
	}
	os.Exit(status)
}

// Print writes text to standard output. In a terminal, it pauses after each screenful.
func Print(ctx context.Context, text string) { pager.Print(ctx, os.Stdout, text, interactive()) }

// interactive is false in a pipeline or a background job, where a pause would block or steal input.
func interactive() bool {
	return screen.Of(os.Stdout).Terminal && screen.Of(os.Stderr).Terminal && inForeground()
}

// tell gives the answer. When nobody listens any more, the program ends as it would anywhere else.
func tell(url string, s said) string {
	text, err := json.Marshal(s)
	if err != nil {
		return ""
	}
	if runtime.GOOS == "windows" { // the session may delete the directory, which fails while a process is in it
		_ = os.Chdir(os.TempDir())
	}
	// Ctrl-C closes the connection, which cancels a check that is still running.
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(text))
	if err != nil {
		return ""
	}
	answer, err := (&http.Client{Transport: &http.Transport{}}).Do(req) // a transport that knows of no proxy
	if err != nil {
		return ""
	}
	defer answer.Body.Close()
	told, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK {
		return ""
	}
	return string(told)
}
