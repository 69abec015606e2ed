package coreutils

import (
	"fmt"
	"strings"

	"kuberow/internal/sim/kernel"
)

// Flags holds the values of each flag that was given.
type Flags map[byte][]string

// Has reports whether a flag was given.
func (f Flags) Has(letter byte) bool { return f[letter] != nil }

// Value returns the last value of a flag.
func (f Flags) Value(letter byte, fallback string) string {
	if values := f[letter]; values != nil {
		return values[len(values)-1]
	}
	return fallback
}

// ParseFlags splits a command line, which begins with the program's name. An unknown flag is not simulated.
//
// spec lists the letters as for getopt: ":" after a letter requires a value, and "?" allows an attached one.
// Before the letters, "+" ends the flags at the first operand, "-" makes a negative number an operand, and "#" makes
// -5 mean -n 5. After them come long flags, separated by spaces: "name=letter", or "name" for one without effect.
func ParseFlags(p *kernel.Process, args []string, spec string) (flags Flags, operands []string, err error) {
	letters, long, _ := strings.Cut(spec, " ")
	f := flagParser{p: p, name: args[0], args: args[1:], letters: letters, flags: Flags{}}
	for len(f.args) > 0 && err == nil {
		arg := f.args[0]
		f.args = f.args[1:]
		switch {
		case arg == "--":
			return f.flags, append(operands, f.args...), nil
		case len(arg) < 2 || arg[0] != '-' || isDigit(arg[1]) && strings.Contains(letters, "-"):
			if operands = append(operands, arg); strings.HasPrefix(letters, "+") {
				return f.flags, append(operands, f.args...), nil
			}
		case arg[1] == '-':
			err = f.long(arg[2:], long)
		case isDigit(arg[1]) && strings.Contains(letters, "#"):
			err = f.short("n" + arg[1:])
		default:
			err = f.short(arg[1:])
		}
	}
	return f.flags, operands, err
}

type flagParser struct {
	p             *kernel.Process
	name, letters string
	args          []string
	flags         Flags
}

func (f *flagParser) long(arg, known string) error {
	name, value, _ := strings.Cut(arg, "=")
	for entry := range strings.FieldsSeq(known) {
		switch candidate, letter, _ := strings.Cut(entry, "="); {
		case candidate == name && letter == "":
			return nil
		case candidate == name:
			return f.short(letter + value)
		}
	}
	f.p.NotSimulated("%s --%s", f.name, name)
	return nil
}

func (f *flagParser) short(group string) error {
	for group != "" {
		letter, value := group[:1], ""
		group = group[1:]
		_, after, known := strings.Cut(f.letters, letter)
		switch required := strings.HasPrefix(after, ":"); {
		case !known || strings.Contains("+-#:?", letter):
			f.p.NotSimulated("%s -%s", f.name, letter)
		case required && group != "" || strings.HasPrefix(after, "?"):
			value, group = group, ""
		case required && len(f.args) == 0:
			return fmt.Errorf("option requires an argument -- '%s'", letter)
		case required:
			value, f.args = f.args[0], f.args[1:]
		}
		f.flags[letter[0]] = append(f.flags[letter[0]], value)
	}
	return nil
}

func isDigit(b byte) bool { return b >= '0' && b <= '9' }
