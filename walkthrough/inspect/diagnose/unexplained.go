package diagnose

import (
	"context"
	"strings"
)

const unknownRule = "unknown"

const (
	// overdueSeconds is how long an object may start or be deleted before that is a finding, even without a cause.
	overdueSeconds = 600
	// volumeSeconds is that time for a pod that the scheduler rejects because of a volume. The rules leave such a
	// pod to its claim, and give a provisioner one minute.
	volumeSeconds = 120
)

const selectSchedulerMessage = `SELECT message FROM object_conditions
	WHERE key = ? AND type = 'PodScheduled' AND status = 'False' AND message <> ''`

// unexplained divides the objects that no rule explains into those that are overdue and the others.
func (r *reader) unexplained(
	ctx context.Context, effects []effect, explained map[string]bool,
) (overdue []problem, waiting []Symptom, err error) {
	waiting = []Symptom{}
	for _, e := range effects {
		if !e.Seconds.Valid || explained[e.Key] {
			continue
		}
		explained[e.Key] = true
		p := problem{Symptom: e.Symptom, Rule: unknownRule, Command: describeCommand(e.Symptom)}
		p.Cause = "Unknown. It has lasted for more than 10 minutes, and no rule explains it."
		var messages []string
		if e.Symptom.Symptom == "Pending" && e.Seconds.Int64 >= volumeSeconds {
			if err := r.query(ctx, &messages, selectSchedulerMessage, e.Key); err != nil {
				return nil, nil, err
			}
		}
		for _, message := range messages {
			reasons, _, _ := strings.Cut(message, " preemption: ")
			p.Rule = "unschedulable"
			p.Certain = true
			p.Cause = "The pod has no node. The scheduler reports: " + reasons
		}
		if e.Seconds.Int64 >= overdueSeconds || p.Certain && strings.Contains(strings.ToLower(p.Cause), "volume") {
			overdue = append(overdue, p)
		} else {
			waiting = append(waiting, e.Symptom)
		}
	}
	return overdue, waiting, nil
}

func describeCommand(s Symptom) string {
	return withNamespace("kubectl describe "+s.Object(), s.Namespace)
}

func withNamespace(command, namespace string) string {
	if namespace == "" || namespace == "default" {
		return command
	}
	return command + " -n " + namespace
}
