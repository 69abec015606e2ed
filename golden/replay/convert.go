package replay

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"kuberow/internal/base/atomicfile"
	"kuberow/internal/base/screen"
)

// checkLostChange runs before any command. If a cd that was just added does not last, the new commands after it could
// damage the wrong directory.
func (p *Replay) checkLostChange(d *document) error {
	origin := d.file.Origin
	if origin.LostChange == 0 {
		return nil
	}
	problem := fmt.Sprintf("%s:%d: in format %d, this line's change to its shell has no effect on later lines",
		d.path, origin.LostChange, origin.Format)
	if p.Update && d.file.HasNewCommand() {
		return fmt.Errorf("%s, so no command was run; take it out until --update has converted the file", problem)
	}
	fmt.Fprintf(p.Out, "Warning: %s.\n", problem)
	return nil
}

// A file of format 1 or 2 lacks values, so only an update can convert it. That must not hide a failure.

// originalSuffix ends the name under which a conversion keeps such a file.
const originalSuffix = ".orig"

func (d *document) errLacksValues() error {
	return fmt.Errorf("%[1]s has format %[2]d, which lacks values that replay compares; to check what it states and "+
		"convert it, run kuberow replay --update %[1]s", d.path, d.file.Origin.Format)
}

// checkStated compares the first run of an update with what the file states.
func (s *session) checkStated() error {
	differences := s.file.CheckStated(s.run)
	if len(differences) == 0 {
		return nil
	}
	var list strings.Builder
	for _, text := range differences {
		fmt.Fprintf(&list, "%s:%s\n", s.document.path, screen.Cut(screen.Plain(s.run.Hide(text)), 500))
	}
	return fmt.Errorf("the commands no longer do what it states:\n%s"+
		"If the new behavior is right, record it afresh: delete the file's header and its recorded lines, which start "+
		"with >, <, |, [ or a space, and run --update again", abridge(list.String()))
}

// hasOriginal returns an error if another file is where the original belongs.
func (d *document) hasOriginal() (bool, error) {
	path := d.path + originalSuffix
	if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if kept, err := readLimited(path); err == nil && bytes.Equal(kept, d.raw) {
		return true, nil
	}
	return false, fmt.Errorf("its original would replace %s; move that file away", path)
}

func (d *document) keepOriginal() error {
	if exists, err := d.hasOriginal(); exists || err != nil {
		return err
	}
	info, err := os.Stat(d.path)
	if err != nil {
		return err
	}
	return atomicfile.Write(d.path+originalSuffix, d.raw, atomicfile.Options{Perm: info.Mode().Perm()})
}
