package kernel

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	ctrlA, ctrlB, ctrlC, ctrlD, ctrlE, ctrlF, ctrlH = 1, 2, 3, 4, 5, 6, 8
	ctrlK, ctrlL, ctrlN, ctrlP, ctrlU, ctrlW        = 11, 12, 14, 16, 21, 23
	keyEscape, keyBackspace, keyDelete              = 27, 127, -1

	maxLine = 4096 // as on Linux
)

var escapeKeys = map[string]rune{
	"A": ctrlP, "B": ctrlN, "C": ctrlF, "D": ctrlB, "H": ctrlA, "F": ctrlE, "1~": ctrlA, "4~": ctrlE, "3~": keyDelete,
}

// Prompt configures ReadLine.
type Prompt struct {
	Text    string
	History []string // oldest first
	// Complete handles Tab. It returns text to insert at the cursor, or else choices to list.
	Complete func(beforeCursor string) (insert string, choices []string)
}

type editor struct {
	Prompt
	terminal *Terminal
	line     []rune
	cursor   int
	recalled int // index in History
}

// ReadLine lets the user edit a line, and returns it with its newline. Ctrl-D on an empty line is io.EOF.
func (t *Terminal) ReadLine(prompt Prompt) (string, error) {
	e := editor{Prompt: prompt, terminal: t, recalled: len(prompt.History)}
	e.print(e.Text)
	t.editing = &e
	defer func() { t.editing = nil }()
	for {
		key, err := t.readKey()
		afterCR := t.afterCR
		t.afterCR = key == '\r'
		endOfInput := errors.Is(err, io.EOF) || key == ctrlD && e.Text == ""
		switch {
		case endOfInput && len(e.line) > 0:
			return string(e.line), nil
		case err != nil:
			return "", err
		case key == ctrlD && len(e.line) == 0:
			return "", io.EOF
		case key == '\r' || key == '\n' && !afterCR:
			e.move(len(e.line))
			e.print("\n")
			return string(e.line) + "\n", nil
		}
		e.edit(key)
	}
}

func (t *Terminal) readRune() (rune, error) {
	var b [utf8.UTFMax]byte
	n := 0
	for ; !utf8.FullRune(b[:n]); n++ {
		if _, err := t.keys.Read(b[n : n+1]); err != nil {
			return 0, err
		}
	}
	r, _ := utf8.DecodeRune(b[:n])
	return r, nil
}

// readKey translates escape sequences to control keys, and unknown ones to 0.
func (t *Terminal) readKey() (rune, error) {
	r, err := t.readRune()
	if r != keyEscape {
		return r, err
	}
	if r, err = t.readRune(); r != '[' && r != 'O' {
		return r, err
	}
	for sequence := ""; ; {
		r, err = t.readRune()
		if sequence += string(r); err != nil || r >= '@' || len(sequence) > 16 {
			return escapeKeys[sequence], err
		}
	}
}

func (e *editor) edit(key rune) {
	switch key {
	case ctrlA:
		e.move(0)
	case ctrlE:
		e.move(len(e.line))
	case ctrlB:
		e.move(max(e.cursor-1, 0))
	case ctrlF:
		e.move(min(e.cursor+1, len(e.line)))
	case ctrlH, keyBackspace:
		e.replace(max(e.cursor-1, 0), e.cursor, "")
	case ctrlD, keyDelete:
		e.replace(e.cursor, min(e.cursor+1, len(e.line)), "")
	case ctrlK:
		e.replace(e.cursor, len(e.line), "")
	case ctrlU:
		e.replace(0, e.cursor, "")
	case ctrlW:
		before := strings.TrimRight(string(e.line[:e.cursor]), " ")
		e.replace(utf8.RuneCountInString(before[:strings.LastIndex(before, " ")+1]), e.cursor, "")
	case ctrlL:
		e.redraw("\x1b[H\x1b[J")
	case ctrlP:
		e.recall(e.recalled - 1)
	case ctrlN:
		e.recall(e.recalled + 1)
	case '\t':
		e.complete()
	default:
		if key >= ' ' {
			e.replace(e.cursor, e.cursor, string(key))
		}
	}
}

func (e *editor) print(text string) {
	if text != "" && !e.terminal.NoEcho {
		fmt.Fprint(e.terminal, text)
	}
}

// move puts the cursor at an index of the line, which may wrap over several rows.
func (e *editor) move(to int) {
	width := max(e.terminal.Width, 1)
	start := utf8.RuneCountInString(e.Text)
	switch rows := (start+e.cursor)/width - (start+to)/width; {
	case to >= e.cursor:
		e.print(string(e.line[e.cursor:to]))
	case rows == 0 || width == 1:
		e.print(strings.Repeat("\b", e.cursor-to))
	default:
		if (start+e.cursor)%width == 0 {
			// Terminals wrap only when the next character is printed.
			e.print(string(append(slices.Clone(e.line), ' ')[e.cursor]))
		}
		e.print(fmt.Sprintf("\x1b[%dA\x1b[%dG", rows, (start+to)%width+1))
	}
	e.cursor = to
}

func (e *editor) replace(from, to int, text string) {
	runes := []rune(text)
	if len(e.line)+len(runes)-(to-from) > maxLine {
		return
	}
	e.move(from)
	if to > from {
		e.print("\x1b[J")
	}
	e.line = slices.Replace(e.line, from, to, runes...)
	e.move(len(e.line))
	e.move(from + len(runes))
}

func (e *editor) redraw(above string) {
	cursor := e.cursor
	e.print(above + e.Text + string(e.line))
	e.cursor = len(e.line)
	e.move(cursor)
}

func (e *editor) recall(index int) {
	if index < 0 || index > len(e.History) {
		return
	}
	text := ""
	e.recalled = index
	if index < len(e.History) {
		text = e.History[index]
	}
	e.replace(0, len(e.line), text)
}

func (e *editor) complete() {
	insert := "\t"
	choices := []string(nil)
	if e.Complete != nil {
		insert, choices = e.Complete(string(e.line[:e.cursor]))
	}
	e.replace(e.cursor, e.cursor, insert)
	if len(choices) > 0 {
		e.redraw("\n" + strings.Join(choices, "  ") + "\n")
	}
}
