package runner

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/exercise"
	"kuberow/walkthrough/classroom/hub/workspace"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/play"
)

// examCluster is a lab without a shell. In addition to a lab's requests, it serves these:
//
//	GET  /exam/ready     fails if the setup did
//	GET  /exam/handout   all that the shell's container gets, as a zip file
//	GET  /exam/tunnel    carries the shell's connections to the API server
//	     /exam/home      the shell's saved home directory, which is never unpacked here
//	POST /exam/warning   shows a text below the task
type examCluster struct {
	*host
	apiServer string // its address
	handout   []byte
}

const shellHomeFile = "shell-home.tar.gz"

// runExamCluster returns only if the cluster fails.
func runExamCluster(ctx context.Context, w workspace.Work, listener net.Listener) error {
	x, d, err := openExamCluster(ctx, w)
	if err != nil {
		return http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, err.Error(), http.StatusConflict)
		}))
	}
	go func() { _ = http.Serve(listener, x.routes()) }()
	<-d.Cluster().Failed()
	return errors.Join(errors.New("the cluster has failed"), d.Close())
}

func openExamCluster(ctx context.Context, w workspace.Work) (*examCluster, *play.Desk, error) {
	e, err := exercise.Load(ctx, "lab", w.Name)
	if err != nil {
		return nil, nil, err
	}
	l, err := lab.Open(ctx, w.Name)
	if err != nil {
		return nil, nil, err
	}
	hosted := play.WithHost(ctx, &play.Host{Opened: func(*play.Desk) {}}) // for the wording of the server's hints
	d, err := l.Begin(hosted, w.Student, examDir)
	if err != nil {
		return nil, nil, err
	}
	x := &examCluster{host: newHost(w.Student, e, filepath.Join(workspace.Home, ".class"))}
	if err := x.begin(ctx, l, d); err != nil {
		return nil, nil, errors.Join(err, d.Close())
	}
	return x, d, nil
}

func (x *examCluster) begin(ctx context.Context, l *lab.Lab, d *play.Desk) error {
	// Only the setup is checked. A student who has deleted their own binding still has work to collect.
	if saved, _, _ := x.current(); saved.Attempt == "" {
		if err := checkExamRights(ctx, d.Database()); err != nil {
			return err
		}
	}
	kubeconfig, apiServer, err := examKubeconfig(d.Cluster().DataDir())
	if err != nil {
		return err
	}
	handout, task, err := packHandout(ctx, l, d, kubeconfig)
	if err != nil {
		return err
	}
	x.apiServer = apiServer
	x.handout = handout
	actions := play.Actions{
		play.Submit: x.submitLab,
		play.Task: func(_ context.Context, r play.Request) play.Reply {
			return play.Reply{Text: r.Screen.Markdown(task)}
		},
	}
	if l.OffersCheck() {
		actions[play.Check] = x.checkLab
	}
	x.use(ctx, d, actions)
	x.greet(ctx, d, actions)
	return nil
}

func (x *examCluster) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", x.host.routes())
	mux.HandleFunc("GET /exam/ready", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("GET /exam/handout", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(x.handout) })
	mux.Handle("GET /exam/tunnel", fallible(x.serveTunnel))
	mux.Handle("GET /exam/home", fallible(x.readShellHome))
	mux.Handle("PUT /exam/home", fallible(x.writeShellHome))
	mux.Handle("POST /exam/warning", fallible(x.showWarning))
	return mux
}

func (x *examCluster) serveTunnel(w http.ResponseWriter, r *http.Request) error {
	session, err := workspace.AcceptTunnel(w, workspace.ExamCluster)
	if err != nil {
		return err
	}
	defer session.Close()
	forward(session, func() (net.Conn, error) { return new(net.Dialer).DialContext(r.Context(), "tcp", x.apiServer) })
	return nil
}

// readShellHome sends nothing before the first save.
func (x *examCluster) readShellHome(w http.ResponseWriter, _ *http.Request) error {
	home, err := os.ReadFile(filepath.Join(x.dir, shellHomeFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	_, err = w.Write(home)
	return err
}

func (x *examCluster) writeShellHome(_ http.ResponseWriter, r *http.Request) error {
	home, err := io.ReadAll(r.Body)
	if err != nil {
		return err
	}
	return replaceFile(filepath.Join(x.dir, shellHomeFile), home)
}

func (x *examCluster) showWarning(_ http.ResponseWriter, r *http.Request) error {
	var text string
	if err := json.NewDecoder(r.Body).Decode(&text); err != nil {
		return err
	}
	x.update(func(s *state) { s.show(play.Reply{Text: browser.Paint(screen.Missing, screen.Plain(text))}) })
	return nil
}
