package optest

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"

	"kuberow/golden/internal/endstate"
	"kuberow/internal/base/atomicfile"
	"kuberow/internal/base/textfile"
)

// goldenHeader marks a golden file.
const goldenHeader = "# The end state that kuberow test expects. Rewrite it with --update."

// maxUnchecked limits the lines of the note about an older file.
const maxUnchecked = 5

func readGolden(path string) (*endstate.Golden, error) {
	text, err := textfile.Read(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("--golden: %s does not exist; add --update to create it", path)
	}
	var golden *endstate.Golden
	if err == nil {
		golden, err = endstate.ParseGolden(text)
	}
	if err != nil {
		return nil, fmt.Errorf("--golden: %s: %w", path, err)
	}
	return golden, nil
}

// hasPrivateHome reports whether the golden file is new, or has a format that needs no links to the user's files.
// A test without a golden file may be an old one.
func (o *Options) hasPrivateHome() bool {
	if o.Golden == "" {
		return false
	}
	if golden, err := readGolden(o.Golden); err == nil && !golden.Legacy {
		return !golden.LinkedHome
	}
	text, _ := textfile.Read(o.Golden) // validate has accepted the file, so an error means that it is missing
	return len(bytes.TrimSpace(text)) == 0 || !endstate.HasLinkedHome(text)
}

func (t *test) goldenOf(ref *reference) *endstate.Golden {
	ignored := func(name string) bool { return t.ignored(name) || t.isWebhook(name) }
	golden := ref.states.Golden(ignored)
	golden.Add(ref.checkpoints, ignored)
	return golden
}

// checkGolden compares the clean end state with the golden file, or updates the file.
func (t *test) checkGolden() error {
	if t.Golden == "" {
		return nil
	}
	got := t.goldenOf(t.reference)
	if t.Update {
		return t.updateGolden(got)
	}
	want, err := readGolden(t.Golden)
	if err != nil {
		return err
	}
	differences, unknown := want.Compare(got)
	res := &result{fault: fault{kind: "golden"}, details: t.relevant(differences)}
	if len(res.details) > 0 {
		res.problem = "the end state differs from " + t.Golden
	}
	t.add(res)
	if lines := t.relevant(unknown); len(lines) > 0 {
		t.note(fmt.Sprintf("%s has an older format, so %s could not be checked:\n%s"+
			"Run the test once with --update, and review the changes to the file.",
			t.Golden, plural(len(lines), "value"), indent(lines, maxUnchecked)))
	}
	return nil
}

// updateGolden leaves a file that matches alone, because it may have comments and added wildcards.
func (t *test) updateGolden(got *endstate.Golden) error {
	if want, err := readGolden(t.Golden); err == nil && !want.Legacy {
		if differences, _ := want.Compare(got); len(t.relevant(differences)) == 0 {
			return nil
		}
	}
	got.LinkedHome = !t.privateHome
	text, err := got.Marshal()
	if err == nil {
		err = replace(t.Golden, append([]byte(goldenHeader+"\n"), text...))
	}
	if err == nil {
		t.note("Updated " + t.Golden)
	}
	return err
}

// replaceable returns an error unless path is vacant, or a file with the header that kuberow gives it.
func replaceable(path, header string) error {
	text, err := textfile.Read(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err == nil && len(text) > 0 && !bytes.Contains(text, []byte(header)):
		return fmt.Errorf("%s was not written by kuberow test; move it or choose another name", path)
	}
	return err
}

// replace writes a file, and leaves the old one intact if that fails.
func replace(path string, text []byte) error {
	options := atomicfile.Options{Perm: 0o644, IgnoreUmask: true, DirPerm: 0o755, FollowLinks: true}
	return atomicfile.Write(path, text, options)
}
