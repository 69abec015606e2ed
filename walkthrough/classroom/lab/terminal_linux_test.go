package lab_test

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/play/typist"
)

// hand types lines in the shell of a desk.
func hand(t *testing.T) lab.Typing {
	var p *typist.Typist
	ended := make(chan int, 1) // the status of what was typed
	heard := func(_ context.Context, _ []string, status int) string {
		ended <- status
		return ""
	}
	return func(ctx context.Context, d *play.Desk, line string) error {
		if p == nil {
			shell, err := d.Shell(ctx, play.Terminal{Shell: "/bin/bash", Prompt: "lab", Heard: heard})
			if err != nil {
				return err
			}
			p = typist.Sit(t, shell)
			p.Until("lab $ ")
		}
		p.Type(line)
		shown := p.Until("lab $ ")
		if status := <-ended; status != 0 {
			return errors.New(shown)
		}
		return d.Settle(ctx)
	}
}

// A student gets what the teacher hands out, begins, hands in too early, mends, goes away, comes back into the folder, and begins anew. Each
// hand-in has what was there then.
func TestAStudentAtATerminal(t *testing.T) {
	folder, home := example(t), t.TempDir()
	own := filepath.Join(home, "Lab 1-ada.lovelace")
	l, err := lab.Open(t.Context(), folder)
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(home)
	packed, err := l.Pack()
	if err != nil {
		t.Fatal(err)
	}
	packed = filepath.Join(home, packed)
	if student, err := lab.Open(t.Context(), packed); err != nil || student.Name != l.Name || len(student.Right)+len(student.Wrong) > 0 || len(student.Names) != len(l.Names) {
		t.Errorf("handed out is %+v, %v", student, err)
	}
	sit := func(dir string) *typist.Typist {
		start := exec.Command("/proc/self/exe", "lab", "start", packed)
		start.Dir, start.Env = dir, append(os.Environ(), "SHELL=/bin/sh", "HOME="+home)
		p := typist.Sit(t, start)
		p.Until("as your teacher knows it")
		p.Type(" ")
		if dir == own {
			p.Until("Resuming the lab")
		} else {
			p.Until("as your teacher knows it")
			p.Type("Ada Lovelace")
		}
		p.Until("Lab 1 $ ")
		return p
	}
	handIn := func(p *typist.Typist, want float64) {
		t.Helper()
		p.Type("kuberow lab submit")
		if got := p.Until("Lab 1 $ "); !strings.Contains(got, "Wrote ada.lovelace.handin") {
			t.Errorf("got\n%s", got)
		}
		class, err := l.Grade(t.Context(), own, 5*time.Minute)
		if err != nil {
			t.Fatal(err)
		}
		if h := class.Handins[0]; h.Score() != want || h.Refused != "" {
			t.Errorf("%s has %v points, want %v: %s", h.Student, h.Score(), want, h.Refused)
		}
	}
	p := sit(home)
	handIn(p, 0)
	p.Type("kubectl scale deployment --all --replicas=2")
	p.Until("Lab 1 $ ")
	handIn(p, 1.5)
	for line, want := range map[string]string{"kuberow lab check": "1.5 of 4", "kuberow compact": "cannot compact"} {
		p.Type(line)
		if got := p.Until("Lab 1 $ "); !strings.Contains(got, want) {
			t.Errorf("%s: got\n%s", line, got)
		}
	}
	p.Type("exit")
	p.End()
	p = sit(own)
	handIn(p, 1.5)
	if _, err := l.Begin(t.Context(), "ada.lovelace", own); err == nil || !strings.Contains(err.Error(), "open in another terminal") {
		t.Errorf("a second terminal gets %v", err)
	}
	p.Type("kuberow lab reset")
	if got := p.Until("Lab 1 $ "); !strings.Contains(got, "The lab was reset") {
		t.Errorf("got\n%s", got)
	}
	handIn(p, 0)
	p.Type("exit")
	p.End()
}
