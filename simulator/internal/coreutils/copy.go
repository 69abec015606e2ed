package coreutils

import (
	"errors"
	"io"
	"path"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

// eachDestination pairs the sources of cp, mv or ln with their new names.
func (c *command) eachDestination(followLink bool, use func(from, to string)) {
	sources := c.args[:len(c.args)-1]
	target := c.args[len(c.args)-1]
	info, err := choose(followLink, c.stat, c.lstat)(target)
	into := err == nil && info.IsDir() || len(sources) > 1
	for _, from := range sources {
		use(from, choose(into, childPath(target, path.Base(from)), target))
	}
}

type copier struct {
	*command
	recursive, preserve, follow bool
}

func cp(c *command) {
	recursive := c.Has("r", "R", "a")
	follow := c.Has("L") || !recursive && !c.Has("P", "d")
	c.eachDestination(true, copier{c, recursive, c.Has("p", "a"), follow}.copyTree)
}

func (c copier) copyTree(from, to string) {
	info, err := choose(c.follow, c.stat, c.lstat)(from)
	if !c.ok(err, "can't stat '%s'", from) {
		return
	}
	copied := false
	switch existing, err := c.stat(to); {
	case err == nil && existing.Same(info):
		c.warn("'%s' and '%s' are the same file", from, to)
	case info.IsDir() && !c.recursive:
		c.warn("omitting directory '%s'", from)
	case info.IsDir():
		copied = c.copyDir(from, to, info)
	case err == nil && c.Has("n"):
	case info.IsLink():
		target, _ := c.FS().Readlink(c.Path(from)) // Symlink rejects an empty target
		c.unlink(to)
		copied = c.ok(c.FS().Symlink(target, c.Path(to)), "can't create symlink '%s'", to)
	case c.recursive && !info.Mode().IsRegular():
		c.unsupported("of the device " + from)
	default:
		c.withInput(literalPath(from), cantOpen, func(_ string, r io.Reader) { copied = c.copyContent(r, to, info) })
	}
	if copied && c.preserve && !info.IsLink() {
		// Attributes are kept as far as the user is allowed to.
		_ = c.FS().SetModTime(c.Path(to), info.ModTime())
		_ = c.FS().Chmod(c.Path(to), info.Mode())
		_ = c.FS().Chown(c.Path(to), info.UID, info.GID)
	}
	if copied && c.Has("v") {
		c.printf("'%s' -> '%s'\n", from, to)
	}
}

// unlink makes room for a new file. If that fails, creating the file reports the error.
func (c *command) unlink(name string) {
	if info, err := c.lstat(name); err == nil && !info.IsDir() {
		_ = c.FS().Remove(c.Path(name))
	}
}

func (c copier) copyDir(from, to string, info vfs.Info) bool {
	source, _ := c.FS().RealPath(c.Path(from))
	if target, err := c.FS().RealPath(c.Path(to)); err == nil && vfs.Within(target, source) {
		c.warn("recursion detected, omitting directory '%s'", from)
		return false
	}
	perm := info.Mode().Perm()&^c.Umask | 0o700
	if !c.isDir(to) && !c.ok(c.FS().Mkdir(c.Path(to), perm), "can't create directory '%s'", to) {
		return false
	}
	for _, child := range c.readDir(from) {
		c.copyTree(childPath(from, child.Name()), childPath(to, child.Name()))
	}
	return true
}

func (c copier) copyContent(r io.Reader, to string, info vfs.Info) bool {
	if c.Has("f") && c.FS().Access(c.Path(to), vfs.MayWrite) != nil {
		c.unlink(to)
	}
	_, missing := c.stat(to)
	file, err := c.Open(to, vfs.Overwrite)
	if !c.ok(err, "can't create '%s'", to) {
		return false
	}
	defer file.Close()
	if _, err = kernel.Copy(file, r); err == nil && missing != nil {
		err = c.FS().Chmod(c.Path(to), info.Mode().Perm()&^c.Umask)
	}
	return c.ok(err, "write error")
}

func mv(c *command) {
	c.eachDestination(true, func(from, to string) {
		if _, err := c.lstat(to); err == nil && c.Has("n") {
			return
		}
		if err := c.FS().Rename(c.Path(from), c.Path(to)); !errors.Is(err, vfs.ErrCrossDevice) {
			if c.ok(err, "can't rename '%s'", from) && c.Has("v") {
				c.printf("'%s' -> '%s'\n", from, to)
			}
			return
		}
		earlier := c.status
		c.status = 0
		copier{command: c, recursive: true, preserve: true}.copyTree(from, to)
		if c.status == 0 {
			c.removeAll(from, false)
		}
		c.status = max(c.status, earlier)
	})
}

func ln(c *command) {
	if len(c.args) == 1 {
		c.args = append(c.args, path.Base(c.args[0]))
	}
	c.eachDestination(!c.Has("n"), func(from, to string) {
		if !c.Has("s") {
			if _, err := c.lstat(from); !c.ok(err, bareName, from) {
				return
			}
			from = c.Path(from)
		}
		if c.Has("f") {
			c.unlink(to)
		}
		c.ok(choose(c.Has("s"), c.FS().Symlink, c.FS().Link)(from, c.Path(to)), bareName, to)
	})
}
