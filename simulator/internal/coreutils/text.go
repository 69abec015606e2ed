package coreutils

import (
	"cmp"
	"io"
	"math"
	"regexp"
	"slices"
	"strings"
)

func cut(c *command) {
	if !c.Has("f", "c", "b") {
		c.fatal("expected a list of bytes, characters, or fields")
	}
	c.checkDelimiter("d")
	selected := c.positions(c.String("f", c.String("c", c.String("b", ""))))
	delimiter := choose(c.Has("f"), (c.String("d", "\t") + "\x00")[:1], "")
	c.eachLine(func(line string) {
		if !strings.Contains(line, delimiter) {
			c.print(choose(c.Has("s"), "", line+"\n"))
			return
		}
		var out strings.Builder
		separator := ""
		for position, more := 1, line != ""; more; position++ {
			var part string
			if delimiter == "" {
				part, line, more = line[:1], line[1:], len(line) > 1
			} else {
				part, line, more = strings.Cut(line, delimiter)
			}
			if selected(position) {
				out.WriteString(separator + part)
				separator = delimiter
			}
		}
		c.println(out.String())
	})
}

// positions parses a list such as 1,3-5,7-.
func (c *command) positions(list string) func(int) bool {
	var ranges [][2]int
	for item := range strings.SplitSeq(list, ",") {
		first, last, isRange := strings.Cut(item, "-")
		from := c.number(cmp.Or(first, "1"))
		to := math.MaxInt
		if !isRange || last != "" {
			to = c.number(choose(isRange, last, first))
		}
		ranges = append(ranges, [2]int{from, to})
	}
	return func(n int) bool {
		c.Work(len(ranges))
		return slices.ContainsFunc(ranges, func(r [2]int) bool { return r[0] <= n && n <= r[1] })
	}
}

func tr(c *command) {
	c.atMost(2)
	from := c.characterSet(c.shift())
	to := c.characterSet(c.nextOrEmpty())
	c.Work(len(from) + len(to))
	listed := from
	if c.Has("c") {
		from = bytesWhere(func(b byte) bool { return !slices.Contains(listed, b) })
	}
	if len(to) == 0 && !c.Has("d", "s") {
		c.fatal("STRING2 cannot be empty")
	}
	var deleted, squeezed [256]bool
	mapping := bytesWhere(func(byte) bool { return true })
	for i, b := range from {
		deleted[b] = c.Has("d")
		if len(to) > 0 {
			mapping[b] = to[min(i, len(to)-1)]
		}
	}
	for _, b := range choose(len(to) > 0, to, from) {
		squeezed[b] = c.Has("s")
	}
	previous := -1
	for data := range c.chunks(c.Stdin()) {
		out := data[:0]
		for _, b := range data {
			if mapped := mapping[b]; !deleted[b] && (!squeezed[mapped] || int(mapped) != previous) {
				out = append(out, mapped)
				previous = int(mapped)
			}
		}
		c.print(string(out))
	}
}

func bytesWhere(selected func(byte) bool) (set []byte) {
	for b := range 256 {
		if selected(byte(b)) {
			set = append(set, byte(b))
		}
	}
	return set
}

var repeatedCharacter = regexp.MustCompile(`\[(.|\\.|\\[0-7]+)\*\d*]`)

func (c *command) characterSet(text string) (set []byte) {
	if len(text) > maxPattern || strings.Contains(text, "[=") || repeatedCharacter.MatchString(text) && c.isGNU() {
		c.unsupported(text)
	}
	next := func() (b byte) {
		b = text[0]
		text = text[1:]
		if b == '\\' {
			b, text = c.trEscape(text)
		}
		return b
	}
	for text != "" {
		if name, rest, ok := strings.Cut(text, ":]"); ok && strings.HasPrefix(name, "[:") {
			class, err := regexp.Compile("[" + name + ":]]")
			if err != nil {
				c.unsupported(text)
			}
			c.Step(1)
			set = append(set, bytesWhere(func(b byte) bool { return class.Match([]byte{b}) })...)
			text = rest
			continue
		}
		first := next()
		last := first
		if len(text) > 1 && text[0] == '-' {
			next()
			last = next()
		}
		if last < first && c.isGNU() {
			c.fatal("range-endpoints of '%c-%c' are in reverse collating sequence order", first, last)
		}
		set = append(set, bytesWhere(func(b byte) bool { return first <= b && b <= last })...)
	}
	return set
}

func uniq(c *command) {
	c.atMost(1)
	previous := ""
	count := 0
	flush := func() {
		if count == 0 || c.Has(choose(count > 1, "u", "d")) {
			return
		}
		if c.Has("c") {
			c.printf("%7d ", count)
		}
		c.println(previous)
	}
	c.eachLine(func(line string) {
		if line != previous && (!c.Has("i") || !strings.EqualFold(line, previous)) {
			flush()
			previous = line
			count = 0
		}
		count++
	})
	flush()
}

func rev(c *command) {
	c.eachInput(bareName, func(_ string, r io.Reader) {
		for line := range c.lines(r) {
			runes := []rune(chomp(line))
			slices.Reverse(runes)
			c.print(string(runes) + line[len(chomp(line)):])
		}
	})
}

func tac(c *command) {
	c.eachInput(bareName, func(_ string, r io.Reader) {
		for text := c.readAll(r); text != ""; {
			start := strings.LastIndexByte(chomp(text), '\n') + 1
			c.print(text[start:])
			text = text[:start]
		}
	})
}
