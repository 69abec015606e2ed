package workspace

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
)

// The home directory is a tmpfs, the only kind of storage whose size every engine can limit. The hub keeps a copy as
// an archive, which only a container ever unpacks.

// maxUncompressed bounds the memory for files that were copied and are not compressed yet.
const maxUncompressed = 32 << 20

// compressAfter compresses what write produces. That is about size bytes, and they are compressed only after write
// has returned, so that the exercise is paused only while its files are copied.
func compressAfter(size int64, write func(io.Writer) error) (*bytes.Buffer, error) {
	var archive bytes.Buffer
	compressed, _ := gzip.NewWriterLevel(&archive, gzip.BestSpeed) // the level is valid
	const headers = 1 << 20
	copied := bufio.NewWriterSize(compressed, int(min(size+headers, maxUncompressed)))
	return &archive, errors.Join(write(copied), copied.Flush(), compressed.Close())
}

// pack archives the files, directories and symbolic links in dir. The files may have limit bytes in all, which only
// sparse files and hard links can exceed.
func pack(out io.Writer, dir string, limit int64) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	archive := tar.NewWriter(out)
	err = fs.WalkDir(root.FS(), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case strings.HasSuffix(name, ".kuberow/cache") && entry.IsDir():
			return fs.SkipDir
		case err == nil && name != "." && !strings.HasSuffix(name, ".db-shm"):
			err = packEntry(archive, root, name, &limit)
		}
		if errors.Is(err, fs.ErrNotExist) { // deleted meanwhile
			return nil
		}
		return err
	})
	return errors.Join(err, archive.Close())
}

func packEntry(archive *tar.Writer, root *os.Root, name string, room *int64) error {
	info, err := root.Lstat(name)
	if err != nil || info.Mode().Type()&^(fs.ModeDir|fs.ModeSymlink) != 0 {
		return err
	}
	header := &tar.Header{Name: name, Mode: int64(info.Mode().Perm()), ModTime: info.ModTime()}
	if !info.Mode().IsRegular() {
		header.Typeflag = tar.TypeDir
		if !info.IsDir() {
			header.Typeflag = tar.TypeSymlink
			if header.Linkname, err = root.Readlink(name); err != nil {
				return err
			}
		}
		return archive.WriteHeader(header)
	}
	if *room -= info.Size(); *room < 0 {
		return fmt.Errorf("the files are larger than the disk; delete large ones such as %s", name)
	}
	file, err := root.Open(name)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	header.Size = info.Size()
	if err := archive.WriteHeader(header); err != nil {
		return err
	}
	_, err = io.CopyN(archive, file, header.Size)
	if errors.Is(err, io.EOF) {
		return fmt.Errorf("%s changed while it was being saved", name)
	}
	return err
}

// unpack restores a compressed archive from pack.
func unpack(in io.Reader, dir string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	compressed, err := gzip.NewReader(in)
	if err != nil {
		return err
	}
	for archive := tar.NewReader(compressed); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = unpackEntry(root, header, archive)
		}
		if err != nil {
			return err
		}
	}
}

func unpackEntry(root *os.Root, header *tar.Header, content io.Reader) error {
	mode := header.FileInfo().Mode().Perm()
	switch header.Typeflag {
	case tar.TypeDir:
		return root.MkdirAll(header.Name, mode|0o700)
	case tar.TypeSymlink:
		return root.Symlink(header.Linkname, header.Name)
	}
	file, err := root.OpenFile(header.Name, os.O_CREATE|os.O_EXCL|os.O_WRONLY, mode)
	if err != nil {
		return err
	}
	_, err = io.Copy(file, content)
	return errors.Join(err, file.Close(), root.Chtimes(header.Name, header.ModTime, header.ModTime))
}
