package cli

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
	"kuberow/walkthrough/manual"
	"kuberow/walkthrough/manual/book"
)

func docsCommand() *cobra.Command {
	return &cobra.Command{
		Use: "docs [TOPIC]", Short: "Read or search the manual",
		Long: `Show a page of the manual. TOPIC is the name of a page or a command, or a page
and one of its headings. Any other words are searched for, and the best section
is shown. Without a topic, list the pages. A name such as examples/web.yaml
prints that manifest.

A number after a chapter of the book shows one of its hints or answers.
mystery.db writes the database of the book's mystery to standard output.

To read the manual in a browser, follow the Manual link in kuberow ui.`,
		Example:           "  kuberow docs\n  kuberow docs tutorial\n  kuberow docs restore a snapshot",
		ValidArgsFunction: completePages,
		RunE: func(c *cobra.Command, args []string) error {
			m, err := manual.Builtin()
			if err != nil {
				return err
			}
			if slices.Equal(args, []string{book.MysteryDatabase}) {
				return writeMystery(c, m)
			}
			text, err := lookUpTopic(m, strings.Join(args, " "), screen.Of(c.OutOrStdout()))
			if err != nil {
				return err
			}
			return printPaged(c, text)
		},
	}
}

func lookUpTopic(m *manual.Manual, topic string, on screen.Screen) (string, error) {
	command := typedName() + " docs"
	if topic == "" {
		usage := fmt.Sprintf("Read a page with %[1]s PAGE, or search with %[1]s WORDS.\n", command)
		return usage + m.Contents(on), nil
	}
	if strings.HasPrefix(topic, "examples/") {
		return m.Example(topic)
	}
	name := strings.Replace(topic, "lesson ", "lesson-", 1)
	if m.Page(name) == nil {
		name = cmp.Or(commandPages[topic], topic)
	}
	if text := m.SectionText(name, on); text != "" {
		return text, nil
	}
	if page := m.Page(name); page != nil {
		return m.Text(page, on), nil
	}
	name, rest, _ := strings.Cut(topic, " ")
	number, err := strconv.Atoi(rest)
	if page := m.Page(name); page != nil && page.InBook() && err == nil {
		return page.HiddenText(number, on)
	}
	matches := m.Matches(topic, on)
	if matches == "" {
		return "", fmt.Errorf("no page mentions %q; %s lists the pages", topic, command)
	}
	return fmt.Sprintf("These pages match best. Read one with %s PAGE [HEADING].\n\n%s", command, matches), nil
}

func writeMystery(c *cobra.Command, m *manual.Manual) error {
	if screen.Of(c.OutOrStdout()).Terminal {
		return Usage("%s is a SQLite database; redirect it to a file, as %s docs %s shows",
			book.MysteryDatabase, typedName(), book.Mystery)
	}
	database, err := m.MysteryDatabase()
	if err != nil {
		return err
	}
	if database, err = datadir.Upgraded(c.Context(), database); err != nil {
		return fmt.Errorf("prepare %s: %w", book.MysteryDatabase, err)
	}
	_, err = c.OutOrStdout().Write(database)
	return err
}

func completePages(*cobra.Command, []string, string) (names []string, _ cobra.ShellCompDirective) {
	m, err := manual.Builtin()
	if err != nil {
		return nil, cobra.ShellCompDirectiveError
	}
	for _, p := range m.Pages {
		names = append(names, cobra.CompletionWithDesc(p.Name, p.Title))
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

// printPaged uses PAGER or less, if it is installed, for a text that is taller than the terminal.
func printPaged(c *cobra.Command, text string) error {
	height := screen.Of(c.OutOrStdout()).Height
	words := strings.Fields(cmp.Or(os.Getenv("PAGER"), "less"))
	if height > 0 && strings.Count(text, "\n") >= height && len(words) > 0 {
		pager := exec.Command(words[0], words[1:]...)
		// Show colors, leave the text on the screen, and tell a newcomer the way out.
		pager.Env = append(os.Environ(), "LESS=-RX -PsSpace shows more, q quits$ "+os.Getenv("LESS"))
		pager.Stdin = strings.NewReader(text)
		pager.Stdout = c.OutOrStdout()
		pager.Stderr = c.ErrOrStderr()
		if pager.Run() == nil {
			return nil
		}
	}
	_, err := io.WriteString(c.OutOrStdout(), text)
	return err
}
