package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"kuberow/walkthrough/manual/book"
)

// A recording is the result of following one chapter.
type recording struct {
	databases []string          // the file of each query
	timeline  string            // the file of the saved page, if the chapter shows one
	files     map[string][]byte // those files, and a compressed copy of each database
	actual    string            // the chapter, with the output of this run
	stale     error             // where that differs from the printed output
}

type recorder struct {
	recording
	*workspace
	name   string
	copies int
	saved  map[string]string // the copy of each database since the last command
}

func record(ctx context.Context, kuberow, name, chapter string) (*recording, error) {
	steps, err := book.Steps(chapter)
	if err != nil {
		return nil, err
	}
	steps = slices.DeleteFunc(steps, func(s book.Step) bool { return s.Upstream })
	if len(steps) == 0 {
		return &recording{actual: chapter}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	w, err := newWorkspace(kuberow)
	if err != nil {
		return nil, err
	}
	defer w.close()
	if err := w.serve(ctx); err != nil {
		return nil, err
	}
	r := recorder{workspace: w, name: name, saved: map[string]string{}}
	r.files = map[string][]byte{}
	copied := 0
	for _, step := range steps {
		output, err := r.follow(ctx, step)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", step.Text, err)
		}
		if output != step.Output {
			r.stale = errors.Join(r.stale, fmt.Errorf("%s\nshows:\n%sbut printed:\n%s", step.Text, step.Output, output))
		}
		r.actual += chapter[copied:step.Offset] + output
		copied = step.Offset + len(step.Output)
	}
	r.actual += chapter[copied:]
	return &r.recording, nil
}

func (r *recorder) follow(ctx context.Context, step book.Step) (string, error) {
	switch {
	case step.Kind == book.Command:
		clear(r.saved)
		return r.run(ctx, step.Text)
	case step.Kind == book.Query:
		return r.query(ctx, step)
	case step.Kind == book.Action && step.Text == "start three members":
		return "", r.startMembers(ctx)
	case step.Kind == book.Timeline && r.timeline == "":
		page, err := r.savePage(ctx)
		r.timeline = r.name + "-ripple.html"
		r.files[r.timeline] = page
		return "", err
	}
	return "", errors.New("unknown step")
}

// query runs a query on the copy that readers get.
func (r *recorder) query(ctx context.Context, step book.Step) (string, error) {
	source := filepath.Join(r.dir, step.Database())
	if r.hasMembers {
		printed := func(output string) bool { return output == step.Output }
		if err := awaitResult(ctx, source, step.Text, printed); err != nil {
			return "", err
		}
	}
	if r.saved[source] == "" {
		if err := r.save(ctx, source); err != nil {
			return "", err
		}
	}
	r.databases = append(r.databases, r.saved[source])
	return queryFile(ctx, filepath.Join(r.dir, r.saved[source]), step.Text)
}

// awaitResult waits for a member to catch up. Only a single member can be deterministic.
func awaitResult(ctx context.Context, file, query string, expected func(string) bool) error {
	for {
		output, err := queryFile(ctx, file, query)
		if err != nil || expected(output) {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w; the last result was:\n%s", ctx.Err(), output)
		case <-time.After(pollInterval):
		}
	}
}

func (r *recorder) save(ctx context.Context, source string) error {
	r.copies++
	name := fmt.Sprintf("%s-%d.db", r.name, r.copies)
	if err := copyDatabase(ctx, source, filepath.Join(r.dir, name)); err != nil {
		return err
	}
	content, err := os.ReadFile(filepath.Join(r.dir, name))
	if err != nil {
		return err
	}
	if holdsCredential(content) {
		return errCredential
	}
	r.saved[source] = name
	r.files[name] = content
	r.files[name+".gz"], err = compress(content) // few file servers compress an unknown type
	return err
}
