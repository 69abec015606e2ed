package coreutils

import (
	"regexp"
	"strconv"
	"strings"
)

// An argument such as 12m makes every printf fail. BusyBox prints 0 for it; Bash, dash and GNU print 12.

var (
	integerPrefix = regexp.MustCompile(`^\s*[-+]?(0[xX][[:xdigit:]]+|0[0-7]*|\d+)`)
	floatPrefix   = regexp.MustCompile(`^\s*[-+]?(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?`)
	specialFloat  = regexp.MustCompile(`(?i)^\s*[-+]?(0x|inf|nan|['"])`)
)

func (c *command) readsNumberPrefix() bool { return c.inBash || c.isGNU() }

// numberPrefix returns the number with which arg starts, or 0, and reports any text after it.
func (c *command) numberPrefix(arg string, prefix *regexp.Regexp) string {
	c.Work(len(arg))
	number := prefix.FindString(arg)
	if number != arg {
		c.warn("%s: invalid number", arg)
	}
	return choose(number == "", "0", strings.TrimSpace(number))
}

func (c *command) nextInteger() int64 {
	arg := c.nextOrZero()
	if len(arg) > 1 && startsWithAny(arg, `'"`) {
		return int64(arg[1])
	}
	if c.readsNumberPrefix() {
		n, err := strconv.ParseInt(c.numberPrefix(arg, integerPrefix), 0, 64)
		if err != nil {
			c.unsupported("with the number " + arg)
		}
		return n
	}
	n, err := strconv.ParseInt(strings.TrimLeft(arg, " "), 0, 64)
	if err != nil {
		c.warn("invalid number '%s'", arg)
	}
	return n
}

func (c *command) nextFloat() float64 {
	arg := c.nextOrZero()
	if !c.readsNumberPrefix() {
		value, err := strconv.ParseFloat(arg, 64)
		if err != nil {
			c.warn("invalid number '%s'", arg)
		}
		return value
	}
	if specialFloat.MatchString(arg) {
		c.unsupported("with the number " + arg)
	}
	value, err := strconv.ParseFloat(c.numberPrefix(arg, floatPrefix), 64)
	if err != nil {
		c.unsupported("with the number " + arg)
	}
	return value
}
