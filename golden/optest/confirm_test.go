package optest

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"kuberow/golden/internal/endstate"
)

// cannedRun returns the result that a word stands for. A number is a run that ends with that value in its state.
func cannedRun(t *testing.T, word string, f fault, b *baseline) *result {
	res := &result{fault: f, baseline: b, scriptStarted: true, home: t.TempDir()}
	if err := os.WriteFile(filepath.Join(res.home, "operator.log"), []byte(word), 0o600); err != nil {
		t.Fatal(err)
	}
	switch word {
	case "dead":
		res.problem = "the operator does not keep running"
		res.setup = true
		res.early = b != nil
	case "typo":
		res.problem = "the operator does not keep running"
		res.setup = true
		res.early = true
		res.scriptStarted = false
	case "loop":
		res.problem = "the operator never converges"
	case "unreached":
		res.skipped = notReached
	case "slow":
		res.problem = "the run did not finish"
		res.outOfTime = true
	case "panic", "fatal":
		res.exit = exitWith(t, word)
	default:
		value := []byte(`{"metadata": {"name": "x"}, "minute": ` + word + `}`)
		rows := []endstate.Row{{Key: "x", Object: "a/x", Value: value, Author: endstate.Operator}}
		history, err := endstate.Decode(rows)
		if err != nil {
			t.Fatal(err)
		}
		res.state = endstate.New(history)
		res.writes = []write{{"create", "configmaps", 1}}
	}
	if res.state != nil && b != nil {
		res.details = (&test{ignored: matcher(nil)}).relevant(b.reference.differences(res.state))
	}
	if len(res.details) > 0 {
		res.problem = "the end state differs"
	}
	return res
}

func TestVerdicts(t *testing.T) {
	for name, c := range map[string]struct {
		only   string
		runs   string // after three clean runs that end with 1; those in parentheses are clean
		status int
		want   string // in the output, followed by the error
		kept   string
	}{
		"survived": {"fail", "1", 0, `^PASS: 0 findings from 1 faulted run`, ""},
		"finding":  {"fail", "2 2 (1)", 1, `^FAIL fail:.*minute: 2 instead of 1`, "fail-create-configmaps-1"},
		"race": {"fail", "2 1", 0, `^Not confirmed: .*a second run passed.*minute: 2 instead of 1.*Database:.*PASS`,
			"fail-create-configmaps-1-unconfirmed"},
		"clock": {"fail", "2 2 (2) 2", 0, `Not confirmed: .*a later clean run differed.*no longer compared.*PASS`,
			"fail-create-configmaps-1-unconfirmed"},
		"clock that ticks in the second run": {"fail", "loop 2 (2) 2", 0, `PASS`,
			"fail-create-configmaps-1-unconfirmed"},
		"finding in addition to a clock": {"fail", "loop loop (2) loop (3)", 1, `^FAIL fail:.*never converges`,
			"fail-create-configmaps-1"},
		"one failure after the fault": {"fail", "dead 2 1", 0, `before the fault.*PASS`,
			"fail-create-configmaps-1-unconfirmed fail-create-configmaps-1-unconfirmed.2"},
		"dead for good": {"fail", "dead dead (dead) (dead)", 2, `^STOPPED.*without any fault, the operator`,
			"clean.2"},
		"dead in faulted runs": {"fail", "dead dead (1)", 2,
			`Skipped 1 fault, because the run failed.*STOPPED.*no fault`,
			"fail-create-configmaps-1-unconfirmed"},
		"later clean run has a finding": {"fail", "loop loop (loop) (loop)", 1, `^FAIL clean: .*Also with: fail:`,
			"clean.2 fail-create-configmaps-1"},
		"old operator does not start": {"upgrade", "typo", 2, `^STOPPED.*old operator .* does not keep`, "upgrade"},
		"old operator fails twice":    {"upgrade", "dead dead", 2, `^STOPPED.*old operator .* not keep`, "upgrade"},
		"old operator fails once":     {"upgrade", "dead 1", 0, `before the fault.*PASS`, "upgrade-unconfirmed"},

		"none fired":    {"fail", "unreached", 2, `because the write did not occur.*STOPPED: 0 findings from 0`, ""},
		"some fired":    {"lose,fail", "unreached 1", 0, `^Skipped 1 fault, .*PASS: 0 findings from 1 faulted`, ""},
		"none applies":  {"drop,conflict", "", 2, `conflict, because .* update or patch.*drop, because .* watch`, ""},
		"none selected": {"clean", "", 0, `^PASS: 0 findings from 0`, ""},

		"exits": {"crash,lose,fail", "panic fatal panic", 0,
			`^Note: with crash.*status 3.*panic.*Database.*Reproduce.*Also with: fail\S+\s+Note: with lose.*fatal`,
			"crash-create-configmaps-1-exited fail-create-configmaps-1-exited lose-create-configmaps-1-exited"},
		"out of time": {"fail", "slow slow", 2, `^STOPPED.*with fail:\S+ the run did not`, "fail-create-configmaps-1"},
		"two clean runs in doubt": {"lose,fail", "2 2 (loop) (1) 2 2 (loop) (1)", 1,
			`Not confirmed: with clean.*Reproduce: clean\n\nFAIL: 1`,
			"clean-unconfirmed clean-unconfirmed.2 fail-create-configmaps-1 lose-create-configmaps-1"},
	} {
		t.Run(name, func(t *testing.T) {
			var out strings.Builder
			runs := strings.Fields("(1) (1) (1) " + c.runs)
			test := &test{template: &template{}, ignored: matcher(nil), Options: Options{
				Only: strings.Split(c.only, ","), Parallel: 1, Keep: t.TempDir(),
				Out: &out, Progress: &strings.Builder{}, Command: strings.Clone,
			}}
			if c.only == upgrade {
				test.old = &template{}
			}
			test.runOnce = func(_ context.Context, f fault, b *baseline) (*result, error) {
				if len(runs) == 0 || strings.HasPrefix(runs[0], "(") != (f.kind == clean) {
					t.Errorf("got a run with %s, want %q", f, runs)
					return nil, context.Canceled
				}
				word := strings.Trim(runs[0], "()")
				runs = runs[1:]
				return cannedRun(t, word, f, b), nil
			}
			passed, err := test.finish(t.Context(), test.sweep(t.Context()))
			status := 0
			if err != nil {
				status = 2
				out.WriteString(err.Error())
			} else if !passed {
				status = 1
			}
			text := regexp.MustCompile(`A clean run is kept.*\n`).ReplaceAllString(out.String(), "")
			if status != c.status || len(runs) > 0 || !regexp.MustCompile("(?s)"+c.want).MatchString(text) {
				t.Errorf("got status %d with %q left to run, want status %d and %s in:\n%s",
					status, runs, c.status, c.want, text)
			}
			logs, _ := filepath.Glob(filepath.Join(test.Keep, "*", "operator.log"))
			var kept []string
			for _, log := range logs {
				kept = append(kept, filepath.Base(filepath.Dir(log)))
			}
			if got := strings.Join(kept, " "); got != strings.TrimSpace("clean "+c.kept) {
				t.Errorf("kept %s", got)
			}
		})
	}
}
