// Package runner runs an assignment in a student's container. It is the usual lesson, lab or drill, whose text goes
// to the page instead of the terminal.
//
// It serves these requests, which the container's first process passes on from the hub:
//
//	GET  /status?after=VERSION   waits for another workspace.Status
//	POST /action                 performs a play.Request, as if the student had typed its command;
//	                             the response to Submit is the submission's checksum
//	GET  /submission             the latest submission
//	GET  /snapshot               what Submit would submit
//	GET  /snapshot?later         the same after advancing the clock, or nothing if waiting cannot earn points
//	GET  /history                the cluster as it is now, in the format of a submission
//	     /files, /file           the editor's access to the working directory
//	POST /draft                  saves or cancels the file that a command waits for; see editing.go
//	     /page/                  the web UI
//	     /upload, /download      file transfer
//	     /second/                the second terminal
//	     /application(s)         the student's Services and Ingresses
//
// An exam divides these between two containers: see exam_cluster.go and exam_shell.go.
package runner

import (
	"context"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"

	"kuberow/walkthrough/classroom/exercise"
	"kuberow/walkthrough/classroom/hub/workspace"
	"kuberow/walkthrough/classroom/play"
)

// Run returns when the student's shell exits.
func Run(ctx context.Context, w workspace.Work) error {
	file := os.NewFile(workspace.ExerciseListener, "listener")
	listener, err := net.FileListener(file)
	if err != nil {
		return errors.New("only kuberow class serve can run this command")
	}
	_ = file.Close()          // the shell must not inherit it
	log.SetOutput(io.Discard) // standard error is the student's terminal, and net/http logs each lost connection
	switch w.Kind {
	case workspace.ExamCluster:
		return runExamCluster(ctx, w, listener)
	case workspace.ExamShell:
		return runExamShell(ctx, w, listener)
	}
	e, err := open(ctx, w)
	if err != nil {
		return err
	}
	if err := usePageEditor(); err != nil { // an exam keeps the image's editor, as the certification exams have vi
		return err
	}
	h := newHost(w.Student, e, filepath.Join(workspace.Home, ".class"))
	h.assumeEdition(w.EarlierText)
	second := workspace.NewSecondTerminal()
	go func() { _ = http.Serve(listener, second.Handler(h.routes())) }()
	ctx = play.WithHost(ctx, &play.Host{Opened: h.opened, Terminal: h.attach, Shell: second.Use})
	return exercise.WithEarlierText(e, w.EarlierText).Run(ctx, w.Student)
}

// open reads the assignment. For the teacher's own, w.Name is the absolute path of a zip file.
func open(ctx context.Context, w workspace.Work) (exercise.Exercise, error) {
	kind := exercise.Kind(w.Kind)
	if filepath.IsAbs(w.Name) {
		return exercise.Load(ctx, kind, w.Name)
	}
	return exercise.Open(ctx, exercise.Name{Kind: kind, ID: w.Name})
}
