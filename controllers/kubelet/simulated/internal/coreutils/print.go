package coreutils

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

// maxWidth limits the width and precision of a formatted value.
const maxWidth = 1 << 16

func echo(c *command) {
	flags := ""
	for len(c.args) > 0 && len(c.args[0]) > 1 && c.args[0][0] == '-' && strings.Trim(c.args[0][1:], "neE") == "" {
		c.Work(len(flags))
		flags += c.shift()
	}
	text := strings.Join(c.args, " ")
	stopped := false
	if strings.Contains(flags, "e") {
		text, stopped = c.unescape(text, true)
	}
	c.print(text + choose(stopped || strings.Contains(flags, "n"), "", "\n"))
}

var unicodeEscape = regexp.MustCompile(`^(u[[:xdigit:]]{1,4}|U[[:xdigit:]]{1,8})`)

// unescape replaces backslash escapes up to \c. With leadingZero, an octal escape may have four digits.
func (c *command) unescape(text string, leadingZero bool) (result string, stopped bool) {
	var out []byte
	for {
		before, after, found := strings.Cut(text, `\`)
		out = append(out, before...)
		if !found || strings.HasPrefix(after, "c") {
			return string(out), found
		}
		if leadingZero && len(after) > 1 && after[0] == '0' && isDigit(after[1]) {
			after = after[1:]
		}
		if match := unicodeEscape.FindString(after); match != "" && c.inBash {
			code, _ := strconv.ParseInt(match[1:], 16, 32) // too large a number becomes U+FFFD
			out = utf8.AppendRune(out, rune(code))
			text = after[len(match):]
			continue
		}
		b, rest := escape(after)
		out = append(out, b)
		text = rest
	}
}

// escape decodes what follows a backslash. An unknown escape is the backslash itself.
func escape(text string) (b byte, rest string) {
	if text == "" {
		return '\\', ""
	}
	if i := strings.IndexByte(`abefnrtv\`, text[0]); i >= 0 {
		return "\a\b\x1b\f\n\r\t\v\\"[i], text[1:]
	}
	digits, hex := strings.CutPrefix(text, "x")
	for n := min(len(digits), choose(hex, 2, 3)); n > 0; n-- {
		if value, err := strconv.ParseUint(digits[:n], choose(hex, 16, 8), 8); err == nil {
			return byte(value), digits[n:]
		}
	}
	return '\\', text
}

func printf(c *command) {
	if c.args[0] == "-v" {
		c.unsupported("-v")
	}
	c.accept("--")
	format := c.shift()
	for {
		unused := len(c.args)
		c.Work(len(format) / 16)
		for rest := format; rest != ""; {
			text, directive, found := strings.Cut(rest, "%")
			c.printEscaped(text, false)
			rest = ""
			if found {
				rest = c.printDirective(directive)
			}
		}
		if len(c.args) == 0 || len(c.args) == unused {
			return
		}
	}
}

func (c *command) printEscaped(text string, leadingZero bool) {
	text, stopped := c.unescape(text, leadingZero)
	c.print(text)
	if stopped {
		panic(quit{})
	}
}

func (c *command) nextOrEmpty() string {
	if len(c.args) == 0 {
		return ""
	}
	return c.shift()
}

// printDirective formats one argument and returns the rest of the format.
func (c *command) printDirective(format string) string {
	rest := strings.TrimLeft(format, "-+ #0123456789.*")
	spec := c.formatSpec(format[:len(format)-len(rest)])
	if rest = strings.TrimLeft(rest, "lhLz"); rest == "" {
		c.fatal("%%%s: invalid format", format)
	}
	switch verb := rest[:1]; verb {
	case "%":
		c.print("%")
	case "b":
		c.printEscaped(c.nextOrEmpty(), true)
	case "s":
		c.printf(spec+"s", c.nextOrEmpty())
	case "c":
		c.printf(spec+"s", (c.nextOrEmpty() + "\x00")[:1])
	case "d", "i":
		c.printf(spec+"d", c.nextInteger())
	case "u", "o", "x", "X":
		c.printf(spec+choose(verb == "u", "d", verb), uint64(c.nextInteger()))
	case "f", "e", "E", "g", "G":
		arg := cmp.Or(c.nextOrEmpty(), "0")
		value, err := strconv.ParseFloat(arg, 64)
		if err != nil {
			c.warn("invalid number '%s'", arg)
		}
		c.printf(spec+choose(strings.Contains(spec, "."), "", ".6")+verb, value)
	case "q", "(":
		c.unsupported("%" + verb)
	default:
		c.fatal("%%%s: invalid format", format)
	}
	return rest[1:]
}

// formatSpec turns flags, width and precision into the start of a directive of package fmt.
func (c *command) formatSpec(spec string) string {
	for range min(2, strings.Count(spec, "*")) {
		spec = strings.Replace(spec, "*", strconv.FormatInt(c.nextInteger(), 10), 1)
	}
	width, precision, _ := strings.Cut(strings.TrimLeft(spec, "-+ #0"), ".")
	for _, digits := range []string{width, precision} {
		if n, err := strconv.Atoi("0" + digits); err != nil || n > maxWidth {
			c.unsupported("%" + spec)
		}
	}
	return "%" + spec
}

func (c *command) nextInteger() int64 {
	arg := cmp.Or(c.nextOrEmpty(), "0")
	if len(arg) > 1 && (arg[0] == '\'' || arg[0] == '"') {
		return int64(arg[1])
	}
	n, err := strconv.ParseInt(strings.TrimLeft(arg, " "), 0, 64)
	if err != nil {
		c.warn("invalid number '%s'", arg)
	}
	return n
}

func yes(c *command) {
	line := strings.Join(c.operandsOr("y"), " ") + "\n"
	for block := strings.Repeat(line, 1+1024/len(line)); ; {
		c.print(block)
	}
}

func seq(c *command) {
	c.atMost(3)
	values := []float64{1, 1, 1} // first, increment, last
	width := 0
	decimals := 0
	for i, arg := range c.args {
		value, err := strconv.ParseFloat(arg, 64)
		if err != nil || math.IsNaN(value) || len(arg) > 64 {
			c.fatal("invalid number '%s'", arg)
		}
		whole, fraction, _ := strings.Cut(arg, ".")
		width = max(width, len(whole))
		if i == len(c.args)-1 {
			values[2] = value
		} else {
			values[i] = value
			decimals = max(decimals, len(fraction))
		}
	}
	width = choose(c.Has("w"), width+decimals+min(decimals, 1), 0)
	at := func(i int) float64 { return values[0] + float64(float64(i)*values[1]) }
	within := func(i int) bool { return choose(values[1] >= 0, at(i) <= values[2], at(i) >= values[2]) }
	for i := 0; within(i); i++ {
		c.Work(lineCost)
		c.print(fmt.Sprintf("%0*.*f", width, decimals, at(i)) + choose(within(i+1), c.String("s", "\n"), "\n"))
	}
}
