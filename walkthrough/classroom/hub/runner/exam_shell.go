package runner

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/libp2p/go-yamux/v5"

	"kuberow/walkthrough/classroom/hub/workspace"
	"kuberow/walkthrough/classroom/play"
)

// tunnelTimeout is how long a connection waits for the hub.
const tunnelTimeout = 30 * time.Second

// runExamShell runs the student's shell in an exam. w.Name is the path of the handout.
func runExamShell(ctx context.Context, w workspace.Work, listener net.Listener) error {
	ctx, done := play.Attended(ctx)
	defer done()
	if err := unpackHandout(w.Name, examDir); err != nil {
		return fmt.Errorf("write the exam's files: %w", err)
	}
	d, err := play.Remote(examDir)
	if err != nil {
		return err
	}
	clients, err := new(net.ListenConfig).Listen(ctx, "tcp", examAddress)
	if err != nil {
		return err
	}
	toCluster := make(tunnel)
	go forward(clients, toCluster.dial)

	mux := http.NewServeMux()
	mux.HandleFunc("GET /exam/ready", func(http.ResponseWriter, *http.Request) {})
	mux.Handle("GET /exam/tunnel", fallible(toCluster.serve))
	addFileRoutes(mux, func(*http.Request) string { return examDir })
	second := workspace.NewSecondTerminal()
	go func() { _ = http.Serve(listener, second.Handler(mux)) }()

	actions := func(context.Context, *play.Desk, play.Terminal) play.Actions {
		return play.Actions{play.Ran: explainExam}
	}
	ctx = play.WithHost(ctx, &play.Host{Terminal: actions, Shell: second.Use})
	return d.Terminal(ctx, play.Terminal{Prompt: "exam"})
}

// explainExam follows the error of a command that needs the cluster's database.
func explainExam(_ context.Context, r play.Request) play.Reply {
	if r.Status == 0 || r.Words[0] == "kubectl" {
		return play.Reply{}
	}
	return play.Reply{Text: "In an exam, only kubectl reaches the cluster. To check or submit, use the page's buttons.\n"}
}

// tunnel offers the session that leads to the cluster, while the hub keeps one open.
type tunnel chan *yamux.Session

func (t tunnel) serve(w http.ResponseWriter, _ *http.Request) error {
	session, err := workspace.AcceptTunnel(w, workspace.ExamShell)
	if err != nil {
		return err
	}
	for {
		select {
		case t <- session:
		case <-session.CloseChan():
			return nil
		}
	}
}

func (t tunnel) dial() (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), tunnelTimeout)
	defer cancel()
	select {
	case session := <-t:
		return session.Open(ctx)
	case <-ctx.Done():
		return nil, errors.New("the hub is not connected")
	}
}

// forward passes on each connection until the listener is closed.
func forward(listener net.Listener, dial func() (net.Conn, error)) {
	for {
		client, err := listener.Accept()
		if err != nil {
			return
		}
		go func() {
			server, err := dial()
			if err != nil {
				_ = client.Close()
				return
			}
			workspace.Splice(client, server)
		}()
	}
}
