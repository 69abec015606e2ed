package scenarios

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kuberow/golden/internal/e2e"
)

// A tolerance accepts a documented difference.
type tolerance struct {
	entry string         // quoted from docs/differences.md
	when  *regexp.Regexp // a line of upstream's state must match, or its last step as a script
	lines *regexp.Regexp // the lines that may then differ
}

// masks have no further effects, so their lines are left out of the state, and the sequence continues.
var masks = []tolerance{
	{
		entry: "the ControllerRevision that a terminating StatefulSet recreates",
		when:  regexp.MustCompile(`^statefulsets/db metadata.deletionTimestamp`),
		lines: regexp.MustCompile(`^controllerrevisions/db-|^statefulsets/db status.current`),
	},
}

// tolerances end a sequence, because the two sides have diverged.
var tolerances = []tolerance{
	{
		entry: "A DaemonSet's status reflects a new NoSchedule taint at once.",
		when:  regexp.MustCompile(`^patch nodes/.*NoSchedule`),
		lines: regexp.MustCompile(`^daemonsets/\S+ status.\w*[nN]umber`),
	},
	{
		entry: "but not pods that only share a Service",
		when:  regexp.MustCompile(`^endpointslices/front\S* kind`),
		lines: regexp.MustCompile(`^pods/rank-\d (metadata.labels.*tier=front|spec.nodeName)`),
	},
	{
		entry: "A disruption budget stops counting a pod as soon as its labels no longer match.",
		when:  regexp.MustCompile(`^patch pods/.*tier: other`),
		lines: regexp.MustCompile(`^poddisruptionbudgets/\S+ status`),
	},
	{
		entry: "A Job that fails while it is suspended",
		when:  regexp.MustCompile(`^jobs/build status.conditions=.*type=FailureTarget.*status=True type=Suspended`),
		lines: regexp.MustCompile(`^jobs/build status.(startTime|conditions=.*type=FailureTarget)`),
	},
	{
		entry: "A paused Deployment deletes an empty ReplicaSet beyond its history limit without scaling it up first.",
		when:  regexp.MustCompile(`(?s)^patch deployments/web spec: \{paused: true.*\n- replicasets/\S+ kind`),
		// A pod that is not terminating has a line that starts with spec.nodeName or status, which must be equal.
		lines: regexp.MustCompile(`^pods/web-\S+ (kind|metadata|spec\.([^n]|nodeSelector))|` +
			`^poddisruptionbudgets/\S+ status.(expectedPods|conditions)|^resourcequotas/all status.used`),
	},
	{
		entry: "A CronJob restores `lastScheduleTime`",
		when:  regexp.MustCompile(`^cronjobs/\S+ status.lastScheduleTime=19`),
		lines: regexp.MustCompile(`^cronjobs/\S+ status.lastScheduleTime`),
	},
}

// A stall is a change that upstream's controller misses. It needs no patterns, because compare confirms it by experiment.
type stall struct{ resource, name, entry string }

var stalls = []stall{
	{"statefulsets", "db", "A StatefulSet creates a pod as soon as its deleted claim is gone, or its name is free."},
	{"daemonsets", "agent", "A DaemonSet reacts at once if a node that still has its terminating pod becomes eligible"},
}

// filter returns the lines that the tolerance does not cover, given the facts.
func (t tolerance) filter(facts, lines []string) []string {
	if !slices.ContainsFunc(facts, t.when.MatchString) {
		return lines
	}
	return slices.DeleteFunc(slices.Clone(lines), t.lines.MatchString)
}

// documented returns the entry that explains an outcome's difference, or "" if none does.
func (o outcome) documented() string {
	if o.stall != "" {
		return o.stall
	}
	want := o.upstream[len(o.upstream)-1].state
	got := o.own[len(o.own)-1].state
	before := o.upstream[max(0, len(o.upstream)-2)].state
	facts := append([]string{o.own[len(o.own)-1].command + "\n" + delta(before, want)}, want...)
	for _, t := range tolerances {
		if slices.Equal(t.filter(facts, want), t.filter(facts, got)) {
			return t.entry
		}
	}
	return ""
}

func TestTolerancesAreDocumented(t *testing.T) {
	page, err := os.ReadFile("../../../docs/differences.md")
	e2e.Must(t, err)
	text := strings.Join(strings.Fields(string(page)), " ")
	all := slices.Concat(masks, tolerances)
	for _, s := range stalls {
		all = append(all, tolerance{entry: s.entry})
	}
	for _, tolerated := range all {
		if !strings.Contains(text, tolerated.entry) {
			t.Errorf("docs/differences.md has no entry %q", tolerated.entry)
		}
	}
}
