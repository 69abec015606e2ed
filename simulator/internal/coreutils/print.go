package coreutils

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// maxWidth limits the width and precision of a formatted value.
const maxWidth = 1 << 16

func echo(c *command) {
	flags := ""
	if c.inDash { // its only flag is one -n
		flags = "e"
		if len(c.args) > 0 && c.args[0] == "-n" {
			flags += c.shift()
		}
	}
	isFlag := func(arg string) bool { return len(arg) > 1 && arg[0] == '-' && strings.Trim(arg[1:], "neE") == "" }
	for !c.inDash && len(c.args) > 0 && isFlag(c.args[0]) {
		c.Work(len(flags))
		flags += c.shift()
	}
	text := strings.Join(c.args, " ")
	stopped := false
	escapes := flags
	if strings.Contains(flags, "E") && (c.inBash || c.isGNU()) { // -E cancels an earlier -e
		escapes = flags[strings.LastIndex(flags, "E")+1:]
	}
	if strings.Contains(escapes, "e") {
		text, stopped = c.unescape(text, inEcho)
	}
	c.print(text + choose(stopped || strings.Contains(flags, "n"), "", "\n"))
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
			c.printEscaped("%s", text, inFormat)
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

func (c *command) printEscaped(format, text string, context escapeContext) {
	text, stopped := c.unescape(text, context)
	c.printf(format, text)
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

func (c *command) nextOrZero() string {
	if arg := c.nextOrEmpty(); arg != "" {
		return arg
	}
	return "0"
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
		c.printEscaped(choose(c.inBash, spec, "%")+"s", c.nextOrEmpty(), inArgument)
	case "s":
		c.printf(spec+"s", c.nextOrEmpty())
	case "c":
		c.printf(spec+"s", (c.nextOrEmpty() + "\x00")[:1])
	case "d", "i":
		c.printf(spec+"d", c.nextInteger())
	case "u", "o", "x", "X":
		c.printf(spec+choose(verb == "u", "d", verb), uint64(c.nextInteger()))
	case "f", "e", "E", "g", "G":
		c.printf(spec+choose(strings.Contains(spec, "."), "", ".6")+verb, c.nextFloat())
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
