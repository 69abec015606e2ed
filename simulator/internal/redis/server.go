// Package redis implements a small redis-server and redis-cli: one database of strings, a password, a configuration
// file and a dump file. They speak Redis's protocol, so real clients work too. Other commands return an error that says
// that they are not simulated.
package redis

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/netip"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kuberow/internal/model/netmodel"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
)

// settings are the directives that are understood, with their defaults and a pattern for their values. The data never
// reaches a useful maxmemory, so nothing is evicted.
var settings = map[string]struct{ initial, valid string }{
	"appendonly": {"no", "yes|no"}, "bind": {"*", ".+"}, "dbfilename": {"dump.rdb", "[^/]+"}, "dir": {".", ".+"},
	"loglevel": {"notice", "debug|verbose|notice|warning"}, "maxmemory": {"0", `\d{1,9}([kmg]?b|[kmg])?|\d{1,18}`},
	"maxmemory-policy": {"noeviction", "noeviction|volatile-ttl|(allkeys|volatile)-(lru|lfu|random)"},
	"port":             {"6379", `\d{1,5}`}, "protected-mode": {"no", "yes|no"}, "requirepass": {"", ".*"},
	"save": {"3600 1 300 100 60 10000", `(\d+ \d+( \d+ \d+)* ?)?`}, "tcp-keepalive": {"300", `\d+`},
}

var units = map[string]int64{"": 1, "b": 1, "k": 1e3, "kb": 1 << 10, "m": 1e6, "mb": 1 << 20, "g": 1e9, "gb": 1 << 30}

type server struct {
	*kernel.Process
	config map[string]string
	keys   map[string]string
	size   int // of the keys, as charged against maxData

	unknown string // if set, it is not simulated, and every command gets an error that says so

	changes          int // that the dump file lacks
	savePoints       []savePoint
	hasOwnSavePoints bool
	lastSave         kernel.Instant // even if it failed, so that retries are no more frequent than saves
	nextSave         *kernel.Timer
}

// Server is redis-server [FILE] [--NAME VALUE...]...
func Server(p *kernel.Process) int {
	s := &server{Process: p, config: map[string]string{}, keys: map[string]string{}}
	for name, setting := range settings {
		s.config[name] = setting.initial
	}
	for _, words := range s.directives() {
		name := strings.ToLower(words[0])
		p.Step(1)
		if settings[name].valid == "" {
			s.skip(name, strings.Join(words[1:], " "))
		} else if !s.configure(name, strings.Join(words[1:], " ")) {
			p.Printf("*** FATAL CONFIG FILE ERROR ***\n>>> '%s'\nInvalid argument\n", strings.Join(words, " "))
			return 1
		}
	}
	s.config["dir"] = path.Clean(p.Path(s.config["dir"]))
	if err := errors.Join(s.load(), s.listen()); err != nil {
		s.log("# %v", err)
		return 1
	}
	if s.unknown != "" {
		return s.refuseCommands()
	}
	s.savePoints = parseSavePoints(s.config["save"])
	s.lastSave = p.Monotonic()
	p.OnExit(s.cancelSave)
	s.resume(p.KeepMemory("redis:"+s.config["port"], s.snapshot))
	s.scheduleSave()
	s.log("* Ready to accept connections tcp")
	stop := func() {
		if s.changes > 0 && s.config["save"] != "" {
			s.save()
		}
		p.Exit(0)
	}
	p.Handle(kernel.SIGTERM, stop)
	p.Handle(kernel.SIGINT, stop)
	return p.Linger(kernel.Forever)
}

// directives returns the lines of the configuration file, followed by the options.
func (s *server) directives() (lines [][]string) {
	args := s.Args[1:]
	if len(args) > 0 && (args[0] == "-" || !strings.HasPrefix(args[0], "-")) {
		name := args[0]
		args = args[1:]
		if name == "-" {
			name = "/dev/stdin"
		}
		data, err := s.ReadFile(name)
		if err != nil {
			s.log("# Fatal error, can't open config file '%s': %v", name, err)
			s.Exit(1)
		}
		for line := range strings.Lines(string(data)) {
			if words := splitWords(line); len(words) > 0 && !strings.HasPrefix(words[0], "#") {
				s.Alloc(64 * len(words))
				lines = append(lines, words)
			}
		}
	}
	for i, arg := range args {
		if name, isName := strings.CutPrefix(arg, "--"); isName || i == 0 {
			lines = append(lines, strings.Split(name, " "))
		} else {
			lines[len(lines)-1] = append(lines[len(lines)-1], arg)
		}
	}
	return lines
}

// configure applies a setting, and reports whether its value is valid.
func (s *server) configure(name, value string) bool {
	if name != "requirepass" && name != "dir" && name != "dbfilename" {
		value = strings.ToLower(value)
	}
	if !regexp.MustCompile("(?s)^(?:" + settings[name].valid + ")$").MatchString(value) {
		return false
	}
	if name == "save" {
		s.addSavePoints(value)
		return true
	}
	unit := strings.TrimLeft(value, "0123456789")
	if name == "maxmemory" {
		n, _ := strconv.ParseInt(strings.TrimSuffix(value, unit), 10, 64) // the pattern has checked it
		value = strconv.FormatInt(n*units[unit], 10)
	}
	s.config[name] = value
	return true
}

