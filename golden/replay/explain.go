package replay

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"k8s.io/client-go/kubernetes/scheme"

	"kuberow/golden/internal/recording"
	"kuberow/golden/internal/script"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
	"kuberow/internal/base/version"
	"kuberow/internal/model/addons"
	"kuberow/walkthrough/inspect/diagnose"
)

// printCaveats says what a passing run does not show.
func (s *session) printCaveats(f *recording.File) {
	if n := f.Failures(); n > 0 {
		fmt.Fprintf(s.Out, "%s failed as recorded.\n", screen.Count(n, "command"))
	}
	if names := f.Uncompared(); names != "" {
		fmt.Fprintf(s.Out, "Not compared in full: %s.\n", names)
	}
	if names := f.Unseen(); names != "" {
		fmt.Fprintf(s.Out, "Not compared: %s.\n", names)
	}
	if f.HasUnrecordedMutations(s.run) {
		fmt.Fprintln(s.Out, "Not compared: the fields that admission added.")
	} else if !s.cluster.disposable && f.Requests() > 0 {
		fmt.Fprintln(s.Out, "Not compared: new fields that admission adds, unless the server is kuberow.")
	}
	s.printStandIns()
}

func (s *session) printStandIns() {
	if all := s.cluster.standIns.list(); all != nil {
		fmt.Fprintf(s.Out, "Replaced by stand-ins: %s.\n", screen.Plain(strings.Join(all, ", ")))
		if s.Update {
			fmt.Fprintf(s.Out, "To test them too, %s.\n", dockerRemedy)
		}
	}
	for _, text := range s.cluster.skippedTests.list() {
		fmt.Fprintf(s.Out, "Did not run, but counts as succeeded: %s.\n", screen.Plain(text))
	}
	s.document.printAssumed(s.Out)
}

// A commandError is about a command that has begun to fail. The commands after it would only add noise.
type commandError struct {
	step   *recording.Step
	exit   int
	output string
	advice string // lines to append

	endedShell bool
}

const endRemedy = `It ended the shell, so no later line can run. Put an exit in parentheses, and turn off set -e for a
command that may fail.`

func (s *session) describeFailure(
	ctx context.Context, step *recording.Step, output string, exit int, endedShell bool,
) *commandError {
	e := &commandError{step: step, exit: exit, output: s.run.Hide(output), endedShell: endedShell}
	e.advice = s.explainCommand(step) + s.explainFailure(ctx, step.Command, output, exit)
	if endedShell {
		e.advice += "\n" + endRemedy
	}
	return e
}

func (e *commandError) describe() string {
	output := screen.Escape(abridge(e.output))
	return strings.TrimSpace(fmt.Sprintf("%q exited with status %d:\n%s", e.step.Title(), e.exit, output)) + e.advice
}

// Error implements error.
func (e *commandError) Error() string {
	if e.endedShell {
		return e.describe()
	}
	return fmt.Sprintf("%s\nIf it should fail, end its recorded lines with \"? %d\".", e.describe(), e.exit)
}

// Is lets errors.Is find errShellEnded.
func (e *commandError) Is(target error) bool { return e.endedShell && errors.Is(target, errShellEnded) }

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

// Each remedy is printed only if the facts allow it.
const (
	operatorRemedy = `Replay's pods are simulated, so no operator acts on the custom resources.
Start yours in a line that ends in &, or ` + dockerRemedy + "."
	webhookRemedy = `Replay's pods are simulated, so the webhook's server does not run.
Delete its configuration in a "!" line above the command, or ` + dockerRemedy + "."
	placeholderRemedy = `The image %s is not simulated, so a placeholder handled a connection to it.
If a test needs the real one, leave it out with Helm's --filter or --no-hooks, or ` + dockerRemedy + "."
	cleanupRemedy = `The command deleted or changed objects after its wait, so what it waited for may be gone.
To find the cause, run the command without its cleanup.`
)

// explainFailure returns lines to append to a failed command's output, or "" if that needs no explanation.
func (s *session) explainFailure(ctx context.Context, command, output string, exit int) string {
	switch {
	case s.cluster.disposable && strings.Contains(output, "webhook") && strings.Contains(output, addons.NoServer):
		return "\n" + webhookRemedy
	case timedOut(command, output, exit):
		return s.explainWait(ctx)
	case hookMessage().MatchString(output):
		return s.explainHook(ctx)
	}
	return ""
}

