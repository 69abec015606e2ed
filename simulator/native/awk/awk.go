// Package awk is POSIX awk as a filter: it reads its operands and writes to the standard streams.
// It runs no commands and writes no files. The caller limits its time and memory.
package awk

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
)

// System is all that a program can reach.
type System struct {
	Env            []string
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	ReadFile       func(name string) ([]byte, error)
}

// UnsupportedError names something that may work in another awk.
type UnsupportedError string

func (e UnsupportedError) Error() string { return "awk with " + string(e) }

// The panics that leave a program.
type (
	exit    struct{ status value }
	failure struct{ err error }
)

func fail(format string, args ...any) { check(fmt.Errorf(format, args...)) }
func lack(format string, args ...any) { check(UnsupportedError(fmt.Sprintf(format, args...))) }

func check(err error) {
	if err != nil {
		panic(failure{err})
	}
}

// Run runs awk with the arguments after its name, and returns its exit status.
func Run(args []string, system System) (int, error) {
	in := &interpreter{
		system: system, output: bufio.NewWriter(system.Stdout),
		functions: map[string]function{}, patterns: map[string]*regexp.Regexp{}, globals: map[string]*variable{},
	}
	for _, setting := range []string{"FS= ", "OFS= ", "RS=\n", "ORS=\n", "SUBSEP=\x1c", "NR=0", "FNR=0"} {
		in.assign(setting)
	}
	for _, pair := range system.Env {
		name, content, _ := strings.Cut(pair, "=")
		in.element("ENVIRON", name).set(input(content))
	}
	err := in.catch(func() {
		p := &parser{interpreter: in, lexer: lexer{rest: in.parseArguments(args)}}
		p.program()
		runAll(in.begin)
		in.processInput()
	})
	if err == nil {
		err = in.catch(func() { runAll(in.end) })
	}
	return in.status, errors.Join(err, in.output.Flush())
}

func (in *interpreter) catch(run func()) (err error) {
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case exit:
			if cause.status.kind != unset {
				in.status = cause.status.integer()
			}
		case failure:
			err = cause.err
		default:
			panic(cause)
		}
	}()
	run()
	return nil
}

func (in *interpreter) shift() string {
	if len(in.operands) == 0 {
		fail("usage: awk [-F SEPARATOR] [-v NAME=VALUE] PROGRAM|-f FILE [FILE...]")
	}
	first := in.operands[0]
	in.operands = in.operands[1:]
	return first
}

func (in *interpreter) parseArguments(args []string) (source string) {
	in.operands = args
	for len(in.operands) > 0 && strings.HasPrefix(in.operands[0], "-") && in.operands[0] != "-" {
		flag := in.shift()
		if flag == "--" {
			break
		}
		if !strings.Contains("Ffv", flag[1:2]) {
			lack("the option %s", flag)
		}
		argument := flag[2:]
		if argument == "" {
			argument = in.shift()
		}
		switch {
		case flag[1] == 'F':
			in.assign("FS=" + argument)
		case flag[1] == 'f':
			source += string(in.readFile(argument)) + "\n"
		case !in.assign(argument):
			fail("-v %s is not NAME=VALUE", argument)
		}
	}
	if source == "" {
		return in.shift()
	}
	return source
}

// assign performs NAME=VALUE, and reports whether the argument has that form.
func (in *interpreter) assign(argument string) bool {
	name, content, ok := strings.Cut(argument, "=")
	if !ok || !nameSyntax.MatchString(name) {
		return false
	}
	checkVariable(name)
	in.set(name, input(unescape(content)))
	return true
}

func (in *interpreter) readFile(name string) []byte {
	data, err := in.system.ReadFile(name)
	check(err)
	return data
}

func (in *interpreter) processInput() {
	for len(in.rules)+len(in.end) > 0 {
		record, ok := in.nextRecord()
		if !ok {
			return
		}
		in.setField(0, text(record))
		runAll(in.rules)
	}
}

func (in *interpreter) nextRecord() (string, bool) {
	for more := in.reader != nil || in.nextFile(); more; more = in.nextFile() {
		separator := in.get("RS").String()
		if len(separator) != 1 {
			lack("the record separator %q", separator)
		}
		if in.reader.Buffered() == 0 {
			check(in.output.Flush())
		}
		record, err := in.reader.ReadString(separator[0])
		if !errors.Is(err, io.EOF) {
			check(err)
		}
		if record != "" {
			in.set("NR", number(in.get("NR").number()+1))
			in.set("FNR", number(in.get("FNR").number()+1))
			return strings.TrimSuffix(record, separator), true
		}
	}
	return "", false
}

func (in *interpreter) nextFile() bool {
	for len(in.operands) > 0 && in.assign(in.operands[0]) {
		in.shift()
	}
	name := "-"
	if len(in.operands) > 0 {
		name = in.shift()
	} else if in.reader != nil {
		return false
	}
	source := in.system.Stdin
	if name != "-" {
		source = bytes.NewReader(in.readFile(name))
	}
	in.reader = bufio.NewReader(source)
	in.set("FILENAME", text(name))
	in.set("FNR", number(0))
	return true
}

const standardOutput = "/dev/stdout"

func (in *interpreter) write(file, data string) {
	var to io.Writer = in.output
	if file == "/dev/stderr" {
		to = in.system.Stderr
	} else if file != standardOutput {
		lack("output to the file %s", file)
	}
	_, err := io.WriteString(to, data)
	check(err)
}
