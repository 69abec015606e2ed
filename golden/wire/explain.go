package wire

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"kuberow/golden/internal/recording"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
	"kuberow/internal/model/addons"
	"kuberow/walkthrough/inspect/ripple"
)

// printCaveats says what a passing run does not show.
func (s *session) printCaveats(f *recording.File) {
	if n := f.Failures(); n > 0 {
		fmt.Fprintf(s.Out, "%s failed as recorded.\n", ripple.Count(n, "command"))
	}
	if names := f.Uncompared(); names != "" {
		fmt.Fprintf(s.Out, "Not compared in full: %s.\n", names)
	}
	if names := f.Unseen(); names != "" {
		fmt.Fprintf(s.Out, "Not compared: %s.\n", names)
	}
	if f.HasUnrecordedMutations(s.run) {
		fmt.Fprintln(s.Out, "Not compared: the fields that admission added.")
	} else if !s.disposable && f.Requests() > 0 {
		fmt.Fprintln(s.Out, "Not compared: new fields that admission adds, unless the server is kuberow.")
	}
	s.printSkippedTests()
}

func (s *session) printSkippedTests() {
	if s.cluster.SkippedTests == nil {
		return
	}
	for _, text := range s.cluster.SkippedTests() {
		fmt.Fprintf(s.Out, "Did not run, but counts as succeeded: %s.\n", screen.Plain(text))
	}
}

// A commandError is about a command that has begun to fail. The commands after it would only add noise.
type commandError struct {
	step   *recording.Step
	exit   int
	output string
	advice string // see explainFailure
}

func (e *commandError) describe() string {
	output := screen.Escape(abridge(e.output))
	return strings.TrimSpace(fmt.Sprintf("%q exited with status %d:\n%s", e.step.Command, e.exit, output)) + e.advice
}

// Error implements error.
func (e *commandError) Error() string {
	return fmt.Sprintf("%s\nIf it should fail, end its recorded lines with \"? %d\".", e.describe(), e.exit)
}

var (
	hookMessage    = lazyregexp.New(`(?i)\b(pod|job)( \S+)? failed|status: Failed`)
	waitFlag       = lazyregexp.New(`--(timeout|wait)\b|\b(wait|rollout status) `)
	timeoutMessage = lazyregexp.New(`(?i)timed out|deadline exceeded|progress deadline|timeout (waiting|expired)`)
)

// timedOut reports whether a command that failed gave up waiting.
func timedOut(command, output string, exit int) bool {
	const exitOfTimeout = 124 // the program timeout prints nothing
	waitedSilently := strings.TrimSpace(output) == "" && waitFlag().MatchString(command)
	return exit == exitOfTimeout || waitedSilently || timeoutMessage().MatchString(output)
}

// Each remedy is printed only if the facts allow it; see waitRemedy and hookRemedy.
const (
	operatorRemedy = `Replay's pods are simulated, so no operator acts on the custom resources.
Start yours in a line that ends in &, or pass --kubeconfig for a cluster with real containers.`
	webhookRemedy = `Replay's pods are simulated, so the webhook's server does not run.
Delete its configuration in a "!" line above the command, or pass --kubeconfig for a cluster with real containers.`
	placeholderRemedy = `The image %s is not simulated, so a placeholder handled a connection to it.
If a test needs the real one, leave it out with Helm's --filter or --no-hooks, or pass --kubeconfig for a real cluster.`
	formatRemedy = "In format 3, a test pod never ends. To convert the file, delete a recorded line and run --update."
)

// explainFailure returns lines to append to a failed command's output, or "" if that needs no explanation.
func (s *session) explainFailure(ctx context.Context, command, output string, exit int) string {
	switch {
	case s.disposable && strings.Contains(output, "webhook") && strings.Contains(output, addons.NoServer):
		return "\n" + webhookRemedy
	case timedOut(command, output, exit):
		return s.explainWait(ctx)
	case hookMessage().MatchString(output):
		return s.diagnose(ctx, hookRemedy)
	case s.namespaces.emptiedEarly():
		return "\n" + namespaceRemedy
	}
	return ""
}

// explainMissing is for a command that sh could not start.
func (s *session) explainMissing(output string, exit int) string {
	switch {
	case exit != exitNotFound:
	case s.shell.shared == nil && strings.Contains(output, "source: not found"):
		return "\nThis system's sh has no source command; write \". ./FILE\" instead."
	case s.shell.shared != nil && slices.ContainsFunc(s.document.commandLines(), mayDefineFunction):
		return "\nA shell function lasts only for its own line, so define or source it on each line that calls it."
	}
	return ""
}

func (s *session) explainWait(ctx context.Context) string {
	return s.cleanup.qualify(s.diagnose(ctx, s.waitRemedy))
}

func (s *session) waitRemedy(f Facts) string {
	switch {
	case f.RunningTest && s.format == recording.FlatFormat && !s.Update:
		return formatRemedy
	case f.CustomResources && !f.Explained && len(s.jobs)+len(s.helpers) == 0:
		return operatorRemedy
	}
	return ""
}

func hookRemedy(f Facts) string {
	if f.Placeholder == "" {
		return ""
	}
	return fmt.Sprintf(placeholderRemedy, screen.Plain(f.Placeholder))
}

// diagnose examines the cluster while it still exists. ctx may have expired.
func (s *session) diagnose(ctx context.Context, remedy func(Facts) string) string {
	if s.cluster.Diagnose == nil || errors.Is(ctx.Err(), context.Canceled) {
		return ""
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	diagnosis, err := s.cluster.Diagnose(ctx)
	if err != nil {
		diagnosis = "The diagnosis failed: " + err.Error()
	}
	diagnosis = screen.Escape(abridge(s.run.Hide(strings.TrimSpace(diagnosis))))
	text := "\nAfter the command had ended, kuberow diagnose reported:\n\n" + diagnosis
	if s.cluster.Facts == nil {
		return text
	}
	if facts, err := s.cluster.Facts(ctx); err == nil && remedy(facts) != "" {
		text += "\n\n" + remedy(facts)
	}
	return text
}
