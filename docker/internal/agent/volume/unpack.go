//go:build linux

package volume

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// Unpack replaces the contents of a directory with an archive of Pack, and returns when they are durable.
func Unpack(dir string, r io.Reader) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	plain, err := gzip.NewReader(r)
	if err != nil {
		return err
	}
	if err := removeContents(root); err != nil { // of an attempt that was interrupted
		return err
	}
	headers, err := createAll(root, tar.NewReader(plain))
	if err != nil {
		return err
	}
	if _, err := io.Copy(io.Discard, plain); err != nil { // verifies the checksum
		return err
	}
	// Directories come after their files, which would change their times and inherit their access control lists.
	for _, header := range slices.Backward(headers) {
		err := inParent(root, header.Name, func(path string) error { return applyHeader(path, header) })
		if err != nil {
			return fmt.Errorf("set the attributes of %s: %w", header.Name, err)
		}
	}
	top, err := root.Open(".")
	if err != nil {
		return err
	}
	defer top.Close()
	return unix.Syncfs(int(top.Fd()))
}

func removeContents(root *os.Root) error {
	entries, err := fs.ReadDir(root.FS(), ".")
	for _, entry := range entries {
		err = errors.Join(err, root.RemoveAll(entry.Name()))
	}
	return err
}

// createAll returns the headers whose attributes remain to be set.
func createAll(root *os.Root, archive *tar.Reader) (headers []*tar.Header, err error) {
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return headers, nil
		} else if err != nil {
			return nil, err
		}
		if err := createEntry(root, header, archive); err != nil {
			return nil, fmt.Errorf("create %s: %w", header.Name, err)
		}
		if header.Typeflag != tar.TypeLink {
			headers = append(headers, header)
		}
	}
}

var specialFiles = map[byte]uint32{tar.TypeFifo: unix.S_IFIFO, tar.TypeChar: unix.S_IFCHR, tar.TypeBlock: unix.S_IFBLK}

func createEntry(root *os.Root, header *tar.Header, content io.Reader) error {
	switch header.Typeflag {
	case tar.TypeDir:
		return root.MkdirAll(header.Name, 0o700)
	case tar.TypeSymlink:
		return root.Symlink(header.Linkname, header.Name)
	case tar.TypeLink:
		return root.Link(header.Linkname, header.Name)
	case tar.TypeReg:
		file, err := root.OpenFile(header.Name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return err
		}
		_, err = io.Copy(file, content)
		return errors.Join(err, file.Close())
	}
	kind, known := specialFiles[header.Typeflag]
	if !known {
		return fmt.Errorf("unknown file type %q", header.Typeflag)
	}
	device := int(unix.Mkdev(uint32(header.Devmajor), uint32(header.Devminor)))
	return inParent(root, header.Name, func(path string) error { return unix.Mknod(path, kind, device) })
}

// inParent is for the system calls that os.Root lacks. The path that it passes cannot lead through a link.
func inParent(root *os.Root, name string, use func(path string) error) error {
	parent, err := root.Open(filepath.Dir(name))
	if err != nil {
		return err
	}
	defer parent.Close()
	return use(fmt.Sprintf("/proc/self/fd/%d/%s", parent.Fd(), filepath.Base(name)))
}

func applyHeader(path string, header *tar.Header) error {
	err := os.Lchown(path, header.Uid, header.Gid) // first, because it clears the setuid bit
	for key, value := range header.PAXRecords {
		if name, isXattr := strings.CutPrefix(key, xattrRecord); isXattr {
			err = errors.Join(err, unix.Lsetxattr(path, name, []byte(value), 0))
		}
	}
	if header.Typeflag != tar.TypeSymlink {
		err = errors.Join(err, unix.Chmod(path, uint32(header.Mode)))
	}
	modified, timeErr := unix.TimeToTimespec(header.ModTime)
	times := []unix.Timespec{modified, modified}
	return errors.Join(err, timeErr, unix.UtimesNanoAt(unix.AT_FDCWD, path, times, unix.AT_SYMLINK_NOFOLLOW))
}
