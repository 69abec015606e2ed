// Package options parses the command lines of simulated network clients and servers.
// An option that is not listed is reported as not simulated.
package options

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"kuberow/internal/sim/kernel"
)

// Options is a parsed command line. An option is known by the first of its names.
type Options struct {
	Given    []Option // in order
	Operands []string

	process *kernel.Process
	spec    string
}

// Option is one occurrence of an option.
type Option struct{ Name, Value string }

// Parse parses args according to a spec such as "q|quiet O|output-document=", in which "=" marks an option with a
// value. Options may follow operands, short ones may be combined, and long ones may have one dash.
// On an error, Parse and the methods of its result end the process.
func Parse(p *kernel.Process, args []string, spec string) *Options {
	o := &Options{process: p, spec: spec}
	for len(args) > 0 {
		switch arg := args[0]; {
		case arg == "--":
			o.Operands, args = append(o.Operands, args[1:]...), nil
		case len(arg) < 2 || arg[0] != '-':
			o.Operands, args = append(o.Operands, arg), args[1:]
		default:
			args = o.parseOption(arg, args[1:])
		}
	}
	return o
}

func (o *Options) parseOption(arg string, rest []string) []string {
	long, value, attached := strings.Cut(strings.TrimPrefix(arg[1:], "-"), "=")
	if name, hasValue := o.find(long); name != "" && len(long) > 1 && (hasValue || !attached || value == "true") {
		return o.add(name, value, hasValue && !attached, rest)
	}
	for i := 1; i < len(arg); i++ {
		name, hasValue := o.find(arg[i : i+1])
		if name == "" {
			o.process.NotSimulated("%s %s", o.process.Name(), arg)
		}
		if hasValue {
			return o.add(name, arg[i+1:], i+1 == len(arg), rest)
		}
		o.add(name, "", false, nil)
	}
	return rest
}

func (o *Options) find(alias string) (name string, hasValue bool) {
	for entry := range strings.FieldsSeq(o.spec) {
		entry, hasValue = strings.CutSuffix(entry, "=")
		for candidate := range strings.SplitSeq(entry, "|") {
			if candidate == alias {
				name, _, _ = strings.Cut(entry, "|")
				return name, hasValue
			}
		}
	}
	return "", false
}

// maxOptions bounds the work for one command line.
const maxOptions = 256

func (o *Options) add(name, value string, valueFollows bool, rest []string) []string {
	if len(o.Given) == maxOptions {
		o.process.NotSimulated("%s with more than %d options", o.process.Name(), maxOptions)
	}
	if valueFollows {
		if len(rest) == 0 {
			o.fail("option requires an argument -- '%s'", name)
		}
		value, rest = rest[0], rest[1:]
	}
	o.Given = append(o.Given, Option{name, value})
	return rest
}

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
