package optest

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"kuberow/golden/internal/endstate"
	"kuberow/internal/base/atomicfile"
	"kuberow/internal/base/textfile"
)

// goldenHeader marks a golden file.
const goldenHeader = "# The end state that kuberow test expects. Rewrite it with --update."

// originalSuffix ends the name under which a conversion keeps the original.
const originalSuffix = ".format1"

func readGolden(path string) (*endstate.Golden, error) {
	text, err := textfile.Read(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("--golden: %s does not exist; add --update to create it", path)
	}
	if err == nil && len(text) == 0 {
		return nil, fmt.Errorf("--golden: %s is empty; add --update to fill it", path)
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

// validateGolden rejects a file that the test could not use, before anything runs.
func (o *Options) validateGolden() error {
	if o.Golden == "" {
		return nil
	}
	golden, err := readGolden(o.Golden)
	isOld := err == nil && golden.FirstFormat
	switch {
	case isOld && o.Update:
		return nil
	case isOld:
		return fmt.Errorf("--golden: %s has format 1, which lacks values that are now compared; "+
			"run the test once with --update to check and convert it", o.Golden)
	case !o.Update:
		return err
	}
	if err := replaceable(o.Golden, goldenHeader); err != nil {
		return err
	}
	text, _ := textfile.Read(o.Golden)                              // it need not exist
	if err != nil && len(text) > 0 && !endstate.NamesFormat(text) { // replacing it would skip the check of format 1
		return fmt.Errorf("%w; repair the file, or delete it to record afresh", err)
	}
	return nil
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
	want, err := readGolden(t.Golden)
	if err != nil {
		if t.Update { // validateGolden has allowed replacing it
			return t.writeGolden(got)
		}
		return err
	}
	got.KeepSalt(want)
	differences := t.relevant(want.Compare(got))
	switch {
	case want.FirstFormat && len(differences) > 0:
		t.addGolden(differences, t.Golden+" was not converted, because the end state differs from it; "+
			"to record afresh, delete the file and pass --update again")
	case want.FirstFormat:
		return t.convertGolden(got)
	case !t.Update:
		t.addGolden(differences, "the end state differs from "+t.Golden)
	case len(differences) > 0:
		return t.writeGolden(got)
	default: // a file that matches is not rewritten, because it may have comments and added wildcards
		return t.saltGolden(want, got)
	}
	return nil
}

// saltGolden replaces the unsalted hashes of a file that passes.
func (t *test) saltGolden(want, got *endstate.Golden) error {
	text, err := textfile.Read(t.Golden)
	if err != nil {
		return err
	}
	text = want.SaltText(text)
	if text == nil {
		return nil
	}
	salted, err := endstate.ParseGolden(text)
	if err != nil || len(t.relevant(salted.Compare(got))) > 0 { // other text looked like a hash
		return t.writeGolden(got)
	}
	if err := replace(t.Golden, text); err != nil {
		return err
	}
	t.note("Salted the hashes in " + t.Golden)
	return nil
}

// addGolden adds the result of the comparison, which has the problem if there are differences.
func (t *test) addGolden(differences []string, problem string) {
	res := &result{fault: fault{kind: "golden"}, details: differences}
	if len(differences) > 0 {
		res.problem = problem
		t.noteHome()
	}
	t.add(res)
}

// noteHome is for a state that may have changed because a command went on without a file.
func (t *test) noteHome() {
	if t.reference.homeAdvice != "" {
		t.note(t.reference.homeAdvice)
	}
}

// convertGolden keeps the original, and overwrites no other file to do so.
func (t *test) convertGolden(got *endstate.Golden) error {
	original, err := os.ReadFile(t.Golden)
	if err != nil {
		return err
	}
	path := t.Golden + originalSuffix
	if _, err := os.Lstat(path); err == nil {
		if kept, _ := os.ReadFile(path); !bytes.Equal(kept, original) {
			return fmt.Errorf("convert %s: its original would replace %s; move that file away", t.Golden, path)
		}
	} else if err := replace(path, original); err != nil {
		return err
	}
	if err := t.writeGolden(got); err != nil {
		return err
	}
	t.note("It had format 1, so review the values that it has gained. The original is in " + path)
	return nil
}

func (t *test) writeGolden(got *endstate.Golden) error {
	text, err := got.Marshal()
	if err == nil {
		err = replace(t.Golden, append([]byte(goldenHeader+"\n"), text...))
	}
	if err == nil {
		t.noteHome()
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
