package coreutils

import (
	"io/fs"
	"strconv"
	"strings"

	"kuberow/simulator/internal/vfs"
)

// specialModes are the bits 01000, 02000 and 04000 of a Unix mode.
var specialModes = []fs.FileMode{fs.ModeSticky, fs.ModeSetgid, fs.ModeSetuid}

func unixMode(mode fs.FileMode) int64 {
	bits := int64(mode.Perm())
	for i, special := range specialModes {
		if mode&special != 0 {
			bits |= 0o1000 << i
		}
	}
	return bits
}

func fileMode(bits int64) fs.FileMode {
	mode := fs.FileMode(bits).Perm()
	for i, special := range specialModes {
		if bits&(0o1000<<i) != 0 {
			mode |= special
		}
	}
	return mode
}

// fileType returns the letter that ls shows and the name that stat shows.
func fileType(info vfs.Info) (letter byte, name string) {
	switch {
	case info.IsDir():
		return 'd', "directory"
	case info.IsLink():
		return 'l', "symbolic link"
	case !info.Mode().IsRegular():
		return 'c', "character special file"
	}
	return '-', "regular file"
}

func modeString(info vfs.Info) string {
	text := []byte(info.Mode().Perm().String())
	text[0], _ = fileType(info)
	for i, special := range specialModes {
		at := 9 - 3*i
		if info.Mode()&special != 0 {
			text[at] = choose(text[at] == 'x', "tss", "TSS")[i]
		}
	}
	return string(text)
}

var (
	classBits      = map[rune]int64{'u': 0o4700, 'g': 0o2070, 'o': 0o1007, 'a': 0o7777}
	permissionBits = map[rune]int64{'r': 0o444, 'w': 0o222, 'x': 0o111, 'X': 0o111, 's': 0o6000, 't': 0o1000}
)

// applyMode applies an octal or symbolic mode.
func (c *command) applyMode(spec string, old fs.FileMode) fs.FileMode {
	if bits, err := strconv.ParseUint(spec, 8, 12); err == nil {
		return fileMode(int64(bits))
	}
	c.Work(len(spec))
	bits := unixMode(old)
	for clause := range strings.SplitSeq(spec, ",") {
		var classes int64
		var op rune
		for _, r := range clause {
			affected := choose(classes == 0, 0o7777&^int64(c.Umask), classes)
			switch {
			case op == 0 && classBits[r] != 0:
				classes |= classBits[r]
			case r == '+' || r == '-':
				op = r
			case r == '=':
				op = '+'
				bits = bits &^ choose(classes == 0, 0o7777, classes)
			case classBits[r] != 0:
				c.unsupported(spec)
			case op == 0 || permissionBits[r] == 0:
				c.fatal("invalid mode '%s'", spec)
			case r == 'X' && old&(fs.ModeDir|0o111) == 0:
			case op == '+':
				bits |= permissionBits[r] & affected
			default:
				bits &^= permissionBits[r] & affected
			}
		}
	}
	return fileMode(bits)
}

// changeEach applies change to the operands, and with -R to what is below them, except for links.
func (c *command) changeEach(change func(name string, info vfs.Info) error) {
	for _, root := range c.args {
		c.walk(root, func(name string, info vfs.Info, depth int) bool {
			if depth == 0 || !info.IsLink() {
				if info, err := c.stat(name); c.ok(err, bareName, name) {
					c.ok(change(c.Path(name), info), bareName, name)
				}
			}
			return c.Has("R")
		}, nil)
	}
}

func chmod(c *command) {
	for i, arg := range c.args {
		if len(arg) > 1 && arg[0] == '-' && permissionBits[rune(arg[1])] != 0 {
			c.args[i] = "+" + arg // -x is a mode, not a flag
		}
	}
	c.parse("R")
	c.need(2)
	spec := c.shift()
	c.changeEach(func(name string, info vfs.Info) error { return c.FS().Chmod(name, c.applyMode(spec, info.Mode())) })
}

func chown(c *command) {
	user, group, _ := strings.Cut(choose(c.name == "chgrp", ":", "")+c.shift(), ":")
	uid := c.accountID(passwdFile, "user", user)
	gid := c.accountID(groupFile, "group", group)
	c.changeEach(func(name string, info vfs.Info) error {
		return c.FS().Chown(name, choose(user == "", info.UID, uid), choose(group == "", info.GID, gid))
	})
}
