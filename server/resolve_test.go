package server

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/netip"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"kuberow/server/datadir"
	"kuberow/server/feature"
	"kuberow/server/settings"
)

// These tests go from a command line to settings. They start no server and touch no file.

// fakeHost has the given files, and works in /work.
type fakeHost []string

func (fakeHost) Abs(name string) string {
	if path.IsAbs(name) {
		return name
	}
	return path.Join("/work", name)
}

func (h fakeHost) CheckFile(name string) error {
	if !slices.Contains(h, h.Abs(name)) {
		return fs.ErrNotExist
	}
	return nil
}

func (fakeHost) HasAddress(netip.Addr) bool { return true }

func (fakeHost) DefaultAddress() (netip.Addr, error) { return netip.ParseAddr("192.0.2.9") }

// paperCluster is a cluster that consists of what its starts have stored.
type paperCluster struct {
	t      *testing.T
	host   fakeHost
	stored settings.Stored
}

func newPaperCluster(t *testing.T, files ...string) *paperCluster {
	return &paperCluster{t: t, host: files, stored: settings.Stored{Rows: map[string]string{}}}
}

func (c *paperCluster) resolve(args string) (*settings.Settings, error) {
	c.t.Helper()
	config := DefaultConfig()
	config.DataDir = "data"
	f := pflag.NewFlagSet("serve", pflag.ContinueOnError)
	config.AddFlags(f)
	must(c.t, f.Parse(strings.Fields(args)))
	return settings.Resolve(config.flags(config.DataDir, false), c.stored, c.host)
}

func (c *paperCluster) start(args string) *settings.Settings {
	c.t.Helper()
	s, err := c.resolve(args)
	must(c.t, err)
	c.stored.Rows = maps.Clone(c.stored.Rows) // s shares the old ones
	for _, row := range s.RowsToSave() {
		c.stored.Rows[row.Name] = row.Value
	}
	if s.Runtime != settings.Auto {
		c.stored.Runtime.Name = s.Runtime
	}
	return s
}

func recalledArgs(s *settings.Settings) string {
	var args []string
	for _, flag := range s.Memory.Recalled {
		args = append(args, flag.Args()...)
	}
	return strings.Join(args, " ")
}

func TestEveryPairOfFeaturesFollowsTheTable(t *testing.T) {
	args := map[feature.Name]string{
		feature.Members: "--listen-peer-urls=https://127.0.0.1:0", feature.Deterministic: "--deterministic=7",
		feature.RaftFaults: "--lab --listen-peer-urls=https://127.0.0.1:0", feature.Clock: "--clock=2030-01-01T00:00:00Z",
		feature.Encryption: "--encryption-provider-config=keys", feature.Audit: "--audit-log-path=-",
		feature.EtcdAPI: "--listen-client-urls=http://127.0.0.1:0",
	}
	for _, a := range feature.All() {
		for _, b := range feature.All() {
			c := newPaperCluster(t)
			var line []string
			for _, f := range []feature.Feature{a, b} {
				c.stored.Forked = c.stored.Forked || f.Name == feature.Fork || f.Name == feature.ImportFork
				if f.Name == feature.Import || f.Name == feature.ImportFork {
					c.stored.Rows[datadir.ImportedSetting] = "a file"
				}
				if args[f.Name] != "" {
					line = append(line, args[f.Name])
				} else if strings.HasPrefix(f.Flag, "--") {
					line = append(line, f.Flag)
				}
			}
			// Such pairs cannot be written down: the second value of a flag wins, and a forked import is a fork.
			sameFlag := strings.Count(strings.Join(line, " "), "--container-runtime") == 2
			forkedImport := c.stored.Forked && (a.Name == feature.Import || b.Name == feature.Import)
			if sameFlag && a.Name != b.Name || forkedImport {
				continue
			}
			_, err := c.resolve(strings.Join(line, " "))
			conflict := feature.Conflict(a.Name, b.Name)
			if (err == nil) != (conflict == "") || err != nil && !errors.As(err, new(*FlagError)) {
				t.Errorf("%s with %s: got %v, but the table says %q", a.Name, b.Name, err, conflict)
			}
		}
	}
}

