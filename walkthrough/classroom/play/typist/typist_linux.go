// Package typist lets a test sit at a terminal, as a person does: it types a line when the screen asks for one, and reads what comes.
//
// Purpose: what shells do with a terminal shows only in one. There is no hard part, and nothing can be lost.
package typist

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"kuberow/walkthrough/classroom/internal/pager"
)

// Typist is somebody at a terminal of 80 columns.
type Typist struct {
	t        testing.TB
	terminal *os.File
	came     chan string // what the screen got; closed when the program has ended
	unread   string
	Screen   strings.Builder // all of it, without colours
}

// Sit starts a program in a new terminal. The test fails when it has not ended by the test's end.
func Sit(t testing.TB, program *exec.Cmd) *Typist {
	t.Helper()
	terminal, inner, err := open()
	if err != nil {
		t.Fatal(err)
	}
	program.Stdin, program.Stdout, program.Stderr = inner, inner, inner
	program.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	if err := program.Start(); err != nil {
		t.Fatal(err)
	}
	inner.Close()
	p := &Typist{t: t, terminal: terminal, came: make(chan string)}
	go func() {
		defer close(p.came)
		for buffer := make([]byte, 4096); ; {
			n, err := terminal.Read(buffer)
			if err != nil {
				return
			}
			p.came <- string(buffer[:n])
		}
	}()
	t.Cleanup(func() {
		terminal.Close() // which hangs up
		for range p.came {
		}
		_ = program.Wait()
	})
	return p
}

func open() (terminal, inner *os.File, err error) {
	fd, err := unix.Open("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY|unix.O_CLOEXEC|unix.O_NONBLOCK, 0) // so that closing it ends a Read
	if err != nil {
		return nil, nil, fmt.Errorf("open a terminal: %w", err)
	}
	terminal = os.NewFile(uintptr(fd), "/dev/ptmx")
	if err := unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0); err != nil {
		return nil, nil, fmt.Errorf("unlock a terminal: %w", err)
	}
	number, err := unix.IoctlGetInt(fd, unix.TIOCGPTN)
	if err != nil {
		return nil, nil, fmt.Errorf("name a terminal: %w", err)
	}
	if err := unix.IoctlSetWinsize(fd, unix.TIOCSWINSZ, &unix.Winsize{Row: 30, Col: 80}); err != nil {
		return nil, nil, fmt.Errorf("size a terminal: %w", err)
	}
	inner, err = os.OpenFile(fmt.Sprintf("/dev/pts/%d", number), os.O_RDWR|unix.O_NOCTTY, 0)
	return terminal, inner, err
}

// Type types a line.
func (p *Typist) Type(line string) {
	p.t.Helper()
	if _, err := p.terminal.WriteString(line + "\n"); err != nil {
		p.t.Fatalf("type %s: %v", line, err)
	}
}

// patience is how long a person waits before giving up: a busy machine is slow.
const patience = 5 * time.Minute

// Until waits for a text, and gives all that came up to its end since the last call.
func (p *Typist) Until(text string) string {
	p.t.Helper()
	for late := time.After(patience); ; {
		if i := strings.Index(p.unread, text); i >= 0 {
			read := p.unread[:i+len(text)]
			p.unread = p.unread[len(read):]
			return read
		}
		select {
		case more, ok := <-p.came:
			if !ok {
				p.t.Fatalf("the program ended before it said %q:\n%s", text, p.unread)
			}
			p.take(more)
		case <-late:
			p.t.Fatalf("no %q came:\n%s", text, p.unread)
		}
	}
}

// End waits until the program has ended, and gives what still came.
func (p *Typist) End() string {
	p.t.Helper()
	for late := time.After(patience); ; {
		select {
		case more, ok := <-p.came:
			if !ok {
				return p.unread
			}
			p.take(more)
		case <-late:
			p.t.Fatalf("the program does not end:\n%s", p.unread)
		}
	}
}

// control are the bytes that colour a text or move in it.
var control = regexp.MustCompile(`\r +\r|\x1b\[[0-9;?]*[A-Za-z]|\x1b\][^\x07]*\x07|\r`)

func (p *Typist) take(more string) {
	more = control.ReplaceAllString(more, "")
	p.unread += more
	p.Screen.WriteString(more)
	if before, after, paused := strings.Cut(p.unread, pager.Prompt); paused {
		p.unread = before + after
		p.Type("")
	}
}
