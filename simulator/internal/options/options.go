// Package options parses the command lines of simulated programs.
// An option that is not listed is reported as not simulated.
package options

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"kuberow/simulator/internal/kernel"
)

// Options is a parsed command line. An option is known by the first of its names.
type Options struct {
	Given    []Option // in order
	Operands []string

	process *kernel.Process
	command string
	spec    string
	err     error
}

// Option is one occurrence of an option.
type Option struct{ Name, Value string }

// Prefixes of a spec that change how it is applied.
const (
	Leading   = "(leading) "   // the first operand ends the options
	Negatives = "(negatives) " // -5 is an operand
	Count     = "(count) "     // -5 means -n 5
	Settings  = "(settings) "  // they are a server's, so another one is a Process.UnknownSetting
)

// Parse parses args according to a spec such as "q|quiet O|output-document=", in which "=" marks an option with a
// value and "?" one that may have an attached value. Options may follow operands, short ones may be combined, and
// long ones may have one dash. On an error, Parse and the methods of its result end the process.
func Parse(p *kernel.Process, args []string, spec string) *Options {
	o, err := TryParse(p, p.Name(), args, spec)
	if err != nil {
		o.fail("%v", err)
	}
	return o
}

// TryParse is Parse for a command that may be a shell builtin, where a usage error must not end the process.
func TryParse(p *kernel.Process, command string, args []string, spec string) (*Options, error) {
	o := &Options{process: p, command: command, spec: spec}
	for len(args) > 0 {
		arg := args[0]
		number := len(arg) > 1 && arg[1] >= '0' && arg[1] <= '9'
		dashed := len(arg) > 1 && arg[0] == '-'
		operand := !dashed || number && strings.Contains(spec, Negatives)
		switch {
		case arg == "--":
			o.Operands = append(o.Operands, args[1:]...)
			args = nil
		case operand && strings.Contains(spec, Leading):
			o.Operands = slices.Clone(args)
			args = nil
		case operand:
			o.Operands = append(o.Operands, arg)
			args = args[1:]
		case number && strings.Contains(spec, Count):
			args = o.add("n", arg[1:], false, args[1:])
		default:
			args = o.parseOption(arg, args[1:])
		}
	}
	return o, o.err
}

func (o *Options) parseOption(arg string, rest []string) []string {
	long, value, attached := strings.Cut(strings.TrimPrefix(arg[1:], "-"), "=")
	if name, mark := o.find(long); name != "" && len(long) > 1 {
		takesValue := mark != ""
		if takesValue || !attached || value == "true" {
			return o.add(name, value, mark == "=" && !attached, rest)
		}
	}
	for i := 1; i < len(arg); i++ {
		name, mark := o.find(arg[i : i+1])
		if name == "" && strings.Contains(o.spec, Settings) {
			o.process.UnknownSetting("%s %s", o.command, arg)
		}
		if name == "" {
			o.process.NotSimulated("%s %s", o.command, arg)
		}
		if mark != "" {
			return o.add(name, arg[i+1:], mark == "=" && i+1 == len(arg), rest)
		}
		o.add(name, "", false, nil)
	}
	return rest
}

// find returns an option's name and its mark in the spec: "=", "?" or "".
func (o *Options) find(alias string) (name, mark string) {
	for entry := range strings.FieldsSeq(o.spec) {
		names := strings.TrimRight(entry, "=?")
		for candidate := range strings.SplitSeq(names, "|") {
			if candidate == alias && entry[0] != '(' {
				name, _, _ = strings.Cut(names, "|")
				return name, entry[len(names):]
			}
		}
	}
	return "", ""
}

// maxOptions bounds the work for one command line.
const maxOptions = 256

func (o *Options) add(name, value string, valueFollows bool, rest []string) []string {
	if len(o.Given) == maxOptions {
		o.process.NotSimulated("%s with more than %d options", o.command, maxOptions)
	}
	if valueFollows {
		if len(rest) == 0 {
			o.err = fmt.Errorf("option requires an argument -- '%s'", name)
			return nil
		}
		value = rest[0]
		rest = rest[1:]
	}
	o.Set(name, value)
	return rest
}

// Set adds an option as if it had been given last.
func (o *Options) Set(name, value string) { o.Given = append(o.Given, Option{name, value}) }

func (o *Options) fail(format string, args ...any) { o.process.Exit(o.process.Errorf(format, args...)) }

// Has reports whether any of the options was given.
func (o *Options) Has(names ...string) bool {
	return slices.ContainsFunc(o.Given, func(option Option) bool { return slices.Contains(names, option.Name) })
}

// All returns the values of a repeatable option.
func (o *Options) All(name string) (values []string) {
	for _, option := range o.Given {
		if option.Name == name {
			values = append(values, option.Value)
		}
	}
	return values
}

// String returns the last value of an option.
func (o *Options) String(name, fallback string) string {
	if values := o.All(name); len(values) > 0 {
		return values[len(values)-1]
	}
	return fallback
}

// Int returns an option's value as a number from 0 to 65535.
func (o *Options) Int(name string, fallback int) int {
	value := o.String(name, strconv.Itoa(fallback))
	n, err := strconv.ParseUint(value, 10, 16)
	if err != nil {
		o.fail("invalid number '%s'", value)
	}
	return int(n)
}

// Seconds returns an option's value as a number of seconds, which may have a fraction.
func (o *Options) Seconds(name string, fallback time.Duration) time.Duration {
	if !o.Has(name) {
		return fallback
	}
	value := o.String(name, "")
	d, err := time.ParseDuration(value + "s")
	if err != nil || strings.Trim(value, "0123456789.") != "" {
		o.fail("invalid number '%s'", value)
	}
	return d
}
