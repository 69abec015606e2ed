package lesson

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/term"

	"kuberow/walkthrough/page"
	"kuberow/walkthrough/play"
	"kuberow/walkthrough/screen"
)

// Run plays lessons at this terminal, from one on, until the student leaves. With a page its link is printed first.
func Run(ctx context.Context, all []*Lesson, l *Lesson, withPage bool) error {
	if !term.IsTerminal(int(os.Stdin.Fd())) || !term.IsTerminal(int(os.Stdout.Fd())) {
		return errors.New("lessons need an interactive terminal")
	}
	ctx, stop := play.Attended(ctx)
	defer stop()
	for l != nil {
		a, err := l.Start(ctx, rand.Text(), screen.Of(os.Stdout))
		if err != nil {
			return err
		}
		l, err = a.play(ctx, all, withPage)
		if errors.Is(err, context.Canceled) { // by Ctrl-C, or the terminal is gone
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// play goes through a lesson, and gives the one that the student wants next; nil for none.
func (a *Attempt) play(ctx context.Context, all []*Lesson, withPage bool) (*Lesson, error) {
	for begin := a.open; ; begin = a.again {
		wish, err := a.terminal(ctx, all, withPage, begin)
		if err != nil || !wish.back {
			return wish.lesson, errors.Join(err, a.leave(os.Stdout))
		}
		before := a
		if a, err = before.back(ctx); err != nil {
			return nil, errors.Join(err, before.leave(os.Stdout))
		}
		if err := before.leave(os.Stdout); err != nil {
			return nil, errors.Join(err, a.leave(os.Stdout))
		}
	}
}

// open asks the question, and for a guess.
func (a *Attempt) open(ctx context.Context) (err error) {
	fmt.Printf("\n%s\n\n%s", a.on.Paint(screen.Strong, fmt.Sprintf("%d. %s", a.Number, a.Title)), a.on.Markdown(a.names.Replace(a.opening)))
	if a.guess, err = ask(ctx, "Your guess: "); err != nil {
		return err
	}
	text, err := a.tell(ctx)
	fmt.Printf("\n%s", text)
	return err
}

// again says once more what there is to do.
func (a *Attempt) again(context.Context) error {
	text := a.steps[a.step].text
	fmt.Printf("\n%s", a.on.Markdown(a.names.Replace(text[strings.LastIndex(text, "\n## ")+1:])))
	return nil
}

// ask reads the answer to a question, unless the student leaves.
func ask(ctx context.Context, question string) (string, error) {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt)
	defer stop()
	fmt.Print(question)
	answer := make(chan string, 1)
	go func() {
		line, _ := screen.Ask(os.Stdin) // at the end of input the guess is what there is
		answer <- line
	}()
	select {
	case line := <-answer:
		return line, nil
	case <-ctx.Done():
		fmt.Println()
		return "", ctx.Err()
	}
}

// wish is what shall come after a terminal.
type wish struct {
	back   bool    // to the beginning of the exercise
	lesson *Lesson // else; nil to leave
}

// terminal says what there is to say at the beginning, and gives the student a shell, until that ends or kuberow lesson in it asks for something else.
func (a *Attempt) terminal(ctx context.Context, all []*Lesson, withPage bool, begin func(context.Context) error) (wish, error) {
	shell, hangUp := context.WithCancel(ctx)
	defer hangUp()
	if withPage {
		l, err := page.Listen(shell, "127.0.0.1", 0, "--page-port")
		if err != nil {
			return wish{}, err
		}
		running := a.Desk.Cluster()
		config := page.Config{Store: running.Store(), SQL: a.Desk.Database(), Kubeconfig: running.Kubeconfig()}
		page.Own(shell, l, config, &firstLine{out: os.Stdout})
	}
	if err := begin(ctx); err != nil {
		return wish{}, err
	}
	a.whenSolved = func() string { return solvedNow(all, a.Lesson) }
	var w wish
	heard := func(ctx context.Context, words []string, _ int) string {
		if len(words) > 1 && words[0] == "kuberow" && words[1] == "lesson" {
			text, next := a.asked(all, words[2:])
			if next != nil {
				w = *next
				hangUp()
			}
			return text
		}
		return a.Heard(ctx, words)
	}
	err := a.Desk.Terminal(shell, play.Terminal{Prompt: fmt.Sprintf("lesson %d", a.Number), Heard: heard})
	if ctx.Err() == nil && shell.Err() != nil {
		err = nil
	}
	return w, err
}

// asked answers kuberow lesson, typed in the terminal of one.
func (a *Attempt) asked(all []*Lesson, args []string) (string, *wish) {
	a.mu.Lock()
	defer a.mu.Unlock()
	word := strings.Join(slices.DeleteFunc(args, func(arg string) bool { return arg == "--page" }), " ")
	switch word {
	case "hint":
		return "\n" + a.hint(), nil
	case "reset":
		return "", &wish{lesson: a.Lesson}
	case "back":
		if !a.exercising() {
			return a.on.Markdown("`back` restarts the exercise, which you have not reached yet. `kuberow lesson reset` restarts the lesson."), nil
		}
		return "", &wish{back: true}
	case "":
		next := After(all, a.Lesson)
		if !a.solved {
			text := fmt.Sprintf("Lesson %d is not solved yet. `kuberow lesson hint` shows a hint", a.Number)
			if next != nil {
				text += fmt.Sprintf(", and `kuberow lesson %d` skips to the next lesson", next.Number)
			}
			return a.on.Markdown(text + "."), nil
		}
		if next == nil {
			return "This was the last lesson.\n", nil
		}
		return "", &wish{lesson: next}
	}
	if _, err := strconv.Atoi(word); err != nil { // list, test and --help speak for themselves
		return "", nil
	}
	l, err := Find(all, word)
	if err != nil {
		return fmt.Sprintln(err), nil
	}
	return "", &wish{lesson: l}
}

// solvedNow remembers it, and says in Markdown how to go on.
func solvedNow(all []*Lesson, l *Lesson) string {
	kept := ""
	if err := remember(l); err != nil {
		kept = fmt.Sprintf("(Your progress could not be saved: %v.)\n\n", err)
	}
	next := After(all, l)
	if next == nil {
		return kept + "This was the last lesson. Type `exit` to leave."
	}
	return kept + fmt.Sprintf("Type `kuberow lesson` for the next one, %q, or `exit` to stop.", next.Title)
}

// firstLine lets one line through: the page prints a new link after each visit, while somebody types.
type firstLine struct {
	out  io.Writer
	done bool
}

func (f *firstLine) Write(p []byte) (int, error) {
	if f.done {
		return len(p), nil
	}
	f.done = true
	return f.out.Write(p)
}
