package redis

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"kuberow/simulator/internal/coreutils"
)

const (
	maxData   = 1 << 20 // bytes of keys and values, with entryCost for each
	entryCost = 64
)

// unknownCommand starts the reply to a command that is not simulated. Clients recognize it, and then do without HELLO,
// for example.
const unknownCommand = "ERR unknown command"

// execute runs a command, whose name is in lower case, and returns its reply.
func (s *server) execute(name string, args []string) any {
	is := func(command string, arguments int) bool { return name == command && len(args) == arguments }
	switch {
	case is("ping", 0):
		return status("PONG")
	case is("ping", 1), is("echo", 1):
		return args[0]
	case is("select", 1) && args[0] == "0":
		return ok
	case is("get", 1):
		if value, found := s.keys[args[0]]; found {
			return value
		}
		return nil
	case is("set", 2):
		return s.set(args[0], args[1])
	case is("incr", 1), is("incrby", 2) && args[1] == "1":
		return s.increment(args[0])
	case (name == "del" || name == "exists") && len(args) > 0:
		return s.count(args, name == "del")
	case is("dbsize", 0):
		return int64(len(s.keys))
	case is("flushall", 0):
		s.changes += len(s.keys)
		s.keys = map[string]string{}
		s.size = 0
		return ok
	case is("keys", 1):
		return s.matching(args[0], s.keys)
	case is("save", 0):
		s.Kernel().Current().Work(s.size)
		return s.save()
	case is("config", 2) && strings.EqualFold(args[0], "get"):
		var pairs []string
		for _, setting := range s.matching(strings.ToLower(args[1]), s.config) {
			pairs = append(pairs, setting, s.config[setting])
		}
		if len(pairs) > 0 {
			return pairs
		}
	}
	return failure(fmt.Sprintf(unknownCommand+" '%.64s': kuberow: it is not simulated, or not with these "+
		"arguments; try PING, GET, SET, DEL, EXISTS, INCR, KEYS, SAVE or CONFIG GET", name))
}

func (s *server) set(key, value string) any {
	growth := entryCost + len(key) + len(value)
	if old, found := s.keys[key]; found {
		growth = len(value) - len(old)
	}
	if s.size+growth > maxData {
		return failure("ERR kuberow: more than 1 MiB of data is not simulated")
	}
	s.keys[key] = value
	s.size = s.size + growth
	s.changes++
	return ok
}

func (s *server) increment(key string) any {
	n, err := strconv.ParseInt(cmp.Or(s.keys[key], "0"), 10, 64)
	if err != nil || n == math.MaxInt64 {
		return failure("ERR value is not an integer or out of range")
	}
	if reply := s.set(key, strconv.FormatInt(n+1, 10)); reply != ok {
		return reply
	}
	return n + 1
}

// count returns how many of the keys exist.
func (s *server) count(keys []string, remove bool) (n int64) {
	for _, key := range keys {
		if value, found := s.keys[key]; found {
			n++
			if remove {
				s.size = s.size - entryCost - len(key) - len(value)
				s.changes++
				delete(s.keys, key)
			}
		}
	}
	return n
}

func (s *server) matching(pattern string, table map[string]string) []string {
	p := s.Kernel().Current()
	p.Work(entryCost * len(table))
	return slices.DeleteFunc(slices.Sorted(maps.Keys(table)), func(name string) bool {
		return pattern != "*" && !coreutils.Match(p, pattern, name)
	})
}
