package recording

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"kuberow/internal/base/textfile"
)

// sharedKind is that of "ignore from FILE".
const sharedKind = "from"

// ReadRules adds the rules of the files that "ignore from" lines name. path is the recording's own.
func (f *File) ReadRules(path string) (err error) {
	f.rules, err = f.rules.withShared(path)
	for _, s := range f.Steps {
		if err == nil {
			s.rules, err = s.rules.withShared(path)
		}
	}
	return err
}

func (all rules) withShared(path string) (rules, error) {
	for _, r := range all {
		if r.kind != sharedKind {
			continue
		}
		shared, err := readRules(filepath.Join(filepath.Dir(path), filepath.FromSlash(r.file)))
		if err != nil {
			return nil, fmt.Errorf("%s: ignore from %s: %w", path, r.file, err)
		}
		all = append(all, shared...)
	}
	return all, nil
}

func readRules(path string) (all rules, err error) {
	content, err := textfile.Read(path)
	if err != nil {
		return nil, err
	}
	for i, text := range strings.Split(string(content), "\n") {
		if text = squeeze(text); text == "" || text[0] == '#' {
			continue
		}
		r, err := parseRule(text)
		if !strings.HasPrefix(text, "ignore ") || r.kind == sharedKind {
			err = errors.New(`expected a comment, or an ignore rule other than "ignore from"`)
		}
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", i+1, err)
		}
		all = append(all, r)
	}
	return all, nil
}
