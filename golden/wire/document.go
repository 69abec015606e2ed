package wire

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/tools/txtar"

	"kuberow/golden/internal/recording"
	"kuberow/internal/base/atomicfile"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
	"kuberow/internal/base/textfile"
)

// document is a recording on disk.
type document struct {
	path    string
	raw     []byte // as read, to detect a concurrent edit
	archive *txtar.Archive
	file    *File           // from format 3 on, only the header
	current *recording.File // nil for formats 1 and 2

	conflicted bool // current is one side of a merge

	homeAdvice string // how the commands' home directory may explain a failure

	warnedOfKubeconfig bool
}

// isNew reports whether an update takes the file for a draft: it has neither a format nor a recorded request. Its
// author may have typed an exit status or some output.
func (d *document) isNew() bool {
	return d.current == nil && d.file.format == 0 && !requestLine().Match(d.archive.Comment)
}

func (d *document) hasOutput() bool { return outputLine().Match(d.archive.Comment) }

// isUnrecorded reports whether the file has no verdict yet, and so may be refused.
func (d *document) isUnrecorded() bool {
	if d.current != nil {
		return d.current.ChecksNothing()
	}
	return d.isNew() && !expectation().Match(d.archive.Comment)
}

func (d *document) errUnrecorded() error {
	return fmt.Errorf("%[1]s has commands but no recorded results; run kuberow replay --update %[1]s", d.path)
}

// warnOfKubeconfig is for the formats that forget a change to the kubeconfig. It warns once.
func (d *document) warnOfKubeconfig(out io.Writer, line int) {
	if d.warnedOfKubeconfig {
		return
	}
	d.warnedOfKubeconfig = true
	fmt.Fprintf(out, "Warning: line %d changes the kubeconfig, but in this file's format the next command gets the "+
		"original.\nTo keep the change, convert the file to format %d; see kuberow docs upgrading.\n",
		line, recording.TerminalFormat)
}

func (d *document) printHomeAdvice(out io.Writer) {
	if d.homeAdvice != "" {
		fmt.Fprintln(out, d.homeAdvice)
	}
}

// A scriptLine is a "$" or "!" line of any format.
type scriptLine struct {
	number  int
	command string
	setup   bool

	recorded bool // known only from format 3 on
}

func (d *document) lines() (lines []scriptLine) {
	for _, step := range d.file.Steps {
		lines = append(lines, scriptLine{step.Line, step.Command, step.Until, false})
	}
	if d.current != nil {
		for _, step := range d.current.Steps {
			lines = append(lines, scriptLine{step.Line, step.Runnable(), step.Setup, step.IsRecorded()})
		}
	}
	return lines
}

func (d *document) commandLines() (commands []string) {
	for _, line := range d.lines() {
		commands = append(commands, line.command)
	}
	return commands
}

func (d *document) errConflicts() error {
	return fmt.Errorf("%[1]s has merge conflicts; to regenerate it, run kuberow replay --update %[1]s", d.path)
}

// commands counts the "$" lines.
func (d *document) commands() (n int) {
	if d.current == nil {
		return d.file.Commands()
	}
	for _, step := range d.current.Steps {
		if !step.Setup {
			n++
		}
	}
	return n
}

func (d *document) parse(text string) (err error) {
	if recording.FormatOf(text) == 0 {
		d.file, err = Parse(text)
		return err
	}
	parse := recording.Parse
	if d.conflicted = recording.HasConflicts(text); d.conflicted {
		parse = recording.ParseConflicted
		for _, input := range d.archive.Files {
			if recording.HasConflicts(string(input.Data)) {
				return fmt.Errorf("resolve the merge conflict in the input file %q", input.Name)
			}
		}
	}
	if d.current, err = parse(text); err != nil {
		return err
	}
	d.file = &File{format: d.current.Format, seed: d.current.Seed}
	if d.current.Simulation != "" {
		d.file.simulation, err = parseSimulation(d.current.Simulation)
	}
	return err
}

func readDocument(path string) (*document, error) {
	raw, err := readLimited(path)
	if err != nil {
		return nil, fmt.Errorf("read recording: %w", err)
	}
	d, err := parseDocument(path, raw)
	if err == nil && d.current != nil {
		err = d.current.ReadRules(path)
	}
	return d, err
}

