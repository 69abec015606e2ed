package replay

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"kuberow/golden/internal/script"
	"kuberow/internal/base/screen"
)

// jobWatch is the part of the driver that notes which processes a kill ends, and which a wait names.
//
// A kill also works in a subshell, so it is noted in a file. A wait does not, so it is noted in a variable. A wait for
// all jobs discards their statuses, so they are saved first. The redirections hide all this from set -x.
const jobWatch = `kuberow_save() { command wait "$1" && set -- "$1" 0 || set -- "$1" "$?"; ` +
	`command kill -0 "$1" || eval ": \${kuberow_exit_$1=$2}"; }; ` +

	// In $(...), dash has no jobs.
	`kuberow_resolve() { case $kuberow_job in %*) command jobs -p "$kuberow_job" >|"$kuberow_killed.job" && ` +
	`command read -r kuberow_job <"$kuberow_killed.job" || :;; esac; }; ` +

	`kuberow_kill() { kuberow_signal=TERM; ` +
	`case ${1-} in -[sn]) kuberow_signal=${2-};; -[!-]*) kuberow_signal=${1#-};; esac; ` +
	`case ${kuberow_signal#SIG} in HUP|INT|QUIT|KILL|TERM|hup|int|quit|kill|term|[1239]|15) ;; *) return 0;; esac; ` +
	`for kuberow_job do case $kuberow_job in "$kuberow_signal") ;; [%0-9]*) kuberow_resolve; ` +
	`! command kill -0 "$kuberow_job" || echo "$kuberow_job" >>"$kuberow_killed";; esac; done; }; ` +

	`kuberow_wait() { case $# in 0) eval "${kuberow_save_all-}";; esac; ` +
	`for kuberow_job do case $kuberow_job in -n) break;; esac; kuberow_resolve; ` +
	`kuberow_waited="${kuberow_waited-} $kuberow_job "; done; }; ` +

	`kill() { { kuberow_kill "$@"; command kill "$@" 2>&8; } 8>&2 2>/dev/null; }; ` +
	`wait() { { kuberow_wait "$@"; command wait "$@" 2>&8; } 8>&2 2>/dev/null; }`

// killedSuffix turns the name of a shell's file into that of its list of killed processes.
const killedSuffix = ".killed"

// watchLatestJob sets kuberow_result to the ID of the job that has just started.
const watchLatestJob = `kuberow_result=$!; kuberow_save_all="${kuberow_save_all-}kuberow_save $!; "`

// hasExited leaves the job's status in the shell, which may report it only once.
func (s *shell) hasExited(ctx context.Context, pid string) (bool, error) {
	result, err := s.ask(ctx, `\command kill -0 `+pid+" || kuberow_result=exited")
	return result != "", err
}

// failureOf returns the status of a job that has exited, or "" if it succeeded, was killed, or a wait has named it.
func (s *shell) failureOf(ctx context.Context, pid string) (string, error) {
	killed, err := os.ReadFile(s.file + killedSuffix)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	const query = `case ${kuberow_waited-} in *" %[1]s "*) kuberow_result=0;; ` +
		`*) kuberow_save %[1]s; kuberow_result=${kuberow_exit_%[1]s-unknown};; esac`
	status, err := s.ask(ctx, fmt.Sprintf(query, pid))
	// Another program, such as pkill, may have sent SIGHUP, SIGINT, SIGKILL or SIGTERM.
	excused := []string{"0", "129", "130", "137", "143"}
	if err != nil || slices.Contains(excused, status) || slices.Contains(strings.Fields(string(killed)), pid) {
		return "", err
	}
	return status, nil
}

// checkExit notes whether a job has exited. If a line may yet wait for it, its verdict is left to the end of the file.
func (s *session) checkExit(ctx context.Context, j *job) (err error) {
	if j.exited, err = s.shell.hasExited(ctx, j.pid); err != nil {
		return fmt.Errorf("check the background command: %w", err)
	}
	mayWait := func(line string) bool { return script.Calls(line, "wait") }
	if !j.exited || slices.ContainsFunc(s.document.commandLines(), mayWait) {
		return nil
	}
	return s.judgeJob(ctx, j)
}

// judgeJobs runs after the last line.
func (s *session) judgeJobs(ctx context.Context) error {
	for _, j := range s.jobs {
		if !j.exited {
			continue
		}
		if err := s.judgeJob(ctx, j); err != nil {
			return fmt.Errorf("line %d: %w", j.step.Line, err)
		}
	}
	return nil
}

// judgeJob returns an error if a job that has exited has failed.
func (s *session) judgeJob(ctx context.Context, j *job) error {
	const shownLines = 10
	status, err := s.shell.failureOf(ctx, j.pid)
	if err != nil {
		return fmt.Errorf("check the background command: %w", err)
	}
	if status == "" {
		return nil
	}
	lines := strings.Split(strings.TrimSpace(s.run.Hide(logEnd(j.log))), "\n")
	return fmt.Errorf("the background command %q exited with status %s:\n%s\n"+
		`If that is intended, end it with "kill $!", or check its status with "wait $!"`,
		j.step.Title(), status, screen.Escape(strings.Join(lines[max(0, len(lines)-shownLines):], "\n")))
}
