package shell

import (
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

func (s *shell) declareFlags() string {
	if s.bash {
		return "paAgrx"
	}
	return "p"
}

// declare is export, readonly, local, and Bash's declare and typeset.
func (s *shell) declare(args []string) int { return s.declareWith(args, nil) }

// declareWith takes the values of operands that were written as name=(...).
func (s *shell) declareWith(args []string, arrays map[string]*array) int {
	kind := args[0]
	flags, operands := s.flags(args, s.declareFlags())
	general := kind == "declare" || kind == "typeset"
	if general && (len(operands) == 0 || strings.Contains(flags, "p")) {
		s.p.NotSimulated("listing variables with %s", kind)
	}
	if kind == "local" && s.locals == nil {
		s.fail("local: not in a function")
	}
	scoped := kind == "local" || general
	local := scoped && s.locals != nil && !strings.Contains(flags, "g")
	export := kind == "export" || strings.Contains(flags, "x")
	readOnly := kind == "readonly" || strings.Contains(flags, "r")
	if len(operands) == 0 {
		s.listVariables(kind+" ", func(v variable) bool {
			if export {
				return v.exported
			}
			return readOnly && v.readOnly
		})
	}
	for _, operand := range operands {
		name, value, hasValue := strings.Cut(operand, "=")
		if name = strings.Clone(name); !syntax.ValidName(name) {
			s.fail("%s: %s: bad variable name", kind, name)
		}
		if local && s.save(s.locals, name) {
			s.store(name, variable{exported: s.writable(name).exported})
		}
		s.declareArray(name, flags, arrays[name])
		if hasValue {
			s.assign(name, value)
		}
		v := s.vars[name]
		v.exported = v.exported || export
		v.readOnly = v.readOnly || readOnly
		s.store(name, v)
	}
	return 0
}

func (s *shell) declareArray(name, flags string, a *array) {
	if a == nil && s.vars[name].array == nil && strings.ContainsAny(flags, "aA") {
		a = s.copyArray(name)
		a.associative = strings.Contains(flags, "A")
	}
	if a != nil {
		s.storeArray(name, a)
	}
}
