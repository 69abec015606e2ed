package coreutils

import (
	"cmp"
	"math"
	"path"
	"slices"
	"strings"
	"time"

	"kuberow/simulator/internal/vfs"
)

type predicate func(name string, info vfs.Info) bool

type finder struct {
	*command
	minDepth, maxDepth    int
	hasAction, depthFirst bool
}

func find(c *command) {
	var roots []string
	for len(c.args) > 0 && strings.IndexAny(c.args[0], "-!(") != 0 {
		roots = append(roots, c.shift())
	}
	c.limitExpression()
	f := &finder{command: c, maxDepth: math.MaxInt}
	selected := f.parseOr()
	c.atMost(0)
	visit := func(name string, info vfs.Info, depth int) {
		if depth >= f.minDepth && selected(name, info) && !f.hasAction {
			c.println(name)
		}
	}
	for _, root := range choose(roots == nil, []string{"."}, roots) {
		c.walk(root, func(name string, info vfs.Info, depth int) bool {
			if !f.depthFirst {
				visit(name, info, depth)
			}
			return depth < f.maxDepth
		}, choose(f.depthFirst, visit, nil))
	}
}

func always(string, vfs.Info) bool { return true }

func (f *finder) parseOr() predicate {
	all := predicate(always)
	for len(f.args) > 0 && f.args[0] != ")" {
		left := all
		if f.accept("-o") || f.accept("-or") {
			right := f.parseOr()
			return func(name string, info vfs.Info) bool { return left(name, info) || right(name, info) }
		}
		right := f.parseTerm()
		all = func(name string, info vfs.Info) bool { return left(name, info) && right(name, info) }
	}
	return all
}

func (f *finder) parseTerm() predicate {
	switch word := f.shift(); word {
	case "-a", "-and":
	case "!", "-not":
		inner := f.parseTerm()
		return func(name string, info vfs.Info) bool { return !inner(name, info) }
	case "(":
		inner := f.parseOr()
		if !f.accept(")") {
			f.fatal("unpaired '('")
		}
		return inner
	case "-maxdepth":
		f.maxDepth = f.number(f.shift())
	case "-mindepth":
		f.minDepth = f.number(f.shift())
	case "-print", "-print0", "-delete", "-exec":
		f.hasAction = true
		return f.parseAction(word)
	default:
		return f.parseTest(word)
	}
	return always
}

func (f *finder) parseTest(word string) predicate {
	switch word {
	case "-name", "-iname", "-path":
		glob := f.shift()
		fold := choose(word == "-iname", strings.ToLower, strings.Clone)
		return func(name string, _ vfs.Info) bool {
			return Match(f.Process, fold(glob), fold(choose(word == "-path", name, path.Base(name))))
		}
	case "-type":
		want := strings.Replace(f.shift(), "f", "-", 1)
		return func(_ string, info vfs.Info) bool { return modeString(info)[:1] == want }
	case "-empty":
		return func(name string, info vfs.Info) bool {
			if info.IsDir() {
				return len(f.readDir(name)) == 0
			}
			return info.Mode().IsRegular() && info.Size() == 0
		}
	case "-mmin", "-mtime":
		text := f.shift()
		unit := choose(word == "-mmin", time.Minute, 24*time.Hour)
		age := f.number(strings.TrimLeft(text, "+-"))
		order := strings.Count(text, "+") - strings.Count(text, "-")
		return func(_ string, info vfs.Info) bool {
			return cmp.Compare(int(f.Now().Sub(info.ModTime())/unit), age) == order
		}
	}
	f.unsupported(word)
	return nil
}

func (f *finder) parseAction(word string) predicate {
	switch word {
	case "-delete":
		f.depthFirst = true
		return func(name string, _ vfs.Info) bool {
			return name == "." || f.ok(f.FS().Remove(f.Path(name)), bareName, name)
		}
	case "-exec":
		end := slices.Index(f.args, ";")
		if end < 1 {
			f.unsupported("-exec without ;")
		}
		template := f.args[:end]
		f.args = f.args[end+1:]
		return func(name string, _ vfs.Info) bool { return f.spawnWith(template, "{}", name) == 0 }
	}
	return func(name string, _ vfs.Info) bool {
		f.print(name + choose(word == "-print0", "\x00", "\n"))
		return true
	}
}

// spawnWith runs a command with a placeholder replaced.
func (c *command) spawnWith(template []string, placeholder, value string) int {
	var args []string
	for _, word := range template {
		size := strings.Count(word, placeholder) * len(value)
		c.Alloc(size)
		defer c.Alloc(-size)
		c.Work(size + len(word))
		args = append(args, strings.ReplaceAll(word, placeholder, value))
	}
	return c.spawn(args)
}

func xargs(c *command) {
	template := c.operandsOr("echo")
	items := c.splitItems(c.readAll(c.Stdin()))
	record := func(status int) {
		if status == 126 || status == 127 || status == 255 {
			c.Exit(choose(status == 255, 124, status))
		}
		c.status = choose(status == 0, c.status, 123)
	}
	switch {
	case c.Has("I"):
		for _, item := range items {
			record(c.spawnWith(template, c.String("I", ""), item))
		}
	case len(items) == 0 && !c.Has("r"):
		record(c.spawn(template))
	default:
		for batch := range slices.Chunk(items, max(1, c.numberFlag("n", len(items)))) {
			record(c.spawn(slices.Concat(template, batch)))
		}
	}
}

func (c *command) splitItems(text string) (items []string) {
	separators := choose(c.Has("0"), "\x00", choose(c.Has("I"), "\n", " \t\n"))
	quoting := !c.Has("0") && (!c.Has("I") || c.isGNU())
	for {
		if text = strings.TrimLeft(text, choose(c.Has("0"), "\x00", " \t\n")); text == "" {
			return items
		}
		var item []byte
		for text != "" && !strings.Contains(separators, text[:1]) {
			part := text[:1]
			rest := text[1:]
			closed := true
			if quoting && (part == "'" || part == `"`) {
				part, rest, closed = strings.Cut(rest, part)
			} else if quoting && part == `\` && rest != "" {
				part = rest[:1]
				rest = rest[1:]
			}
			if !closed {
				c.fatal("unmatched %s quote", choose(text[0] == '"', "double", "single"))
			}
			item = append(item, part...)
			text = rest
		}
		c.Alloc(lineCost + len(item))
		items = append(items, string(item))
	}
}