func (s *server) log(format string, args ...any) {
	s.Printf("%d:M %s %s\n", s.PID, s.Now().UTC().Format("02 Jan 2006 15:04:05.000"), fmt.Sprintf(format, args...))
}

func (s *server) listen() error {
	connections := &network.Server{Raw: s.serve}
	s.OnExit(connections.Close)
	for host := range strings.FieldsSeq(s.config["bind"]) {
		if strings.Contains(host, ":") {
			continue // pods have no IPv6 address
		}
		for _, port := range s.ports() {
			address := strings.NewReplacer("*", "0.0.0.0", "localhost", "127.0.0.1").Replace(host) + ":" + port
			addr, err := netip.ParseAddrPort(strings.TrimPrefix(address, "-"))
			if err == nil {
				err = (&network.Listener{Addr: addr, Accept: connections.Accept}).Listen(s.Process)
			}
			if err != nil {
				return fmt.Errorf("could not create server TCP listening socket %s: bind: %w", address, err)
			}
		}
	}
	return nil
}

func (s *server) serve(conn *network.Conn) {
	p := s.Kernel().Current()
	authenticated := s.config["requirepass"] == ""
	isProtected := s.config["protected-mode"] == "yes" && authenticated && s.unknown == ""
	if isProtected && !netmodel.IsLoopback(conn.Remote.Addr()) {
		fmt.Fprint(conn, encode(failure("DENIED Redis is running in protected mode, and no password is set")))
		return
	}
	file := p.NewFile(conn, conn, nil) // charges for the traffic
	for requests := newDecoder(file); ; p.Step(1) {
		request, err := requests.next()
		args, isCommand := request.([]string)
		if err != nil || !isCommand {
			if !errors.Is(err, io.EOF) || requests.limit.N == 0 {
				fmt.Fprint(file, encode(failure("ERR Protocol error: "+errProtocol.Error())))
			}
			return
		} else if _, exited := s.Result(); exited || len(args) == 0 {
			continue
		}
		changes := s.changes
		var reply any = failure("NOAUTH Authentication required.")
		switch name := strings.ToLower(args[0]); {
		case name == "post" || name == "host:": // an HTTP client, which Redis disconnects
			return
		case name == "quit":
			fmt.Fprint(file, encode(ok))
			return
		case s.unknown != "":
			fmt.Fprint(file, encode(failure("ERR "+conn.NotSimulated("", s.unknown))))
			continue
		case name == "auth":
			reply = s.authenticate(args[1:])
			authenticated = authenticated || reply == ok
		case authenticated:
			reply = s.execute(name, args[1:])
			if text, _ := reply.(failure); strings.HasPrefix(string(text), unknownCommand) {
				conn.Assume("this use of the Redis command " + name)
			}
		}
		if s.changes != changes {
			s.MemoryChanged()
		}
		if s.changes > 0 && s.config["appendonly"] == "yes" {
			s.save()
			p.Work(s.size)
		}
		s.scheduleSave()
		fmt.Fprint(file, encode(reply))
	}
}

func (s *server) authenticate(args []string) any {
	switch password := s.config["requirepass"]; {
	case password == "":
		return failure("ERR AUTH <password> called without any password configured for the default user.")
	case slices.Equal(args, []string{password}), slices.Equal(args, []string{"default", password}):
		return ok
	}
	return failure("WRONGPASS invalid username-password pair or user is disabled.")
}

// The dump file is not in Redis's format: it holds each key and its value as an array.
func (s *server) dumpFile() string { return path.Join(s.config["dir"], s.config["dbfilename"]) }

func (s *server) dump() (data []byte) {
	for _, key := range slices.Sorted(maps.Keys(s.keys)) {
		data = append(data, encode([]string{key, s.keys[key]})...)
	}
	return data
}

func (s *server) save() any {
	s.lastSave = s.Monotonic()
	if err := s.FS().WriteFile(s.dumpFile(), s.dump(), 0o644); err != nil {
		s.log("# Failed opening %s for saving: %v", s.dumpFile(), err)
		return failure("ERR " + err.Error())
	}
	s.changes = 0
	return ok
}

func (s *server) load() error {
	if _, err := s.FS().ReadDir(s.config["dir"]); err != nil && s.config["dir"] != s.Dir {
		return fmt.Errorf("can't chdir to '%s': %w", s.config["dir"], err)
	}
	data, _ := s.ReadFile(s.dumpFile()) // a new server has none
	for d := newDecoder(bytes.NewReader(data)); ; {
		value, err := d.next()
		fields, _ := value.([]string)
		if errors.Is(err, io.EOF) && (len(data) == 0 || data[0] == '*') {
			s.changes = 0
			return nil
		} else if len(fields) != 2 || data[0] != '*' {
			s.unknown = cmp.Or(s.unknown, "loading a dump file that the simulator did not write")
			return nil
		}
		s.set(fields[0], fields[1])
	}
}
