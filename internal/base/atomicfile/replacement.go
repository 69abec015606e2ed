package atomicfile

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

const temporaryPrefix = ".kuberow-"

// TemporaryPattern matches the names of the files that a killed process can leave behind.
const TemporaryPattern = temporaryPrefix + "*"

// replacement is one file on its way to disk.
type replacement struct {
	path  string // as the caller named it
	write func(io.Writer) error

	target    string // path, or the file that it links to
	temporary string // set while that file exists
}

func (r *replacement) resolve(o Options) {
	r.target = r.path
	if !o.FollowLinks {
		return
	}
	// A missing file is created, and a dangling link is replaced.
	if target, err := filepath.EvalSymlinks(r.path); err == nil {
		r.target = target
	}
}

// prepare writes and syncs the temporary file.
func (r *replacement) prepare(o Options) error {
	perm := cmp.Or(o.Perm, 0o600)
	exact := o.IgnoreUmask
	if o.KeepPerm {
		if old, err := os.Stat(r.target); err == nil {
			perm = old.Mode().Perm()
			exact = true
		}
	}

	// O_EXCL ensures that no file of the user's is overwritten, or deleted by discard.
	name := filepath.Join(cmp.Or(o.TempDir, filepath.Dir(r.target)), temporaryPrefix+rand.Text())
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, perm)
	if err != nil {
		return err
	}
	r.temporary = name
	if exact {
		_ = f.Chmod(perm) // some file systems have no permissions
	}

	err = r.write(f)
	if err == nil && !o.NoSync {
		err = flush(f)
	}
	// Windows cannot rename or remove an open file.
	closeErr := f.Close()
	if err != nil {
		return err
	}
	return closeErr
}

func (r *replacement) commit() error {
	if err := rename(r.temporary, r.target); err != nil {
		return err
	}
	r.temporary = ""
	return nil
}

func (r *replacement) discard() {
	if r.temporary != "" {
		_ = os.Remove(r.temporary)
	}
}

// describe names the caller's path in an error, in place of the temporary file, which the user never sees.
func (r *replacement) describe(err error) error {
	if err == nil {
		return nil
	}
	switch e := err.(type) { //nolint:errorlint // an error that wraps one of these has more to say
	case *os.LinkError:
		err = e.Err
	case *fs.PathError:
		if strings.HasPrefix(filepath.Base(e.Path), temporaryPrefix) {
			err = e.Err
		}
	}
	return fmt.Errorf("write %s: %w", r.path, err)
}
