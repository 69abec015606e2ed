package wire

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/redact"
)

// Screen is a Witness that prints what passes, while it passes.
type Screen struct {
	Out     io.Writer
	Screen  screen.Screen
	Command []string
	Whole   bool     // fold nothing
	Bytes   string   // a field that is shown byte by byte: spec.containers.resources
	Shared  bool     // the command writes to the same terminal
	Ripple  bool     // the server's cluster is one that kuberow ripple knows
	SQL     *sqlx.DB // the database of that cluster, when its part is to be shown

	mu       sync.Mutex
	teller   *teller
	facts    []*fact   // of the last exchanges, for the last lines
	count    int       // of all exchanges
	began    time.Time // the first one
	underWay int       // requests that wait for an answer
	blank    bool      // the last line is empty
}

// mostFacts are kept, because a client may run for days.
const mostFacts = 1000

// NewScreen prints the exchanges of a command.
func NewScreen(out io.Writer, command []string) *Screen {
	masks := &redact.Masks{}
	masks.LearnCommand(command)
	return &Screen{Out: out, Command: command, teller: &teller{command: command, masks: masks}}
}

// Between returns a writer for the command's own output, which goes to w between the screen's lines.
func (s *Screen) Between(w io.Writer) io.Writer { return &between{w, s} }

type between struct {
	io.Writer
	screen *Screen
}

// Write implements io.Writer.
func (b *between) Write(p []byte) (int, error) {
	b.screen.mu.Lock()
	defer b.screen.mu.Unlock()
	b.screen.blank = false
	return b.Writer.Write(p)
}

// widest is as much as an eye can follow.
const widest = 100

// plainWidth is for output that does not go to a terminal.
const plainWidth = 80

func (s *Screen) style() style {
	width := min(s.Screen.Width, widest)
	if width <= 0 {
		width = plainWidth
	}
	return style{width: width, whole: s.Whole, bytes: s.Bytes}
}

// Began implements Witness.
func (s *Screen) Began(e *Exchange) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.underWay++
	if s.count++; s.count == 1 {
		s.began = e.Began
	}
	if len(s.facts) == mostFacts {
		s.facts = slices.Clone(s.facts[mostFacts/2:])
	}
	f := &fact{Exchange: e}
	if s.SQL != nil {
		f.before = (&database{s.SQL, s.teller.masks}).revision()
	}
	s.facts = append(s.facts, f)
}

// Headed implements Witness.
func (s *Screen) Headed(e *Exchange) {
	if !e.Stays() {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.underWay--
	s.tell(e, s.Shared && e.watches()) // a list was probably printed before
}

// Event implements Witness.
func (s *Screen) Event(e *Exchange, event Event) {
	if event.Type == "BOOKMARK" {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	f := s.factOf(e)
	f.events++
	event.Object = s.teller.masks.Learn(event.Object, e.secret())
	s.leave(s.Shared)
	s.print(s.teller.event(e, event, s.style()).Lines(s.style()))
	s.teller.seen.note(event.Object)
}

// Frame implements Witness.
func (s *Screen) Frame(e *Exchange, f Frame) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.print([]string{s.teller.frame(e, f, s.style())})
}

// Ended implements Witness.
func (s *Screen) Ended(e *Exchange) {
	if e.Stays() {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.underWay--
	s.tell(e, false)
	if s.underWay == 0 { // those that were under way together stand together
		s.print([]string{""})
	}
	e.Sent.Body, e.Answer.Body = nil, nil
}

// tell prints an exchange, and keeps of it what the last lines say.
func (s *Screen) tell(e *Exchange, printed bool) {
	f, r := s.factOf(e), s.teller.read(e, s.Whole)
	b := s.teller.tell(r, s.style())
	if s.SQL != nil {
		b.Row = (&database{s.SQL, s.teller.masks}).rows(r, f.before, s.style())
	}
	s.leave(printed)
	s.print(b.Lines(s.style()))
	f.kind, f.sent = text(r.answered, "kind"), text(r.asked, "metadata", "resourceVersion")
	s.teller.seen.note(r.answered)
}

func (s *Screen) factOf(e *Exchange) *fact {
	for _, f := range slices.Backward(s.facts) {
		if f.Exchange == e {
			return f
		}
	}
	return &fact{Exchange: e} // of long ago
}

// leave makes sure that an empty line stands before what follows. printed: the command has probably written since.
func (s *Screen) leave(printed bool) {
	if len(s.facts) > 0 && (!s.blank && s.underWay == 0 || printed) {
		s.print([]string{""})
	}
}

// print writes lines: methods and paths bold, sizes and times dim.
func (s *Screen) print(lines []string) {
	for _, line := range lines {
		s.blank = line == ""
		if s.Screen.Color {
			line = paint(line)
		}
		fmt.Fprintln(s.Out, line)
	}
}

func paint(line string) string {
	const bold, dim, off = "\x1b[1m", "\x1b[2m", "\x1b[0m"
	mark, rest, _ := strings.Cut(line, " ")
	switch mark {
	case ">":
		request, answer, folded := strings.Cut(rest, " -> ")
		if folded {
			return "> " + bold + request + off + " -> " + answer
		}
		return "> " + bold + rest + off
	case "<":
		if at := strings.Index(rest, "   "); at > 0 {
			return "< " + rest[:at] + dim + rest[at:] + off
		}
	case "":
		if name, values, changed := strings.Cut(line, ": "); changed && strings.Contains(values, " → ") {
			return name + ": " + bold + values + off
		}
	}
	return line
}
