// Package pager prints text one screen at a time, so that nothing scrolls away before it has been read.
//
// A page break is a form feed. The process that composes a text can thus choose the breaks, while another one,
// which has the terminal, waits at them.
package pager

import (
	"context"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/term"

	"kuberow/internal/base/screen"
)

// Prompt is shown at a page break.
const Prompt = "-- Press Enter to continue --"

const (
	pageBreak = "\f"
	minHeight = 8 // a smaller or unknown height is not paged
)

var color = regexp.MustCompile(`\x1b\[[0-9;]*m`)

// Rows returns the number of terminal rows that a text occupies.
func Rows(text string, on screen.Screen) (rows int) {
	for line := range strings.Lines(color.ReplaceAllString(text, "")) {
		rows++
		if on.Width > 0 {
			rows += (utf8.RuneCountInString(strings.TrimSuffix(line, "\n")) - 1) / on.Width
		}
	}
	return rows
}

// Break inserts page breaks, between paragraphs if possible. The first page leaves used rows above it visible.
func Break(text string, on screen.Screen, used int) string {
	if on.Height < minHeight || strings.Contains(text, pageBreak) {
		return text
	}
	var b strings.Builder
	room := on.Height - 1 // the last row is for a prompt
	for _, block := range blocks(text) {
		parts := []string{block}
		if Rows(block, on) > room {
			parts = strings.SplitAfter(block, "\n")
		}
		for _, part := range parts {
			rows := Rows(part, on)
			if used > 0 && rows > 0 && used+rows > room {
				b.WriteString(pageBreak)
				used = 0
			}
			b.WriteString(part)
			used += rows
		}
	}
	return b.String()
}

// blocks splits text into paragraphs. A heading, or a paragraph that ends in a colon, stays with the next one.
func blocks(text string) (all []string) {
	joined := false
	for paragraph := range strings.SplitAfterSeq(text, "\n\n") {
		if joined {
			all[len(all)-1] += paragraph
		} else {
			all = append(all, paragraph)
		}
		plain := strings.TrimSpace(color.ReplaceAllString(paragraph, ""))
		joined = strings.HasSuffix(plain, ":") || !strings.ContainsAny(plain, "\n.?")
	}
	return all
}

// Print writes text to out. If interactive, it waits for Enter between pages; Ctrl-C prints the rest at once.
func Print(ctx context.Context, out io.Writer, text string, interactive bool) {
	for i, page := range strings.Split(Break(text, screen.Of(out), 0), pageBreak) {
		if i > 0 && interactive {
			interactive = pause(ctx, out)
		}
		_, _ = fmt.Fprint(out, page)
	}
}

// pause reports whether the user pressed Enter.
func pause(ctx context.Context, out io.Writer) bool {
	fd := int(os.Stdin.Fd())
	state, err := term.MakeRaw(fd)
	if err != nil {
		return false
	}
	defer func() { _ = term.Restore(fd, state) }()
	if inputPending(fd) { // commands that were pasted or typed ahead are for the shell
		return false
	}
	defer func() { _, _ = fmt.Fprint(out, "\r"+strings.Repeat(" ", len(Prompt))+"\r") }()
	_, _ = fmt.Fprint(out, screen.Of(out).Paint(screen.Missing, Prompt))
	entered := make(chan bool, 1)
	go func() { entered <- readEnter() }()
	select {
	case ok := <-entered:
		return ok
	case <-ctx.Done():
		return false
	}
}

func readEnter() bool {
	const ctrlC, ctrlD = 3, 4
	for key := make([]byte, 1); ; {
		if _, err := os.Stdin.Read(key); err != nil || key[0] == ctrlC || key[0] == ctrlD {
			return false
		}
		if key[0] == '\r' || key[0] == '\n' {
			return true
		}
	}
}
