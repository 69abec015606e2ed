package wire

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/internal/escape"
	"kuberow/walkthrough/ripple"
	"kuberow/walkthrough/wire/internal/recording"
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
	output := escape.Text(abridge(e.output))
	return strings.TrimSpace(fmt.Sprintf("%q exited with status %d:\n%s", e.step.Command, e.exit, output)) + e.advice
}

// Error implements error.
func (e *commandError) Error() string {
	return fmt.Sprintf("%s\nIf it should fail, end its recorded lines with \"? %d\".", e.describe(), e.exit)
}

var (
	hookMessage    = regexp.MustCompile(`(?i)\b(pod|job)( \S+)? failed|status: Failed`)
	waitFlag       = regexp.MustCompile(`--(timeout|wait)\b|\b(wait|rollout status) `)
	timeoutMessage = regexp.MustCompile(`(?i)timed out|deadline exceeded|progress deadline|timeout (waiting|expired)`)
)

// timedOut reports whether a command that failed gave up waiting.
func timedOut(command, output string, exit int) bool {
	const exitOfTimeout = 124 // the program timeout prints nothing
	waitedSilently := strings.TrimSpace(output) == "" && waitFlag.MatchString(command)
	return exit == exitOfTimeout || waitedSilently || timeoutMessage.MatchString(output)
}

const (
	waitRemedy = `Replay's pods are simulated, so an operator or a hook may not do its work.
Create what is missing in a "!" line above the command, or run the command without waiting.
To use a cluster with real containers, pass --kubeconfig.`
	webhookRemedy = `Replay's pods are simulated, so the webhook's server does not run.
Delete its configuration in a "!" line above the command, or pass --kubeconfig for a cluster with real containers.`
	hookRemedy = `Test and hook pods run in the simulator, where a stand-in answers for an unknown image.
If that is the cause, leave them out with Helm's --filter or --no-hooks, or pass --kubeconfig for a real cluster.`
	formatRemedy = "In format 3, a test pod never ends. To convert the file, delete a recorded line and run --update."
)

// explainFailure returns lines to append to a failed command's output, or "" if that needs no explanation.
func (s *session) explainFailure(ctx context.Context, command, output string, exit int) string {
	switch {
	case s.disposable && strings.Contains(output, "webhook") && strings.Contains(output, "is simulated"):
		return "\n" + webhookRemedy
	case timedOut(command, output, exit):
		return s.explainWait(ctx)
	case hookMessage.MatchString(output):
		return s.diagnose(ctx, hookRemedy)
	}
	return ""
}

func (s *session) explainWait(ctx context.Context) string {
	if s.format == recording.FlatFormat && !s.Update {
		return s.diagnose(ctx, waitRemedy+"\n"+formatRemedy)
	}
	return s.diagnose(ctx, waitRemedy)
}

// diagnose examines the cluster while it still exists. ctx may have expired.
func (s *session) diagnose(ctx context.Context, remedy string) string {
	if s.cluster.Diagnose == nil || errors.Is(ctx.Err(), context.Canceled) {
		return ""
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	diagnosis, err := s.cluster.Diagnose(ctx)
	if err != nil {
		diagnosis = "The diagnosis failed: " + err.Error()
	}
	diagnosis = escape.Text(abridge(s.run.Hide(strings.TrimSpace(diagnosis))))
	return "\nWhen the command gave up, kuberow diagnose reported:\n\n" + diagnosis + "\n\n" + remedy
}
