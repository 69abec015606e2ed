package coreutils

import (
	"archive/tar"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

// gzipMemory is about what a compressor allocates.
const gzipMemory = 1 << 20

const tarFlags = "c x t z v m p O f= C= o|no-same-owner no-same-permissions"

func tarProgram(c *command) {
	if letters := c.args[0]; !strings.HasPrefix(letters, "-") { // in "tar cfz NAME", f takes the next word
		c.args[0] = "-" + strings.Replace(letters, "f", "", 1) + choose(strings.Contains(letters, "f"), "f", "")
	}
	c.parse(tarFlags)
	if c.Has("z") {
		c.Alloc(gzipMemory)
	}
	name := c.String("f", "-")
	switch {
	case c.Has("c"):
		c.createArchive(name)
	case c.Has("x", "t"):
		c.withInput(name, cantOpen, c.readArchive)
	default:
		c.fatal("one of -c, -x and -t is required")
	}
}

func (c *command) enterTarDir() {
	dir := c.String("C", ".")
	c.must(c.FS().Access(c.Path(dir+"/"), vfs.MayExecute), "can't change directory to '%s'", dir)
	c.Dir = c.Path(dir)
}

// memberName removes the prefix that would lead out of the directory.
func memberName(name string) string {
	if i := strings.LastIndex("/"+name, "/../"); i >= 0 {
		name = name[i+3:]
	}
	return strings.TrimLeft(name, "/")
}

func (c *command) createArchive(archive string) {
	if len(c.args) == 0 {
		c.fatal("empty archive")
	}
	names := c.Stderr()
	out := io.Writer(c)
	var self vfs.Info // the zero Info is the same as no file
	if archive != "-" {
		names = c.Stdout()
		defer c.outputTo(archive).Close()
		self, _ = c.stat(archive)
	}
	c.enterTarDir()
	if c.Has("z") {
		out = gzip.NewWriter(c)
	}
	w := tar.NewWriter(out)
	warned := false
	for _, root := range c.args {
		c.walk(root, func(name string, info vfs.Info, _ int) bool {
			member := memberName(choose(info.IsDir(), childPath(name, ""), name))
			if prefix := strings.TrimSuffix(name, memberName(name)); prefix != "" && !warned {
				warned = true
				c.Errorf("removing leading '%s' from member names", prefix)
			}
			if member != "" && !info.Same(self) {
				c.addMember(w, name, member, info)
				if c.Has("v") {
					fmt.Fprintln(names, member)
				}
			}
			return true
		}, nil)
	}
	// kubectl cp exits as soon as it reads the end marker, and would miss the error.
	finish := choose(c.status != 0 && archive == "-", w.Flush, w.Close)
	c.must(finish(), "write error")
	if compressor, ok := out.(*gzip.Writer); ok {
		c.must(compressor.Close(), "write error")
	}
	if c.status != 0 {
		c.fatal("error exit delayed from previous errors")
	}
}

func (c *command) addMember(w *tar.Writer, name, member string, info vfs.Info) {
	header := &tar.Header{
		Name: member, Mode: unixMode(info.Mode()), ModTime: info.ModTime(), Format: tar.FormatGNU,
		Uid: info.UID, Gid: info.GID,
	}
	switch {
	case info.IsDir():
		header.Typeflag = tar.TypeDir
	case info.IsLink():
		header.Typeflag = tar.TypeSymlink
		header.Linkname, _ = c.FS().Readlink(c.Path(name))
	case !info.Mode().IsRegular():
		c.unsupported("of the device " + name)
	default:
		c.withInput(literalPath(name), cantOpen, func(_ string, r io.Reader) {
			header.Size = info.Size()
			c.must(w.WriteHeader(header), bareName, name)
			_, err := kernel.Copy(w, io.LimitReader(r, header.Size))
			c.must(err, bareName, name)
		})
		return
	}
	c.must(w.WriteHeader(header), bareName, name)
}

func (c *command) readArchive(name string, input io.Reader) {
	c.enterTarDir()
	if c.Has("z") || strings.HasSuffix(name, "gz") {
		unzipped, err := gzip.NewReader(input)
		if err != nil {
			c.fatal("invalid magic")
		}
		input = c.NewFile(unzipped, nil, nil) // charges for the uncompressed size
	}
	missing := slices.Clone(c.args)
	for r := tar.NewReader(input); ; c.Step(1) {
		header, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			c.fatal("%s", choose(errors.Is(err, io.ErrUnexpectedEOF), "short read", "invalid tar magic"))
		}
		header.Name = memberName(header.Name)
		for _, arg := range c.args {
			c.Work(len(arg) + len(header.Name))
		}
		selects := func(arg string) bool { return vfs.Within(path.Clean(header.Name), path.Clean(arg)) }
		if len(c.args) == 0 || slices.ContainsFunc(c.args, selects) {
			missing = slices.DeleteFunc(missing, selects)
			c.readMember(header, r)
		}
	}
	if len(missing) > 0 {
		c.fatal("%s: not found in archive", missing[0])
	}
}

func (c *command) readMember(h *tar.Header, content io.Reader) {
	if c.Has("t") && c.Has("v") {
		c.printf("%v %d/%d %9d %s ", h.FileInfo().Mode(), h.Uid, h.Gid, h.Size, c.strftime("%F %T", h.ModTime.UTC()))
	}
	if c.Has("t", "v") {
		c.println(h.Name)
	}
	switch {
	case c.Has("t") || h.Typeflag == tar.TypeXGlobalHeader:
	case c.Has("O"):
		c.copy(content)
	default:
		c.extract(h, content)
	}
}

func (c *command) extract(h *tar.Header, content io.Reader) {
	name := c.Path(path.Clean(cmp.Or(h.Name, ".")))
	parent, _ := path.Split(name)
	c.must(c.FS().MkdirAll(parent, 0o777&^c.Umask), "can't create directory '%s'", path.Dir(h.Name))
	if h.Typeflag != tar.TypeDir {
		c.unlink(name)
	}
	switch h.Typeflag {
	case tar.TypeDir:
		c.must(c.FS().MkdirAll(name, 0o700), "can't make dir %s", h.Name)
	case tar.TypeSymlink:
		c.must(c.FS().Symlink(h.Linkname, name), "can't create symlink '%s'", h.Name)
		return
	case tar.TypeLink:
		c.must(c.FS().Link(c.Path(memberName(h.Linkname)), name), "can't create hardlink '%s'", h.Name)
	case tar.TypeReg:
		file, err := c.Open(name, vfs.Overwrite)
		c.must(err, cantOpen, h.Name)
		defer file.Close()
		_, err = kernel.Copy(file, content)
		c.must(err, bareName, h.Name)
	default:
		c.unsupported("of the special file " + h.Name)
	}
	// Attributes are restored as far as the user is allowed to.
	_ = c.FS().Chmod(name, fileMode(h.Mode)&^choose(c.Has("no-same-permissions"), c.Umask, 0))
	if !c.Has("m") {
		_ = c.FS().SetModTime(name, h.ModTime)
	}
	if !c.Has("o") {
		_ = c.FS().Chown(name, h.Uid, h.Gid)
	}
}