// explainCommand is like explainFailure, for what the text of the commands shows.
func (s *session) explainCommand(step *recording.Step) (advice string) {
	if notSimulated().MatchString(s.latestOutput) {
		advice += "\n" + programRemedy
	}
	advice += explainUnknownKinds(s.latestOutput)
	if s.file.Shell != "bash" && script.NeedsBash(step.Runnable()) {
		advice += fmt.Sprintf("\nThe file's shell is %s. If the command needs bash, write \"# shell: bash\".", s.file.Shell)
	}
	if path := s.pathInProject(step); path != "" {
		advice += fmt.Sprintf("\nWith input files, the commands run in a temporary directory. Write \"$%s/%s\".",
			dirVariable, screen.Plain(path))
	}
	for _, other := range s.file.Steps {
		if other.Line < step.Line && script.LeavesJob(other.Runnable()) {
			return advice + fmt.Sprintf("\nThe job in line %d lost its connections when that line ended. "+
				"To keep them, start it on a line of its own.", other.Line)
		}
	}
	return advice
}

// unknownKind matches the error of apimachinery's RESTMapper. A client gives up before it sends the object.
var unknownKind = lazyregexp.New(`no matches for kind \\?"(\w+)\\?" in version \\?"([\w.-]+)/(\w+)`)

func explainUnknownKinds(output string) (advice string) {
	for _, m := range unknownKind().FindAllStringSubmatch(output, -1) {
		line := fmt.Sprintf("\nThe cluster has no CRD for the kind %s in %s/%s. Save it from the project that defines it, "+
			"and add this line above the command: ! kubectl apply --server-side -f FILE", m[1], m[2], m[3])
		if scheme.Scheme.IsGroupRegistered(m[2]) {
			line = fmt.Sprintf("\nKubernetes %s does not serve the kind %s in %s/%s.", version.Kubernetes, m[1], m[2], m[3])
		}
		if !strings.Contains(advice, line) {
			advice += line
		}
	}
	return advice
}

// pathInProject returns a word of a command that names a file only from the recording's directory, or "".
func (s *session) pathInProject(step *recording.Step) string {
	exists := func(dir, path string) bool {
		_, err := os.Stat(filepath.Join(dir, path))
		return err == nil
	}
	for _, word := range script.Words(step.Runnable()) {
		path := word[strings.LastIndex(word, "=")+1:]
		isPrinted := path != "" && strings.Contains(s.latestOutput, path)
		if isPrinted && !filepath.IsAbs(path) && exists(filepath.Dir(s.document.path), path) && !exists(s.dir, path) {
			return path
		}
	}
	return ""
}

func (s *session) explainWait(ctx context.Context) string {
	return s.diagnose(ctx, func(ctx context.Context, report *diagnose.Report) (remedy string, replaces bool) {
		hasCause := len(report.Findings)+len(report.Guesses)+len(report.Stalls) > 0
		isExplained := len(report.Findings)+len(report.Waiting) > 0
		switch {
		case s.cleanup != nil && s.cleanup.cleanedUp && !hasCause:
			return cleanupRemedy, !isExplained
		case !isExplained && !s.file.OnDocker && len(s.jobs) == 0 && s.cluster.hasCustomResources(ctx):
			return operatorRemedy, false
		}
		return "", false
	})
}

func (s *session) explainHook(ctx context.Context) string {
	return s.diagnose(ctx, func(context.Context, *diagnose.Report) (string, bool) {
		if image := s.cluster.placeholder.Load(); image != nil {
			return fmt.Sprintf(placeholderRemedy, screen.Plain(*image)), false
		}
		return "", false
	})
}

// An adviser returns a remedy for a diagnosis, or "". It replaces a diagnosis that would call the cluster healthy.
type adviser func(context.Context, *diagnose.Report) (remedy string, replaces bool)

// diagnose examines the cluster while it still exists. ctx may have expired.
func (s *session) diagnose(ctx context.Context, advise adviser) string {
	if s.cluster.diagnose == nil || errors.Is(ctx.Err(), context.Canceled) {
		return ""
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	report, err := s.cluster.diagnose(ctx)
	if err != nil {
		return "\nThe diagnosis failed: " + screen.Plain(err.Error())
	}
	remedy, replaces := advise(ctx, report)
	if replaces {
		return "\n" + remedy
	}
	text := screen.Escape(abridge(s.run.Hide(report.Text(screen.Of(io.Discard)))))
	text = strings.TrimSpace(strings.TrimSpace(text) + "\n\n" + remedy)
	return "\nAfter the command had ended, kuberow diagnose reported:\n\n" + text
}
