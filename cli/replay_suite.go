package cli

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"kuberow/golden/junit"
	"kuberow/golden/replay"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
	"kuberow/internal/base/textfile"
)

// A replaySuite runs the files and directories that kuberow replay is given.
type replaySuite struct {
	junit    string
	parallel int
	update   bool
	only     []string // cases
	// replay runs one entry. If same is false without an error, it has printed the differences. confirm may be nil.
	replay func(e *suiteEntry, out io.Writer, confirm func(question string) bool) (same bool, err error)

	printing sync.Mutex
}

// A suiteEntry is a recording or one of its cases, or a directory that has none, with its result.
type suiteEntry struct {
	path     string
	cases    *replay.Cases // nil without any
	caseName string

	same   bool
	err    error
	output bytes.Buffer
	took   time.Duration
}

func (s *replaySuite) addFlags(c *cobra.Command) {
	addJUnitFlag(c.Flags(), &s.junit)
	c.Flags().IntVar(&s.parallel, "parallel", 1, "Number of recordings or cases to replay concurrently")
	c.Flags().StringArrayVar(&s.only, "case", nil, "Run only the case with this path or file name (repeatable)")
}

func (e *suiteEntry) name() string {
	if e.cases == nil {
		return e.path
	}
	return e.path + " (" + e.caseName + ")"
}

// withCases replaces each recording that has cases with those that were asked for.
func (s *replaySuite) withCases(files []*suiteEntry) (entries []*suiteEntry, err error) {
	var names []string
	for _, file := range files {
		var cases *replay.Cases
		if file.err == nil {
			cases, file.err = replay.ReadCases(file.path)
		}
		if cases == nil {
			if s.only == nil || file.err != nil {
				entries = append(entries, file)
			}
			continue
		}
		names = append(names, cases.Names...)
		for _, name := range cases.Names {
			if s.only == nil || slices.ContainsFunc(s.only, func(asked string) bool { return namesCase(asked, name) }) {
				entries = append(entries, &suiteEntry{path: file.path, cases: cases, caseName: name})
			}
		}
	}
	for _, asked := range s.only {
		if !slices.ContainsFunc(names, func(name string) bool { return namesCase(asked, name) }) {
			return nil, fmt.Errorf("--case=%s: no recording has that case; there are %q", asked, names)
		}
	}
	return entries, nil
}

func namesCase(asked, name string) bool {
	return strings.HasSuffix("/"+name, "/"+filepath.ToSlash(asked))
}

func (s *replaySuite) run(c *cobra.Command, args []string) error {
	if s.parallel < 1 {
		return Usage("--parallel must be at least 1")
	}
	if s.junit != "" {
		if err := junit.Check(s.junit, "replay"); err != nil {
			return err
		}
	}
	began := time.Now()
	entries, err := s.withCases(suiteEntries(args, c.ErrOrStderr()))
	if err != nil {
		return err
	}
	alone := len(args) == 1 && len(entries) == 1 && entries[0].path == args[0]
	var group errgroup.Group
	group.SetLimit(s.parallel)
	for _, e := range entries {
		group.Go(func() error {
			s.runEntry(c, e, alone)
			return nil
		})
	}
	_ = group.Wait() // each entry holds its own error
	if c.Context().Err() != nil {
		return ExitStatus(130) // the errors would only say which step noticed the interrupt
	}
	var failed []string
	var cases []junit.Case
	unit := "recordings"
	for _, e := range entries {
		if e.cases != nil {
			unit = "cases"
		}
		cases = append(cases, e.junitCase())
		if !e.same {
			failed = append(failed, screen.Plain(e.name()))
		}
	}
	if s.junit != "" {
		if err := junit.Write(s.junit, "replay", strings.Join(args, " "), time.Since(began), cases); err != nil {
			return err
		}
	}
	switch {
	case alone && entries[0].err != nil:
		return entries[0].err
	case alone && len(failed) > 0:
		return ExitStatus(1)
	case len(failed) > 0:
		return fmt.Errorf("%d of %d %s failed: %s", len(failed), len(entries), unit, strings.Join(failed, ", "))
	case s.update:
	case len(entries) == 1:
		fmt.Fprintf(c.OutOrStdout(), "%s passed.\n", screen.Plain(entries[0].name()))
	default:
		fmt.Fprintf(c.OutOrStdout(), "All %d %s passed.\n", len(entries), unit)
	}
	return nil
}

