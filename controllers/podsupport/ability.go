package podsupport

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// Ability is something that only some container engines can do.
type Ability string

// The abilities. Their names appear in node conditions.
const (
	Services      Ability = "Services"
	NetworkPolicy Ability = "NetworkPolicy"
	NodeNetwork   Ability = "NodeNetwork"
	MemoryLimits  Ability = "MemoryLimits"
	CPULimits     Ability = "CPULimits"
	Metrics       Ability = "Metrics"
	HostAccess    Ability = "HostAccess"
	Seccomp       Ability = "Seccomp"

	AppArmor          Ability = "AppArmor"
	SELinux           Ability = "SELinux"
	UserNamespaces    Ability = "UserNamespaces"
	RecursiveReadOnly Ability = "RecursiveReadOnly"
	GroupOOMKill      Ability = "GroupOOMKill"
)

// Abilities lists them all.
var Abilities = []Ability{
	Services, NetworkPolicy, NodeNetwork, MemoryLimits, CPULimits, Metrics, HostAccess, Seccomp,
	AppArmor, SELinux, UserNamespaces, RecursiveReadOnly, GroupOOMKill,
}

var effects = map[Ability]string{
	Services:          "Services and DNS are unavailable",
	NetworkPolicy:     "NetworkPolicies are not enforced, and Services do not preserve client addresses",
	NodeNetwork:       "hostNetwork pods cannot reach node ports, and their probes may fail",
	MemoryLimits:      "memory limits are not enforced",
	CPULimits:         "CPU requests and limits are not enforced",
	Metrics:           "kubectl top and autoscalers get no measurements",
	HostAccess:        "pods with privileged, hostNetwork, hostPID or hostIPC do not start",
	Seccomp:           "containers that require a seccomp profile do not start",
	AppArmor:          "pods that require an AppArmor profile are rejected",
	SELinux:           "seLinuxOptions have no effect",
	UserNamespaces:    "pods that set hostUsers to false do not start",
	RecursiveReadOnly: "containers that require recursiveReadOnly do not start",
	GroupOOMKill:      "a container keeps running after one of its child processes is OOM-killed",
}

// Effect describes what happens without the ability.
func (a Ability) Effect() string { return effects[a] }

// Optional reports whether many well-configured engines lack the ability, so that its absence needs no warning.
func (a Ability) Optional() bool {
	return a == AppArmor || a == SELinux || a == UserNamespaces || a == RecursiveReadOnly || a == GroupOOMKill
}

// Gap is an ability that an engine lacks, or may lack.
type Gap struct {
	Ability
	Cause, Fix string
	Unknown    bool // its probe has no result yet
}

func (g Gap) String() string {
	if g.Unknown {
		return "not probed yet: " + g.Cause
	}
	return g.Effect() + ": " + g.Advice()
}

// Advice is the cause and the fix.
func (g Gap) Advice() string { return g.Cause + "; " + g.Fix }

// Gaps are those of one engine.
type Gaps []Gap

// Find returns the gap for an ability that is known to be missing.
func (gaps Gaps) Find(a Ability) (Gap, bool) {
	i := slices.IndexFunc(gaps, func(g Gap) bool { return g.Ability == a && !g.Unknown })
	if i < 0 {
		return Gap{}, false
	}
	return gaps[i], true
}

// Lacks reports whether an ability is known to be missing.
func (gaps Gaps) Lacks(a Ability) bool {
	_, found := gaps.Find(a)
	return found
}

// ConditionPrefix precedes an ability's name in the type of a node condition.
const ConditionPrefix = "kuberow.dev/"

// IsCondition reports whether a node condition is about an ability.
func IsCondition(kind corev1.NodeConditionType) bool {
	name, ours := strings.CutPrefix(string(kind), ConditionPrefix)
	return ours && effects[Ability(name)] != ""
}

// Conditions returns one node condition for each gap, without times.
func (gaps Gaps) Conditions() []corev1.NodeCondition {
	var conditions []corev1.NodeCondition
	for _, g := range gaps {
		c := corev1.NodeCondition{
			Type:   corev1.NodeConditionType(ConditionPrefix + g.Ability),
			Status: corev1.ConditionFalse, Reason: "EngineLacksAbility", Message: g.String(),
		}
		if g.Unknown {
			c.Status = corev1.ConditionUnknown
			c.Reason = "NotProbed"
		}
		conditions = append(conditions, c)
	}
	return conditions
}
