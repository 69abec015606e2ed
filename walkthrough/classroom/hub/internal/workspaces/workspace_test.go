package workspaces

import (
	"errors"
	"fmt"
	"io"
	"log"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/internal/lms"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

const lessonID = 2

// newWorkspace has no engine. Its student's current assignment is a lesson.
func newWorkspace(t *testing.T) *Workspace {
	now := func() int64 { return time.Now().Unix() }
	logger := log.New(io.Discard, "", 0)
	db, err := classdb.Open(filepath.Join(t.TempDir(), "class.db"), now)
	check(t, err)
	t.Cleanup(func() { check(t, db.Close()) })
	course, err := coursework.Open(t.Context(), coursework.Config{DB: db, Log: logger, Now: now})
	check(t, err)
	course.Counts = "best"
	lesson, err := coursework.Parse(t.Context(), "2")
	check(t, err)
	_, err = course.Assign(t.Context(), lesson, classdb.SettingsForm{}, true)
	check(t, err)
	ada := lms.Person{Name: "Ada"}
	rows, err := db.People.PutMembers([]classdb.Member{{Person: ada}}, lessonID)
	check(t, err)
	s, err := course.Add(rows[0].ID, ada)
	check(t, err)
	return NewHost(t.Context(), Config{DB: db, Course: course, Log: logger, Now: now}).Open(s, rows[0])
}

func TestAbandoningIsRecorded(t *testing.T) {
	w := newWorkspace(t)
	check(t, w.abandon(Interrupted, errors.New("it crashed")))
	recovery, err := w.db.Work.Recovery(w.student.Pair(lessonID))
	if recovery == nil || recovery.Times != 1 || recovery.Backup {
		t.Errorf("got %+v, %v; want one lost container", recovery, err)
	}
}

func TestPracticeSubmitsNothing(t *testing.T) {
	w := newWorkspace(t)
	check(t, w.course.SetOpen(lessonID, false))
	practice, err := w.student.Practice(lessonID)
	check(t, err)
	w.state.Status.Submission = "a checksum"
	for id, want := range map[int64]bool{lessonID: true, practice.ID: false} {
		if got, err := w.hasUnconfirmed(&Run{Assignment: id}); got != want {
			t.Errorf("assignment %d: got %t, %v; want %t", id, got, err, want)
		}
	}
}

func TestRemovedStudentGetsNoContainer(t *testing.T) {
	w := newWorkspace(t)
	check(t, w.Remove())
	if _, err := w.Ensure(); !strings.Contains(fmt.Sprint(err), "no longer in this class") {
		t.Errorf("got %v", err)
	}
	w.Tend(t.Context()) // it returns at once
}

func TestEveryPartUpdatesThePage(t *testing.T) {
	w := newWorkspace(t)
	for name, change := range map[string]func() error{
		"the workspace":  func() error { return w.SwitchTo(coursework.PlaygroundID) },
		"the record":     func() error { return w.student.MarkStarted(lessonID) },
		"the assignment": func() error { return w.course.Configure(lessonID, classdb.SettingsForm{}) },
	} {
		changed := w.student.Changed()
		check(t, change())
		select {
		case <-changed:
		default:
			t.Errorf("a change to %s was not announced", name)
		}
	}
}

func TestRefusalSaysWhyAnAssignmentIsNotOpen(t *testing.T) {
	w := newWorkspace(t)
	check(t, w.course.Configure(lessonID, classdb.SettingsForm{Opens: new("2099-01-01T09:00"), TimeZone: new("UTC")}))
	if err := w.Restart(true, 0); !strings.Contains(fmt.Sprint(err), "was postponed") {
		t.Errorf("before it opens: got %v", err)
	}
	check(t, w.course.SetOpen(lessonID, false))
	if err := w.Restart(true, 0); !strings.Contains(fmt.Sprint(err), "has closed") {
		t.Errorf("after it closes: got %v", err)
	}
}
