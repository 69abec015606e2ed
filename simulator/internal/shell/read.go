package shell

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"mvdan.cc/sh/v3/expand"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/options"
)

func (s *shell) read(args []string) int {
	spec := options.Leading + "r s p= t= n= d="
	if s.bash {
		spec += " a="
	}
	flags, err := options.TryParse(s.p, "read", args[1:], spec)
	limit, limitErr := strconv.Atoi(flags.String("n", "0"))
	timeout, timeoutErr := time.ParseDuration(flags.String("t", "0") + "s")
	if cmp.Or(err, limitErr, timeoutErr) != nil {
		s.errorf("read: missing or invalid option value")
		return 2
	}
	if flags.Has("t") {
		if timeout <= 0 {
			return s.p.NotSimulated("read -t 0")
		}
		s.p.Deadline = s.p.Monotonic().Add(timeout)
		defer func() { s.p.Deadline = kernel.Instant{} }()
	}
	if terminal := s.p.Terminal(0); terminal != nil {
		fmt.Fprint(s.p.Stderr(), flags.String("p", ""))
		terminal.NoEcho = flags.Has("s")
		defer func() { terminal.NoEcho = false }()
	}
	line, complete := s.readRecord((flags.String("d", "\n") + "\x00")[0], limit, flags.Has("r"))
	s.checkAbandoned()
	names := flags.Operands
	config := s.expander()
	if flags.Has("a") {
		s.storeArray(flags.String("a", ""), newArray(expand.ReadFields(config, line, -1, flags.Has("r"))...))
		return statusOf(complete)
	}
	if len(names) == 0 {
		names = []string{"REPLY"}
		config.Env = expand.ListEnviron("IFS=")
	}
	for i, value := range expand.ReadFields(config, line, len(names), flags.Has("r")) {
		s.assign(names[i], value)
	}
	return statusOf(complete)
}

func (s *shell) readRecord(delimiter byte, limit int, raw bool) (record string, complete bool) {
	var line []byte
	for escaped := false; limit <= 0 || len(line) < limit; {
		b, err := s.readByte()
		s.checkAbandoned()
		switch {
		case err != nil || b == delimiter && !escaped:
			return string(line), err == nil
		case escaped && b == '\n':
			line = line[:len(line)-1]
		case b != 0:
			line = append(line, b)
		}
		escaped = b == '\\' && !escaped && !raw
	}
	return string(line), true
}

func (s *shell) getopts(args []string) int {
	if len(args) < 3 {
		s.errorf("getopts: usage: getopts optstring var [arg]")
		return 2
	}
	spec := args[1]
	name := args[2]
	words := args[3:]
	if len(words) == 0 {
		words = s.params
	}
	index, _ := strconv.Atoi(s.get("OPTIND"))
	index = max(index, 1)
	offset := max(s.optOffset, 1)
	if index > len(words) || len(words[index-1]) <= offset || words[index-1][0] != '-' || words[index-1] == "--" {
		if index <= len(words) && words[index-1] == "--" {
			s.assign("OPTIND", strconv.Itoa(index+1))
		}
		s.assign(name, "?")
		return 1
	}
	letter := words[index-1][offset : offset+1]
	rest := words[index-1][offset+1:]
	value := ""
	switch {
	case letter == ":" || !strings.Contains(spec, letter):
		letter, value = s.badOption(spec, letter, "?", "Illegal option -%s\n")
	case !strings.Contains(spec, letter+":"):
	case rest != "":
		value = rest
		rest = ""
	case index < len(words):
		value = words[index]
		index++
	default:
		letter, value = s.badOption(spec, letter, ":", "No arg for -%s option\n")
	}
	offset++
	if rest == "" {
		index = index + 1
		offset = 0
	}
	s.assign(name, letter)
	s.assign("OPTARG", value)
	s.assign("OPTIND", strconv.Itoa(index))
	s.optOffset = offset
	return 0
}

// badOption returns the result of getopts for an error. A spec that begins with a colon asks for no message.
func (s *shell) badOption(spec, letter, silentResult, format string) (result, value string) {
	if strings.HasPrefix(spec, ":") {
		return silentResult, letter
	}
	fmt.Fprintf(s.p.Stderr(), format, letter)
	return "?", ""
}
