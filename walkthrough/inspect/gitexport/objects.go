package gitexport

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/go-git/go-git/v5"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"
	"github.com/go-git/go-git/v5/plumbing/storer"
	"github.com/go-git/go-git/v5/storage/memory"
)

// objects are those that are not in the repository yet.
type objects struct {
	waiting *memory.Storage
	order   []plumbing.Hash
}

func newObjects() *objects { return &objects{waiting: memory.NewStorage()} }

// encoder is a commit or a tree.
type encoder interface {
	Encode(o plumbing.EncodedObject) error
}

func (o *objects) add(what encoder) (plumbing.Hash, error) {
	e := o.waiting.NewEncodedObject()
	if err := what.Encode(e); err != nil {
		return plumbing.ZeroHash, err
	}
	return o.keep(e)
}

func (o *objects) blob(content []byte) (plumbing.Hash, error) {
	e := o.waiting.NewEncodedObject()
	e.SetType(plumbing.BlobObject)
	w, err := e.Writer()
	if err == nil {
		_, err = w.Write(content)
	}
	if err != nil {
		return plumbing.ZeroHash, err
	}
	return o.keep(e)
}

func (o *objects) keep(e plumbing.EncodedObject) (plumbing.Hash, error) {
	hash := e.Hash()
	if _, have := o.waiting.Objects[hash]; have {
		return hash, nil
	}
	o.order = append(o.order, hash)
	return o.waiting.SetEncodedObject(e)
}

// pack writes all of them as one pack, and forgets them.
func (o *objects) pack(to storer.Storer) error {
	if len(o.order) == 0 {
		return nil
	}
	w, err := to.(storer.PackfileWriter).PackfileWriter()
	if err != nil {
		return err
	}
	_, err = packfile.NewEncoder(w, o.waiting, false).Encode(o.order, deltaWindow)
	err = errors.Join(err, w.(io.Closer).Close())
	*o = *newObjects()
	return err
}

// tidy removes what a pack left that was never finished, as the disk was full or the process killed. Its index comes first, and would count as
// that of the next try, which has the same name.
func tidy(dir string) error {
	packs := filepath.Join(dir, git.GitDirName, "objects", "pack")
	left, err := fs.Glob(os.DirFS(packs), "tmp_pack_*")
	if err != nil {
		return err
	}
	indexes, _ := fs.Glob(os.DirFS(packs), "pack-*.idx") // the pattern is as good as the first
	for _, index := range indexes {
		pack := filepath.Join(packs, strings.TrimSuffix(index, ".idx")+".pack")
		if _, err := os.Stat(pack); errors.Is(err, os.ErrNotExist) {
			left = append(left, index)
		}
	}
	for _, file := range left {
		err = errors.Join(err, os.Remove(filepath.Join(packs, file)))
	}
	return err
}

// deltaWindow is how many objects Git looks at to find one that is nearly the same.
const deltaWindow = 10
