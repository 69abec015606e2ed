// Package workspace is the first process of a student's container, and the hub's connection to it.
//
// The container has no network. The hub sends HTTP requests over its standard input and output (link.go):
//
//	POST /check      fails unless the kernel enforces the given Limits
//	PUT  /home       unpacks a saved home directory
//	POST /start      runs the given Work in a terminal, and again whenever it exits
//	GET  /home       returns the home directory as a compressed tar file
//	GET  /terminal   streams the terminal's output
//	POST /input      types into the terminal
//	POST /size       resizes it
//	     /exercise/  is served by the process that runs the Work (package runner)
//
// The student controls every process in the container, so [Client] limits the size and rate of all responses.
package workspace

import (
	"context"
	"net"
	"net/http"
	"time"
)

// GracePeriod is how long the student's processes have to exit after the container's stop signal.
const GracePeriod = 3 * time.Second

// Paths in the container.
const (
	Program = "/kuberow"
	Home    = "/home/student"
)

// The values of Work.Kind for the two containers of an exam.
const (
	ExamCluster = "exam-cluster"
	ExamShell   = "exam-shell"
)

// Second is the prefix of the routes /terminal, /input and /size of the [SecondTerminal].
const Second = "/exercise/second"

// MaxTransferBytes bounds a file that a student uploads or downloads.
const MaxTransferBytes = 16 << 20

// Work is an assignment for one student.
type Work struct {
	Kind    string // an exercise.Kind
	Name    string // a lesson's number, a lab's name or a drill's seed
	Zip     []byte // the teacher's own lesson or lab
	Student string

	EarlierText string // see exercise.WithEarlierText
}

// Limits bound one container. Disk and the temporary directory are kept in memory, and count toward Memory.
type Limits struct {
	Memory, Disk int64 // bytes
	Processes    int64 // including threads
	CPUs         float64
}

// Temporary returns the size of /tmp.
func (l Limits) Temporary() int64 { return l.Disk / 2 }

// Size is a terminal's size in characters.
type Size struct {
	Cols uint16 `json:"cols"`
	Rows uint16 `json:"rows"`
}

// ExerciseListener is the file descriptor on which the exercise's process accepts the hub's requests.
const ExerciseListener = 3

const exerciseSocket = "@kuberow-exercise"

// ExerciseTransport connects to that listener from inside the container.
func ExerciseTransport() *http.Transport {
	return &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", exerciseSocket)
	}}
}

// replayHeader is the number of bytes at the start of a terminal stream that were printed before it was opened.
const replayHeader = "Replay"
