package manifestgrade

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
	"kuberow/internal/base/shellword"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
	"kuberow/walkthrough/inspect/trace"
	"kuberow/walkthrough/internal/cmdline"
)

// A Step is a command of the teacher's that runs after a student's manifests are applied.
type Step struct {
	Name string `json:"name,omitempty"`
	Run  string `json:"run"`
}

// StepResult is the result of a step, which is a row of lab_steps, or of a criterion's command.
type StepResult struct {
	Name, Command string
	Status        int
	Output        string
	RawOutput     string `db:"raw_output" json:"-"`

	run        string       // the command as lab.yaml has it
	quoted     string       // Command, as one would type it
	uncut      string       // Output without its limit, for a criterion
	criterion  string       // the name of the one whose command it is
	trace      trace.Result // of its last connection, if that and the command failed
	closedPort uint16       // to which a policy dropped that connection, if nothing listens there
}

// StepsTable creates lab_steps. It runs after the cluster has stopped, so nothing in a submission can write to it.
const StepsTable = `CREATE TABLE lab_steps (name TEXT, command TEXT, status INTEGER, output TEXT, raw_output TEXT)`

const maxStepOutput = 64 << 10

// CheckSteps rejects a command that cannot be parsed, and two steps with the same name.
func CheckSteps(steps []Step) error {
	for i, s := range steps {
		if _, err := play.Words(s.Run); err != nil {
			return fmt.Errorf("step %d: run: %w", i+1, err)
		}
		if s.Name != "" && slices.ContainsFunc(steps[:i], func(earlier Step) bool { return earlier.Name == s.Name }) {
			return fmt.Errorf("two steps are named %q", s.Name)
		}
	}
	return nil
}

// runSteps continues after a command that fails, which is a result like any other.
func (t *planTrial) runSteps(ctx context.Context, l *Lab, d *play.Desk) error {
	for i, s := range l.Steps {
		if err := t.runStep(ctx, l, d, s, ""); err != nil {
			return fmt.Errorf("step %d: %w", i+1, err)
		}
	}
	return nil
}

func (t *planTrial) runStep(ctx context.Context, l *Lab, d *play.Desk, s Step, criterion string) error {
	t.guesses.enter(len(t.steps))
	result, err := typeStep(ctx, d, s, l.Names)
	t.guesses.enter(betweenSteps)
	if err != nil {
		return err
	}
	result.criterion = criterion
	t.steps = append(t.steps, result)
	return t.settle(ctx, d)
}

func typeStep(ctx context.Context, d *play.Desk, s Step, queries play.Names) (StepResult, error) {
	words, err := play.Words(s.Run)
	if err != nil {
		return StepResult{}, err
	}
	names := queries.Choose("", d.Databases()...) // again for each step, since pods get replaced
	for i, word := range words {                  // word by word, so that a student's value cannot add arguments
		words[i] = names.ReplaceContext(ctx, word)
	}
	if err := names.Err(); err != nil {
		return StepResult{}, err
	}
	raw, status, err := d.Type(ctx, WithoutWaiting(words))
	output := strings.TrimSuffix(raw, fmt.Sprintf("command terminated with exit code %d\n", status))
	return StepResult{
		Name: s.Name, Command: strings.Join(words, " "), run: s.Run, quoted: shellword.Join(words),
		Status: status, uncut: strings.TrimSpace(output),
		Output:    strings.TrimSpace(output[:min(len(output), maxStepOutput)]),
		RawOutput: raw[:min(len(raw), maxStepOutput)],
	}, err
}

// noWait has the flags that keep kubectl from waiting for a cluster whose clock stands still.
// rollout status cannot use --watch=false, with which it succeeds even if the rollout is stuck.
var noWait = map[string]string{
	"delete": "--wait=false", "wait": "--timeout=0", "rollout status": "--timeout=10s", "drain": "--timeout=15s",
	"exec": "--pod-running-timeout=1s", "logs": "--pod-running-timeout=1s",
}

// WithoutWaiting returns the command line for words, with a flag that keeps kubectl from waiting for the clock.
func WithoutWaiting(words []string) string {
	if c, err := cmdline.Parse(words); err == nil && noWait[c.Verb] != "" { // Type reports an error
		end := slices.Index(words, "--")
		if end < 0 {
			end = len(words)
		}
		words = slices.Insert(slices.Clone(words), end, noWait[c.Verb])
	}
	return shellword.Join(words)
}

// openForGrading opens the database of a stopped cluster.
func openForGrading(ctx context.Context, path string) (*sqlx.DB, error) {
	db, err := sqlx.Open("sqlite", dbfile.URI(path, "mode=rw&_pragma=synchronous(off)"))
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(1)
	if err := submission.LimitSQL(ctx, db); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return db, nil
}

// openWithSteps is openForGrading, and adds the table lab_steps.
func openWithSteps(ctx context.Context, path string, steps []StepResult) (*sqlx.DB, error) {
	db, err := openForGrading(ctx, path)
	if err != nil {
		return nil, err
	}
	steps = slices.DeleteFunc(slices.Clone(steps), func(s StepResult) bool { return s.criterion != "" })
	_, err = db.ExecContext(ctx, StepsTable)
	if err == nil && len(steps) > 0 {
		_, err = db.NamedExecContext(ctx, `INSERT INTO lab_steps (name, command, status, output, raw_output)
			VALUES (:name, :command, :status, :output, :raw_output)`, steps)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("record the steps: %w", err), db.Close())
	}
	return db, nil
}
