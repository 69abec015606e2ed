package lab

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"time"
)

// Grading a class: a process for each hand-in (judge.go), as many at a time as there are cores. Whatever one can do to us, the next is graded.

// Class is what came out for all.
type Class struct {
	Lab     string     `json:"lab"`
	Handins []Handin   `json:"handins"`
	Copies  [][]string `json:"copies,omitempty"` // students who handed in the same cluster
}

// suffix is what a hand-in's name ends with; before it stands the student's.
const suffix = ".handin"

// Grade grades a hand-in, or all of a folder, each within a time. progress is told how many are done.
func (l *Lab) Grade(ctx context.Context, path string, each time.Duration, progress func(done, all int)) (*Class, error) {
	files, err := handins(path)
	if err != nil {
		return nil, err
	}
	return l.gradeAll(ctx, files, each, progress)
}

func (l *Lab) gradeAll(ctx context.Context, files []string, each time.Duration, progress func(done, all int)) (*Class, error) {
	if _, err := l.file("grade.sql"); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "kuberow-lab-")
	if err != nil {
		return nil, fmt.Errorf("create a temporary directory: %w", err)
	}
	defer os.RemoveAll(dir)
	empty := filepath.Join(dir, "empty.db")
	if err := makeEmpty(ctx, empty); err != nil {
		return nil, err
	}
	class := &Class{Lab: l.Name, Handins: make([]Handin, len(files))}
	var told sync.Mutex
	done := 0
	abreast(len(files), func(i int) {
		class.Handins[i] = judged(ctx, each, &task{Lab: l.Name, Files: l.files, Handin: files[i], Scratch: filepath.Join(dir, fmt.Sprint(i, ".db")), Empty: empty})
		told.Lock()
		defer told.Unlock()
		done++
		progress(done, len(files))
	})
	class.agree()
	class.Copies = copies(class.Handins)
	for i := range class.Handins {
		class.Handins[i].Marks = nil
	}
	return class, ctx.Err()
}

// abreast does n things, as many at a time as there are cores.
func abreast(n int, do func(i int)) {
	turns := make(chan struct{}, runtime.GOMAXPROCS(0))
	var work sync.WaitGroup
	for i := range n {
		work.Go(func() {
			turns <- struct{}{}
			defer func() { <-turns }()
			do(i)
		})
	}
	work.Wait()
}

func handins(path string) ([]string, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("find submissions: %w", err)
	}
	if !info.IsDir() {
		return []string{path}, nil
	}
	var files []string
	err = filepath.WalkDir(path, func(name string, e fs.DirEntry, err error) error { // a school's server packs a folder for each student
		hidden := name != path && strings.HasPrefix(e.Name(), ".") // a Mac adds ._ada.handin
		handin := !hidden && name != path && strings.EqualFold(filepath.Ext(name), suffix)
		if handin {
			files = append(files, name)
		}
		if err == nil && e.IsDir() && (hidden || handin) {
			return fs.SkipDir
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("find submissions: %w", err)
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("no submissions found in %s; expected files named *%s", path, suffix)
	}
	return files, nil
}

// judged gives the verdict of a process, or says why there is none.
func judged(ctx context.Context, each time.Duration, t *task) Handin {
	h := Handin{Student: studentOf(t.Handin)}
	defer os.Remove(t.Scratch) // a class may fill a disk
	var say, wrong bytes.Buffer
	err := func() error {
		self, err := os.Executable()
		if err != nil {
			return err
		}
		text, err := json.Marshal(t)
		if err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(ctx, each)
		defer cancel()
		process := exec.CommandContext(ctx, self, JudgeCommand...)
		process.Stdin, process.Stdout, process.Stderr = bytes.NewReader(text), &say, &wrong
		return errors.Join(process.Run(), ctx.Err())
	}()
	ended := new(exec.ExitError)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		h.Refused = fmt.Sprintf("grading timed out after %s; increase --timeout", each)
	case errors.As(err, &ended) && ended.ExitCode() == outOfRoom:
		h.Refused = fmt.Sprintf("grading needs more than %d MB of memory", maxMemory>>20)
	case err != nil:
		first, _, _ := strings.Cut(wrong.String(), "\n")
		h.Refused = unanswered + said(cmp.Or(first, err.Error()))
	default:
		if err := json.Unmarshal(say.Bytes(), &h); err != nil {
			h.Refused = unanswered + err.Error()
		}
	}
	return h
}

// JudgeCommand is how this program is told to call Judge.
var JudgeCommand = []string{"lab", "judge"}

// agree keeps the table one. What is asked may depend on a history, and so on whoever made one up: what most were asked counts, or else the longer list.
func (c *Class) agree() {
	asked := func(h *Handin) string {
		var b strings.Builder
		for _, r := range h.Results {
			fmt.Fprintln(&b, r.Points, r.Criterion)
		}
		return b.String()
	}
	times, most := map[string]int{}, ""
	for i := range c.Handins {
		if a := asked(&c.Handins[i]); a != "" {
			if times[a]++; times[a] > times[most] || times[a] == times[most] && len(a) > len(most) {
				most = a
			}
		}
	}
	for i := range c.Handins {
		if h := &c.Handins[i]; h.Refused == "" && asked(h) != most {
			h.Results, h.Points, h.Refused = nil, 0, unanswered+"grade.sql returned different criteria, or a different order, than for the other submissions"
		}
	}
}