// runEntry holds back the output of a concurrent replay until it ends or asks a question.
func (s *replaySuite) runEntry(c *cobra.Command, e *suiteEntry, alone bool) {
	if c.Context().Err() != nil {
		return
	}
	stdout := c.OutOrStdout()
	out := stdout
	heading := ""
	if !alone {
		heading = "=== " + screen.Plain(e.name()) + "\n"
	}
	held := s.parallel > 1 && !alone
	switch {
	case held:
		out = &e.output
	case s.junit != "":
		out = io.MultiWriter(stdout, &e.output)
		fallthrough
	default:
		fmt.Fprint(stdout, heading)
	}
	printed := 0
	lockAndFlush := func() {
		s.printing.Lock()
		if held {
			fmt.Fprint(stdout, heading, e.output.String()[printed:])
			printed = e.output.Len()
		}
	}
	var confirm func(string) bool
	if in, _ := c.InOrStdin().(*os.File); screen.Of(in).Terminal && screen.Of(stdout).Terminal {
		confirm = func(question string) bool {
			lockAndFlush()
			defer s.printing.Unlock()
			return screen.Confirm(c.Context(), in, stdout, question)
		}
	}
	if e.err == nil {
		began := time.Now()
		e.same, e.err = s.replay(e, out, confirm)
		e.took = time.Since(began)
	}
	e.same = e.same && e.err == nil
	lockAndFlush()
	defer s.printing.Unlock()
	if e.err != nil && !alone && c.Context().Err() == nil {
		printError(c.ErrOrStderr(), e.err)
	}
}

func (e *suiteEntry) junitCase() junit.Case {
	c := junit.Case{Name: filepath.ToSlash(e.name()), File: filepath.ToSlash(e.path), Class: "replay", Time: junit.Seconds(e.took)}
	switch {
	case e.err != nil:
		c.Error = &junit.Message{Summary: "the recording could not be replayed", Details: e.output.String() + e.err.Error()}
	case !e.same:
		c.Failure = &junit.Message{Summary: "the replay differs from the recording", Details: e.output.String()}
	default:
		c.Notes = e.output.String()
	}
	return c
}

// suiteEntries lists each recording once, so that two updates never race for a file. It prints what it skips
// although the user may have meant it.
func suiteEntries(args []string, notices io.Writer) (entries []*suiteEntry) {
	add := func(path string, err error) {
		isListed := func(e *suiteEntry) bool { return filepath.Clean(e.path) == filepath.Clean(path) }
		if !slices.ContainsFunc(entries, isListed) {
			entries = append(entries, &suiteEntry{path: path, err: err})
		}
	}
	for _, arg := range args {
		if !isDirectory(arg) {
			add(arg, nil)
			continue
		}
		found := false
		_ = fs.WalkDir(os.DirFS(arg), ".", func(name string, d fs.DirEntry, err error) error { // errors become entries
			path := filepath.Join(arg, name)
			switch {
			case name != "." && d.IsDir() && (d.Name()[0] == '.' || slices.Contains(dependencyFolders, d.Name())):
				return fs.SkipDir
			case err != nil || !d.IsDir() && hasLine(path, recordingLine()):
				found = true
				add(path, err)
			case d.Type() == fs.ModeSymlink && isDirectory(path):
				fmt.Fprintf(notices, "Skipped %s, which is a link to a directory; name it to run it.\n", screen.Plain(path))
			case !d.IsDir() && hasLine(path, unmarkedCommand()):
				fmt.Fprintf(notices, "Skipped %s, which has no line that starts with \"$ \".\n", screen.Plain(path))
			}
			return nil
		})
		if !found {
			add(arg, fmt.Errorf(`%s has no recordings, which are files that end in .txt and have a "$" line`, arg))
		}
	}
	return entries
}

// dependencyFolders hold other people's files, whose commands must not run.
var dependencyFolders = []string{"node_modules", "vendor"}

func isDirectory(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

var (
	recordingLine   = lazyregexp.New(`(?m)^([$!] |# kuberow recording)`)
	unmarkedCommand = lazyregexp.New(`(?m)^\$?(kubectl|helm) `)
)

// hasLine skips the original that a conversion keeps, which has another extension, and a chart's notes, which
// often show commands. A file that cannot be read counts, so that its replay reports why.
func hasLine(path string, line *regexp.Regexp) bool {
	name := filepath.Base(path)
	if filepath.Ext(name) != ".txt" || name == "NOTES.txt" || name[0] == '.' {
		return false
	}
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return err != nil
	}
	raw, err := os.ReadFile(path)
	if err != nil || line.Match(raw) {
		return true
	}
	text, _ := textfile.Decode(path, raw) // it may be in UTF-16; otherwise, it is no recording
	return line.Match(text)
}
