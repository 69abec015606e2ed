package scenarios

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kuberow/test/e2e"
)

// A tolerance accepts a documented difference.
type tolerance struct {
	entry string         // quoted from differences.md in docs or controllers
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

// A stall is a change that upstream's controller misses. It is confirmed by experiment: after another sync of the
// object, upstream must reach kuberow's state. The sequence then continues.
type stall struct {
	resource, name string
	when           *regexp.Regexp // must match the command, followed by the lines that differ
	entry          string
}

var stalls = []stall{
	{
		"statefulsets", "db", regexp.MustCompile(`\n\+ pods/db-`),
		"A StatefulSet creates a pod as soon as its deleted claim is gone, or its name is free.",
	},
	{
		"daemonsets", "agent", regexp.MustCompile(`\n\+ pods/agent-`),
		"A DaemonSet reacts at once if a node that still has its terminating pod becomes eligible",
	},
	{
		"daemonsets", "agent", regexp.MustCompile(`^patch nodes/.*NoSchedule`),
		"A DaemonSet's status reflects a new NoSchedule taint at once.",
	},
	{
		"poddisruptionbudgets", "front", regexp.MustCompile(`^patch pods/.*tier: other`),
		"A disruption budget stops counting a pod as soon as its labels no longer match.",
	},
}

const serviceSpreading = "but not pods that only share a Service"

var (
	frontSelector = regexp.MustCompile(`(?m)^services/front spec.selector=\{(tier=\w+)\}$`)
	rankedNode    = regexp.MustCompile(`^(pods/rank-\d) spec.nodeName=\S+`)
)

// withoutSpreading hides which node a ranked pod got in the last step, if it shares the Service front with another pod.
func withoutSpreading(before, state []string) []string {
	text := strings.Join(state, "\n")
	selector := frontSelector.FindStringSubmatch(text)
	if selector == nil {
		return state
	}
	labelled := regexp.MustCompile(`(?m)^(pods/\S+) metadata.labels=.*[{ ]` + selector[1] + `[ }]`)
	var selected []string
	for _, match := range labelled.FindAllStringSubmatch(text, -1) {
		selected = append(selected, match[1])
	}
	state = slices.Clone(state)
	for i, line := range state {
		pod, _, _ := strings.Cut(line, " ")
		hasNode := func(old string) bool { return strings.HasPrefix(old, pod+" spec.nodeName=") }
		if len(selected) > 1 && slices.Contains(selected, pod) && !slices.ContainsFunc(before, hasNode) {
			state[i] = rankedNode.ReplaceAllString(line, "$1 spec.nodeName=*")
		}
	}
	return state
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
	want := o.upstream[len(o.upstream)-1].state
	got := o.own[len(o.own)-1].state
	before := o.upstream[max(0, len(o.upstream)-2)].state
	if slices.Equal(withoutSpreading(before, want), withoutSpreading(before, got)) {
		return serviceSpreading
	}
	facts := append([]string{o.own[len(o.own)-1].command + "\n" + delta(before, want)}, want...)
	for _, t := range tolerances {
		if slices.Equal(t.filter(facts, want), t.filter(facts, got)) {
			return t.entry
		}
	}
	return ""
}

func TestTolerancesAreDocumented(t *testing.T) {
	var page []byte
	for _, dir := range []string{"docs", "controllers"} {
		part, err := os.ReadFile("../../" + dir + "/differences.md")
		e2e.Must(t, err)
		page = append(page, part...)
	}
	text := strings.Join(strings.Fields(string(page)), " ")
	all := slices.Concat(masks, tolerances, []tolerance{{entry: serviceSpreading}})
	for _, s := range stalls {
		all = append(all, tolerance{entry: s.entry})
	}
	for _, tolerated := range all {
		if !strings.Contains(text, tolerated.entry) {
			t.Errorf("neither differences.md has the entry %q", tolerated.entry)
		}
	}
}

func TestTolerancesAreNarrow(t *testing.T) {
	const script = `create services/front
		+ endpointslices/front-* kind=EndpointSlice
		+ services/front spec.selector={tier=front}
		+ pods/web-* metadata.labels={app=web tier=front}
		+ poddisruptionbudgets/front status.disruptionsAllowed=1
		+ daemonsets/agent status.numberReady=2
		create pods/rank-1
		+ pods/rank-1 metadata.labels={app=ranked tier=front}
		+ pods/rank-1 spec.nodeName=$NS-a status.phase=Pending`
	type edit struct{ from, to string }
	moved := edit{"$NS-a", "$NS-b"}
	for name, c := range map[string]struct {
		both, own edit
		want      string
	}{
		"spread by a Service": {own: moved, want: serviceSpreading},
		"not selected":        {both: edit{"ranked tier=front", "ranked"}, own: moved},
		"another selector":    {both: edit{"{tier=front}", "{tier=other}"}, own: moved},
		"the only pod":        {both: edit{"web tier=front", "web"}, own: moved},
		"another status":      {own: edit{"Pending", "Failed"}},
		"no node":             {own: edit{"spec.nodeName=$NS-a ", ""}},
		"any budget": {
			both: edit{"create pods/rank-1", "patch pods/#0 metadata: {labels: {tier: other}}"},
			own:  edit{"Allowed=1", "Allowed=99"},
		},
		"any DaemonSet status": {
			both: edit{"create pods/rank-1", "patch nodes/$NS-b spec: {taints: [{key: k, effect: NoSchedule}]}"},
			own:  edit{"Ready=2", "Ready=99"},
		},
	} {
		text := strings.Replace(script, c.both.from, c.both.to, 1)
		theirs, err := parseHistory(text)
		e2e.Must(t, err)
		ours, err := parseHistory(strings.Replace(text, c.own.from, c.own.to, 1))
		e2e.Must(t, err)
		earlier := []string{stalls[0].entry} // must not excuse a later difference
		if got := (outcome{upstream: theirs, own: ours, stalls: earlier}).documented(); got != c.want {
			t.Errorf("%s: got the entry %q, want %q", name, got, c.want)
		}
	}
}
