package scenarios

import (
	_ "embed"
	"math/rand/v2"
	"regexp"
	"strings"
)

var (
	//go:embed testdata/operations.txt
	operations string
	rules      = parseRules(operations)

	// choice matches a rule's name, or the innermost list of alternatives.
	choice = regexp.MustCompile(`<[a-z-]+>|\([^()]*\)`)

	families = strings.Fields(`deployment statefulset daemonset job cronjob volume garbage budget quota service taint
		preemption`)
)

func parseRules(text string) map[string][]string {
	parsed := map[string][]string{}
	var name string
	for line := range strings.SplitSeq(strings.ReplaceAll(text, "\n    ", " "), "\n") {
		if alternative, indented := strings.CutPrefix(line, "  "); indented {
			parsed[name] = append(parsed[name], alternative)
		} else {
			name = line
		}
	}
	return parsed
}

// A plan has the commands that a run tries, in three phases. Many random commands find nothing to change, so the run
// continues with them until -steps have had an effect.
type plan struct{ start, random, finish []string }

// sequence mixes the operations of up to three families with those of a kubelet. Consecutive seeds cover all families.
func sequence(seed int) plan {
	r := rand.New(rand.NewPCG(uint64(seed), 0))
	start := "<nodes>"
	next := "<kubelet>|<kubelet>"
	mix := []string{families[seed%len(families)], pick(r, families), pick(r, families)}
	for _, family := range mix[:2+r.IntN(2)] {
		start += ";<" + family + "-start>"
		next += "|<" + family + ">"
	}
	return plan{
		start:  expand(r, start, 1),
		random: expand(r, "("+next+")", *steps*20),
		finish: expand(r, "reap pods", 3), // lets the pending deletions finish
	}
}

func placements(seed int) plan {
	r := rand.New(rand.NewPCG(uint64(seed), 1))
	return plan{start: expand(r, "<placement-start>", 1), random: expand(r, "<placement>", *steps)}
}

func expand(r *rand.Rand, pattern string, times int) (commands []string) {
	for range times {
		text := pattern
		for choice.MatchString(text) {
			text = choice.ReplaceAllStringFunc(text, func(match string) string {
				inner := match[1 : len(match)-1]
				if match[0] == '(' {
					return pick(r, strings.Split(inner, "|"))
				}
				if rules[inner] == nil {
					panic("operations.txt has no rule " + match)
				}
				return pick(r, rules[inner])
			})
		}
		for line := range strings.SplitSeq(text, ";") {
			commands = append(commands, strings.TrimSpace(line))
		}
	}
	return commands
}

func pick(r *rand.Rand, alternatives []string) string { return alternatives[r.IntN(len(alternatives))] }
