// Package book reads the experiments in the chapters of walkthrough/book, for the programs that run and display them.
//
//   - A console block has commands after "$ ", each followed by its output. A command continues on the next line after
//     a backslash, or while a quote is open.
//   - A sql block has one query, and the text block after it has the result. The query reads .kuberow/cluster.db,
//     unless its first line is "-- in FILE".
//   - <!-- do: ACTION --> stands for something that the prose asks of the reader, such as restarting a server.
//   - <details> hides a hint or an answer. A query in an answer is an exercise: the site accepts any with its rows.
//   - <!-- timeline: TITLE --> is where the site shows the web UI's saved page for the last command, once per chapter.
//   - Steps below the heading "On real Kubernetes" are for upstream's programs. There, <!-- varies: WORD... --> names
//     the words that differ from run to run.
package book

import (
	"fmt"
	"regexp"
	"strings"
)

// Dir is the book's directory in the repository.
const Dir = "walkthrough/book"

// The last chapter is a mystery. Its database is built in, because staging the crime would give it away.
// Its name stays when chapters are added, because teachers' schedules refer to it.
const (
	Mystery         = "9-mystery"
	MysteryDatabase = "mystery.db" // the topic of kuberow docs
	MysteryArchive  = Dir + "/" + MysteryDatabase + ".gz"
)

// Kind says what a step's text is.
type Kind string

// The kinds of steps.
const (
	Command  Kind = "command"
	Query    Kind = "query"
	Action   Kind = "do"
	Varies   Kind = "varies"
	Timeline Kind = "timeline"
)

// Step is one thing that a reader does.
type Step struct {
	Kind     Kind
	Text     string
	Output   string // as printed in the chapter; each line ends with a newline
	Offset   int    // of Output in the chapter
	Upstream bool
}

var (
	stepBlock = regexp.MustCompile("(?ms)^<!-- (do|varies|timeline): ([^\n]*) -->$|^```(console|sql)\n(.*?)^```$")
	result    = regexp.MustCompile("(?ms)\\A\n\n```text\n(.*?)^```$")
	quoted    = regexp.MustCompile(`(?s)\\.|'[^']*'|"(?:[^"\\]|\\.)*"`) // as a shell reads it
	inFile    = regexp.MustCompile(`^-- in (\S+)\n`)
)

// Steps returns a chapter's steps in order.
func Steps(chapter string) ([]Step, error) {
	var steps []Step
	for _, at := range stepBlock.FindAllStringSubmatchIndex(chapter, -1) {
		group := func(n int) string { return chapter[at[2*n]:at[2*n+1]] }
		switch {
		case at[2] >= 0:
			steps = append(steps, Step{Kind: Kind(group(1)), Text: group(2), Offset: at[0]})
		case group(3) == "sql":
			rest := chapter[at[1]:]
			rows := result.FindStringSubmatchIndex(rest)
			if rows == nil {
				return nil, fmt.Errorf("no text block follows the query %q", group(4))
			}
			query := strings.TrimSpace(group(4))
			output := rest[rows[2]:rows[3]]
			steps = append(steps, Step{Kind: Query, Text: query, Output: output, Offset: at[1] + rows[2]})
		case !strings.HasPrefix(group(4), "$ "):
			return nil, fmt.Errorf("the console block %q does not start with a command", group(4))
		default:
			for _, command := range Commands(group(4)) {
				command.Offset += at[8]
				steps = append(steps, command)
			}
		}
	}
	local, _, _ := strings.Cut(chapter, "\n## On real Kubernetes\n")
	for i := range steps {
		steps[i].Upstream = steps[i].Offset > len(local)
	}
	return steps, nil
}

// Commands splits the content of a console block.
func Commands(block string) (steps []Step) {
	offset := 0
	continues := false
	for line := range strings.Lines(block) {
		offset += len(line)
		text, prompted := strings.CutPrefix(strings.TrimSuffix(line, "\n"), "$ ")
		switch {
		case continues:
			steps[len(steps)-1].Text += "\n" + text
		case prompted, len(steps) == 0:
			steps = append(steps, Step{Kind: Command, Text: text})
		default:
			steps[len(steps)-1].Output += line
			continue
		}
		last := &steps[len(steps)-1]
		last.Offset = offset
		continues = strings.HasSuffix(text, `\`) || strings.ContainsAny(quoted.ReplaceAllString(last.Text, ""), `'"`)
	}
	return steps
}

// DefaultDatabase is the file of the deterministic cluster with which each chapter starts.
const DefaultDatabase = ".kuberow/cluster.db"

// Database returns the file that a query reads.
func (s Step) Database() string {
	if match := inFile.FindStringSubmatch(s.Text); match != nil {
		return match[1]
	}
	return DefaultDatabase
}

// Draws reports whether a command's output is a diagram, whose lines must not wrap.
func (s Step) Draws() bool { return strings.HasPrefix(s.Text, "kuberow ripple") }
