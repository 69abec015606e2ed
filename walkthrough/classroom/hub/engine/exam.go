package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"kuberow/walkthrough/classroom/hub/workspace"
)

// An exam has two containers, which the hub sees as one. The cluster's container has the name that the hub records,
// and runs none of the student's code. The shell's container starts when a request needs it, and is replaced if it is
// lost. Its files are saved inside the cluster's home directory, so nothing that the student does to it can prevent a
// save of the cluster, or take the cluster back to an earlier one.

const (
	examRole    = "-exam"
	shellSuffix = "-shell"
)

var examName = regexp.MustCompile(`-(\d+)` + examRole + `-\w+$`)

// A path that is in neither list is rejected. Sent to the shell it could forge a result, and sent to the cluster it
// could reveal a file.
var (
	clusterPaths = []string{
		"/home", "/exercise/status", "/exercise/action", "/exercise/submission", "/exercise/snapshot", "/exercise/history",
	}
	shellPaths = []string{
		"/terminal", "/input", "/size", "/exercise/second/terminal", "/exercise/second/input", "/exercise/second/size",
		"/exercise/files", "/exercise/file", "/exercise/upload", "/exercise/download",
	}
)

// exam sends each of the hub's requests to one of the two containers.
type exam struct {
	pool    *Pool
	engine  *engine
	student int64
	cluster *Container
	ctx     context.Context // canceled when the connection to the cluster is lost
	starts  *rate.Limiter   // of shells

	connecting sync.Mutex                // held while the shell is started, attached to or saved
	shell      atomic.Pointer[Container] // nil unless the hub has attached to it
}

// StartExam is like Start for an exam.
func (p *Pool) StartExam(ctx context.Context, student int64) (*Container, error) {
	cluster, err := p.start(ctx, fmt.Sprint(student, examRole), student)
	if err != nil {
		return nil, err
	}
	return p.asExam(cluster, student), nil
}

// TryExam runs the setup of an exam once, so that the teacher learns of a mistake before the students do.
func (p *Pool) TryExam(ctx context.Context, w workspace.Work) error {
	c, err := p.StartExam(ctx, 0)
	if err != nil {
		return err
	}
	err = c.Post(ctx, "/start", w)
	c.Close()
	return errors.Join(err, p.Remove(ctx, c.Name))
}

// examinee returns the student whose exam cluster has this name.
func examinee(name string) (student int64, isExam bool) {
	match := examName.FindStringSubmatch(name)
	if match == nil {
		return 0, false
	}
	student, err := strconv.ParseInt(match[1], 10, 64)
	return student, err == nil
}

func (p *Pool) asExam(cluster *Container, student int64) *Container {
	ctx, cancel := context.WithCancel(context.Background())
	x := &exam{
		pool: p, engine: p.engineOf(cluster.Name), student: student, cluster: cluster, ctx: ctx,
		starts: rate.NewLimiter(rate.Every(5*time.Second), 3),
	}
	go func() {
		<-cluster.Closed()
		cancel()
	}()
	return &Container{cluster.Through(x), cluster.Name}
}

// RoundTrip implements [http.RoundTripper].
func (x *exam) RoundTrip(r *http.Request) (*http.Response, error) {
	switch path := r.URL.Path; {
	case path == "/start":
		return x.startCluster(r)
	case path == "/home" && r.Method == http.MethodGet:
		x.saveShell(r.Context())
		return x.cluster.RoundTrip(r)
	case slices.Contains(clusterPaths, path):
		return x.cluster.RoundTrip(r)
	case slices.Contains(shellPaths, path):
		shell, err := x.ensureShell()
		if err != nil {
			return nil, err
		}
		return shell.RoundTrip(r)
	}
	return nil, errors.New("this is not available in an exam")
}

// startCluster responds once the setup has finished or failed, because nobody sees this container's terminal.
func (x *exam) startCluster(r *http.Request) (*http.Response, error) {
	var w workspace.Work
	if err := json.NewDecoder(r.Body).Decode(&w); err != nil {
		return nil, err
	}
	w.Kind = workspace.ExamCluster
	if err := x.cluster.Post(r.Context(), "/start", w); err != nil {
		return nil, err
	}
	return x.cluster.Do(r.Context(), http.MethodGet, "/exercise/exam/ready", nil)
}
