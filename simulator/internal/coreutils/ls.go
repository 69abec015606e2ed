package coreutils

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"kuberow/simulator/internal/vfs"
)

// listed is a file with the name to show for it.
type listed struct {
	vfs.Info
	name, path string
}

func (c *command) longListing() bool { return c.Has("l", "n") }

func ls(c *command) {
	operandFailure := choose(c.isGNU(), 2, 1)
	c.failure = operandFailure
	var files, dirs []listed
	for _, name := range c.operandsOr(".") {
		info, err := c.lstat(name)
		if !c.ok(err, choose(c.isGNU(), "cannot access '%s'", bareName), name) {
			continue
		}
		followLink := c.Has("L") || !c.longListing() && !c.Has("F")
		if target, err := c.stat(name); err == nil && followLink {
			info = target
		}
		if info.IsDir() && !c.Has("d") {
			dirs = append(dirs, listed{info, name, name})
		} else {
			files = append(files, listed{info, name, name})
		}
	}
	c.listFiles(c.sortListing(files))
	for i, dir := range c.sortListing(dirs) {
		c.failure = operandFailure
		c.listDir(dir.path, i == 0 && len(files) == 0)
	}
}

func (c *command) sortListing(files []listed) []listed {
	slices.SortFunc(files, func(a, b listed) int {
		order := 0
		if c.Has("S") {
			order = cmp.Compare(b.Size(), a.Size())
		} else if c.Has("t") {
			order = b.ModTime().Compare(a.ModTime())
		}
		return cmp.Or(order, cmp.Compare(a.name, b.name)) * choose(c.Has("r"), -1, 1)
	})
	return files
}

func (c *command) listDir(dir string, first bool) {
	if len(c.args) > 1 || c.Has("R") {
		c.printf("%s%s:\n", choose(first, "", "\n"), dir)
	}
	names := choose(c.Has("a"), []string{".", ".."}, nil)
	for _, info := range c.readDir(dir) {
		if c.Has("a", "A") || !strings.HasPrefix(info.Name(), ".") {
			names = append(names, info.Name())
		}
	}
	c.failure = max(c.status, 1) // an error below an operand is minor, and does not hide a serious one
	var files []listed
	var total int64
	held := len(names) * (lineCost + len(dir)) // while the subdirectories are listed
	c.Alloc(held)
	defer c.Alloc(-held)
	for _, name := range names {
		file := childPath(dir, name)
		if info, err := choose(c.Has("L"), c.stat, c.lstat)(file); c.ok(err, bareName, file) {
			files = append(files, listed{info, name, file})
			if c.longListing() {
				total += diskUsage(info)
			}
		}
	}
	if c.longListing() {
		c.println("total " + strings.Replace(c.formatUsage(total), ".0", "", 1))
	}
	c.listFiles(c.sortListing(files))
	for _, f := range files {
		if c.Has("R") && f.IsDir() && f.name != "." && f.name != ".." {
			c.listDir(f.path, false)
		}
	}
}

func (c *command) listFiles(files []listed) {
	width := 0
	columns := 1
	for _, f := range files {
		width = max(width, len(c.markedName(f))+2)
	}
	if terminal := c.Terminal(1); terminal != nil && terminal.Width > 0 && !c.Has("1") {
		columns = terminal.Width / max(width, 1)
	} else if c.Has("C") {
		columns = 80 / max(width, 1)
	}
	if columns == 0 || c.longListing() {
		columns = 1
	}
	rows := (len(files) + columns - 1) / columns
	for row := range rows {
		i := row
		for ; i+rows < len(files); i += rows {
			c.printf("%-*s", width, c.markedName(files[i]))
		}
		c.println(choose(c.longListing(), c.longLine, c.markedName)(files[i]))
	}
}

func (c *command) markedName(f listed) string {
	switch {
	case f.IsDir() && (c.Has("F", "p")):
		return f.name + "/"
	case c.Has("F") && f.IsLink():
		return f.name + "@"
	case c.Has("F") && f.Mode()&0o111 != 0:
		return f.name + "*"
	}
	return f.name
}

func (c *command) longLine(f listed) string {
	user := strconv.Itoa(f.UID)
	group := strconv.Itoa(f.GID)
	name := c.markedName(f)
	if !c.Has("n") {
		user = UserName(c.Process, f.UID)
		group = c.groupName(f.GID)
	}
	if target, err := c.FS().Readlink(c.Path(f.path)); err == nil && f.IsLink() {
		name = f.name + " -> " + target
	}
	size := choose(c.Has("h"), fmt.Sprintf("%7s", humanSize(f.Size())), fmt.Sprintf("%9d", f.Size()))
	age := c.Now().Sub(f.ModTime())
	when := f.ModTime().UTC().Format(choose(age > -time.Hour && age < 182*24*time.Hour, "Jan _2 15:04", "Jan _2  2006"))
	return fmt.Sprintf("%s %4d %-8.8s %-8.8s %s %s %s", modeString(f.Info), f.Links, user, group, size, when, name)
}

const statFormat = "  File: %N\n  Size: %-10s\tBlocks: %-10b IO Block: 4096   %F\n" +
	"Access: (%04a/%A)  Uid: (%5u/%8U)   Gid: (%5g/%8G)\nModify: %y"

func stat(c *command) {
	for _, name := range c.args {
		info, err := choose(c.Has("L"), c.stat, c.lstat)(name)
		if !c.ok(err, "can't stat '%s'", name) {
			continue
		}
		c.Work(len(c.String("c", "")) / 16)
		for format := c.String("c", statFormat) + "\n"; format != ""; {
			text, directive, _ := strings.Cut(format, "%")
			c.print(text)
			if format = strings.TrimLeft(directive, "-0123456789"); format != "" {
				c.printf(c.formatSpec(strings.TrimSuffix(directive, format))+"v", c.statField(format[0], name, info))
				format = format[1:]
			}
		}
	}
}

func (c *command) statField(letter byte, name string, info vfs.Info) any {
	switch letter {
	case 'n', 'N':
		if target, err := c.FS().Readlink(c.Path(name)); err == nil && info.IsLink() && letter == 'N' {
			return fmt.Sprintf("'%s' -> '%s'", name, target)
		}
		return name
	case 'F':
		_, kind := fileType(info)
		return choose(info.Mode().IsRegular() && info.Size() == 0, "regular empty file", kind)
	case 'U':
		return cmp.Or(accountName(c.Process, passwdFile, info.UID), "UNKNOWN")
	case 'G':
		return cmp.Or(accountName(c.Process, groupFile, info.GID), "UNKNOWN")
	}
	c.Work(fileCost)
	value := map[byte]any{
		'%': "%", 's': info.Size(), 'b': diskUsage(info) / 512, 'h': info.Links, 'u': info.UID, 'g': info.GID,
		'a': strconv.FormatInt(unixMode(info.Mode()), 8), 'A': modeString(info), 'Y': info.ModTime().Unix(),
		'y': info.ModTime().UTC().Format("2006-01-02 15:04:05.000000000 -0700"),
	}[letter]
	if value == nil {
		c.unsupported("%" + string(letter))
	}
	return value
}
