package crossings

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"kuberow/server/feature"
)

// A recipe says how to give a cluster a feature.
type recipe struct {
	flags []string
	// passed is the least kind of start that needs the flags. The cluster must remember them at the lesser kinds.
	passed start
	// chance is the probability that a seed asks for the feature. Runtimes and origins are drawn separately.
	chance float64
}

// A start is a choice of the flags to pass. Each kind includes the flags of the kinds above it.
type start int

const (
	plainStart   start = iota // only what the server demands
	oneStart                  // the flags that are valid for one start
	flaggedStart              // the flags that the cluster should have remembered
	firstStart                // the flags that cannot be repeated
)

func (s start) String() string {
	return [...]string{"without flags", "with one-start flags", "with all flags", "for the first time"}[s]
}

// Paths are relative to the run's directory. Plain starts run elsewhere, so a remembered path must be absolute.
var recipes = map[feature.Name]recipe{
	feature.Simulated: {flags: []string{"--container-runtime=simulated"}, passed: flaggedStart},
	feature.Docker:    {flags: []string{"--container-runtime=docker"}, passed: flaggedStart},
	feature.RealNodes: {
		flags: []string{"--container-runtime=none", "--image-repository=registry.test"}, passed: flaggedStart,
	},
	feature.SeparateNodes: {flags: []string{"--separate-nodes"}, passed: flaggedStart},

	feature.ReadyPods:  {flags: []string{"--pod-simulation=ready"}, passed: flaggedStart, chance: 0.15},
	feature.SystemPods: {flags: []string{"--system-pods"}, passed: flaggedStart, chance: 0.4},
	feature.Encryption: {
		flags: []string{"--encryption-provider-config=" + keyFile}, passed: flaggedStart, chance: 0.7,
	},

	feature.Deterministic: {flags: []string{"--deterministic=7"}, passed: plainStart, chance: 0.15},
	feature.Ephemeral:     {flags: []string{"--ephemeral"}, passed: firstStart, chance: 0.07},
	feature.Clock: {
		flags:  []string{"--clock=" + time.Now().AddDate(0, 1, 0).UTC().Format(time.RFC3339)},
		passed: firstStart, chance: 0.2,
	},

	feature.NoKubelet:      {flags: []string{"--controllers=*,-kubelet"}, passed: oneStart, chance: 0.1},
	feature.RaftFaults:     {flags: []string{"--lab"}, passed: oneStart, chance: 0.1},
	feature.FaultInjection: {flags: []string{"--fault-injection"}, passed: oneStart, chance: 0.2},
	feature.RecordRequests: {flags: []string{"--record-requests"}, passed: oneStart, chance: 0.2},
	feature.EtcdAPI: {
		flags: []string{"--listen-client-urls=http://127.0.0.1:0"}, passed: oneStart, chance: 0.4,
	},
	feature.Audit: {
		flags:  []string{"--audit-log-path=" + auditLog, "--audit-policy-file=" + auditPolicy},
		passed: oneStart, chance: 0.2,
	},

	// These take commands instead of flags. See founding_test.go.
	feature.Members:    {chance: 0.2},
	feature.Fork:       {chance: 0.15},
	feature.Import:     {chance: 0.05},
	feature.ImportFork: {chance: 0.1},
}

var (
	runtimes = []feature.Name{feature.Simulated, feature.Docker, feature.RealNodes}
	origins  = []feature.Name{feature.Fork, feature.Import, feature.ImportFork}
)

// flags returns the flags of kuberow serve for the cluster's present features.
func (r *run) flags(kind start) (flags []string) {
	for _, name := range r.features {
		if name == feature.Encryption && r.keys.withheld {
			continue // the server rejects a flag that names a missing file
		}
		if kind >= recipes[name].passed {
			flags = append(flags, recipes[name].flags...)
		}
	}
	if kind < flaggedStart {
		return flags
	}
	if !r.has(feature.RealNodes) {
		flags = append(flags, "--nodes=2") // the default is three
	}
	if r.has(feature.Encryption) && r.keys.reload && !r.keys.withheld {
		flags = append(flags, "--encryption-provider-config-automatic-reload")
	}
	return flags
}

// A combination is a sorted set of features.
type combination []feature.Name

func (c combination) String() string { return fmt.Sprint([]feature.Name(c)) }

func (c combination) hasAny(names ...feature.Name) bool {
	return slices.ContainsFunc(names, func(name feature.Name) bool { return slices.Contains(c, name) })
}

// with adds features and those that they require.
func (c combination) with(names ...feature.Name) combination {
	for _, name := range names {
		row, _ := feature.Find(name)
		c = append(slices.Clone(c.with(row.Requires...)), name)
	}
	return slices.Compact(slices.Sorted(slices.Values(c)))
}

func (c combination) without(names ...feature.Name) combination {
	return slices.DeleteFunc(slices.Clone(c), func(name feature.Name) bool { return slices.Contains(names, name) })
}

// withRuntime names a runtime, because the default depends on the machine.
func (c combination) withRuntime() combination {
	if c.hasAny(runtimes...) {
		return c
	}
	return c.with(feature.Simulated)
}

func randomCombination(random *rand.Rand) combination {
	var c combination
	switch draw := random.Float64(); {
	case draw < 0.06:
		c = c.with(feature.Docker)
	case draw < 0.1:
		c = c.with(feature.SeparateNodes)
	case draw < 0.2:
		c = c.with(feature.RealNodes)
	}
	c = c.withRuntime()
	rows := slices.DeleteFunc(slices.Clone(feature.All()), func(row feature.Feature) bool {
		return row.Name == feature.SeparateNodes // drawn with the runtime
	})
	for _, i := range random.Perm(len(rows)) {
		larger := c.with(rows[i].Name)
		if random.Float64() < recipes[rows[i].Name].chance && feature.Check(larger) == nil {
			c = larger
		}
	}
	return c
}
