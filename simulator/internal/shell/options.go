package shell

import (
	"slices"
	"strings"
)

// option is a set of the options of the set builtin.
type option uint

const (
	errExit option = 1 << iota
	noGlob
	noExec
	xTrace
	noClobber
	allExport
	noUnset
	errTrace
	pipeFail
)

// The letters and names of the options, in the order of their bits.
const optionLetters = "efnxCauE"

var optionNames = []string{
	"errexit", "noglob", "noexec", "xtrace", "noclobber", "allexport", "nounset", "errtrace", "pipefail",
}

func (s *shell) has(o option) bool { return s.options&o != 0 }

func (s *shell) optionLetters() string {
	letters := ""
	for i, letter := range optionLetters {
		if s.has(1 << i) {
			letters = string(letter) + letters
		}
	}
	if s.interactive {
		letters += "i"
	}
	return letters
}

// parseOptions applies leading options. It returns the operands, and those of the letters in extra that occurred.
func (s *shell) parseOptions(args []string, extra string) (operands []string, found string) {
	for len(args) > 0 && (strings.HasPrefix(args[0], "-") || strings.HasPrefix(args[0], "+")) {
		arg := args[0]
		args = args[1:]
		if arg == "--" || arg == "-" {
			break
		}
		for _, letter := range arg[1:] {
			bit := strings.IndexRune(optionLetters, letter)
			name := arg
			if letter == 'o' && len(args) > 0 {
				bit = slices.Index(optionNames, args[0])
				name = args[0]
				args = args[1:]
			}
			switch {
			case strings.ContainsRune(extra, letter):
				found = strings.ReplaceAll(found, string(letter), "") + string(letter)
			case bit < 0:
				s.p.NotSimulated("the shell option %s", name)
			case arg[0] == '-':
				s.options |= 1 << bit
			default:
				s.options &^= 1 << bit
			}
		}
	}
	return args, found
}

func (s *shell) set(args []string) int {
	if len(args) == 1 {
		s.listVariables("", func(v variable) bool { return v.set })
	} else if operands, _ := s.parseOptions(args[1:], ""); len(operands) > 0 || args[len(args)-1] == "--" {
		s.setParams(operands)
	}
	return 0
}
