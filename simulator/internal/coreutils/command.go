package coreutils

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"iter"
	"math"
	"strconv"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/options"
	"kuberow/simulator/internal/vfs"
)

// lineCost is the memory and work for one line, in bytes, on top of its text.
const lineCost = 32

// command is one run of a program.
type command struct {
	*kernel.Process
	*options.Options
	name    string
	args    []string // the operands
	out     io.Writer
	status  int
	failure int // the status after an error
	inBash  bool
	inDash  bool
}

// quit is the panic that ends a command early. A builtin cannot use Process.Exit, which would end the shell.
type quit struct{}

// Run runs the program args[0], which must be one of Programs, in the calling process.
func Run(p *kernel.Process, args []string) int { return runNamed(p, args[0], args[1:]) }

// RunInBash is Run for a builtin of Bash, which knows more escapes than BusyBox.
func RunInBash(p *kernel.Process, args []string) int {
	return execute(&command{Process: p, name: args[0], args: args[1:], inBash: true})
}

// RunInDash is Run for a builtin of dash, whose echo always decodes escapes.
func RunInDash(p *kernel.Process, args []string) int {
	return execute(&command{Process: p, name: args[0], args: args[1:], inDash: true})
}

func runNamed(p *kernel.Process, name string, args []string) int {
	return execute(&command{Process: p, name: name, args: args})
}

func execute(c *command) (status int) {
	c.out = c.Stdout()
	c.failure = 1
	defer func() {
		if r := recover(); r != nil && r != (quit{}) {
			panic(r)
		}
		status = c.status
	}()
	program := programs[c.name]
	if program.flags != ownFlags {
		c.parse(program.flags)
	}
	c.need(program.operands)
	program.run(c)
	return c.status
}

func (c *command) parse(spec string) {
	var err error
	if c.Options, err = options.TryParse(c.Process, c.name, c.args, spec); err != nil {
		c.fatal("%v", err)
	}
	c.args = c.Operands
}

func (c *command) need(operands int) {
	if len(c.args) < operands {
		c.fatal("missing operand")
	}
}

// atMost reports further operands as not simulated.
func (c *command) atMost(operands int) {
	if len(c.args) > operands {
		c.unsupported(strings.Join(c.args, " "))
	}
}

func (c *command) shift() string {
	c.need(1)
	arg := c.args[0]
	c.args = c.args[1:]
	return arg
}

// accept consumes the next operand if it is word.
func (c *command) accept(word string) bool {
	if len(c.args) == 0 || c.args[0] != word {
		return false
	}
	c.shift()
	return true
}

func (c *command) operandsOr(fallback string) []string {
	if len(c.args) == 0 {
		return []string{fallback}
	}
	return c.args
}

func (c *command) unsupported(what string) { c.NotSimulated("%s %s", c.name, what) }

func (c *command) warn(format string, args ...any) {
	c.Errorf(format, args...)
	c.status = c.failure
}

func (c *command) fatal(format string, args ...any) {
	c.warn(format, args...)
	panic(quit{})
}

// ok reports whether err is nil, and otherwise prints it after a description.
func (c *command) ok(err error, format string, args ...any) bool {
	if err != nil {
		c.warn("%s: %v", fmt.Sprintf(format, args...), err)
	}
	return err == nil
}

func (c *command) must(err error, format string, args ...any) {
	if !c.ok(err, format, args...) {
		panic(quit{})
	}
}

// Write writes to the command's output. An error ends the command.
func (c *command) Write(b []byte) (int, error) {
	_, err := c.out.Write(b)
	c.must(err, "write error")
	return len(b), nil
}

func (c *command) print(text string)                 { _, _ = c.Write([]byte(text)) }
func (c *command) println(text string)               { c.print(text + "\n") }
func (c *command) printf(format string, args ...any) { c.print(fmt.Sprintf(format, args...)) }

func (c *command) copy(r io.Reader) {
	_, err := kernel.Copy(c, r)
	c.ok(err, "read error")
}

// outputTo sends the command's output to a file, which the caller closes.
func (c *command) outputTo(name string) io.Closer {
	file, err := c.Open(name, vfs.Overwrite)
	c.must(err, "can't open '%s'", name)
	c.out = file
	return file
}

