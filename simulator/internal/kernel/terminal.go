package kernel

import (
	"bytes"
	"context"
	"io"
)

// Terminal is a pseudo-terminal. Ctrl-C acts when it is typed; other keys are edited and echoed when a process reads.
type Terminal struct {
	Width  int  // in characters
	NoEcho bool // hides what is typed
	Raw    bool // passes keys and output unchanged, for a program that connects to another terminal

	keys       *Pipe
	screen     io.Writer
	line       []byte // entered but not yet read
	afterCR    bool
	foreground *Process
	editing    *editor // nil unless a process is reading a line
}

// NewTerminal returns a terminal that displays on screen, which is a Pipe or never blocks.
// It may also be called outside the kernel.
func (k *Kernel) NewTerminal(screen io.Writer) *Terminal {
	return &Terminal{Width: 80, keys: k.NewPipe(), screen: screen}
}

// Keyboard returns the writer through which an outside goroutine types.
func (t *Terminal) Keyboard(ctx context.Context) io.Writer { return outsidePipe{ctx, t.keys, t.Type} }

// Type enters keys from inside the kernel. It fails with ErrWouldBlock when the input buffer is full.
func (t *Terminal) Type(keys []byte) (int, error) {
	if t.Raw {
		return t.keys.Write(keys)
	}
	start := bytes.LastIndexByte(keys, ctrlC) + 1
	if start > 0 {
		t.keys.data = nil
		t.line = nil
		t.force([]byte("^C"))
		if t.foreground != nil {
			t.foreground.SignalGroup(SIGINT)
			t.keys.kernel.Run() // the interrupted read must not see the keys that follow
		}
	}
	n, err := t.keys.Write(keys[start:])
	return start + n, err
}

// CloseInput makes reads return io.EOF after the remaining keys.
func (t *Terminal) CloseInput() { t.keys.CloseWrite() }

// SetForeground directs Ctrl-C to p's process group.
func (t *Terminal) SetForeground(p *Process) { t.foreground = p }

// RepeatPrompt shows a waiting prompt to a client that has just attached. A real shell does so when the client sets the
// window size. It never blocks.
func (t *Terminal) RepeatPrompt() {
	if e := t.editing; e != nil && e.Text != "" && !t.NoEcho {
		t.force([]byte("\r" + e.Text + string(e.line)))
		e.cursor = len(e.line)
	}
}

// Read returns input once a line is complete.
func (t *Terminal) Read(b []byte) (int, error) {
	if t.Raw {
		return t.keys.Read(b)
	}
	if len(t.line) == 0 {
		line, err := t.ReadLine(Prompt{})
		if err != nil {
			return 0, err
		}
		t.line = []byte(line)
	}
	n := copy(b, t.line)
	t.line = t.line[n:]
	return n, nil
}

func (t *Terminal) Write(b []byte) (int, error) {
	if t.Raw {
		return t.screen.Write(b)
	}
	if _, err := t.screen.Write(withCR(b)); err != nil {
		return 0, err
	}
	return len(b), nil
}

func (t *Terminal) force(b []byte) {
	if pipe, ok := t.screen.(*Pipe); ok {
		pipe.force(withCR(b))
	} else {
		_, _ = t.Write(b) // there is nowhere to report a broken screen
	}
}

func withCR(b []byte) []byte { return bytes.ReplaceAll(b, []byte("\n"), []byte("\r\n")) }
