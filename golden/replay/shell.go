package replay

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
	"unicode"

	"kuberow/golden/internal/script"
	"kuberow/internal/base/process"
	"kuberow/internal/base/program"
	"kuberow/internal/base/shellword"
)

// driver is the loop in which one shell process runs all commands. For each line on its standard input, it reads a
// file that sets kuberow_line, evaluates that, and prints a mark with the result.
//
// It is one line, so that the line numbers in the shell's messages do not depend on the earlier commands. The mark is
// split, so that a listing of the functions does not contain it.
//
// An interrupt makes the shell exit by itself, so that its EXIT trap runs. The terminal and replay may both send one.
const driver = `exec 8>&1; trap 'trap "" INT; exit 130' INT; kuberow_start=$PWD kuberow_killed=%s; ` +
	`kuberow_return() { return "$1"; }; ` +
	`kuberow_end() { set -- "$1 $- $2"; set +avx; kuberow_result=$1; }; ` +
	`kuberow_exit() { kuberow_end "${1-$?}" ""; }; ` +
	`kuberow_report() { command printf '%%s%%s%%s\n' %s %s "${kuberow_result-}" >&8; }; ` +
	`%s; %s; ` +
	`while kuberow_report && command read -r kuberow_result && . %s; do eval "$kuberow_line" </dev/null 8>&-; done`

// What a terminal's shell has, and a script's lacks.
const (
	bashPrelude = `shopt -s expand_aliases`
	shPrelude   = `kuberow_source() { kuberow_file=$1; shift; ` +
		`case $kuberow_file in */*) . "$kuberow_file";; *) . "./$kuberow_file";; esac; }; alias source=kuberow_source`
)

var (
	errShellEnded = errors.New("it ended the shell")
	errSyntax     = errors.New("the shell cannot parse it")
)

// A shell is the process that runs the commands of a file.
type shell struct {
	name string
	file string // through which a command reaches the process; only the user can read it
	mark string

	group   *process.Group
	stop    context.CancelFunc
	stopped <-chan struct{}
	input   io.WriteCloser
	chunks  chan []byte   // of standard output and error
	exited  chan struct{} // closed once exit is set
	exit    int
	closed  chan struct{}

	unread []byte   // output that follows the latest mark
	kept   textSize // of the output that counts toward the limits

	// What the driver's own commands would overwrite
	status   int
	options  string   // those of a, v and x that are on
	pipeline []string // bash's PIPESTATUS
}

// defaultShell is for a file that names none.
func defaultShell() string {
	if _, err := program.FindShell("bash"); err == nil {
		return "bash"
	}
	return "sh"
}

// startShell keeps its file in temp. prepare completes the command. Call close even if it fails.
func startShell(ctx context.Context, name, temp string, prepare func(*exec.Cmd)) (s *shell, err error) {
	s = &shell{
		name: name, file: filepath.Join(temp, "line"), mark: rand.Text(),
		chunks: make(chan []byte), exited: make(chan struct{}), closed: make(chan struct{}),
	}
	ctx, s.stop = context.WithCancel(ctx)
	s.stopped = ctx.Done()
	path, err := program.FindShell(name)
	if err != nil {
		return s, fmt.Errorf("replay runs commands with %s; put one on PATH, or install Git for Windows: %w", name, err)
	}
	prelude := shPrelude
	if name == "bash" {
		prelude = bashPrelude
	}
	killed := quotePath(s.file + killedSuffix)
	loop := fmt.Sprintf(driver, killed, s.mark[:1], s.mark[1:], jobWatch, prelude, quotePath(s.file))
	cmd := exec.Command(path, "-c", loop, name)
	prepare(cmd)
	// The commands stay on the terminal, where they may ask for a password.
	if s.group, err = process.NewGroup(process.Options{Grace: trapPatience, InterruptAll: true}); err != nil {
		return s, err
	}
	if s.input, err = cmd.StdinPipe(); err != nil {
		return s, err
	}
	reader, writer, err := os.Pipe()
	if err != nil {
		return s, err
	}
	cmd.Stdout = writer
	cmd.Stderr = writer
	if err := s.group.Start(ctx, cmd); err != nil {
		return s, errors.Join(fmt.Errorf("start %s: %w", name, err), reader.Close(), writer.Close())
	}
	go s.read(reader)
	go func() {
		_ = s.group.Wait() // the exit status says the same
		s.exit = cmd.ProcessState.ExitCode()
		close(s.exited)
		fmt.Fprintln(writer, s.mark+endOfShell) // a job may keep the pipe open
		_ = writer.Close()
	}()
	if _, _, err := s.await(ctx); err != nil {
		return s, fmt.Errorf("start %s: %w\n%s", name, err, s.unread)
	}
	return s, nil
}

// trapPatience is how long an interrupted shell may take to exit.
const trapPatience = 30 * time.Second

// endOfShell follows the last mark.
const endOfShell = "end"

func quotePath(path string) string { return shellword.Quote(filepath.ToSlash(path)) }

func (s *shell) read(output *os.File) {
	defer output.Close()
	buffer := make([]byte, 64<<10)
	for {
		n, err := output.Read(buffer)
		if err != nil {
			return
		}
		select {
		case s.chunks <- bytes.Clone(buffer[:n]):
		case <-s.closed:
			return
		}
	}
}

