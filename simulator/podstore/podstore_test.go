package podstore

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kuberow/raftlog"
	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, db *sqlstore.Store) *Store {
	node, err := raftlog.Start(t.Context(), db, raftlog.Options{HouseInterval: -1})
	must(t, err)
	t.Cleanup(func() { must(t, node.Stop()) })
	return &Store{DB: db.Reader(), Propose: func(ctx context.Context, d *sqlstore.PodData) error {
		_, err := node.Propose(ctx, &sqlstore.Command{PodData: d})
		return err
	}}
}

func TestVolumeSurvivesAForkAndCreatesNoRevision(t *testing.T) {
	db := storetest.Open(t)
	s := open(t, db)
	before := db.Revision()
	want := []File{
		{Path: ".", Type: "directory", Mode: 0o2775, GID: 2000},
		{Path: "-binary", Type: "file", Content: []byte{0, 255}},
		{Path: "notes", Type: "file", Mode: 0o600, UID: 1000, Modified: 5, Content: []byte("new")},
	}
	must(t, s.SaveVolume(t.Context(), "v", []File{want[0], {Path: "gone", Type: "file"}, {Path: "notes", Type: "file"}}))
	must(t, s.SaveVolume(t.Context(), "v", want))
	if db.Revision() != before {
		t.Errorf("the revision went from %d to %d", before, db.Revision())
	}

	path := filepath.Join(t.TempDir(), "cluster.db")
	must(t, sqlstore.Fork(t.Context(), db.Path(), path, 0, nil))
	fork := open(t, storetest.OpenWith(t, sqlstore.Options{Path: path}))
	got, err := fork.Volume(t.Context(), "v")
	if err != nil || !slices.EqualFunc(got, want, equal) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
	must(t, fork.SaveVolume(t.Context(), "v", nil))
	if left, err := fork.Volumes(t.Context()); err != nil || len(left) > 0 {
		t.Errorf("after removal: %v, %v", left, err)
	}
}

func TestOversizedVolumeKeepsItsStoredFiles(t *testing.T) {
	s := open(t, storetest.Open(t))
	must(t, s.SaveVolume(t.Context(), "v", []File{{Path: "a", Type: "file", Content: []byte("kept")}}))
	err := s.SaveVolume(t.Context(), "v", []File{{Path: "a", Type: "file", Content: make([]byte, 2*MaxVolumeBytes)}})
	if !errors.Is(err, ErrFull) {
		t.Errorf("got error %v", err)
	}
	if got, err := s.Volume(t.Context(), "v"); err != nil || string(got[0].Content) != "kept" {
		t.Errorf("the stored file changed: %v", err)
	}
}

func TestLogRetention(t *testing.T) {
	s := open(t, storetest.Open(t))
	wantLog := func(uid string, attempt int, want []byte) {
		t.Helper()
		got, found, err := s.Log(t.Context(), uid, "", attempt)
		if err != nil || found != (want != nil) || !bytes.Equal(got, want) {
			t.Errorf("pod %s, attempt %d: got %d bytes, %v; want %d bytes", uid, attempt, len(got), err, len(want))
		}
	}
	line := []byte("one line\n")
	for attempt := range 3 {
		must(t, s.SaveLogs(t.Context(), []Log{{PodUID: "first", Attempt: attempt, Log: line}}))
	}
	wantLog("first", 0, nil)
	wantLog("first", 1, line)

	var logs []Log
	long := bytes.Repeat(line, MaxLogBytes)
	for i := range 130 {
		logs = append(logs, Log{PodUID: fmt.Sprint(i), Log: long})
	}
	must(t, s.SaveLogs(t.Context(), logs))
	wantLog("first", 2, nil)
	wantLog("129", 0, bytes.Repeat(line, MaxLogBytes/len(line)))
	must(t, s.DeleteLogs(t.Context(), []string{"129"}))
	wantLog("129", 0, nil)
}

func TestOversizedLineKeepsItsTimestampAndEnd(t *testing.T) {
	for _, end := range []string{"end", "end\n"} {
		got := string(lastLines([]byte("t1 first\nt2 " + strings.Repeat("x", MaxLogBytes) + end)))
		if len(got) != MaxLogBytes || !strings.HasPrefix(got, "t2 x") || !strings.HasSuffix(got, end) {
			t.Errorf("got %d bytes: %.20q", len(got), got)
		}
	}
}

func TestVolumeThatWasStoredOverTheLimitCanStillChange(t *testing.T) {
	s := open(t, storetest.Open(t))
	files := []File{{Path: "a", Type: "file", Content: make([]byte, MaxVolumeBytes+reserve)}, {Path: "b", Type: "file"}}
	must(t, s.Propose(t.Context(), &sqlstore.PodData{Volume: "v", Files: files}))
	files[1].Mode = 0o600
	must(t, s.SaveVolume(t.Context(), "v", files))
	if err := s.SaveVolume(t.Context(), "v", append(files, File{Path: "c", Type: "file"})); !errors.Is(err, ErrFull) {
		t.Errorf("growing it: got error %v", err)
	}
}
