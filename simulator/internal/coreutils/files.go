package coreutils

import (
	"cmp"
	"errors"
	"path"
	"strings"

	"kuberow/simulator/internal/vfs"
)

// fileCost is the work of looking up one file, in bytes.
const fileCost = 128

func (c *command) stat(name string) (vfs.Info, error) {
	c.Work(fileCost)
	return c.FS().Stat(c.Path(name))
}

func (c *command) lstat(name string) (vfs.Info, error) {
	c.Work(fileCost)
	return c.FS().Lstat(c.Path(name))
}

func (c *command) isDir(name string) bool {
	info, err := c.stat(name)
	return err == nil && info.IsDir()
}

func (c *command) readDir(name string) []vfs.Info {
	infos, err := c.FS().ReadDir(c.Path(name))
	c.ok(err, cantOpen, name)
	c.Work(fileCost * (len(infos) + 1))
	return infos
}

// childPath joins without cleaning, so that output keeps the spelling of the operand.
func childPath(dir, name string) string { return strings.TrimSuffix(dir, "/") + "/" + name }

// walk visits a tree without following links. It enters a directory if before returns true. Either may be nil.
func (c *command) walk(root string, before func(string, vfs.Info, int) bool, after func(string, vfs.Info, int)) {
	var visit func(name string, info vfs.Info, depth int)
	visit = func(name string, info vfs.Info, depth int) {
		if (before == nil || before(name, info, depth)) && info.IsDir() {
			for _, child := range c.readDir(name) {
				visit(childPath(name, child.Name()), child, depth+1)
			}
		}
		if after != nil {
			after(name, info, depth)
		}
	}
	if info, err := c.lstat(root); c.ok(err, bareName, root) {
		visit(root, info, 0)
	}
}

func touch(c *command) {
	when := c.Now()
	if c.Has("d") {
		when = c.parseDate(c.String("d", ""))
	}
	for _, name := range c.args {
		err := c.FS().SetModTime(c.Path(name), when)
		switch {
		case errors.Is(err, vfs.ErrNotPermitted):
			err = vfs.ErrAccess
		case errors.Is(err, vfs.ErrNotExist) && c.Has("c"):
			err = nil
		case errors.Is(err, vfs.ErrNotExist):
			err = c.FS().WriteFile(c.Path(name), nil, 0o666&^c.Umask)
			if err == nil {
				err = c.FS().SetModTime(c.Path(name), when)
			}
		}
		c.ok(err, bareName, name)
	}
}

func mkdir(c *command) {
	create := choose(c.Has("p"), c.FS().MkdirAll, c.FS().Mkdir)
	for _, name := range c.args {
		existed := c.isDir(name)
		if c.ok(create(c.Path(name), 0o777&^c.Umask), "can't create directory '%s'", name) && c.Has("m") && !existed {
			c.ok(c.FS().Chmod(c.Path(name), c.applyMode(c.String("m", ""), 0o777)), bareName, name)
		}
	}
}

func rmdir(c *command) {
	for _, name := range c.args {
		for c.ok(c.FS().Remove(c.Path(name+"/")), "'%s'", name) && c.Has("p") {
			if name = path.Dir(path.Clean(name)); name == "." || name == "/" {
				break
			}
		}
	}
}

func rm(c *command) {
	c.need(choose(c.Has("f"), 0, 1))
	for _, name := range c.args {
		switch info, err := c.lstat(name); {
		case errors.Is(err, vfs.ErrNotExist) && c.Has("f"):
		case !c.ok(err, "can't remove '%s'", name):
		case path.Base(name) == "." || path.Base(name) == "..":
			c.warn("can't remove '.' or '..'")
		case info.IsDir() && !c.Has("r", "R"):
			c.warn("'%s' is a directory", name)
		default:
			c.removeAll(name, c.Has("v"))
		}
	}
}

func (c *command) removeAll(name string, verbose bool) {
	c.walk(name, nil, func(name string, info vfs.Info, _ int) {
		if c.ok(c.FS().Remove(c.Path(name)), "can't remove '%s'", name) && verbose {
			c.printf("removed %s'%s'\n", choose(info.IsDir(), "directory: ", ""), name)
		}
	})
}

func (c *command) randomSuffix() string {
	const alphabet = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
	suffix := make([]byte, 6)
	for i := range suffix {
		suffix[i] = alphabet[c.Container.Rand().IntN(len(alphabet))]
	}
	return string(suffix)
}

func mktemp(c *command) {
	name, ok := strings.CutSuffix(c.operandsOr("tmp.XXXXXX")[0], "XXXXXX")
	if !ok {
		c.fatal("%v", vfs.ErrInvalid)
	}
	name += c.randomSuffix()
	if len(c.args) == 0 || c.Has("t", "p") {
		name = childPath(c.String("p", cmp.Or(c.Getenv("TMPDIR"), "/tmp")), name)
	}
	if c.Has("d") {
		c.must(c.FS().Mkdir(c.Path(name), 0o700), bareName, name)
	} else {
		c.must(c.FS().WriteFile(c.Path(name), nil, 0o600), bareName, name)
	}
	c.println(name)
}

func basename(c *command) {
	c.atMost(2)
	name := c.shift()
	if name != "" {
		name = path.Base(name)
	}
	suffix := c.nextOrEmpty()
	c.println(cmp.Or(strings.TrimSuffix(name, suffix), name))
}

func dirname(c *command) {
	c.atMost(1)
	dir, _ := path.Split(strings.TrimRight(c.args[0], "/"))
	c.println(cmp.Or(strings.TrimRight(dir, "/"), choose(path.IsAbs(c.args[0]), "/", ".")))
}

func pwd(c *command) {
	c.AssumeSetting("PWD")
	c.args = []string{c.Dir}
	if c.Has("P") {
		realpath(c)
	} else {
		c.println(c.Dir)
	}
}

func realpath(c *command) {
	for _, name := range c.args {
		if resolved, err := c.FS().RealPath(c.Path(name)); c.ok(err, bareName, name) {
			c.println(resolved)
		}
	}
}

func readlink(c *command) {
	c.atMost(1)
	target, err := choose(c.Has("f"), c.FS().RealPath, c.FS().Readlink)(c.Path(c.args[0]))
	if err != nil {
		c.status = 1
		return
	}
	c.print(target + choose(c.Has("n"), "", "\n"))
}
