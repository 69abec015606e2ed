package coreutils

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// sortKey is a range of fields. last is 0 for the end of the line.
type sortKey struct {
	first, last            int
	numeric, reverse, fold bool
}

func sortProgram(c *command) {
	c.checkDelimiter("t")
	c.failure = 2
	var keys []sortKey
	for _, text := range choose(c.Has("k"), c.All("k"), []string{"1"}) {
		keys = append(keys, c.parseSortKey(text))
	}
	byKeys := func(a, b string) int {
		for _, key := range keys {
			c.Work(4 + (len(a)+len(b))/16)
			if order := key.compare(c.keyText(key, a), c.keyText(key, b)); order != 0 {
				return order
			}
		}
		return 0
	}
	lines := c.allLines()
	if c.status != 0 {
		return
	}
	tieBreak := choose(c.Has("s"), 0, choose(c.Has("r"), -1, 1))
	slices.SortStableFunc(lines, func(a, b string) int {
		if order := byKeys(a, b); order != 0 {
			return order
		}
		return tieBreak * cmp.Compare(a, b)
	})
	if c.Has("u") {
		lines = slices.CompactFunc(lines, func(a, b string) bool { return byKeys(a, b) == 0 })
	}
	if c.Has("o") {
		defer c.outputTo(c.String("o", "")).Close()
	}
	for _, line := range lines {
		c.println(line)
	}
}

func (c *command) parseSortKey(text string) sortKey {
	if strings.Trim(text, "0123456789,nrf") != "" {
		c.unsupported("-k " + text)
	}
	has := func(letter string) bool { // a key with options of its own ignores the global ones
		return choose(strings.ContainsAny(text, "nrf"), strings.Contains(text, letter), c.Has(letter))
	}
	first, last, _ := strings.Cut(text, ",")
	return sortKey{
		first: c.number(strings.TrimRight(first, "nrf")), last: c.number("0" + strings.TrimRight(last, "nrf")),
		numeric: has("n"), reverse: has("r"), fold: has("f"),
	}
}

func (c *command) keyText(key sortKey, line string) string {
	separator := c.String("t", "")
	skip := func(text string, fields int) string {
		for ; fields > 0 && text != ""; fields-- {
			if separator != "" {
				_, text, _ = strings.Cut(text, separator)
			} else {
				text = strings.TrimLeftFunc(strings.TrimLeft(text, " \t"), func(r rune) bool { return r > ' ' })
			}
			c.Work(1)
		}
		return text
	}
	if key.last > 0 {
		line = strings.TrimSuffix(line[:len(line)-len(skip(line, key.last))], separator)
	}
	return skip(line, key.first-1)
}

func (key sortKey) compare(a, b string) int {
	if key.reverse {
		a, b = b, a
	}
	switch {
	case key.numeric:
		return cmp.Compare(leadingNumber(a), leadingNumber(b))
	case key.fold:
		return cmp.Compare(strings.ToUpper(a), strings.ToUpper(b))
	}
	return cmp.Compare(a, b)
}

func leadingNumber(text string) float64 {
	const digits = "0123456789"
	text = strings.TrimSpace(text)
	rest := strings.TrimLeft(strings.TrimPrefix(strings.TrimLeft(strings.TrimLeft(text, "+-"), digits), "."), digits)
	n, _ := strconv.ParseFloat(text[:len(text)-len(rest)], 64) // text without a number sorts as 0
	return n
}

func shuf(c *command) {
	lines := c.args
	if !c.Has("e", "i") {
		lines = c.allLines()
	}
	count := len(lines)
	item := func(i int) string { return lines[i] }
	if c.Has("i") {
		first, last, ok := strings.Cut(c.String("i", ""), "-")
		if !ok || c.number(last) < c.number(first) {
			c.fatal("bad range '%s'", c.String("i", ""))
		}
		low := c.number(first)
		count = c.number(last) - low + 1
		item = func(i int) string { return strconv.Itoa(low + i) }
	}
	if c.Has("o") {
		defer c.outputTo(c.String("o", "")).Close()
	}
	// A Fisher-Yates shuffle that stores only the displaced items, so a sample of a large range is cheap.
	offsets := map[int]int{}
	random := c.Container.Rand()
	for i := range min(count, c.numberFlag("n", count)) {
		j := i + random.IntN(count-i)
		c.Alloc(lineCost)
		c.println(item(j + offsets[j]))
		offsets[j] = i + offsets[i] - j
	}
}
