package coreutils

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"
)

// counts holds lines, words, characters and bytes, in the order of wc's output.
type counts [4]int

func wc(c *command) {
	if len(c.Given) == 0 {
		c.Set("l", "")
		c.Set("w", "")
		c.Set("c", "")
	}
	width := c.countWidth()
	var total counts
	report := func(name string, counted counts) {
		var columns []string
		for i, n := range counted {
			total[i] += n
			if c.Has("lwmc"[i : i+1]) {
				columns = append(columns, fmt.Sprintf("%*d", width, n))
			}
		}
		c.println(strings.Join(columns, " ") + choose(len(c.args) > 0, " "+name, ""))
	}
	c.eachInput(bareName, func(name string, r io.Reader) { report(name, c.count(r)) })
	if len(c.args) > 1 {
		report("total", total)
	}
}

func (c *command) count(r io.Reader) counts {
	var lines, words, characters, bytes int
	inWord := false
	for data := range c.chunks(r) {
		bytes += len(data)
		for _, b := range data {
			space := b == ' ' || b >= '\t' && b <= '\r'
			lines += choose(b == '\n', 1, 0)
			words += choose(!space && !inWord, 1, 0)
			characters += choose(utf8.RuneStart(b), 1, 0)
			inWord = !space
		}
	}
	return counts{lines, words, characters, bytes}
}

// countWidth returns the width of wc's columns. GNU makes room for the total size of the inputs.
func (c *command) countWidth() int {
	columns := 0
	for _, flag := range "lwmc" {
		columns += choose(c.Has(string(flag)), 1, 0)
	}
	if columns == 1 && len(c.args) < 2 {
		return 0
	}
	if !c.isGNU() {
		return 9
	}
	least := 1
	var total int64
	for _, name := range c.operandsOr("-") {
		if size, known := c.inputSize(name); known {
			total += size
		} else {
			least = 7
		}
	}
	return max(least, len(strconv.FormatInt(total, 10)))
}

// inputSize knows the size of a regular file. A missing file adds nothing; reading it reports the error.
func (c *command) inputSize(name string) (size int64, known bool) {
	if name != "-" && name != "/dev/stdin" {
		info, err := c.stat(name)
		if err != nil {
			return 0, true
		}
		return info.Size(), info.Mode().IsRegular()
	}
	if c.Stdin() == nil || c.Stdin().Stored == nil {
		return 0, false
	}
	info := c.Stdin().Stored.Stat()
	return info.Size(), info.Mode().IsRegular()
}
