package coreutils

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"kuberow/simulator/internal/kernel"
)

const passwdFile, groupFile = "/etc/passwd", "/etc/group"

// Columns of both files.
const nameColumn, idColumn, homeColumn = 0, 2, 5

// lookupAccount returns one column of the first line that has key in another, or "".
func lookupAccount(p *kernel.Process, file string, keyColumn int, key string, column int) string {
	data, _ := p.FS().Peek(file, math.MaxInt) // without the file, there are no accounts
	p.Work(len(data) / 4)
	data, _ = p.FS().Peek(file, math.MaxInt) // it may have changed during the delay
	for line := range strings.Lines(string(data)) {
		if fields := strings.SplitN(line, ":", 7); len(fields) > max(keyColumn, column) && fields[keyColumn] == key {
			return strings.Clone(fields[column])
		}
	}
	return ""
}

func accountName(p *kernel.Process, file string, id int) string {
	return lookupAccount(p, file, idColumn, strconv.Itoa(id), nameColumn)
}

// HomeDir returns the home directory of a user of the container, or "".
func HomeDir(p *kernel.Process, user string) string {
	return lookupAccount(p, passwdFile, nameColumn, user, homeColumn)
}

// UserName returns the name of a user of the container, or else the number.
func UserName(p *kernel.Process, uid int) string {
	return cmp.Or(accountName(p, passwdFile, uid), strconv.Itoa(uid))
}

func (c *command) groupName(gid int) string {
	return cmp.Or(accountName(c.Process, groupFile, gid), strconv.Itoa(gid))
}

func (c *command) accountID(file, kind, name string) int {
	id, err := strconv.ParseUint(cmp.Or(lookupAccount(c.Process, file, nameColumn, name, idColumn), name, "0"), 10, 32)
	if err != nil {
		c.fatal("unknown %s %s", kind, name)
	}
	return int(id)
}

func whoami(c *command) {
	c.AssumeSetting("UID")
	name := accountName(c.Process, passwdFile, c.FS().User.UID)
	if name == "" {
		c.fatal("unknown uid %d", c.FS().User.UID)
	}
	c.println(name)
}

func groups(c *command) {
	c.Set("G", "")
	c.Set("n", "")
	id(c)
}

func id(c *command) {
	c.AssumeSetting("UID")
	c.atMost(0)
	user := c.FS().User
	others := slices.DeleteFunc(slices.Clone(user.Groups), func(gid int) bool { return gid == user.GID })
	all := append([]int{user.GID}, others...)
	switch {
	case c.Has("u"):
		c.println(c.formatIDs(passwdFile, user.UID))
	case c.Has("g"):
		c.println(c.formatIDs(groupFile, user.GID))
	case c.Has("G"):
		c.println(c.formatIDs(groupFile, all...))
	default:
		slices.Sort(all)
		c.printf("uid=%s gid=%s groups=%s\n",
			c.formatIDs(passwdFile, user.UID), c.formatIDs(groupFile, user.GID), c.formatIDs(groupFile, all...))
	}
}

func (c *command) formatIDs(file string, ids ...int) string {
	var words []string
	for _, id := range ids {
		word := strconv.Itoa(id)
		switch name := accountName(c.Process, file, id); {
		case c.Has("n") && name == "":
			c.warn("unknown ID %d", id)
		case c.Has("n"):
			word = name
		case len(c.Given) == 0 && name != "":
			word += "(" + name + ")"
		}
		words = append(words, word)
	}
	return strings.Join(words, choose(c.Has("G"), " ", ","))
}
