package docker

import (
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"

	"kuberow/controllers/podsupport"
	"kuberow/docker/internal/agentlink"
)

// abilities combines what the engine and the agent have reported, and announces each change once.
type abilities struct {
	logger *slog.Logger

	mu      sync.Mutex
	engine  *features          // nil until it is probed
	agent   *agentlink.Support // nil until the agent has responded
	gaps    podsupport.Gaps    // replaced, never modified
	changed func()
}

// MissingAbilities returns what the engine cannot do, as of the last Probe. It does not block.
func (r *Runtime) MissingAbilities() podsupport.Gaps {
	r.abilities.mu.Lock()
	defer r.abilities.mu.Unlock()
	return r.abilities.gaps
}

// OnAbilityChange sets the function to call when MissingAbilities changes.
func (r *Runtime) OnAbilityChange(changed func()) {
	r.abilities.mu.Lock()
	defer r.abilities.mu.Unlock()
	r.abilities.changed = changed
}

func (a *abilities) setEngine(f *features)        { a.update(func() { a.engine = f }) }
func (a *abilities) setAgent(s agentlink.Support) { a.update(func() { a.agent = &s }) }

// policyFailed is true even before the engine is probed.
func (a *abilities) policyFailed() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.agent != nil && a.agent.Policy != nil
}

func (a *abilities) update(set func()) {
	a.mu.Lock()
	set()
	old := a.gaps
	if a.engine != nil {
		a.gaps = append(a.engine.networkGaps(a.agent), a.engine.gaps()...)
	}
	current := a.gaps
	changed := a.changed
	a.mu.Unlock()
	if slices.Equal(old, current) {
		return
	}
	a.warn(slices.DeleteFunc(slices.Clone(current), func(g podsupport.Gap) bool {
		return g.Unknown || g.Optional() || old.Lacks(g.Ability)
	}))
	if changed != nil {
		changed()
	}
}

// warn logs one line for each cause.
func (a *abilities) warn(gaps podsupport.Gaps) {
	for len(gaps) > 0 {
		first := gaps[0]
		var effects []string
		gaps = slices.DeleteFunc(gaps, func(g podsupport.Gap) bool {
			same := g.Advice() == first.Advice()
			if same {
				effects = append(effects, g.Effect())
			}
			return same
		})
		a.logger.Warn(strings.Join(effects, "; "), "cause", first.Cause, "fix", first.Fix)
	}
}

func lacking(cause, fix string, abilities ...podsupport.Ability) (gaps podsupport.Gaps) {
	for _, a := range abilities {
		gaps = append(gaps, podsupport.Gap{Ability: a, Cause: cause, Fix: fix})
	}
	return gaps
}

const (
	remapCause = "the engine runs with userns-remap"
	remapFix   = "remove userns-remap from daemon.json"
	rootfulFix = "use a rootful engine"
	policyFix  = "use Linux 5.2 or later with nftables, and an engine that allows --pid=host and SYS_ADMIN"
)

// networkGaps explains the agent's errors.
func (f *features) networkGaps(agent *agentlink.Support) (gaps podsupport.Gaps) {
	all := []podsupport.Ability{podsupport.Services, podsupport.NetworkPolicy, podsupport.NodeNetwork}
	switch {
	case agent == nil:
		for _, a := range all {
			gaps = append(gaps, podsupport.Gap{Ability: a, Cause: "the agent has not started", Unknown: true})
		}
		return gaps
	case errors.Is(agent.Policy, agentlink.ErrNoAgent):
		return lacking(agent.Policy.Error(), "then restart the server", all...)
	}
	explain := func(a podsupport.Ability, err error, fix string) {
		switch {
		case err == nil:
		case f.remapped:
			gaps = append(gaps, lacking(remapCause, remapFix, a)...)
		default:
			gaps = append(gaps, lacking(strings.Join(strings.Fields(err.Error()), " "), fix, a)...)
		}
	}
	explain(podsupport.NetworkPolicy, agent.Policy, policyFix)
	if f.rootless && agent.Node != nil {
		return append(gaps, lacking("on this rootless engine, the host's network has no route to containers",
			rootfulFix, podsupport.NodeNetwork)...)
	}
	explain(podsupport.NodeNetwork, agent.Node, "use an engine that allows --network=host, --pid=host and SYS_ADMIN")
	return gaps
}

// gaps returns the missing abilities that do not depend on the agent.
func (f *features) gaps() podsupport.Gaps {
	return slices.Concat(f.cgroupGaps(), f.securityGaps())
}

func (f *features) cgroupGaps() (gaps podsupport.Gaps) {
	add := func(controller string, abilities ...podsupport.Ability) {
		cause := "the engine has no " + controller + " cgroup controller"
		fix := "enable it in the kernel of the engine's host"
		switch {
		case f.rootless && !f.cgroupV2:
			cause = "a rootless engine cannot use cgroup v1"
			fix = "boot with systemd.unified_cgroup_hierarchy=1, or " + rootfulFix
		case f.rootless:
			fix = "run it under systemd, with Delegate=cpu memory pids in user@.service"
		}
		gaps = append(gaps, lacking(cause, fix, abilities...)...)
	}
	if !f.memoryLimits {
		add("memory", podsupport.MemoryLimits, podsupport.Metrics)
	}
	if !f.cpuLimits {
		add("cpu", podsupport.CPULimits)
	}
	switch {
	case !f.cgroupV2:
		gaps = append(gaps, lacking("the engine uses cgroup v1, where a kubelet does the same",
			"boot with systemd.unified_cgroup_hierarchy=1", podsupport.GroupOOMKill)...)
	case f.podman:
		gaps = append(gaps, lacking("Podman reports an OOM kill only when the container exits", "use Docker",
			podsupport.GroupOOMKill)...)
	}
	return gaps
}

func (f *features) securityGaps() (gaps podsupport.Gaps) {
	add := func(a podsupport.Ability, cause, fix string) { gaps = append(gaps, lacking(cause, fix, a)...) }
	if f.remapped {
		add(podsupport.HostAccess, remapCause, remapFix)
	} else {
		add(podsupport.UserNamespaces, "containers run with the user IDs of the engine",
			"use a real node, or rootful Docker with userns-remap, which loses NetworkPolicy")
	}
	if !f.seccomp {
		add(podsupport.Seccomp, "the engine has no default seccomp profile",
			"use a kernel with seccomp, and remove seccomp-profile from the engine's configuration")
	}
	switch {
	case f.rootless:
		add(podsupport.AppArmor, "a rootless engine cannot apply AppArmor profiles",
			rootfulFix+" on a host with AppArmor")
	case !f.appArmor:
		add(podsupport.AppArmor, "AppArmor is not enabled on the host",
			"use a host that has it, such as Debian or Ubuntu")
	}
	if !f.seLinux {
		add(podsupport.SELinux, "SELinux is not enabled in the engine",
			"use a host with SELinux; Docker also needs selinux-enabled")
	}
	if !f.recursiveReadOnly {
		add(podsupport.RecursiveReadOnly, "the engine cannot make mounts recursively read-only",
			"use Docker 25 or later, with runc 1.1 and Linux 5.12 or later")
	}
	return gaps
}