// readOutline is for callers that need only a recording's settings.
func readOutline(path string) (*document, error) {
	raw, err := readLimited(path)
	if err != nil {
		return nil, fmt.Errorf("read recording: %w", err)
	}
	return parseFiltered(path, raw, recording.Outline)
}

var (
	requestLine  = lazyregexp.New(`(?m)^> `)
	outputLine   = lazyregexp.New(`(?m)^\| .*`)
	paddedMarker = lazyregexp.New(`(?m)^(-- .+ --)[ \t]+$`)
)

func parseDocument(path string, raw []byte) (*document, error) {
	return parseFiltered(path, raw, func(text string) string { return text })
}

func parseFiltered(path string, raw []byte, filter func(string) string) (*document, error) {
	if err := checkSize(path, raw); err != nil {
		return nil, err
	}
	// Unless an editor has converted the file to CRLF or UTF-16, its input files are meant byte for byte.
	archive := &txtar.Archive{Comment: raw}
	if firstLine, _, _ := bytes.Cut(raw, []byte("\n")); !bytes.ContainsAny(firstLine, "\r\x00") {
		if intact := txtar.Parse(raw); len(intact.Files) > 0 {
			archive = intact
		}
	}
	text, err := textfile.Decode(path, archive.Comment)
	if err != nil && !bytes.Contains(raw, []byte(formatHeader)) { // format 1 stored binary output unescaped
		text, err = textfile.Decode(path, outputLine().ReplaceAllFunc(archive.Comment, func(line []byte) []byte {
			return []byte(screen.Escape(string(bytes.TrimRight(line, "\r"))))
		}))
	}
	if err != nil {
		return nil, err
	}
	if bytes.HasPrefix(text, []byte("-- ")) || bytes.Contains(text, []byte("\n-- ")) { // far faster than the pattern
		text = paddedMarker().ReplaceAll(text, []byte("$1"))
	}
	d := &document{path: path, raw: raw, archive: txtar.Parse(text)}
	d.archive.Files = append(d.archive.Files, archive.Files...)
	if err := d.parse(filter(string(d.archive.Comment))); err != nil {
		err = cmp.Or(findContinued(string(d.archive.Comment)), err)
		return nil, fmt.Errorf("%s is not a valid recording: %w", path, err)
	}
	return d, nil
}

// save writes the recording. After an error, the file is unchanged.
func (d *document) save() error {
	written, err := d.reparse()
	if err != nil {
		return err
	}
	return d.replaceWith(written)
}

// reparse returns the recording as a replay would read it, if it were saved now.
func (d *document) reparse() (*document, error) {
	archive := &txtar.Archive{Comment: []byte(d.file.String()), Files: d.archive.Files}
	if d.current != nil {
		archive.Comment = []byte(d.current.String())
	}
	written, err := parseDocument("the result", txtar.Format(archive))
	if err == nil && written.current != nil {
		err = written.current.ReadRules(d.path)
	}
	if err != nil {
		return nil, fmt.Errorf("write %s: %w", d.path, err)
	}
	return written, nil
}

func (d *document) replaceWith(written *document) error {
	if now, err := readLimited(d.path); err == nil && !bytes.Equal(now, d.raw) {
		return fmt.Errorf("%s was edited while the commands ran, so it was not overwritten", d.path)
	}
	if err := checkReplaceable(d.path); err != nil {
		return fmt.Errorf("write %s: %w", d.path, err)
	}
	return atomicfile.Write(d.path, written.raw, recordingFile)
}

var recordingFile = atomicfile.Options{Perm: 0o644, KeepPerm: true, FollowLinks: true}

// checkWritable fails before a command has had effects that could not be recorded.
func checkWritable(path string) error {
	if err := checkReplaceable(path); err != nil {
		return fmt.Errorf("cannot write %s: %w", path, err)
	}
	if err := atomicfile.Check(path, recordingFile); err != nil {
		return fmt.Errorf("cannot %w", err) // the message starts with "write"
	}
	return nil
}

// checkReplaceable rejects what a rename would replace, although it cannot be written.
func checkReplaceable(path string) error {
	target, err := filepath.EvalSymlinks(path)
	if err != nil {
		target = path
	}
	old, err := os.Lstat(target)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case !old.Mode().IsRegular():
		return errors.New("not a regular file")
	case old.Mode()&0o200 == 0:
		return errors.New("the file is read-only")
	}
	return nil
}
