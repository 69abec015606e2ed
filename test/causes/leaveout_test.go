package causes

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
)

var (
	firstSeed = flag.Uint64("seed", 0, "first seed of TestLeavingOutACommand")
	seeds     = flag.Uint64("seeds", 8, "number of seeds")
)

func TestLeavingOutACommand(t *testing.T) {
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) { experiment(t, generate(seed)) })
	}
}

func experiment(t *testing.T, script []step) {
	full := serve(t)
	reduced := serve(t)
	fullAt := full.run(script, false)
	reducedAt := reduced.run(script, true)
	for i, s := range script {
		if !s.leftOut {
			continue
		}
		// check compares the runs from the command to the next step of its workload that ends accepts.
		check := func(rule func(command string, with, without []effect) []string, ends func(step) bool) {
			end := i + 1
			for end < len(script) && (script[end].namespace != s.namespace || !ends(script[end])) {
				end++
			}
			with := full.effects(s.namespace, fullAt[i], fullAt[end])
			without := reduced.effects(s.namespace, reducedAt[i], reducedAt[end])
			t.Logf("compared %d effects in %s", len(with), s.namespace)
			if problems := rule(fmt.Sprint(i), with, without); len(problems) > 0 {
				t.Errorf("command %d:\n%scommands:\n%swith it:\n%swithout it:\n%s",
					i, lines(problems), lines(commandsIn(script[:end], s.namespace)), lines(with), lines(without))
			}
		}
		// A repetition of the command takes its place in the reduced run.
		check(falseEffects, func(next step) bool { return next.pattern == s.pattern })
		missed := func(command string, with, without []effect) []string {
			setsBounds := strings.Contains(s.request, "minReplicas") || strings.Contains(s.request, "maxReplicas")
			if !setsBounds { // deleting a busy pod changes the load
				with = slices.DeleteFunc(slices.Clone(with), func(e effect) bool { return e.Reason == "metrics" })
			}
			return missedEffects(command, with, without)
		}
		check(missed, func(next step) bool { return !next.isLoad })
	}
}

// falseEffects lists the command's certain effects that happen alike without it.
func falseEffects(command string, with, without []effect) (problems []string) {
	isClaimed := func(e effect) bool { return e.Command == command && e.Certain }
	unmatched := map[string]int{}
	for _, e := range without {
		unmatched[e.Identity]++
	}
	for _, e := range slices.DeleteFunc(slices.Clone(with), isClaimed) {
		unmatched[e.Identity]--
	}
	for _, e := range with {
		if isClaimed(e) && unmatched[e.Identity] > 0 {
			problems = append(problems, "also happens without it: "+e.Identity)
		}
	}
	return problems
}

var opposite = strings.NewReplacer("created", "deleted", "deleted", "created", " up", " down", " down", " up")

// missedEffects lists the actions that are more frequent with the command than its effects account for. It counts
// them, because a command that only delays an action does not cause it.
func missedEffects(command string, with, without []effect) (problems []string) {
	expected := map[string]int{}
	for _, e := range without {
		expected[e.Action]++
	}
	// A later event may undo an effect, as when falling load removes the pod that a higher maxReplicas allowed.
	undoing := map[string]int{}
	for _, e := range with {
		if e.Command == command {
			undoing[opposite.Replace(e.Action)]++
			continue
		}
		if e.Reason != "" && undoing[e.Action] > 0 {
			undoing[e.Action]--
			continue
		}
		expected[e.Action]--
		if expected[e.Action] == -1 {
			problems = append(problems, "happens only with it, but does not lead back to it: "+e.Action)
		}
	}
	return problems
}

func commandsIn(script []step, namespace string) (commands []string) {
	for i, s := range script {
		if s.namespace == namespace {
			commands = append(commands, fmt.Sprint(i, " ", s))
		}
	}
	return commands
}

func lines[T any](items []T) (text string) {
	for _, item := range items {
		text += fmt.Sprintf("  %v\n", item)
	}
	return text
}
