package coreutils

import (
	"io"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

// window keeps the most recent lines.
type window struct {
	command *command
	size    int
	lines   []string
}

// push adds a line and returns the one that drops out, if any.
func (w *window) push(line string) string {
	w.command.Alloc(lineCost + len(line))
	if w.lines = append(w.lines, line); len(w.lines) > w.size {
		return w.pop()
	}
	return ""
}

func (w *window) pop() string {
	line := w.lines[0]
	w.lines[0] = ""
	w.lines = w.lines[1:]
	w.command.Alloc(-lineCost - len(line))
	return line
}

// headings returns a function that announces each change of input, if there are several.
func (c *command) headings() func(name string) {
	previous := ""
	return func(name string) {
		announce := c.Has("v") || len(c.args) > 1 && !c.Has("q")
		if announce && name != previous {
			c.printf("%s==> %s <==\n", choose(previous == "", "", "\n"), choose(name == "-", "standard input", name))
		}
		previous = name
	}
}

func head(c *command) {
	text, allBut := strings.CutPrefix(c.String("c", c.String("n", "10")), "-")
	count := c.number(text)
	heading := c.headings()
	c.eachInput(bareName, func(name string, r io.Reader) {
		heading(name)
		switch {
		case c.Has("c") && allBut:
			data := c.readAll(r)
			c.print(data[:max(0, len(data)-count)])
		case c.Has("c") || count == 0 && !allBut:
			c.copy(io.LimitReader(r, int64(count)))
		case allBut:
			held := window{command: c, size: count}
			for line := range c.lines(r) {
				c.print(held.push(line))
			}
		default:
			left := count
			for line := range c.lines(r) {
				c.print(line)
				if left--; left == 0 {
					return
				}
			}
		}
	})
}

func (c *command) readAll(r io.Reader) string {
	data, err := c.ReadAll(r)
	c.ok(err, "read error")
	return string(data)
}

// followed is a file of tail -f. file is nil while tail -F waits for it to appear.
type followed struct {
	name string
	file *kernel.File
}

func tail(c *command) {
	if len(c.args) > 0 && strings.HasPrefix(c.args[0], "+") {
		c.Set("n", c.shift())
	}
	heading := c.headings()
	opened := 0
	var files []*followed
	for _, name := range c.operandsOr("-") {
		file, err := c.openInput(name)
		f := &followed{name, file}
		c.OnExit(func() { f.file.Close() })
		if c.ok(err, cantOpen, name) {
			opened++
			heading(name)
			c.printTail(file)
		}
		if f.regular() != nil || err != nil && c.Has("F") {
			files = append(files, f)
		}
	}
	switch {
	case opened == 0 && len(files) == 0:
		c.fatal("no files")
	case !c.Has("f", "F"):
	case len(files) == 0:
		c.Linger(kernel.Forever) // tail -f /dev/null
	default:
		c.follow(files, heading)
	}
}

func (c *command) printTail(r io.Reader) {
	text, fromStart := strings.CutPrefix(c.String("c", c.String("n", "10")), "+")
	count := c.number(strings.TrimPrefix(text, "-"))
	if c.Has("c") {
		data := c.readAll(r)
		c.print(data[min(len(data), max(0, choose(fromStart, count-1, len(data)-count))):])
		return
	}
	last := window{command: c, size: count}
	for line := range c.lines(r) {
		if !fromStart {
			last.push(line)
		} else if count--; count <= 0 {
			c.print(line)
		}
	}
	for len(last.lines) > 0 {
		c.print(last.pop())
	}
}

func (f *followed) regular() *vfs.File {
	if f.file == nil {
		return nil
	}
	file, _ := f.file.Reader.(*vfs.File)
	return file
}

// follow waits for changes instead of polling, so an idle tail -f has no timer.
func (c *command) follow(files []*followed, heading func(string)) {
	var queue kernel.WaitQueue
	changed := true
	c.OnExit(c.FS().Watch(func() {
		changed = true
		queue.Wake()
	}))
	for c.Wait(&queue, kernel.Instant{}, func() bool { return changed }) == nil {
		changed = false
		for _, f := range files {
			c.Step(1)
			if c.Has("F") && f.name != "-" {
				c.reopen(f)
			}
			if file := f.regular(); file != nil {
				file.RewindIfTruncated()
				for data := range c.chunks(f.file) {
					heading(f.name)
					c.print(string(data))
				}
			}
		}
	}
}

func (c *command) reopen(f *followed) {
	info, err := c.stat(f.name)
	if err != nil || !info.Mode().IsRegular() {
		return
	}
	if old := f.regular(); old != nil && old.Stat().Same(info) {
		return
	}
	if file, err := c.openInput(f.name); err == nil {
		old := f.file
		f.file = file
		old.Close()
		c.Errorf("%s has %s; following end of new file", f.name, choose(old == nil, "appeared", "been replaced"))
	}
}
