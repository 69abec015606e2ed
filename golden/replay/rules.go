package replay

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"kuberow/golden/internal/recording"
	"kuberow/golden/internal/script"
	"kuberow/server"
)

// noteChangedRules is for a converted file that has failed. It names the rules that have changed since the file's
// format, and that the run has met. report has the differences, and err is why the run stopped.
func (s *session) noteChangedRules(report string, err error) {
	origin := s.file.Origin
	mentions := func(words ...string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(report, word) })
	}
	anyCommand := func(test func(string) bool) bool { return slices.ContainsFunc(s.document.commandLines(), test) }
	wasIsolated := func(command string) bool {
		inner, _ := strings.CutPrefix(command, "(")
		return inner != command && script.HasFinalEffect(inner[:max(0, strings.LastIndex(inner, ")"))])
	}
	mayStartTestPod := func(command string) bool {
		return script.Calls(command, "helm") || slices.Contains(script.Words(command), "run")
	}
	for _, rule := range []struct {
		last    int // the last format without the rule
		applies bool
		text    string
	}{
		{1, true, "pods run their commands, and the cluster has metrics, load balancers and Ingress"},
		{
			recording.StrictFormat, anyCommand(func(command string) bool { return strings.Contains(command, " {}") }),
			"{} stands for the server only in {}/PATH and --server={}",
		},
		{recording.StrictFormat, errors.Is(err, errNotRepeatable), "an update runs the commands several times"},
		{
			recording.FlatFormat, mentions("(stdin)", "(set)", "(dropped)"),
			"the input of exec and the changes of admission are compared",
		},
		{
			recording.FlatFormat, mentions("<secret"),
			"more of a Secret's values are masked, but a common one only next to its key",
		},
		{
			recording.FlatFormat, len(s.cluster.skippedTests.list()) > 0 || anyCommand(mayStartTestPod),
			"a test pod runs its commands and ends",
		},
		{recording.NestedFormat, s.kubeconfig.changed, "a change to the kubeconfig lasts for later commands"},
		{
			recording.SharedShellFormat,
			origin.Format == recording.SharedShellFormat && (s.retried || anyCommand(wasIsolated)) ||
				errors.Is(err, errShellEnded),
			"one shell runs all lines: exit and set -e end it, a failed attempt's variables last, and a line in " +
				"parentheses passes on nothing",
		},
		{recording.SharedShellFormat, s.document.homeAdvice != "", "the commands have a private home directory"},
		{recording.SharedShellFormat, origin.EmptiedNamespace, "a deleted Namespace keeps its objects for five seconds"},
		{
			recording.SharedShellFormat, origin.SeededKeys && mentions("<secret", "CERTIFICATE", "| MII", "LS0t"),
			"a deterministic cluster has random keys",
		},
		{
			recording.SharedShellFormat, s.file.Simulation != server.SimulateReady && len(s.cluster.standIns.list()) > 0,
			"a probe that passes by assumption has no initial delay, and a Job or test that cannot run has no result",
		},
	} {
		if origin.Format <= rule.last && rule.applies {
			s.document.changedRules = append(s.document.changedRules, rule.text)
		}
	}
}

// describeRules returns "" if no changed rule explains the failure.
func (d *document) describeRules() string {
	if len(d.changedRules) == 0 {
		return ""
	}
	return fmt.Sprintf("Note: %s has format %d. These rules have changed since, and may be the cause:\n  - %s\n"+
		"If so, adapt the commands where needed, and record the new results. See kuberow docs upgrading.\n",
		d.path, d.file.Origin.Format, strings.Join(d.changedRules, "\n  - "))
}
