package gitexport

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/go-git/go-git/v5"
	"github.com/go-git/go-git/v5/storage/filesystem"

	"kuberow/internal/base/atomicfile"
)

func packDir(dir string) string { return filepath.Join(dir, git.GitDirName, "objects", "pack") }

// savePack adds the exporter's pack to the repository, and starts a new one.
func (e *exporter) savePack() error {
	if len(e.pack.has) == 0 {
		return nil
	}
	checksum, data, index, err := e.pack.finish()
	if err != nil {
		return err
	}
	e.pack = newPack()
	// The index comes first, because go-git cannot read a repository that has a pack without one.
	name := filepath.Join(packDir(e.dir), "pack-"+checksum.String())
	files := []atomicfile.File{{Path: name + ".idx", Data: index}, {Path: name + ".pack", Data: data}}
	if err := atomicfile.WriteAll(files, atomicfile.Options{Perm: 0o666, DirPerm: 0o777}); err != nil {
		return err
	}
	e.repository.Storer.(*filesystem.Storage).Reindex() // the type of every repository on disk
	return nil
}

// tidy removes what a pack left that was never finished, as the disk was full or the process killed. Its index comes first, and would count as
// that of the next try, which has the same name.
func tidy(dir string) error {
	packs := packDir(dir)
	left, err := fs.Glob(os.DirFS(packs), "tmp_pack_*")
	if err != nil {
		return err
	}
	temporary, _ := fs.Glob(os.DirFS(packs), atomicfile.TemporaryPattern)
	left = append(left, temporary...)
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
	unfinished, _ := fs.Glob(os.DirFS(dir), markerFile+".*.tmp") // of checkout.replace
	for _, file := range unfinished {
		err = errors.Join(err, os.Remove(filepath.Join(dir, file)))
	}
	return err
}