func TestOnlyANewClusterChoosesSeparateNodes(t *testing.T) {
	c := newPaperCluster(t)
	first := c.start("--separate-nodes")
	c.stored.Runtime.Nodes = first.DockerNodes()
	if s := c.start(""); s.Runtime != settings.Docker || !s.DockerNodes().Separate() {
		t.Errorf("a restart has the runtime %s and the nodes %+v", s.Runtime, s.DockerNodes())
	}
	if s := c.start("--container-runtime=simulated"); s.SeparateNodes {
		t.Error("simulated nodes are separate")
	}
	c.stored.Runtime.Nodes.Range = netip.Prefix{}
	if s, err := c.resolve("--container-runtime=docker"); err != nil || !s.SeparateNodes {
		t.Errorf("the flag did not outlast the simulator: %v", err)
	}
	if s := newPaperCluster(t).start("--ephemeral --separate-nodes"); s.Runtime != settings.Docker {
		t.Errorf("an ephemeral cluster has the runtime %s", s.Runtime)
	}

	shared := newPaperCluster(t)
	shared.start("--container-runtime=docker --separate-nodes=false")
	for _, bad := range []struct {
		cluster    *paperCluster
		args, want string
	}{
		{c, "--separate-nodes=false", "cannot be turned off"},
		{shared, "--separate-nodes", "is for a new cluster"},
		{newPaperCluster(t), "--separate-nodes --nodes=255", "room for 254 nodes"},
	} {
		if _, err := bad.cluster.resolve(bad.args); err == nil || !strings.Contains(err.Error(), bad.want) {
			t.Errorf("%s: got %v, want %q", bad.args, err, bad.want)
		}
	}
}

func TestNodesAreSeparateFromTheFirstRunOnDocker(t *testing.T) {
	type record = settings.RuntimeRecord
	const docker = "--container-runtime=docker"
	const share = " --separate-nodes=false"
	for _, tc := range []struct {
		name         string
		before, args string // of an earlier start, if any, and of this one
		last         record
		want         settings.Isolation
	}{
		{name: "new", want: settings.Separate},
		{name: "asked to share", args: share, want: settings.Shared},
		{name: "only simulated", args: docker, last: record{Name: settings.Simulated}, want: settings.Separate},
		{name: "fork of a shared cluster", before: docker + share, args: docker, want: settings.Shared},
		{name: "earlier release", last: record{Name: settings.Docker}, want: settings.Shared},
		{
			name: "earlier release, simulated since", args: docker,
			last: record{Name: settings.Simulated, Cluster: "1"}, want: settings.Shared,
		},
		{name: "guarded", last: record{Name: settings.Docker, Isolation: settings.Guarded}, want: settings.Guarded},
		{
			name: "guarded, asked to share", args: share,
			last: record{Name: settings.Docker, Isolation: settings.Guarded}, want: settings.Shared,
		},
	} {
		c := newPaperCluster(t)
		if tc.before != "" {
			c.start(tc.before)
		}
		c.stored.Runtime = tc.last
		if s := c.start(tc.args); s.Isolation != tc.want || s.DockerNodes().Separate() != (tc.want == settings.Separate) {
			t.Errorf("%s: got %s and the nodes %+v, want %s", tc.name, s.Isolation, s.DockerNodes(), tc.want)
		}
	}
	if s := newPaperCluster(t).start("--nodes=1000"); s.Runtime != settings.Auto {
		t.Errorf("the default changed the runtime to %s", s.Runtime)
	}
}

func TestPodRangeOfALargeCluster(t *testing.T) {
	for args, want := range map[string]struct {
		pods     string
		warnings int
	}{
		"--nodes=5000": {"10.112.0.0/12", 0},
		"--nodes=2 --max-pods=9223372036854775807": {"10.112.0.0/12", 0},
		"--nodes=253 --cluster-cidr=10.112.0.0/24": {"10.112.0.0/24", 0},
		"--nodes=254 --cluster-cidr=10.112.0.0/24": {"10.112.0.0/24", 1},
	} {
		s := newPaperCluster(t).start("--container-runtime=simulated " + args)
		if s.ClusterCIDR != want.pods || len(s.Warnings) != want.warnings {
			t.Errorf("%s: got the range %s and the warnings %v", args, s.ClusterCIDR, s.Warnings)
		}
	}
}

func TestAFlagWithoutARowIsRejected(t *testing.T) {
	config := DefaultConfig()
	f := pflag.NewFlagSet("serve", pflag.ContinueOnError)
	config.AddFlags(f)
	addGroup(f, generalFlags, func(f *pflag.FlagSet) { f.Bool("time-travel", false, "") })
	must(t, f.Parse([]string{"--time-travel"}))
	_, err := settings.Resolve(config.flags("data", false), settings.Stored{}, fakeHost{})
	if !strings.Contains(fmt.Sprint(err), "--time-travel has no row") {
		t.Errorf("got %v", err)
	}
}
