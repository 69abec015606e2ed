package cli

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
)

// fitHelpToTerminal wraps the help of root and the commands below it. Help that goes to a pipe keeps its lines.
func fitHelpToTerminal(root *cobra.Command) {
	help := root.HelpFunc()
	root.SetHelpFunc(func(c *cobra.Command, args []string) {
		out := c.OutOrStdout()
		width := screen.Of(out).Width
		if width == 0 {
			help(c, args)
			return
		}
		var text strings.Builder
		c.SetOut(&text)
		help(c, args)
		c.SetOut(out)
		c.Print(wrapHelp(text.String(), width))
	})
}

// helpEntry matches a flag or a command with its description.
var helpEntry = regexp.MustCompile(`^( +\S.*?  +|  [a-z-]{11} )(\S.*)$`)

// wrapHelp wraps each paragraph and list that is too wide. Examples keep their lines, so that they can be pasted.
func wrapHelp(help string, width int) string {
	isTooWide := func(line string) bool { return utf8.RuneCountInString(line) > width }
	blocks := strings.Split(strings.TrimSuffix(help, "\n"), "\n\n")
	for i, block := range blocks {
		lines := strings.Split(block, "\n")
		if lines[0] != "Examples:" && slices.ContainsFunc(lines, isTooWide) {
			blocks[i] = strings.Join(wrapBlock(lines, width), "\n")
		}
	}
	return strings.Join(blocks, "\n\n") + "\n"
}

func wrapBlock(lines []string, width int) (wrapped []string) {
	isIndented := func(line string) bool { return strings.HasPrefix(line, " ") }
	for len(lines) > 0 {
		n := 1
		if entry := helpEntry.FindStringSubmatch(lines[0]); entry != nil {
			name := entry[1]
			for n < len(lines) && strings.HasPrefix(lines[n], strings.Repeat(" ", len(name))) {
				n++
			}
			wrapped = append(wrapped, wrapEntry(name, strings.Join(lines[:n], " ")[len(name):], width))
		} else if isIndented(lines[0]) {
			wrapped = append(wrapped, lines[0])
		} else {
			for n < len(lines) && !isIndented(lines[n]) {
				n++
			}
			wrapped = append(wrapped, wrapWords(strings.Join(lines[:n], " "), 0, width))
		}
		lines = lines[n:]
	}
	return wrapped
}

// wrapEntry puts a description beside its name, or below it if the names take most of the width.
func wrapEntry(name, description string, width int) string {
	const indentBelow = 10
	if len(name) > width*2/5 {
		return strings.TrimRight(name, " ") + "\n" + wrapWords(description, indentBelow, width)
	}
	return name + wrapWords(description, len(name), width)[len(name):]
}

// wrapWords lets a long word overflow, which screen.Wrap would cut.
func wrapWords(text string, indent, width int) string {
	for word := range strings.FieldsSeq(text) {
		width = max(width, indent+len(word))
	}
	return screen.Wrap(text, strings.Repeat(" ", indent), width)
}
