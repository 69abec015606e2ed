package autoscaler

import (
	"math"
	"slices"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	"k8s.io/utils/ptr"
)

const (
	defaultTolerance  = 0.1
	defaultDownWindow = 300  // seconds
	longestWindow     = 3600 // seconds; validation allows no longer window or period
)

// history is an autoscaler's recent past, oldest first. It counts whole seconds, so that an entry from the previous
// evaluation is exactly one period old.
type history struct {
	now             int64
	recommendations []entry
	changes         []entry // replicas added; negative if removed
}

type entry struct {
	at       int64
	replicas int32
}

// advance sets the time. The size at the first call counts as a recommendation, which delays the first scale-down.
func (h *history) advance(now time.Time, size int32) {
	if h.now == 0 {
		h.recommendations = []entry{{now.Unix(), size}}
	}
	h.now = now.Unix()
	h.recommendations = h.last(longestWindow, h.recommendations)
	h.changes = h.last(longestWindow, h.changes)
}

func (h *history) scaledBy(replicas int32) { h.changes = append(h.changes, entry{h.now, replicas}) }

// last returns the entries that are younger than the given age.
func (h *history) last(seconds int32, entries []entry) []entry {
	for len(entries) > 0 && h.now-entries[0].at >= int64(seconds) {
		entries = entries[1:]
	}
	return entries
}

// rules returns spec.behavior, with zero values for what is unset.
func (a *autoscale) rules() (up, down autoscalingv2.HPAScalingRules) {
	if b := a.h.Spec.Behavior; b != nil {
		return ptr.Deref(b.ScaleUp, up), ptr.Deref(b.ScaleDown, down)
	}
	return up, down
}

// tolerates reports whether the ratio of a metric to its target is too close to 1 to act on.
func (a *autoscale) tolerates(ratio float64) bool {
	tolerance := func(r autoscalingv2.HPAScalingRules) float64 {
		if r.Tolerance == nil {
			return defaultTolerance
		}
		return r.Tolerance.AsApproximateFloat64()
	}
	up, down := a.rules()
	return 1-tolerance(down) <= ratio && ratio <= 1+tolerance(up)
}

// stabilize records a recommendation, and follows it only as far as all recommendations in the window agree.
func (a *autoscale) stabilize(recommended int32) int32 {
	h := &a.state.history
	lowest := recommended
	highest := recommended
	up, down := a.rules()
	for _, e := range h.last(ptr.Deref(up.StabilizationWindowSeconds, 0), h.recommendations) {
		lowest = min(lowest, e.replicas)
	}
	for _, e := range h.last(ptr.Deref(down.StabilizationWindowSeconds, defaultDownWindow), h.recommendations) {
		highest = max(highest, e.replicas)
	}
	h.recommendations = append(h.recommendations, entry{h.now, recommended})
	stable := min(max(a.target.size, lowest), highest)
	if a.h.Spec.Behavior == nil { // upstream's older rule, which also scales up to a past recommendation
		stable = highest
	}
	reason := "ReadyForNewScale"
	if stable < recommended {
		reason = "ScaleUpStabilized"
	} else if stable > recommended {
		reason = "ScaleDownStabilized"
	}
	a.explain(autoscalingv2.AbleToScale, true, reason)
	return stable
}

// limit applies the scaling policies, minReplicas and maxReplicas.
func (a *autoscale) limit(desired int32) int32 {
	size := float64(a.target.size)
	floor := int32(0)
	ceiling := ceil(max(2*size, 4))
	up, down := a.rules()
	if a.h.Spec.Behavior != nil {
		floor = ceil(size - a.allowance(down, -1))
		ceiling = ceil(size + a.allowance(up, +1))
	}
	limited := min(max(desired, floor, a.minReplicas()), ceiling, a.h.Spec.MaxReplicas)
	reason := "DesiredWithinRange"
	switch {
	case limited < desired && limited == a.h.Spec.MaxReplicas:
		reason = "TooManyReplicas"
	case limited < desired:
		reason = "ScaleUpLimit"
	case limited > desired && limited == a.minReplicas():
		reason = "TooFewReplicas"
	case limited > desired:
		reason = "ScaleDownLimit"
	}
	a.explain(autoscalingv2.ScalingLimited, limited != desired, reason)
	return limited
}

// allowance returns how many replicas the policies still allow to be added (direction +1) or removed (-1).
func (a *autoscale) allowance(rules autoscalingv2.HPAScalingRules, direction float64) float64 {
	var allowed []float64
	for _, policy := range rules.Policies {
		var change float64 // during the policy's period
		for _, e := range a.state.history.last(policy.PeriodSeconds, a.state.history.changes) {
			change += float64(e.replicas)
		}
		budget := float64(policy.Value)
		if policy.Type == autoscalingv2.PercentScalingPolicy {
			// The factor has upstream's rounding error: 10 replicas less 80% are 1.
			start := direction * (float64(a.target.size) - change)
			budget = math.Ceil(start*(1+direction*budget/100)) - start
		}
		allowed = append(allowed, max(0, budget-direction*change))
	}
	switch choice := ptr.Deref(rules.SelectPolicy, ""); {
	case choice == autoscalingv2.DisabledPolicySelect || len(allowed) == 0:
		return 0
	case choice == autoscalingv2.MinChangePolicySelect:
		return slices.Min(allowed)
	}
	return slices.Max(allowed)
}
