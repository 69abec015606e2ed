package sqlshell

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"

	"golang.org/x/term"

	"kuberow/internal/base/textfile"
	"kuberow/walkthrough/internal/sqlquery"
)

// Talk runs the statements that it reads from in, until the end of input or .quit. It prints errors and continues.
// If in is not a terminal, the last statement needs no semicolon, and Talk returns an error if any statement failed.
// It then stops at an error in a transaction, because nobody can decide whether the rest should still be committed.
// On a terminal, Ctrl-C interrupts only the current statement, so it should not also cancel ctx.
func (s *Shell) Talk(ctx context.Context, in *os.File) error {
	if term.IsTerminal(int(in.Fd())) {
		return s.interact(ctx, in)
	}
	nextLine := linesOf(in)
	readLine := func(bool) (string, error) { return await(ctx, nextLine) }
	var failed error
	for {
		text, err := readInput(readLine)
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		hadWrites := len(s.file.proposals) > 0
		if err := s.Run(ctx, text); err != nil {
			if s.Bail || ctx.Err() != nil {
				return err
			}
			// An error can also end its transaction, and a refusal comes after the end.
			if s.inTransaction(ctx) || hadWrites && !errors.Is(err, errRefused) {
				s.rollBack(ctx)
				return fmt.Errorf("%w; the transaction was rolled back, and the later lines did not run", err)
			}
			fmt.Fprintln(s.Stderr, "Error:", escape(err.Error()))
			failed = errors.New("one or more statements failed")
		}
		if err != nil {
			return failed
		}
	}
}

// linesOf returns a function that reads the next line. As in a file, a lone CR ends a line only if there is no LF.
func linesOf(in io.Reader) func() (string, error) {
	lines := bufio.NewReader(textfile.NewReader("standard input", in))
	first := true
	return func() (string, error) {
		line, err := lines.ReadString('\n')
		if first && errors.Is(err, io.EOF) {
			lines.Reset(strings.NewReader(strings.ReplaceAll(line, "\r", "\n")))
			line, err = lines.ReadString('\n')
		}
		first = false
		return line, err
	}
}

func (s *Shell) interact(ctx context.Context, in *os.File) error {
	fmt.Fprintln(s.Stderr, "End each statement with a semicolon. Enter .help for example queries, or .quit to exit.")
	e := &editor{shell: s, in: in}
	for {
		text, err := readInput(func(continued bool) (string, error) { return e.readLine(ctx, continued) })
		switch {
		case errors.Is(err, errCtrlC):
			continue
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		}
		running, stop := signal.NotifyContext(ctx, os.Interrupt)
		if err := s.Run(running, text); err != nil && ctx.Err() == nil {
			fmt.Fprintln(s.Stderr, "Error:", escape(err.Error()))
		}
		stop()
	}
}

// readInput reads lines until they form complete statements or a dot command.
// At the end of input it returns the unterminated rest with io.EOF.
func readInput(readLine func(continued bool) (string, error)) (string, error) {
	var text strings.Builder
	for {
		first := text.Len() == 0
		line, err := readLine(!first)
		switch word := strings.TrimSuffix(strings.TrimSpace(line), ";"); {
		case first && slices.Contains([]string{"quit", "exit"}, word):
			return "", io.EOF
		case (word == ".quit" || word == ".exit") && sqlquery.Complete(text.String()+";"): // not inside a string
			return text.String(), io.EOF
		case first && word == "help":
			return ".help", err
		case first && strings.HasPrefix(word, "."):
			return line, err
		}
		text.WriteString(line)
		// Most lines of a long statement cannot complete it, and need no scan from the start.
		mayEnd := first || strings.Contains(line, ";") || strings.Contains(line, "*/")
		if err != nil || mayEnd && sqlquery.Complete(text.String()) {
			return text.String(), err
		}
	}
}

// await abandons a read when ctx is canceled, because reading standard input cannot be interrupted portably.
func await(ctx context.Context, read func() (string, error)) (string, error) {
	var line string
	done := make(chan error, 1)
	go func() {
		var err error
		line, err = read()
		done <- err
	}()
	select {
	case err := <-done:
		return line, err
	case <-ctx.Done():
		return "", interruptedError{cause: ctx.Err()}
	}
}
