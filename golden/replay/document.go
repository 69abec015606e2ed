package replay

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
	"kuberow/server"
)

// document is a recording on disk.
type document struct {
	path    string
	raw     []byte // as read, to detect a concurrent edit
	archive *txtar.Archive
	file    *recording.File

	conflicted bool // file is one side of a merge

	assumed, unassumed descriptions // the images that assumeSuccess has accepted and rejected, in any run

	// Set if file has the results of one case
	cases     *Cases
	caseName  string
	isNewCase bool

	// What may explain a failure
	homeAdvice   string
	changedRules []string
}

// fillDefaults is for a draft. An update writes them, so that the file passes on other machines.
func (d *document) fillDefaults() {
	d.file.Shell = cmp.Or(d.file.Shell, defaultShell())
	if !d.file.OnDocker {
		d.file.Simulation = cmp.Or(d.file.Simulation, server.SimulateFull)
	}
}

func (d *document) printNotes(out io.Writer) {
	fmt.Fprint(out, d.describeRules())
	if d.homeAdvice != "" {
		fmt.Fprintln(out, d.homeAdvice)
	}
}

func (d *document) printConverted(out io.Writer, more string) {
	if from := d.file.Origin.Format; from < recording.CurrentFormat {
		fmt.Fprintf(out, "Converted %s from format %d to %d.%s\n", d.path, from, recording.CurrentFormat, more)
	}
}

func (d *document) commandLines() (commands []string) {
	for _, step := range d.file.Steps {
		commands = append(commands, step.Runnable())
	}
	return commands
}

func (d *document) errConflicts() error {
	return fmt.Errorf("%[1]s has merge conflicts; to regenerate it, run kuberow replay --update %[1]s", d.path)
}

// commands counts the "$" lines.
func (d *document) commands() (n int) {
	for _, step := range d.file.Steps {
		if !step.Setup {
			n++
		}
	}
	return n
}

var simulation = lazyregexp.New(`^(|full|ready|system-pods( add-ons( \S+)?)?)$`)

func (d *document) parse(text string) (err error) {
	d.conflicted = recording.HasConflicts(text)
	for _, input := range d.archive.Files {
		if d.conflicted && recording.HasConflicts(string(input.Data)) {
			return fmt.Errorf("resolve the merge conflict in the input file %q", input.Name)
		}
	}
	if d.file, err = recording.Read(text); err != nil {
		return err
	}
	if !simulation().MatchString(d.file.Simulation) {
		return fmt.Errorf("invalid pod-simulation %q; must be full or ready, or else system-pods", d.file.Simulation)
	}
	return nil
}

func readDocument(path string) (*document, error) {
	raw, err := readLimited(path)
	if err != nil {
		return nil, fmt.Errorf("read recording: %w", err)
	}
	return parseDocument(path, raw)
}

var (
	outputLine   = lazyregexp.New(`(?m)^\| .*`)
	paddedMarker = lazyregexp.New(`(?m)^(-- .+ --)[ \t]+$`)
)

func parseDocument(path string, raw []byte) (*document, error) {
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
	if err != nil && !bytes.Contains(raw, []byte("# kuberow recording")) { // format 1 stored binary output unescaped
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
	if err := d.parse(string(d.archive.Comment)); err != nil {
		return nil, fmt.Errorf("%s is not a valid recording: %w", path, err)
	}
	return d, d.file.ReadRules(path)
}

// reparse returns the recording as a replay would read it, if it were saved with these commands and results.
func (d *document) reparse(f *recording.File) (*document, error) {
	archive := &txtar.Archive{Comment: []byte(f.String()), Files: d.archive.Files}
	written, err := parseDocument(d.path, txtar.Format(archive))
	if err != nil {
		return nil, fmt.Errorf("the result: %w", err)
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
