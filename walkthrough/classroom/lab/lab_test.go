package lab_test

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kuberow/cli"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/play/typist"
)

// TestMain lets this binary be kubectl at a desk, and kuberow lab.
func TestMain(m *testing.M) {
	if slices.Contains(cli.Names, cli.Called()) || len(os.Args) > 1 && os.Args[1] == "lab" {
		os.Exit(cli.Run(os.Args, cli.StandardStreams()))
	}
	os.Exit(typist.OnEmptyMachine(m))
}

func TestLabsHaveNoNetwork(t *testing.T) { typist.NoNetwork(t) }

// Each answer is typed on a cluster of its own, the first one at a terminal: right ones, which go different ways, get all points, and wrong ones fail what they must.
func TestLabsAreAsTheyMustBe(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	for _, name := range []string{"detective", "repair", "rollout", "split"} { // TestGraders has the later labs
		t.Run(name, func(t *testing.T) {
			l, err := lab.Open(t.Context(), name)
			if err != nil {
				t.Fatal(err)
			}
			var told strings.Builder
			if err := l.TryBy(t.Context(), "", &told, hand(t)); err != nil {
				t.Errorf("%v\n%s", err, &told)
			}
		})
	}
}

// A school's server packs a folder for each student, and some computers add files of their own.
func TestHandinsInFoldersAreGraded(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"Ada Lovelace_17_file/ada.handin", "grace.HANDIN", "__MACOSX/._ada.handin", "notes.txt"} {
		write(t, filepath.Join(dir, name), []byte("all is mended"), nil)
	}
	l, err := lab.Open(t.Context(), "repair")
	if err != nil {
		t.Fatal(err)
	}
	class, err := l.Grade(t.Context(), dir, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	var students []string
	for _, h := range class.Handins {
		students = append(students, h.Student)
	}
	if want := []string{"ada", "grace"}; !slices.Equal(students, want) {
		t.Errorf("hand-ins of %q were found, want those of %q", students, want)
	}
}

// example returns the folder that kuberow lab new creates.
func example(t testing.TB) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "Lab 1")
	if err := lab.New(dir); err != nil {
		t.Fatal(err)
	}
	return dir
}

// A teacher's slips are named once, in words of a lab and not of a program.
func TestSlipsOfAnAuthor(t *testing.T) {
	for _, slip := range []struct{ file, was, is, want string }{
		{"grade.sql", "AS passed", "AS ok", "the checker failed: grade.sql returns unknown column ok; expected criterion, points, passed, seen and hint"},
		{"setup.txt", "kubectl apply", "kubctl apply", "set up lab Lab 1: "},
		{"lab.yaml", "Simulation: full", "Simulation: real", "must be full or ready"},
		{"lab.yaml", "right:", "rihgt:", "read lab.yaml of Lab 1: "},
	} {
		dir := example(t)
		text, err := os.ReadFile(filepath.Join(dir, slip.file))
		if err != nil {
			t.Fatal(err)
		}
		write(t, filepath.Join(dir, slip.file), []byte(strings.Replace(string(text), slip.was, slip.is, 1)), nil)
		l, err := lab.Open(t.Context(), dir)
		if err == nil {
			err = l.Try(t.Context(), "", io.Discard)
		}
		if err == nil || strings.Count(err.Error(), slip.want) != 1 {
			t.Errorf("%s: got %v\nwant once %s", slip.file, err, slip.want)
		}
	}
}

func TestExampleLab(t *testing.T) {
	l, err := lab.Open(t.Context(), example(t))
	if err != nil {
		t.Fatal(err)
	}
	var told strings.Builder
	if err := l.Try(t.Context(), "", &told); err != nil || strings.Count(told.String(), "of 4 points") != 3 {
		t.Errorf("%v\n%s", err, &told)
	}
}
