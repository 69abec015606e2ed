// Package etcdtools implements etcdctl and etcdutl for the control plane node. They reach the cluster's store only
// through a Server.
package etcdtools

import (
	"fmt"
	"slices"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/options"
)

// Server is the node's etcd. Only Inspect may be called before Connect has succeeded.
type Server interface {
	// Connect returns the error with which a connection to url would fail. A nil file means that its flag is missing.
	Connect(url string, ca, cert, key []byte) error
	Member() (Member, error)
	Get(key string, prefix bool, limit int) (pairs [][2]string, err error)
	Save() ([]byte, error)
	Inspect(name string, snapshot []byte) (Snapshot, error)
}

// Member describes the only member.
type Member struct {
	ID, Term, Index, Applied   uint64
	Size, InUse                int64
	Name, PeerURLs, ClientURLs string
}

// Snapshot describes a snapshot file.
type Snapshot struct {
	Hash                 []byte
	Revision, Keys, Size int64
	Sealed               bool
}

// The exit statuses of etcd's tools.
const (
	statusError   = 1
	statusBadArgs = 128
)

// Global flags can also be set by ETCDCTL_ variables. A restored member's name and peers have no effect, since there is
// only one.
const (
	globalFlags = "endpoints= cacert= cert= key= write-out|w= dial-timeout= command-timeout= "
	otherFlags  = "help|h prefix keys-only print-value-only limit= cluster data-dir= skip-hash-check name= " +
		"initial-cluster= initial-cluster-token= initial-advertise-peer-urls= bump-revision= mark-compacted"
)

// command is one run of either program.
type command struct {
	*kernel.Process
	flags   *options.Options
	args    []string // after the subcommand
	server  Server
	version string
}

type subcommand struct {
	name, operand string
	offline       bool // etcdutl has it
	run           func(*command)
}

var subcommands = []subcommand{
	{"get", "KEY", false, (*command).get},
	{"member list", "", false, (*command).memberList},
	{"endpoint health", "", false, (*command).endpointHealth},
	{"endpoint status", "", false, (*command).endpointStatus},
	{"snapshot save", "FILE", false, (*command).save},
	{"snapshot status", "FILE", true, (*command).status},
	{"snapshot restore", "FILE", true, (*command).restore},
	{"version", "", true, (*command).printVersion},
}

// realCommands are those of both real programs. Any other is a mistake, and not something that the simulator lacks.
const realCommands = `alarm auth backup check compaction completion defrag del diagnosis downgrade elect endpoint get
	hash hashkv iterate-bucket lease list-bucket lock make-mirror member migrate move-leader options put role snapshot
	txn user version watch`

// Program returns the code of both programs, which report the given version.
func Program(server Server, version string) kernel.Program {
	return func(p *kernel.Process) int {
		flags := options.Parse(p, p.Args[1:], globalFlags+otherFlags)
		c := &command{Process: p, flags: flags, server: server, version: version}
		if p.Name() == "etcdctl" {
			c.readEnvironment()
		}
		if format := c.flags.String("write-out", "simple"); format != "simple" && format != "table" {
			p.NotSimulated("%s --write-out=%s", p.Name(), format)
		}
		c.dispatch(c.flags.Operands)
		return 0
	}
}

func (c *command) dispatch(words []string) {
	available := slices.DeleteFunc(slices.Clone(subcommands), func(s subcommand) bool {
		return c.Name() == "etcdutl" && !s.offline
	})
	if len(words) == 0 || words[0] == "help" || c.flags.Has("help") {
		c.Printf("Simulated commands:\n")
		for _, s := range available {
			c.Printf("  %s\n", strings.TrimSpace(c.Name()+" "+s.name+" "+s.operand))
		}
		c.Printf("Flags: --%s\n", strings.Join(strings.Fields(strings.NewReplacer("=", "", "|", "/-").Replace(
			globalFlags+otherFlags)), " --"))
		return
	}
	for _, s := range subcommands {
		name := strings.Fields(s.name)
		if len(words) < len(name) || !slices.Equal(words[:len(name)], name) {
			continue
		}
		switch c.args = words[len(name):]; {
		case c.Name() == "etcdutl" && !s.offline:
			c.fail(statusError, "unknown command %q for \"etcdutl\"; it is a command of etcdctl", s.name)
		case s.name == "get" && len(c.args) > 1:
			c.NotSimulated("etcdctl get with a range")
		case s.operand != "" && len(c.args) != 1:
			c.fail(statusBadArgs, "%s expects one argument, %s", s.name, s.operand)
		case c.Name() == "etcdctl" && s.offline && s.operand != "":
			c.warn("Deprecated: Use `etcdutl %s` instead.\n", s.name)
		}
		s.run(c)
		return
	}
	if !slices.Contains(strings.Fields(realCommands), words[0]) {
		c.fail(statusError, "unknown command %q for %q", words[0], c.Name())
	}
	c.NotSimulated("%s %s", c.Name(), strings.Join(words, " "))
}

func (c *command) readEnvironment() {
	if c.Getenv("ETCDCTL_API") == "2" {
		c.NotSimulated("etcdctl with ETCDCTL_API=2")
	}
	for spec := range strings.FieldsSeq(globalFlags) {
		flag, _, _ := strings.Cut(strings.TrimSuffix(spec, "="), "|")
		variable := "ETCDCTL_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
		if value := c.Getenv(variable); value != "" && c.flags.Has(flag) {
			c.fail(statusError, "conflicting environment variable %s is shadowed by corresponding command-line flag "+
				"(either unset environment variable or disable flag)", variable)
		} else if value != "" {
			c.flags.Set(flag, value)
		}
	}
}

func (c *command) printVersion() {
	c.Printf("%s version: %s\nAPI version: %s\n", c.Name(), c.version, c.version[:strings.LastIndex(c.version, ".")])
}

func (c *command) warn(format string, args ...any) {
	_, _ = fmt.Fprintf(c.Stderr(), format+"\n", args...)
}

// fail does not return.
func (c *command) fail(status int, format string, args ...any) {
	c.warn("Error: "+format, args...)
	c.Exit(status)
}

func (c *command) check(err error) {
	if err != nil {
		c.fail(statusError, "%v", err)
	}
}

// print writes one row in the format of --write-out. The header is separated by commas.
func (c *command) print(header string, values ...any) {
	var rule, titles, cells string
	var plain []string
	for i, title := range strings.Split(header, ",") {
		plain = append(plain, fmt.Sprint(values[i]))
		width := max(len(title), len(plain[i]))
		rule += "+" + strings.Repeat("-", width+2)
		titles += fmt.Sprintf("| %-*s ", width, strings.Repeat(" ", (width-len(title))/2)+title)
		cells += fmt.Sprintf("| %*s ", width, plain[i])
	}
	if c.flags.String("write-out", "") == "table" {
		c.Printf("%[1]s+\n%[2]s|\n%[1]s+\n%[3]s|\n%[1]s+\n", rule, titles, cells)
	} else {
		c.Printf("%s\n", strings.Join(plain, ", "))
	}
}

func formatSize(bytes int64) string {
	if bytes < 1e6 {
		return fmt.Sprintf("%d kB", bytes/1e3)
	}
	return fmt.Sprintf("%.1f MB", float64(bytes)/1e6)
}
