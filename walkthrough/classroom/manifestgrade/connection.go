package manifestgrade

import (
	"context"
	"fmt"
	"slices"

	"kuberow/internal/model/imagemodel"
	"kuberow/walkthrough/classroom/internal/criteria"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/inspect/trace"
)

// lastRunningSQL returns 0, for the newest revision, if a pod still runs. Otherwise it returns the last at which it ran,
// as for the client of kubectl run --rm, or -1.
const lastRunningSQL = `
	SELECT coalesce((SELECT iif(id IN (SELECT id FROM live WHERE key = ?1), 0, mod_revision) FROM kv
		WHERE key = ?1 AND value ->> '$.status.phase' = 'Running' ORDER BY mod_revision DESC), -1)`

// traceLastStep explains the connection that made a command fail, while the cluster is still in that state.
func (t *planTrial) traceLastStep(ctx context.Context, d *play.Desk) error {
	step := &t.steps[len(t.steps)-1]
	guesses := t.guesses.during(len(t.steps) - 1)
	g, found := failedConnection(guesses)
	if step.Status == 0 || !found {
		return nil
	}
	for _, other := range guesses {
		if other.Kind == imagemodel.DroppedAtClosedPort && isSamePod(g, other) {
			step.closedPort = other.Port
		}
	}
	var revision int64
	key := "/registry/pods/" + g.Namespace + "/" + g.Pod
	if err := d.Database().GetContext(ctx, &revision, lastRunningSQL, key); err != nil || revision < 0 {
		return err
	}
	network, err := trace.Load(ctx, d.Database(), revision)
	if err != nil {
		return fmt.Errorf("trace a connection: %w", err)
	}
	result, err := network.Trace(trace.Request{Namespace: g.Namespace, Pod: g.Pod, Host: g.What, Port: g.Port})
	isLookup := g.Port == 0 // the steps after it would be about a port that the command did not use
	if !isLookup || result.Fault == trace.NameFault || result.Fault == trace.DNSBlocked {
		step.trace = result
	}
	return err
}

// failedConnection returns the last one from a container that the command entered. Other pods connect meanwhile too.
func failedConnection(guesses []imagemodel.Guess) (imagemodel.Guess, bool) {
	for _, g := range slices.Backward(guesses) {
		isEntered := func(other imagemodel.Guess) bool {
			return (other.Kind == imagemodel.Entered || other.Kind == imagemodel.ReadLog) && isSameContainer(g, other)
		}
		if g.Kind == imagemodel.FailedConnection && slices.ContainsFunc(guesses, isEntered) {
			return g, true
		}
	}
	return imagemodel.Guess{}, false
}

// isBlocked also holds if a policy drops the lookup of the name. A port without a server shows nothing about a policy.
func (s StepResult) isBlocked() bool {
	return s.trace.Fault == trace.PolicyFault && s.closedPort == 0 || s.trace.Fault == trace.DNSBlocked
}

func (s StepResult) traceLines() (lines []criteria.Line) {
	for _, step := range s.trace.Steps {
		if step.Outcome == trace.Failed {
			lines = append(lines, criteria.Line{Text: excerpt("The connection ends at the step " + step.Name + ": " + step.Detail)})
		}
	}
	if s.trace.Cause != "" {
		lines = append(lines, criteria.Line{Text: excerpt("Likely cause: " + s.trace.Cause)})
	}
	if s.closedPort != 0 {
		lines = append(lines, criteria.Line{Text: fmt.Sprintf("Nothing listens on the pod's port %d.", s.closedPort)})
	}
	return lines
}
