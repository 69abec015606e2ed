package workspace

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
	"golang.org/x/term"
)

// terminal is the container's pseudo-terminal, and the process that runs in it.
type terminal struct {
	*pty
	listener *os.File // of the exercise; requests wait in its queue while that starts

	started atomic.Bool
	exiting atomic.Bool   // the container has received its stop signal
	leader  atomic.Int64  // the process ID of the exercise, or 0
	stopped chan struct{} // receives when that process has been stopped
	pausing sync.Mutex
}

func openTerminal() (*terminal, error) {
	p, err := openPTY()
	if err != nil {
		return nil, err
	}
	t := &terminal{pty: p, stopped: make(chan struct{}, 1)}
	listener, err := net.ListenUnix("unix", &net.UnixAddr{Name: exerciseSocket})
	if err != nil {
		return nil, err
	}
	if t.listener, err = listener.File(); err != nil {
		return nil, err
	}
	return t, nil
}

func (t *terminal) start(w Work) error {
	if t.started.Swap(true) {
		return errors.New("the assignment has already started")
	}
	go func() {
		for {
			began := time.Now()
			if err := t.runExercise(w); err != nil && w.Kind != ExamCluster { // nobody sees that terminal
				t.printf("\r\nThe assignment stopped: %v.\r\n"+
					"If the disk is full, delete files here. Then type exit to continue.\r\n", err)
				if err := t.run("/bin/sh"); err != nil {
					t.printf("%v\r\n", err)
				}
			}
			time.Sleep(time.Second - time.Since(began)) // a startup file may exit at once
			t.printf("\x1bc")                           // reset the screen
		}
	}()
	time.AfterFunc(5*time.Second, debug.FreeOSMemory)
	return nil
}

func (t *terminal) runExercise(w Work) error {
	if w.Zip != nil {
		w.Name = filepath.Join("/tmp", w.Name+".zip")
		if err := os.WriteFile(w.Name, w.Zip, 0o600); err != nil {
			return err
		}
	}
	return t.run(Program, "class", "exercise", "--earlier-text="+w.EarlierText, "--", w.Kind, w.Name, w.Student)
}

// run runs a program as the terminal's session leader, and then kills all other processes of the container.
func (t *terminal) run(args ...string) error {
	tty := t.slave.Fd()
	settings, err := term.GetState(int(tty))
	if err != nil {
		return err
	}
	defer func() { _ = term.Restore(int(tty), settings) }()
	pid, err := syscall.ForkExec(args[0], args, &syscall.ProcAttr{
		Dir: Home, Env: os.Environ(), Files: []uintptr{tty, tty, tty, ExerciseListener: t.listener.Fd()},
		Sys: &syscall.SysProcAttr{Setsid: true, Setctty: true},
	})
	if err != nil {
		return fmt.Errorf("start %s: %w", args[0], err)
	}
	t.leader.Store(int64(pid))
	status := t.reap(pid)
	if t.exiting.Load() {
		t.reap(0)
		os.Exit(0)
	}
	t.leader.Store(0)
	_ = unix.Kill(-1, unix.SIGKILL)
	t.reap(0)
	switch {
	case status.Signaled():
		return fmt.Errorf("%v, perhaps for lack of memory", status.Signal())
	case status.ExitStatus() != 0 && args[0] == Program:
		return fmt.Errorf("exit status %d", status.ExitStatus())
	}
	return nil
}

// terminate passes the stop signal to all processes, and exits after the grace period. run exits sooner if they obey.
func (t *terminal) terminate() {
	t.pausing.Lock() // never released, so that no save sees an exercise that is cleaning up
	t.exiting.Store(true)
	if t.leader.Load() != 0 {
		_ = unix.Kill(-1, unix.SIGTERM)
		time.Sleep(GracePeriod)
	}
	os.Exit(0)
}

// reap collects exited processes, as process 1 must, until pid has exited or none is left.
func (t *terminal) reap(pid int) unix.WaitStatus {
	for {
		var status unix.WaitStatus
		switch child, err := unix.Wait4(-1, &status, unix.WUNTRACED, nil); {
		case errors.Is(err, unix.EINTR), err == nil && child != pid:
		case err != nil, !status.Stopped():
			return status
		default:
			select {
			case t.stopped <- struct{}{}:
			default:
			}
		}
	}
}

// paused stops the exercise while f runs. Its databases are then as after a crash, from which they recover.
func (t *terminal) paused(f func() error) error {
	t.pausing.Lock()
	defer t.pausing.Unlock()
	if pid := int(t.leader.Load()); pid != 0 && unix.Kill(pid, unix.SIGSTOP) == nil {
		defer func() { _ = unix.Kill(pid, unix.SIGCONT) }()
		select {
		case <-t.stopped:
		case <-time.After(5 * time.Second):
			return errors.New("the assignment could not be paused")
		}
	}
	return f()
}
