package coreutils

import (
	"io"
	"math"
	"regexp"
	"strconv"
	"strings"

	"kuberow/simulator/internal/vfs"
)

const grepFlags = "E F P i|ignore-case v|invert-match n c|count l L q|quiet s o w x h H r R a e= m= A= B= C= " +
	"color? line-buffered"

type searcher struct {
	*command
	pattern              *matcher
	before, after, limit int
	showNames, found     bool
}

func grep(c *command) {
	c.failure = 2
	context := c.numberFlag("C", 0)
	s := searcher{
		command: c, pattern: c.grepPattern(), limit: c.numberFlag("m", math.MaxInt),
		before: c.numberFlag("B", context), after: c.numberFlag("A", context),
	}
	if c.Has("s") {
		c.SetFile(2, nil)
	}
	recursive := c.Has("r", "R")
	for _, name := range c.operandsOr(choose(recursive, ".", "-")) {
		dir := name != "-" && c.isDir(name)
		severalFiles := len(c.args) > 1 || dir
		s.showNames = (severalFiles || c.Has("H")) && !c.Has("h")
		if !dir {
			c.withInput(name, bareName, s.search)
		} else if recursive {
			c.walk(childPath(name, ""), func(name string, info vfs.Info, _ int) bool {
				if info.Mode().IsRegular() {
					c.withInput(name, bareName, s.search)
				}
				return true
			}, nil)
		}
	}
	if c.status == 0 && !s.found {
		c.status = 1
	}
}

func (c *command) grepPattern() *matcher {
	if !c.Has("e") {
		c.Set("e", c.shift())
	}
	var choices []string
	for text := range strings.SplitSeq(strings.Join(c.All("e"), "\n"), "\n") {
		if c.Has("F") || c.name == "fgrep" {
			choices = append(choices, regexp.QuoteMeta(text))
		} else if c.Has("P") {
			choices = append(choices, perlKeep.Replace(text))
		} else {
			choices = append(choices, c.translate(text, c.Has("E") || c.name == "egrep"))
		}
	}
	expr := choose(c.Has("i"), "(?i:", "(?:") + strings.Join(choices, "|") + ")"
	expr = choose(c.Has("x"), "^"+expr+"$", expr)
	if c.Has("P") {
		return c.compilePerl(expr)
	}
	return c.compile(expr)
}

// perlKeep turns \K, where the printed part of a match starts, into an empty group.
var perlKeep = strings.NewReplacer(`\\`, `\\`, `\K`, `(?P<keep>)`)

// verticalSpace finds \v, which is a class in Perl but one character in Go.
var verticalSpace = regexp.MustCompile(`^(\\.|[^\\])*\\v`)

func (c *command) compilePerl(expr string) *matcher {
	if c.FS().Access("/usr/bin/dpkg", 0) != nil { // only images with GNU grep have the flag
		c.unsupported("-P")
	}
	m, err := newMatcher(c.Process, expr)
	if err != nil || strings.Count(expr, "<keep>") > 1 || verticalSpace.MatchString(expr) {
		c.unsupported("-P with this regular expression")
	}
	c.Alloc(1024 + 2*lineCost*m.size)
	m.perl = true
	return m
}

func isWordAt(line string, i int) bool {
	if i < 0 || i >= len(line) {
		return false
	}
	return line[i] == '_' || isDigit(line[i]) || isLetter(line[i])
}

// parts returns the matching parts of a line.
func (s *searcher) parts(line string) (parts []string) {
	for _, at := range s.pattern.findAll(line) {
		if keep := s.pattern.compiled.SubexpIndex("keep"); keep > 0 {
			at[0] = max(at[0], at[2*keep])
		}
		wholeWord := !isWordAt(line, at[0]-1) && !isWordAt(line, at[1])
		if at[0] < at[1] && (wholeWord || !s.Has("w")) {
			parts = append(parts, line[at[0]:at[1]])
		}
	}
	return parts
}

func (s *searcher) selects(line string) bool {
	return (s.pattern.matches(line) && (!s.Has("w") || len(s.parts(line)) > 0)) != s.Has("v")
}

func (s *searcher) search(name string, r io.Reader) {
	name = choose(name == "-", "(standard input)", name)
	if !s.Has("q", "c") && !s.Has("l", "L") {
		s.printMatches(name, r)
		return
	}
	count := 0
	for line := range s.lines(r) {
		if s.selects(chomp(line)) {
			if count++; !s.Has("c") || count >= s.limit {
				break
			}
		}
	}
	listed := (count > 0) != s.Has("L")
	s.found = s.found || listed
	switch {
	case s.Has("q") && listed:
		s.Exit(0)
	case s.Has("c"):
		s.printf("%s%d\n", choose(s.showNames, name+":", ""), count)
	case listed:
		s.println(name)
	}
}

func (s *searcher) printMatches(name string, r io.Reader) {
	recent := window{command: s.command, size: s.before}
	var number, printed, count, contextEnd int
	show := func(number int, mark, text string) {
		if s.before+s.after > 0 && printed > 0 && number > printed+1 {
			s.println("--")
		}
		printed = number
		s.println(choose(s.showNames, name+mark, "") + choose(s.Has("n"), strconv.Itoa(number)+mark, "") + text)
	}
	for line := range s.lines(r) {
		number++
		switch line = chomp(line); {
		case count < s.limit && s.selects(line):
			s.found = true
			count = count + 1
			contextEnd = number + s.after
			for n := len(recent.lines); n > 0; n-- {
				show(number-n, "-", recent.pop())
			}
			parts := []string{line}
			if s.Has("o") {
				parts = s.parts(line)
			}
			for _, part := range parts {
				show(number, ":", part)
			}
		case number <= contextEnd:
			show(number, "-", line)
		default:
			recent.push(line)
		}
		if count >= s.limit && number >= contextEnd {
			return
		}
	}
}
