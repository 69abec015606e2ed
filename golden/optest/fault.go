package optest

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kuberow/api/traffic"
)

// The kinds of run besides the actions of package traffic.
const (
	clean   = "clean"
	restart = "restart"
	crash   = "crash"
	upgrade = "upgrade"
)

// A timing is the point in a write at which a fault is injected.
type timing int

const (
	noWrite timing = iota
	beforeCommit
	afterCommit // and before the response
)

// A faultKind is all that distinguishes one kind of run from another. The hooks are in inject.go and stale.go,
// and may be nil.
type faultKind struct {
	name       string
	effect     string   // %s is the write
	verbs      []string // of the writes that it applies to; nil for all
	needsWatch bool

	timing  timing
	atWrite func(*run, context.Context, *traffic.Request)
	rejects bool // the response is the error that package traffic has for this name
	// unmatched is the reason to report if the fault works through a rule, and no request has matched that.
	unmatched string

	// afterScript makes the run restart the operator once the script has finished.
	afterScript preparation
	staleCaches bool // the restarted operator may change objects for a while
}

// kinds are ordered by how often they find a bug, because a budget cuts off the end. Watches are held from before the
// commit, so that the write's own event is held too.
var kinds = []faultKind{{
	name: upgrade, effect: "the operator of --upgrade-from runs the script, and is then replaced",
	afterScript: (*run).plainRestart,
}, {
	name: restart, effect: "the operator restarts after the script",
	afterScript: (*run).plainRestart,
}, {
	name: crash, effect: "the operator is killed and restarted after %s",
	timing: afterCommit, atWrite: (*run).killOperator,
}, {
	name: traffic.Stale, effect: "after the script, the operator restarts with a cache from before %s",
	needsWatch: true, timing: afterCommit, afterScript: (*run).staleRestart, staleCaches: true,
	unmatched: noStaleList,
}, {
	name: traffic.Lose, effect: "the response to %s is lost",
	timing: afterCommit, rejects: true,
}, {
	name: traffic.Conflict, effect: "another client changes the object just before %s",
	verbs: []string{"update", "patch"}, timing: beforeCommit, atWrite: (*run).touch,
}, {
	name: traffic.Drop, effect: "the operator's watches miss events and expire after %s",
	needsWatch: true, timing: beforeCommit, atWrite: (*run).dropEvents, unmatched: noEvent,
}, {
	name: traffic.Fail, effect: "the server fails %s with status 500",
	timing: beforeCommit, rejects: true,
}, {
	name: traffic.Delay, effect: "the operator's watches lag after %s",
	needsWatch: true, timing: beforeCommit, atWrite: (*run).delayWatches, unmatched: noEvent,
}, {
	name: traffic.Throttle, effect: "the server throttles %s with status 429",
	timing: beforeCommit, rejects: true,
}}

// FaultHelp lists the faults.
func FaultHelp() string {
	var text strings.Builder
	for _, k := range kinds {
		fmt.Fprintf(&text, "  %-9s %s\n", k.name, strings.ReplaceAll(k.effect, "%s", "the write"))
	}
	return text.String()
}

// A write is the nth change that the operator makes with one verb to one resource. Unlike its name or its position
// among all writes, that rarely differs between runs.
type write struct {
	verb, resource string
	nth            int
}

// A fault is what one run injects. For a clean run, nth only tells the runs apart.
type fault struct {
	kind string
	write
}

// String returns the form that --only accepts.
func (f fault) String() string {
	if f.verb == "" {
		return f.kind
	}
	return fmt.Sprintf("%s:%s:%s:%d", f.kind, f.verb, f.resource, f.nth)
}

func kindIndex(name string) int {
	return slices.IndexFunc(kinds, func(k faultKind) bool { return k.name == name })
}

// kindOf returns the fault's row of kinds. That of a clean run has no hooks.
func kindOf(f fault) faultKind {
	if i := kindIndex(f.kind); i >= 0 {
		return kinds[i]
	}
	return faultKind{name: f.kind}
}

// describe explains the fault. object is what the write changed.
func (f fault) describe(object string) string {
	return strings.ReplaceAll(kindOf(f).effect, "%s", fmt.Sprintf("the %s of %s", f.verb, object))
}

// parseFault accepts a kind, or a kind and a write.
func parseFault(text string) (fault, error) {
	parts := strings.Split(text, ":")
	f := fault{kind: parts[0]}
	if len(parts) == 4 && kindOf(f).timing != noWrite {
		f.verb = parts[1]
		f.resource = parts[2]
		f.nth, _ = strconv.Atoi(parts[3])
	}
	unknownKind := f.kind != clean && kindIndex(f.kind) < 0
	invalidWrite := len(parts) > 1 && (f.nth < 1 || f.verb == "")
	if unknownKind || invalidWrite {
		return f, fmt.Errorf("--only=%s: expected clean, a fault that kuberow test --help lists, "+
			"or a fault and a write, such as crash:create:secrets:1", text)
	}
	return f, nil
}

// faults lists the runs that --only selects.
func (ref *reference) faults(only []string) (faults []fault, err error) {
	for _, k := range kinds {
		if len(only) > 0 && !slices.Contains(only, k.name) {
			continue
		}
		if k.timing == noWrite {
			faults = append(faults, fault{kind: k.name})
			continue
		}
		if k.needsWatch && !ref.watches {
			continue
		}
		for _, w := range ref.writes {
			if k.verbs == nil || slices.Contains(k.verbs, w.verb) {
				faults = append(faults, fault{k.name, w})
			}
		}
	}
	for _, text := range only {
		f, _ := parseFault(text) // validated
		if f.verb == "" || slices.Contains(faults, f) {
			continue
		}
		if !slices.Contains(ref.writes, write{f.verb, f.resource, 1}) {
			return nil, fmt.Errorf("--only=%s: the operator does not %s %s in every clean run", f, f.verb, f.resource)
		}
		faults = append(faults, f)
	}
	return faults, nil
}

// inapplicable explains each kind that --only names, but that the operator gives no opportunity for.
func (ref *reference) inapplicable(only []string) (lines []string) {
	for _, k := range kinds {
		faults, _ := ref.faults([]string{k.name}) // only a write can be invalid
		if !slices.Contains(only, k.name) || len(faults) > 0 {
			continue
		}
		lacks := strings.Join(k.verbs, " or ")
		if k.needsWatch {
			lacks = "watch"
		}
		lines = append(lines, fmt.Sprintf("Skipped %s, because the operator does not %s anything.", k.name, lacks))
	}
	return lines
}
