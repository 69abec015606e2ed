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
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// The engine's own archives will not do for snapshots, because Podman changes the owners of their files.

const (
	xattrRecord = "SCHILY.xattr." // the prefix of an extended attribute in a tar header
	maxXattr    = 64 << 10        // Linux's limit for a value, and for a list of names
)

// Pack writes a directory as a gzipped tar archive. Only sockets are left out, which mean nothing without their server.
func Pack(dir string, w io.Writer) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	compressed, err := gzip.NewWriterLevel(w, gzip.BestSpeed)
	if err != nil {
		return err
	}
	p := packer{root: root, archive: tar.NewWriter(compressed), names: map[uint64]string{}, buffer: make([]byte, maxXattr)}
	// Unlike fs.WalkDir, this accepts names that are not UTF-8.
	err = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name, err := filepath.Rel(dir, path)
		if err != nil {
			return err
		}
		return p.add(name)
	})
	if err != nil {
		return err
	}
	return errors.Join(p.archive.Close(), compressed.Close())
}

type packer struct {
	root    *os.Root
	archive *tar.Writer
	names   map[uint64]string // by inode: the first name of a file that has several
	buffer  []byte
}

func (p packer) add(name string) error {
	info, err := p.root.Lstat(name)
	if err != nil || info.Mode().Type() == fs.ModeSocket {
		return err
	}
	header, err := p.header(name, info)
	if err != nil {
		return fmt.Errorf("describe %s: %w", name, err)
	}
	if err := p.archive.WriteHeader(header); err != nil || header.Typeflag != tar.TypeReg {
		return err
	}
	file, err := p.root.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	if _, err := io.CopyN(p.archive, file, header.Size); err != nil {
		return fmt.Errorf("copy %s: %w", name, err)
	}
	return nil
}

func (p packer) header(name string, info fs.FileInfo) (_ *tar.Header, err error) {
	var target string
	if info.Mode().Type() == fs.ModeSymlink {
		if target, err = p.root.Readlink(name); err != nil {
			return nil, err
		}
	}
	header, err := tar.FileInfoHeader(info, target)
	if err != nil {
		return nil, err
	}
	header.Name = name
	header.Format = tar.FormatPAX // keeps fractions of a second
	stat := info.Sys().(*syscall.Stat_t)
	if first, seen := p.names[stat.Ino]; seen {
		header.Typeflag = tar.TypeLink
		header.Linkname = first
		header.Size = 0
		return header, nil
	}
	if info.Mode().IsRegular() && stat.Nlink > 1 {
		p.names[stat.Ino] = name
	}
	header.PAXRecords, err = p.xattrs(filepath.Join(p.root.Name(), name))
	return header, err
}

// xattrs returns the attributes that programs set, and access control lists. Security labels belong to the engine.
func (p packer) xattrs(path string) (map[string]string, error) {
	size, err := unix.Llistxattr(path, p.buffer)
	if errors.Is(err, unix.ENOTSUP) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	records := map[string]string{}
	for name := range strings.SplitSeq(string(p.buffer[:size]), "\x00") {
		if !strings.HasPrefix(name, "user.") && !strings.HasPrefix(name, "system.posix_acl_") {
			continue
		}
		size, err := unix.Lgetxattr(path, name, p.buffer)
		if err != nil {
			return nil, err
		}
		records[xattrRecord+name] = string(p.buffer[:size])
	}
	return records, nil
}
