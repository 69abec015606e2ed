package replay

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"kuberow/golden/internal/recording"
	"kuberow/internal/base/screen"
)

// Cases are those of one recording. Each runs on clusters of its own, and several may be updated at once.
type Cases struct {
	// Names has the files that the recording's patterns match, and then the cases whose files are gone.
	Names []string

	path     string
	files    []string
	original []byte // from which each case starts, whatever the others have saved

	mu     sync.Mutex
	latest []byte // what the file should have now
}

// ReadCases returns nil for a recording without cases, and for one that [Replay.File] will reject.
func ReadCases(path string) (*Cases, error) {
	raw, _ := readLimited(path)
	if !bytes.Contains(raw, []byte("cases")) && !bytes.Contains(raw, []byte{0}) { // parsing takes far longer
		return nil, nil
	}
	if d, _ := parseDocument(path, raw); d != nil && len(d.file.CasePatterns) > 0 {
		return d.findCases()
	}
	return nil, nil
}

func (d *document) findCases() (*Cases, error) {
	c := &Cases{path: d.path, original: d.raw, latest: d.raw}
	if d.file.LacksValues() {
		return nil, d.errLacksValues()
	}
	for _, pattern := range d.file.CasePatterns {
		files, err := matchFiles(filepath.Dir(d.path), pattern)
		if err != nil {
			return nil, fmt.Errorf("%s: cases %q: %w", d.path, pattern, err)
		}
		c.files = appendNew(c.files, files)
	}
	c.Names = appendNew(slices.Clone(c.files), d.file.CaseNames())
	return c, nil
}

func appendNew(names, more []string) []string {
	return append(names, slices.DeleteFunc(more, func(name string) bool { return slices.Contains(names, name) })...)
}

// matchFiles returns paths that are relative to dir. As in a shell, a wildcard does not match a hidden file.
func matchFiles(dir, pattern string) (files []string, err error) {
	pattern = path.Clean(pattern)
	rest := pattern
	for strings.HasPrefix(rest, "../") {
		rest = rest[len("../"):]
	}
	if !fs.ValidPath(rest) {
		return nil, fmt.Errorf("write a path from the recording's directory, such as ci/*-values.yaml")
	}
	above := strings.TrimSuffix(pattern, rest)
	matches, err := fs.Glob(os.DirFS(dir+"/"+above), rest)
	if err != nil {
		return nil, err
	}
	for _, match := range matches {
		if path.Base(match)[0] != '.' || path.Base(rest)[0] == '.' {
			files = append(files, above+match)
		}
	}
	if files == nil {
		return nil, fmt.Errorf("no file matches that in %s", dir)
	}
	return files, nil
}

// Case is like [Replay.File] for one case.
func (p *Replay) Case(ctx context.Context, cases *Cases, name string) (same bool, err error) {
	d, err := parseDocument(cases.path, cases.original)
	if err != nil {
		return false, err
	}
	d.cases = cases
	d.caseName = name
	d.isNewCase = !slices.Contains(d.file.CaseNames(), name)
	switch isGone := !slices.Contains(cases.files, name); {
	case isGone && hasAssertions(d.file, name):
		return false, fmt.Errorf("%s has assertions for the case %s, whose file is gone; "+
			"if you renamed the file, change its name in the recording too, and otherwise delete them", d.path, name)
	case isGone && p.Update:
		if _, err := d.store(nil, func(*recording.File) error { return nil }); err != nil {
			return false, err
		}
		fmt.Fprintf(p.Out, "Removed the case %s from %s, because its file is gone.\n", screen.Plain(name), d.path)
		return true, nil
	case isGone:
		return false, fmt.Errorf("%[1]s has the case %[2]s, whose file is gone; to remove it, run kuberow replay --update %[1]s",
			d.path, name)
	case d.isNewCase && !p.Update:
		return false, fmt.Errorf("%[1]s has no results for the case %[2]s; run kuberow replay --update %[1]s", d.path, name)
	}
	if d.file, err = d.file.Case(name); err != nil {
		return false, fmt.Errorf("%s is not a valid recording: %w", d.path, err)
	}
	if d.file.Misfit != nil && !p.Update {
		return false, fmt.Errorf("%[1]s: case %[2]s: %[3]w; run kuberow replay --update %[1]s", d.path, name, d.file.Misfit)
	}
	same, err = p.document(ctx, d)
	if failed, is := errors.AsType[*commandError](err); is && d.isNewCase && len(d.file.BaseCase) > 0 && name != d.file.BaseCase {
		err = fmt.Errorf("%w\nThis case has none yet, so append these, with the command's number:\ncase %s\n@ command NUMBER:\n? %d",
			err, name, failed.exit)
	}
	return same, err
}

func hasAssertions(f *recording.File, name string) bool {
	c, err := f.Case(name)
	return err == nil && c.HasAssertions()
}

// title names the recording, or its case.
func (d *document) title() string {
	if d.cases == nil {
		return d.path
	}
	return fmt.Sprintf("%s (%s)", d.path, screen.Plain(d.caseName))
}

// store saves new results, if check accepts them as a replay would read them. It returns them in that form. For a case
// whose file is gone, f is nil.
func (d *document) store(f *recording.File, check func(*recording.File) error) (read *recording.File, err error) {
	current := d
	if d.cases != nil {
		d.cases.mu.Lock()
		defer d.cases.mu.Unlock()
		if current, err = parseDocument(d.path, d.cases.latest); err != nil {
			return nil, err
		}
		if f, err = current.file.WithCase(d.caseName, f, d.cases.files); err != nil {
			return nil, err
		}
	}
	written, err := current.reparse(f)
	if err != nil {
		return nil, err
	}
	if read, err = written.file.Case(d.caseName); err != nil {
		return nil, fmt.Errorf("the result: %w", err)
	}
	if err := check(read); err != nil {
		return nil, err
	}
	if err := current.replaceWith(written); err != nil {
		return nil, err
	}
	if d.cases != nil {
		d.cases.latest = written.raw
	}
	return read, nil
}
