package coreutils

import (
	"cmp"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"kuberow/simulator/internal/vfs"
)

var (
	unaryTests  = strings.Fields("-n -z -t -e -f -d -s -r -w -x -L -h -c -b -p -S -k -u -g -O -G")
	binaryTests = strings.Fields("= == != < > -eq -ne -lt -le -gt -ge -nt -ot -ef")
)

func test(c *command) {
	c.failure = 2
	c.limitExpression()
	last := len(c.args) - 1
	if c.name == "[" {
		if last < 0 || c.args[last] != "]" {
			c.fatal("missing ]")
		}
		c.args = c.args[:last]
	}
	result := len(c.args) > 0 && c.testOr()
	if len(c.args) > 0 {
		c.fatal("%s: unknown operand", c.args[0])
	}
	c.status = choose(result, 0, 1)
}

func (c *command) testOr() bool {
	result := c.testAnd()
	for c.accept("-o") {
		result = c.testAnd() || result
	}
	return result
}

func (c *command) testAnd() bool {
	result := c.testPrimary()
	for c.accept("-a") {
		result = c.testPrimary() && result
	}
	return result
}

func (c *command) testPrimary() bool {
	if len(c.args) == 0 {
		c.fatal("argument expected")
	}
	first := c.shift()
	switch {
	case len(c.args) == 0:
	case len(c.args) >= 2 && slices.Contains(binaryTests, c.args[0]):
		return c.testBinary(first, c.shift(), c.shift())
	case first == "!":
		return !c.testPrimary()
	case first == "(":
		result := c.testOr()
		if !c.accept(")") {
			c.fatal("closing paren expected")
		}
		return result
	case slices.Contains(unaryTests, first):
		return c.testUnary(first[1], c.shift())
	case len(first) == 2 && first[0] == '-' && strings.Contains("avoNR", first[1:]):
		c.unsupported(first)
	case slices.Contains(binaryTests, c.args[0]):
		c.fatal("%s: argument expected", c.args[0])
	}
	return first != ""
}

var modeTests = map[byte]fs.FileMode{
	'd': fs.ModeDir, 'c': fs.ModeCharDevice, 'k': fs.ModeSticky, 'u': fs.ModeSetuid, 'g': fs.ModeSetgid,
}

func (c *command) testUnary(op byte, arg string) bool {
	switch op {
	case 'n', 'z':
		return (arg == "") == (op == 'z')
	case 't':
		return c.Terminal(c.testInteger(arg)) != nil
	case 'r', 'w', 'x':
		return c.FS().Access(c.Path(arg), vfs.MayExecute<<strings.IndexByte("xwr", op)) == nil
	case 'L', 'h':
		info, err := c.lstat(arg)
		return err == nil && info.IsLink()
	}
	info, err := c.stat(arg)
	switch {
	case err != nil:
		return false
	case op == 'f':
		return info.Mode().IsRegular()
	case op == 's':
		return info.Size() > 0
	case op == 'O':
		return info.UID == c.FS().User.UID
	case op == 'G':
		return info.GID == c.FS().User.GID
	}
	return op == 'e' || info.Mode()&modeTests[op] != 0
}

func (c *command) testBinary(left, op, right string) bool {
	switch op {
	case "=", "==", "!=", "<", ">":
		return holds(op, strings.Compare(left, right))
	case "-nt", "-ot", "-ef":
		a, errA := c.stat(left)
		b, errB := c.stat(right)
		return errA == nil && errB == nil && choose(op == "-ef", a.Same(b), holds(op, a.ModTime().Compare(b.ModTime())))
	}
	return holds(op, cmp.Compare(c.testInteger(left), c.testInteger(right)))
}

// holds applies a comparison operator of test or expr to the result of a Compare function.
func holds(op string, order int) bool {
	switch op {
	case "!=", "-ne":
		return order != 0
	case "<", "-lt", "-ot":
		return order < 0
	case "<=", "-le":
		return order <= 0
	case ">", "-gt", "-nt":
		return order > 0
	case ">=", "-ge":
		return order >= 0
	}
	return order == 0
}

func (c *command) testInteger(text string) int {
	n, err := strconv.Atoi(strings.TrimSpace(text))
	if text == "" {
		c.fatal("bad number")
	}
	if err != nil {
		c.fatal("%s: bad number", text)
	}
	return n
}