// await reads up to the next mark, and returns the text after it and the length of the output in s.unread.
func (s *shell) await(ctx context.Context) (result string, length int, err error) {
	size := s.kept
	from := 0
	for {
		if i := bytes.Index(s.unread[from:], []byte(s.mark)); i < 0 {
			from = max(0, len(s.unread)-len(s.mark))
		} else if line, rest, isWhole := bytes.Cut(s.unread[from+i:], []byte("\n")); isWhole {
			length = from + i
			result = string(line[len(s.mark):])
			s.unread = append(s.unread[:length], rest...)
			break
		}
		if size.tooLarge() {
			s.stop()
			return "", 0, errTooMuchOutput
		}
		select {
		case chunk := <-s.chunks:
			s.unread = append(s.unread, chunk...)
			size.add(chunk)
		case <-ctx.Done():
			s.stop()
			return "", len(s.unread), context.Cause(ctx)
		}
	}
	switch {
	case size.tooLarge():
		return "", 0, errTooMuchOutput
	case result == endOfShell:
		return "", length, errShellEnded
	}
	return result, length, nil
}

// send runs the driver's own commands in setup, and then line, which must call kuberow_end.
func (s *shell) send(ctx context.Context, setup, line string) (result string, length int, err error) {
	text := setup + "\nkuberow_line=" + shellword.Quote(line) + "\n"
	if err := os.WriteFile(s.file, []byte(text), 0o600); err != nil {
		return "", 0, fmt.Errorf("pass the command to its shell: %w", err)
	}
	_, _ = io.WriteString(s.input, "\n") // await reports a shell that has ended
	return s.await(ctx)
}

// ask runs commands of replay's own, which leave no trace, and returns what they assign to kuberow_result.
func (s *shell) ask(ctx context.Context, commands string) (string, error) {
	result, _, err := s.send(ctx, "{ "+commands+"\n} 2>/dev/null </dev/null", ":")
	return result, err
}

// run returns a command's standard output and error as one text. If the command has ended the shell, exit is the shell's.
func (s *shell) run(ctx context.Context, command string) (output string, exit int, err error) {
	statuses := `""`
	if s.name == "bash" {
		statuses = `"${PIPESTATUS[*]}"`
	}
	// The braces make the shell parse all of the command before it runs a part.
	line := "{ " + s.restore(command) + command + "\n}\n" + `{ kuberow_end "$?" ` + statuses + "; } 2>/dev/null"
	result, length, err := s.send(ctx, "", line)
	output = string(s.unread[:length])
	s.unread = bytes.Clone(s.unread[length:])
	switch {
	case errors.Is(err, errShellEnded):
		return output, s.exit, err
	case err != nil:
		return output, -1, err
	case result == "":
		return output, -1, errSyntax
	}
	status, rest, _ := strings.Cut(result, " ")
	options, pipeline, _ := strings.Cut(rest, " ")
	s.pipeline = strings.FieldsFunc(pipeline, func(r rune) bool { return !unicode.IsDigit(r) }) // joined by IFS
	s.options = ""
	for _, option := range []string{"a", "v", "x"} {
		if strings.Contains(options, option) {
			s.options += option
		}
	}
	if s.status, err = strconv.Atoi(status); err != nil {
		return output, -1, fmt.Errorf("%.80q is not an exit status", status)
	}
	return output, s.status, nil
}

// restore returns commands after which the shell is as the previous command left it.
func (s *shell) restore(command string) string {
	text := fmt.Sprint("kuberow_return ", s.status)
	if len(s.pipeline) > 1 && script.Reads(command, "PIPESTATUS") {
		text = "kuberow_return " + strings.Join(s.pipeline, " | kuberow_return ")
	}
	if s.status != 0 {
		text += " && :" // or set -e would exit
	}
	if s.options != "" {
		text = `\set -` + s.options + "; " + text
	}
	return "{ " + text + "; } 2>/dev/null; "
}

// asAttempt changes a command so that its failure cannot end the shell. As in the condition of a loop, set -e does not
// apply. An exit continues the driver's loop instead.
func asAttempt(command string) string {
	leave := func(arguments string) string { return "{ kuberow_exit" + arguments + "; continue 999; }" }
	return "{ kuberow_return $? && :; " + script.ReplaceExit(command, leave) + "\n} && kuberow_return 0"
}

// isRunning reports whether the shell has not exited.
func (s *shell) isRunning() bool {
	select {
	case <-s.exited:
		return false
	default:
		return true
	}
}

// end lets the shell exit by itself, so that it runs its EXIT trap.
func (s *shell) end(ctx context.Context) error {
	_ = s.input.Close() // await reports a shell that has not noticed
	select {
	case <-s.stopped:
		if ctx.Err() != nil { // otherwise a command was given up, and may not have been interrupted
			s.awaitExit()
		}
		return nil
	default:
	}
	if _, _, err := s.await(ctx); !errors.Is(err, errShellEnded) {
		return err
	}
	return nil
}

// awaitExit discards what an interrupted shell prints.
func (s *shell) awaitExit() {
	for {
		select {
		case <-s.chunks:
		case <-s.exited:
			return
		}
	}
}

// close kills the shell and every process that it has started.
func (s *shell) close() {
	close(s.closed)
	if s.group != nil {
		s.group.Kill()
	}
	s.stop()
}
