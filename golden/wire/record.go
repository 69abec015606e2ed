package wire

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"mvdan.cc/sh/v3/syntax"

	"kuberow/golden/internal/recording"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
)

// addition is a command that is added to a file while it runs.
type addition struct {
	path     string
	output   outputBuffer
	observer *observer // nil for formats 1 and 2
}

// begin checks the file to add to, before anything is done.
func (s *Screen) begin(path string) (*addition, error) {
	if line := strings.Join(s.Command, " "); strings.Contains(line, "\n") || screen.Escape(line) != line {
		return nil, errors.New("cannot record a command that contains a line break or control character; put it in a script")
	}
	if err := checkWritable(path); err != nil {
		return nil, err
	}
	a := &addition{path: path}
	d, err := a.read()
	if err != nil {
		return nil, err
	}
	if d.current != nil {
		a.observer = &observer{run: recording.NewRun(time.Now()), compares: func(*Exchange) bool { return true }}
		a.observer.showsSchemas = s.Whole
		a.observer.run.Begin()
		return a, nil
	}
	s.keep, s.inFile, s.teller.masks.From = true, d.file.style(), NewNames(d.file.String()).last["secret"]
	return a, nil
}

// read returns the recording to append to. One that already has commands keeps its format.
func (a *addition) read() (*document, error) {
	d, err := readDocument(a.path)
	if errors.Is(err, os.ErrNotExist) {
		d, err = parseDocument(a.path, nil)
	}
	if err != nil {
		return nil, err
	}
	if d.conflicted {
		return nil, d.errConflicts()
	}
	if len(d.archive.Files) > 0 {
		return nil, fmt.Errorf("%s has input files; add the command to it in an editor, then run kuberow replay --update", a.path)
	}
	if d.file.format == recording.SharedShellFormat { // so a new line need not start in the file's directory
		return nil, fmt.Errorf("the lines of %s share a shell; add the command to it in an editor, "+
			"then run kuberow replay --update", a.path)
	}
	if d.current == nil && d.file.Commands() == 0 {
		d.current, _, err = convert(d)
	}
	return d, err
}

// end adds what the command did. It reads the file again to keep edits made in the meantime.
func (a *addition) end(s *Screen, exit int) error {
	d, err := a.read()
	if err != nil {
		return err
	}
	if d.current != nil {
		return fmt.Errorf("the format of %s changed while the command ran, so it was not recorded", a.path)
	}
	f := d.file
	r := s.recording(f.ignore, a.output.text.String(), exit, f.Commands() > 0)
	if s.teller.readPacked {
		r.withholdOutput(s.Out)
	}
	NewNames(f.String()).name(s.inFile, r)
	step := &Step{Command: s.teller.masks.Text(commandLine(s.Command)), Recordings: map[string]*Recording{}, Prose: f.Trailer}
	for _, v := range f.versions() {
		step.Recordings[v] = r
	}
	if len(f.Steps) > 0 {
		step.Prose = append(step.Prose, "")
	}
	f.Steps, f.Trailer = append(f.Steps, step), nil
	if !s.inFile.strict {
		fmt.Fprintf(s.Out, "%s has format 1, which allows unrecorded writes. Upgrade it with kuberow replay --update.\n", a.path)
	}
	return d.save()
}

// recording gives what passed in the lines of a file, with the values of this run. later: the file has a command before, and what a server has is
// asked only by the first.
func (s *Screen) recording(ignore ignoreRules, output string, exit int, later bool) *Recording {
	now := s.run(NewNames(""), matcher{ignore: ignore}, "", exit)
	requests := now.requests
	s.mu.Lock()
	defer s.mu.Unlock()
	r := &Recording{Exit: exit}
	said := map[string]bool{}
	var last time.Time // when those so far had ended
	for _, sent := range withoutDeletionWaits(requests) {
		f, entry := sent.fact, sent.fact.entry
		if ignore.response(sent) || now.controller && sent.isStatus() {
			entry.Text = entry.Text[:min(responseStart(entry.Text)+1, len(entry.Text))]
		} else if sent.isVersion() {
			entry.Text = maskBuildInfo(entry.Text)
		}
		text := new(Names).Replace(strings.Join(entry.Text, "\n"))
		if later && f.general() || text == "" || sent.superseded || said[text] && !sent.isWrite() {
			continue
		}
		said[text] = true
		entry.Then = len(r.Requests) > 0 && (f.Began.After(last) && !f.general() || f.background)
		r.Requests = append(r.Requests, entry)
		if f.Ended.After(last) && !f.stays() {
			last = f.Ended
		}
	}
	r.Output = stableOutput(slices.DeleteFunc(s.printed(output), ignore.output), requests)
	return r
}

// withholdOutput relies on formats 1 and 2 allowing output that is not recorded.
func (r *Recording) withholdOutput(out io.Writer) {
	r.Output = nil
	fmt.Fprintln(out, recording.WithheldNotice)
}

// hint matches kuberow's own warnings, which another server would not send.
var hint = lazyregexp.New(`(?m)^Warning: kuberow: .*\n`)

// printed gives the lines of what the command printed, without secrets. Where an answer about Secrets could not be read, nobody knows
// which lines hold one: then there are none.
func (s *Screen) printed(output string) []string {
	for _, f := range s.facts {
		if f.secret() && f.Status == 200 && f.answered == nil && !f.stays() {
			return nil
		}
	}
	s.teller.masks.LearnOutput(output)
	if output = strings.TrimRight(s.teller.masks.Text(hint().ReplaceAllString(output, "")), "\n"); output == "" {
		return nil
	}
	return strings.Split(output, "\n")
}

// name puts names for what differs from run to run into recordings.
func (n *Names) name(in style, recordings ...*Recording) {
	for _, r := range recordings {
		for _, e := range r.Requests {
			n.Learn(strings.Join(e.Text, "\n"))
		}
		n.Learn(strings.Join(r.Output, "\n"))
	}
	for _, r := range recordings {
		for i, e := range r.Requests {
			r.Requests[i].Text = n.exchange(e.Text, in)
		}
		r.Output = escapeOutput(n.lines(r.Output))
	}
}

func (n *Names) lines(text []string) []string {
	if len(text) == 0 {
		return nil
	}
	return strings.Split(n.Replace(strings.Join(text, "\n")), "\n")
}

// plainWord wants no quotes.
var plainWord = lazyregexp.New(`^[\w@%+=:,./{}-]+$`)

// commandLine is how a shell takes these words.
func commandLine(words []string) string {
	words = slices.Clone(words)
	for i, word := range words {
		quoted, err := syntax.Quote(word, syntax.LangPOSIX)
		if err != nil { // it rejects a tab, which is literal between single quotes
			quoted = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
		if !plainWord().MatchString(word) {
			words[i] = quoted
		}
	}
	return strings.Join(words, " ")
}

// tee keeps what a command prints, and tells the screen that it did.
type tee struct {
	io.Writer
	screen *Screen
	kept   *outputBuffer
}

// Write implements io.Writer.
func (t *tee) Write(p []byte) (int, error) {
	t.screen.mu.Lock()
	defer t.screen.mu.Unlock()
	t.screen.blank = false
	_, _ = t.kept.Write(p) // the command continues past the limit, because it works on a real cluster
	return t.Writer.Write(p)
}