func (c *command) openInput(name string) (*kernel.File, error) {
	if name == "-" {
		return c.Stdin().Retain(), nil
	}
	return c.Open(name, vfs.Read)
}

// literalPath spells a file name so that it is not taken for standard input.
func literalPath(name string) string { return choose(name == "-", "./-", name) }

// The two ways in which BusyBox words a failure to open an input.
const (
	cantOpen = "can't open '%s'"
	bareName = "%s"
)

func (c *command) withInput(name, wording string, use func(name string, r io.Reader)) {
	if file, err := c.openInput(name); c.ok(err, wording, name) {
		defer file.Close()
		use(name, file)
	}
}

// eachInput opens each operand in turn, or else standard input.
func (c *command) eachInput(wording string, use func(name string, r io.Reader)) {
	for _, name := range c.operandsOr("-") {
		c.withInput(name, wording, use)
	}
}

// eachLine passes on the lines of all inputs, without their newlines.
func (c *command) eachLine(use func(line string)) {
	c.eachInput(bareName, func(_ string, r io.Reader) {
		for line := range c.lines(r) {
			use(chomp(line))
		}
	})
}

func (c *command) allLines() (lines []string) {
	c.eachLine(func(line string) {
		c.Alloc(lineCost + len(line))
		lines = append(lines, line)
	})
	return lines
}

// lines yields lines with their newlines as they arrive.
func (c *command) lines(r io.Reader) iter.Seq[string] {
	return func(yield func(string) bool) {
		buffered := bufio.NewReaderSize(r, 1024)
		for line := []byte(nil); ; {
			part, err := buffered.ReadSlice('\n')
			c.Alloc(4 * len(part)) // programs make a few copies of a line
			line = append(line, part...)
			if errors.Is(err, bufio.ErrBufferFull) {
				continue
			}
			more := len(line) == 0 || yield(string(line))
			c.Alloc(-4 * len(line))
			line = nil
			if !more || errors.Is(err, io.EOF) || !c.ok(err, "read error") {
				return
			}
		}
	}
}

// chunks yields data as it arrives. Each slice is valid until the next.
func (c *command) chunks(r io.Reader) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for buffer := make([]byte, 1024); ; {
			n, err := r.Read(buffer)
			if n > 0 && !yield(buffer[:n]) {
				return
			}
			if errors.Is(err, io.EOF) || !c.ok(err, "read error") {
				return
			}
		}
	}
}

func isDigit(b byte) bool { return b >= '0' && b <= '9' }

func isLetter(b byte) bool { return b >= 'a' && b <= 'z' || b >= 'A' && b <= 'Z' }

func chomp(line string) string { return strings.TrimSuffix(line, "\n") }

var sizeSuffixes = map[string]int{
	"": 1, "c": 1, "b": 512, "k": 1 << 10, "m": 1 << 20, "g": 1 << 30, "kb": 1e3, "mb": 1e6, "gb": 1e9,
}

// number parses a count that is not negative and may have a size suffix.
func (c *command) number(text string) int {
	suffix := strings.TrimLeft(text, "0123456789")
	n, err := strconv.Atoi(strings.TrimSuffix(text, suffix))
	unit := sizeSuffixes[strings.ToLower(suffix)]
	if err != nil || unit == 0 || n > math.MaxInt/2/unit {
		c.fatal("invalid number '%s'", text)
	}
	return n * unit
}

func (c *command) numberFlag(letter string, fallback int) int {
	if !c.Has(letter) {
		return fallback
	}
	return c.number(c.String(letter, ""))
}

// limitExpression bounds the recursion of the programs whose operands form an expression.
func (c *command) limitExpression() {
	if len(c.args) > 5*kernel.MaxDepth {
		c.Abort(kernel.ReasonNesting, "nested too deeply: the simulated %s allows %d terms", c.name, 5*kernel.MaxDepth)
	}
}

// spawn runs a command in a child process and returns its status.
func (c *command) spawn(args []string) int {
	c.Step(1)
	c.Work(len(args))
	return c.Join(c.Fork(func(child *kernel.Process) int { return child.Exec(args) }))
}

func choose[T any](condition bool, yes, no T) T {
	if condition {
		return yes
	}
	return no
}
