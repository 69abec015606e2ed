//go:build !windows

package process

import (
	"crypto/rand"
	_ "embed"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"syscall"
)

//go:embed watchdog.sh
var watchdogScript string

// hasProcfs selects how the watchdog searches: in /proc, or with ps, pgrep and lsof.
var hasProcfs = runtime.GOOS == "linux"

// A tree is a watchdog and the processes that it would kill.
//
// The usual way to find descendants is a process group. But only one process group can use the terminal, and that is
// kuberow's, so each command also gets an environment variable that marks it and whatever it starts.
type tree struct {
	options  Options
	mark     string         // the name of that variable
	markFile *os.File       // a second mark, where the environment may be hidden; otherwise nil
	watchdog *exec.Cmd      // nil on a system without sh
	pipe     io.WriteCloser // to the watchdog; the kernel closes it when kuberow dies
	latest   *os.Process    // the command that was started last
}

func newTree(options Options) (*tree, error) {
	t := &tree{options: options, mark: "KUBEROW_GROUP_" + rand.Text()}
	shell, found := findShell()
	if !found {
		return t, nil
	}
	// The script is in the environment to keep the output of ps short.
	t.watchdog = exec.Command(shell, "-c", `eval "$SCRIPT"`, "watchdog", t.mark)
	if !hasProcfs {
		t.watchdog.Args = append(t.watchdog.Args, strconv.Itoa(syscall.Getpgrp()))
	}
	t.watchdog.Env = []string{"SCRIPT=" + watchdogScript, "PATH=/usr/bin:/bin:/usr/sbin:" + os.Getenv("PATH")}
	t.watchdog.Dir = "/"
	t.watchdog.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so that it survives a signal to kuberow's group
	var err error
	t.pipe, err = t.watchdog.StdinPipe()
	if err != nil {
		return nil, err
	}
	if err := t.watchdog.Start(); err != nil {
		return nil, err
	}
	if !hasProcfs && !options.Detached {
		if t.markFile, err = openMarkFile(t.mark); err != nil {
			t.release()
			return nil, err
		}
	}
	return t, nil
}

func findShell() (path string, found bool) {
	for _, name := range []string{"/bin/sh", "sh"} {
		if path, err := exec.LookPath(name); err == nil {
			return path, true
		}
	}
	return "", false
}

func (t *tree) start(cmd *exec.Cmd) error {
	cmd.Env = append(cmd.Environ(), t.mark+"=1")
	if t.markFile != nil {
		if len(cmd.ExtraFiles) == 0 {
			cmd.ExtraFiles = filesBeforeMark()
		}
		cmd.ExtraFiles = append(slices.Clip(cmd.ExtraFiles), t.markFile)
	}
	if t.options.Detached {
		if cmd.SysProcAttr == nil {
			cmd.SysProcAttr = &syscall.SysProcAttr{}
		}
		cmd.SysProcAttr.Setpgid = true
		if t.watchdog != nil { // as the leader, it keeps the group's ID from being reused after the command exits
			cmd.SysProcAttr.Pgid = t.watchdog.Process.Pid
		}
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	t.latest = cmd.Process
	t.send(cmd.Process.Pid)
	return nil
}

// interruptAll reports false if it has sent no signal. The watchdog ignores it.
func (t *tree) interruptAll() bool {
	return t.options.InterruptAll && t.options.Detached && t.watchdog != nil &&
		syscall.Kill(-t.watchdog.Process.Pid, syscall.SIGINT) == nil
}

// kill ignores errors, because any of the processes may have exited.
func (t *tree) kill() {
	if t.options.SpareDaemons && t.watchdog != nil { // the watchdog dies too, before it can look for the mark
		_ = syscall.Kill(-t.watchdog.Process.Pid, syscall.SIGKILL)
	}
	t.awaitWatchdog()
	stillRunning := t.latest != nil && t.latest.Signal(syscall.Signal(0)) == nil
	if stillRunning {
		_ = syscall.Kill(-t.latest.Pid, syscall.SIGKILL) // it may lead a process group of its own, as timeout does
		_ = t.latest.Kill()
	}
}

func (t *tree) release() {
	t.send("release")
	t.awaitWatchdog()
}

// send writes a line to the watchdog. That fails only if someone has killed it, which is no reason to stop a command.
func (t *tree) send(line any) {
	if t.watchdog != nil {
		_, _ = fmt.Fprintln(t.pipe, line)
	}
}

// awaitWatchdog closes the pipe, as kuberow's death would, and waits until the watchdog has reacted.
func (t *tree) awaitWatchdog() {
	if t.markFile != nil { // first, or the watchdog would take kuberow for a descendant
		_ = t.markFile.Close()
	}
	if t.watchdog != nil {
		_ = t.pipe.Close()
		_ = t.watchdog.Wait() // it ends by killing itself
	}
}
