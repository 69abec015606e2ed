package scenarios

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"kuberow/test/e2e"
)

var differingField = regexp.MustCompile(`^[-+] (\w+)\S* ([\w.]+)`)

// symptom returns the first field that differs. Shrinking keeps it, so that it does not drift to another difference.
func (o outcome) symptom() string {
	if match := differingField.FindStringSubmatch(o.difference); match != nil {
		return match[1] + " " + match[2]
	}
	return ""
}

// shrink removes the commands that a difference does not need. A run mostly waits, so this tries to omit each command
// concurrently, and then all the dispensable ones together, or as many of them as possible.
func shrink(o outcome, compare func(plan) (outcome, error)) (outcome, error) {
	for {
		lines := o.own.commands()
		without := func(indexes ...int) (outcome, error) {
			rest := slices.Clone(lines)
			for _, i := range slices.Backward(indexes) {
				rest = slices.Delete(rest, i, i+1)
			}
			return compare(plan{start: rest})
		}
		tries := make([]outcome, len(lines)-1) // the last command is always needed
		if err := concurrently(len(tries), func(i int) (err error) {
			tries[i], err = without(i)
			return err
		}); err != nil {
			return o, err
		}
		var spare []int
		for i, try := range tries {
			if try.symptom() == o.symptom() {
				spare = append(spare, i)
				o = try
			}
		}
		if len(spare) == 0 {
			return o, nil
		}
		for ; len(spare) > 1; spare = spare[(len(spare)+1)/2:] {
			try, err := without(spare...)
			if err != nil {
				return o, err
			}
			if try.symptom() == o.symptom() {
				o = try
				break
			}
		}
	}
}

func TestShrinkKeepsOnlyNeededCommands(t *testing.T) {
	failing := regexp.MustCompile("b.*[de].*g") // d and e are dispensable, but not together
	compare := func(commands plan) (o outcome, err error) {
		o.own, err = parseHistory(strings.Join(commands.start, "\n"))
		o.difference = "+ pods/a status.phase=Failed"
		if failing.MatchString(strings.Join(commands.start, "")) {
			o.difference = "+ pods/a kind=Pod"
		}
		return o, err
	}
	o, err := compare(plan{start: strings.Split("abcdefg", "")})
	e2e.Must(t, err)
	o, err = shrink(o, compare)
	e2e.Must(t, err)
	if got := strings.Join(o.own.commands(), ""); got != "bdg" && got != "beg" {
		t.Errorf("got %s, want bdg or beg", got)
	}
}
