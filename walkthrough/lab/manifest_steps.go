package lab

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
	"kuberow/internal/base/shellword"
	"kuberow/walkthrough/internal/cmdline"
	"kuberow/walkthrough/play"
)

// A step is a command of the teacher's that runs after a student's manifests are applied.
type step struct {
	Name string `json:"name,omitempty"`
	Run  string `json:"run"`
}

// stepResult is a row of lab_steps.
type stepResult struct {
	Name, Command string
	Status        int
	Output        string
}

// stepsTable is created after the cluster has stopped, so nothing in a submission can write to it.
const stepsTable = `CREATE TABLE lab_steps (name TEXT, command TEXT, status INTEGER, output TEXT)`

const maxStepOutput = 64 << 10

func checkSteps(steps []step) error {
	for i, s := range steps {
		if _, err := play.Words(s.Run); err != nil {
			return fmt.Errorf("step %d: run: %w", i+1, err)
		}
		if s.Name != "" && slices.ContainsFunc(steps[:i], func(earlier step) bool { return earlier.Name == s.Name }) {
			return fmt.Errorf("two steps are named %q", s.Name)
		}
	}
	return nil
}

// runSteps continues after a command that fails, which is a result like any other.
func (t *planTrial) runSteps(ctx context.Context, l *Lab, d *play.Desk) error {
	for i, s := range l.Steps {
		result, err := runStep(ctx, d, s, l.Names)
		if err != nil {
			return fmt.Errorf("step %d: %w", i+1, err)
		}
		t.steps = append(t.steps, result)
		if result.Status == notSimulated && strings.Contains(result.Output, "simulated") {
			t.gaps = append(t.gaps, fmt.Sprintf("step %d needs a program that is not simulated", i+1))
		}
		if err := t.settle(ctx, d); err != nil {
			return err
		}
	}
	return nil
}

// notSimulated is the exit status of kubectl exec for a program that the simulator lacks.
const notSimulated = 126

func runStep(ctx context.Context, d *play.Desk, s step, queries play.Names) (stepResult, error) {
	words, err := play.Words(s.Run)
	if err != nil {
		return stepResult{}, err
	}
	names := queries.Choose("", d.Databases()...) // again for each step, since pods get replaced
	for i, word := range words {                  // word by word, so that a student's value cannot add arguments
		words[i] = names.ReplaceContext(ctx, word)
	}
	if err := names.Err(); err != nil {
		return stepResult{}, err
	}
	output, status, err := d.Type(ctx, withoutWaiting(words))
	output = strings.TrimSuffix(output, fmt.Sprintf("command terminated with exit code %d\n", status))
	output = strings.TrimSpace(output[:min(len(output), maxStepOutput)])
	return stepResult{s.Name, strings.Join(words, " "), status, output}, err
}

// noWait has the flags that keep kubectl from waiting for a cluster whose clock stands still.
// rollout status cannot use --watch=false, with which it succeeds even if the rollout is stuck.
var noWait = map[string]string{
	"delete": "--wait=false", "wait": "--timeout=0", "rollout status": "--timeout=10s", "drain": "--timeout=15s",
	"exec": "--pod-running-timeout=1s", "logs": "--pod-running-timeout=1s",
}

// withoutWaiting returns the command line for words.
func withoutWaiting(words []string) string {
	if c, err := cmdline.Parse(words); err == nil && noWait[c.Verb] != "" { // Type reports an error
		end := slices.Index(words, "--")
		if end < 0 {
			end = len(words)
		}
		words = slices.Insert(slices.Clone(words), end, noWait[c.Verb])
	}
	return shellword.Join(words)
}

func typeWithoutWaiting(ctx context.Context, d *play.Desk, line string) error {
	words, err := play.Words(line)
	if err != nil {
		return err
	}
	return typeLine(ctx, d, withoutWaiting(words))
}

var portWord = regexp.MustCompile(`(?::|\bnc .*[a-z.]\S* )(\d{2,5})\b`)

// dialedPorts returns what looks like a port in the commands, as in web:8080 or nc -z db 5432.
func dialedPorts(steps []stepResult) (ports []int64) {
	for _, s := range steps {
		for _, match := range portWord.FindAllStringSubmatch(s.Command, -1) {
			if port, err := strconv.ParseUint(match[1], 10, 16); err == nil && port > 0 {
				ports = append(ports, int64(port))
			}
		}
	}
	return ports
}

// openWithSteps opens the database of a stopped cluster, and adds the table lab_steps.
func openWithSteps(ctx context.Context, path string, steps []stepResult) (*sqlx.DB, error) {
	db, err := sqlx.Open("sqlite", dbfile.URI(path, "mode=rw&_pragma=synchronous(off)"))
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(1)
	_, err = db.ExecContext(ctx, stepsTable)
	if err == nil && len(steps) > 0 {
		_, err = db.NamedExecContext(ctx, `INSERT INTO lab_steps (name, command, status, output)
			VALUES (:name, :command, :status, :output)`, steps)
	}
	if err := errors.Join(err, limit(ctx, db)); err != nil {
		return nil, errors.Join(fmt.Errorf("record the steps: %w", err), db.Close())
	}
	return db, nil
}
