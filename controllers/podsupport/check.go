// Package podsupport says what Docker and the simulator do with each field of a pod, and names the abilities that a
// container engine may lack.
//
// The table in table.go lists every field. A field is applied unless one of its rules matches. The kubelet enforces
// the rules through a [Runtime], and docs/pod-fields.md is generated from the same table.
package podsupport

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// Outcome is what happens to a pod that asks for something that its runtime cannot apply.
type Outcome int

// The outcomes. Whether a pod is refused or rejected follows upstream's kubelet.
const (
	Warned   Outcome = iota // it runs, and gets a warning event
	Refused                 // its sandbox or container is not created, so it stays Pending
	Rejected                // it fails at the node's admission
)

// Finding is the result of a rule that matches.
type Finding struct {
	Outcome Outcome
	Reason  string // of the event or the failed pod; empty for Refused
	Message string
}

// Findings are in the order of the table.
type Findings []Finding

// First returns the first finding whose outcome is at least as severe as the given one.
func (all Findings) First(atLeast Outcome) (Finding, bool) {
	i := slices.IndexFunc(all, func(f Finding) bool { return f.Outcome >= atLeast })
	if i < 0 {
		return Finding{}, false
	}
	return all[i], true
}

// rule is a case in which a runtime does not apply a field.
type rule struct {
	outcome Outcome
	reason  string  // upstream's, for Rejected
	without Ability // if set, the rule matches only on an engine that lacks it
	when    string  // for the manual: the values that match; empty for all
	message string

	// At most one is set. With neither, the code that handles the field reports the outcome itself.
	pod       func(pod) bool
	container func(*corev1.PodSpec, *corev1.Container) bool
}

// pod is what a pod-level rule examines.
type pod struct {
	*corev1.PodSpec
	handler string // of its RuntimeClass
}

// Runtime checks pods against one column of the table. The zero value finds nothing.
type Runtime struct {
	rules   []rule
	warning string // the reason of its events
	gaps    Gaps
}

var (
	dockerRules    = rulesOf(func(r row) support { return r.docker })
	simulatedRules = rulesOf(func(r row) support { return r.simulated })
)

func rulesOf(column func(row) support) (rules []rule) {
	for _, r := range table {
		rules = append(rules, column(r).rules...)
	}
	return rules
}

// Docker returns the checks for a container engine.
func Docker(gaps Gaps) Runtime { return Runtime{rules: dockerRules, warning: "NotApplied", gaps: gaps} }

// Simulated returns the checks for the simulator.
func Simulated() Runtime { return Runtime{rules: simulatedRules, warning: "NotSimulated"} }

// Gaps returns the abilities that the runtime lacks.
func (r Runtime) Gaps() Gaps { return r.gaps }

// CheckPod checks a pod with its init and regular containers, and reports each rule once. handler is that of the pod's
// RuntimeClass, or empty.
func (r Runtime) CheckPod(spec *corev1.PodSpec, handler string) Findings {
	return r.check(func(rule *rule) bool {
		if rule.pod != nil {
			return rule.pod(pod{spec, handler})
		}
		return rule.matchesAny(spec, spec.InitContainers) || rule.matchesAny(spec, spec.Containers)
	})
}

// CheckContainer checks one container, including the settings that it inherits from its pod.
func (r Runtime) CheckContainer(spec *corev1.PodSpec, c *corev1.Container) Findings {
	return r.check(func(rule *rule) bool { return rule.container != nil && rule.container(spec, c) })
}

// CheckSandbox checks only what the pod's containers share.
func (r Runtime) CheckSandbox(spec *corev1.PodSpec, handler string) Findings {
	return r.check(func(rule *rule) bool { return rule.pod != nil && rule.pod(pod{spec, handler}) })
}

func (r *rule) matchesAny(spec *corev1.PodSpec, containers []corev1.Container) bool {
	for i := range containers {
		if r.container != nil && r.container(spec, &containers[i]) {
			return true
		}
	}
	return false
}

func (r Runtime) check(matches func(*rule) bool) (findings Findings) {
	for i := range r.rules {
		rule := &r.rules[i]
		gap, lacking := r.gaps.Find(rule.without)
		if rule.without != "" && !lacking || !matches(rule) {
			continue
		}
		f := Finding{Outcome: rule.outcome, Reason: rule.reason, Message: rule.message}
		if lacking {
			f.Message += ": " + gap.Advice()
		}
		if f.Outcome == Warned {
			f.Reason = r.warning
		}
		findings = append(findings, f)
	}
	return findings
}
