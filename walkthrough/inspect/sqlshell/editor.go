package sqlshell

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/term"

	"kuberow/internal/base/screen"
)

// editor reads lines from a terminal, with history and completion.
type editor struct {
	shell   *Shell
	in      *os.File
	history term.History
}

var errCtrlC = errors.New("line canceled")

// keyboard reports Ctrl-C as errCtrlC, because term.Terminal does not tell it from Ctrl-D.
// It reads one byte at a time, which leaves pasted lines for the next prompt.
type keyboard struct {
	in io.Reader
	io.Writer
}

func (k keyboard) Read(p []byte) (int, error) {
	const ctrlC, ctrlE = 3, 5
	n, err := k.in.Read(p[:min(len(p), 1)])
	if n == 1 && p[0] == ctrlC {
		p[0] = ctrlE // move to the end of the line first
		err = errCtrlC
	}
	return n, err
}

func (e *editor) readLine(ctx context.Context, continued bool) (string, error) {
	previous, err := term.MakeRaw(int(e.in.Fd()))
	if err != nil {
		return "", err
	}
	defer func() { _ = term.Restore(int(e.in.Fd()), previous) }() // fails only if the terminal is gone
	out := os.Stdout
	if !screen.Of(out).Terminal {
		out = os.Stderr // keep prompts out of redirected results
	}
	t := term.NewTerminal(keyboard{e.in, out}, "kuberow> ")
	if continued {
		t.SetPrompt("    ...> ")
	}
	if e.history == nil {
		e.history = t.History
	}
	t.History = e.history
	size := screen.Of(out)
	if size.Width > 0 {
		_ = t.SetSize(size.Width, size.Height) // cannot fail before the prompt is written
	}
	t.AutoCompleteCallback = func(line string, pos int, key rune) (string, int, bool) {
		if key != '\t' {
			return "", 0, false
		}
		head, choices := e.shell.complete(ctx, line[:pos], line[pos:])
		if head == line[:pos] && len(choices) > 1 {
			fmt.Fprintln(t, screen.Wrap(strings.Join(choices, " "), "", size.Width))
		}
		return head + line[pos:], len(head), true
	}
	line, err := await(ctx, t.ReadLine)
	if errors.Is(err, errCtrlC) {
		fmt.Fprint(out, "^C")
	}
	if err != nil {
		fmt.Fprint(out, "\r\n")
	}
	return line + "\n", err
}

var (
	keywords = strings.Fields(`AND BEGIN BETWEEN BY CASE COMMIT CREATE DELETE DESC DISTINCT EXISTS EXPLAIN FROM GROUP
		HAVING INSERT INTO JOIN LEFT LIKE LIMIT NOT NULL ORDER ROLLBACK SELECT SET UNION UPDATE USING VALUES WHERE WITH`)
	lastWord    = regexp.MustCompile(`(^\.\w*|\B"[\w.-]*|\w*)$`)
	beforeTable = regexp.MustCompile(`(?i)\b(from|join|into|update|schema)\s+$`)
)

// complete extends the word at the end of head as far as all its completions agree, and returns those too.
func (s *Shell) complete(ctx context.Context, head, tail string) (string, []string) {
	word := lastWord.FindString(head)
	before := strings.TrimSuffix(head, word)
	if strings.Count(head, "'")%2 == 1 || word == "" && !beforeTable.MatchString(before) {
		return head + " ", nil // white space, as in pasted SQL
	}
	var choices []string
	for _, name := range s.candidates(ctx, before, word, tail) {
		if strings.HasPrefix(word, `"`) || lastWord.FindString(name) != name {
			name = `"` + name + `"`
		}
		if strings.HasPrefix(strings.ToLower(name), strings.ToLower(word)) {
			choices = append(choices, name)
		}
	}
	slices.Sort(choices)
	if len(choices) == 0 {
		return head, nil
	}
	common := []rune(choices[0])
	for !strings.HasPrefix(choices[len(choices)-1], string(common)) {
		common = common[:len(common)-1]
	}
	if len(common) > len(word) {
		head = before + string(common)
	}
	return head, slices.Compact(choices)
}

// candidates returns the names that fit the position of a word. A schema that cannot be read offers none.
func (s *Shell) candidates(ctx context.Context, before, word, tail string) []string {
	if strings.HasPrefix(word, ".") {
		return dotCommands
	}
	tables, _ := s.column(ctx, `SELECT name FROM kuberow_schema
		WHERE type IN ('table', 'view') AND (name NOT GLOB '*_row' OR instr(?, '_'))`, word)
	if beforeTable.MatchString(before) {
		return tables
	}
	names := slices.Clone(keywords)
	words := strings.FieldsFunc(before+" "+tail, func(r rune) bool { return strings.ContainsRune(` ,;()"`, r) })
	mentioned := slices.DeleteFunc(words, func(w string) bool { return !slices.Contains(tables, w) })
	if len(mentioned) == 0 && before != "" {
		// The FROM clause is still to come.
		columns, _ := s.column(ctx, `SELECT DISTINCT column_name FROM kuberow_descriptions WHERE column_name NOT NULL`)
		names = append(names, columns...)
		mentioned, _ = s.column(ctx, `SELECT name FROM sqlite_schema
			WHERE type = 'table' OR type = 'view' AND NOT instr(sql, '--| ')`) // those that may lack descriptions
	}
	for _, table := range mentioned {
		columns, _ := s.column(ctx, `SELECT name FROM pragma_table_info(?)`, table)
		names = append(names, columns...)
	}
	return names
}
