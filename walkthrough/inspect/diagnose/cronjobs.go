package diagnose

// With concurrencyPolicy Forbid, a CronJob skips its runs while one is active. That is intended for a run that is slow,
// but one that hangs stops the CronJob for good.

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/robfig/cron/v3"
)

// A cronRun is a Job of a CronJob. Its times are Unix seconds.
type cronRun struct {
	Name        string
	Created     int64
	Completed   int64 // 0 unless it has succeeded
	IsActive    bool  `db:"is_active"`
	IsSuspended bool  `db:"is_suspended"`
	HasDeadline bool  `db:"has_deadline"`
}

// A Job that was started by hand has the owner, but is not in status.active and blocks nothing.
const selectCronRuns = `SELECT job.name, coalesce(unixepoch(job.created), 0) AS created,
		coalesce(unixepoch(job.json ->> '$.status.completionTime'), 0) AS completed,
		EXISTS (SELECT * FROM json_each(cron.json, '$.status.active') AS ref
			WHERE ref.type = 'object' AND ref.value ->> '$.uid' = job.uid) AS is_active,
		job.json ->> '$.spec.suspend' IS 1 AS is_suspended,
		job.json ->> '$.spec.activeDeadlineSeconds' IS NOT NULL AS has_deadline
	FROM all_objects AS cron CROSS JOIN owner ON owner.uid = cron.uid CROSS JOIN all_objects AS job ON job.key = owner.key
	WHERE cron.key = ? AND job.resource = 'jobs'
	ORDER BY job.created`

// blockedSchedule returns the stall of a CronJob whose active Job keeps the next from starting.
func (r *reader) blockedSchedule(ctx context.Context, o *controlled, events []controllerEvent) (stall, error) {
	if o.Spec.ConcurrencyPolicy != "Forbid" {
		return stall{}, nil
	}
	var runs []cronRun
	if err := r.query(ctx, &runs, selectCronRuns, o.symptom.Key); err != nil {
		return stall{}, err
	}
	skip := newestOf(events, "JobAlreadyActive")
	i := slices.IndexFunc(runs, func(run cronRun) bool { return run.IsActive && run.Completed == 0 })
	if i < 0 { // an import may have the CronJob without its Jobs
		if len(o.Status.Active) > 0 && len(runs) == 0 && skip.Time.After(o.Status.LastScheduleTime.Time) {
			return stall{cause: controllerReports + skip.Message, isIntended: true}, nil
		}
		return stall{}, nil
	}
	active := runs[i]
	isReported := skip.Seconds > active.Created
	// Events expire. The controller's time zone is unknown, which can account for one scheduled time, but not for two.
	hasLostRun := o.wasDueTwice(time.Unix(active.Created, 0))
	if !isReported && !hasLostRun {
		return stall{}, nil
	}
	age := o.now.Unix() - active.Created
	s := stall{isIntended: true}
	s.cause = fmt.Sprintf("job/%s has not finished after %s, and concurrencyPolicy Forbid allows no other Job until it does.",
		active.Name, span(age))
	longest, hasCompleted := longestRun(runs)
	if hasCompleted {
		s.cause += fmt.Sprintf(" The completed Jobs that remain took at most %s.", span(longest))
	}
	if isReported {
		s.cause += " " + controllerReports + skip.Message
	}
	isOverdue := age >= overdueSeconds && age > 2*longest && (hasCompleted || hasLostRun)
	if !isOverdue || active.IsSuspended || active.HasDeadline {
		return s, nil
	}
	// The simulator may only have assumed that the program keeps running.
	assumed, err := r.uncheckedPrograms(ctx, o.symptom.Namespace, o.symptom.Key)
	s.isFailure = len(assumed) == 0
	return s, err
}

// missedRuns returns the stall of a CronJob whose deadline keeps passing. With a short one, the controller sends no Event.
func (o *controlled) missedRuns() stall {
	deadline := o.Spec.StartingDeadlineSeconds
	since := cmp.Or(o.Status.LastScheduleTime, o.Metadata.CreationTimestamp)
	if deadline == nil || len(o.Status.Active) > 0 || !o.wasDueTwice(since.Time) {
		return stall{}
	}
	return stall{cause: fmt.Sprintf("It has missed its last runs, each of which had to start within %d seconds "+
		"(spec.startingDeadlineSeconds).", *deadline)}
}

func longestRun(runs []cronRun) (seconds int64, hasCompleted bool) {
	for _, run := range runs {
		if run.Completed != 0 {
			seconds = max(seconds, run.Completed-run.Created)
			hasCompleted = true
		}
	}
	return seconds, hasCompleted
}

// wasDueTwice reports whether two scheduled times have passed since a moment. The controller makes up only for the last.
func (o *controlled) wasDueTwice(since time.Time) bool {
	text := o.Spec.Schedule
	if o.Spec.TimeZone != "" {
		text = "TZ=" + o.Spec.TimeZone + " " + text
	}
	// The parser panics on a time zone without a schedule, which only an import can have.
	if !strings.Contains(text, " ") && !strings.HasPrefix(text, "@") {
		return false
	}
	schedule, err := cron.ParseStandard(text)
	if err != nil {
		return false
	}
	first := schedule.Next(since.UTC())
	second := schedule.Next(first)
	return !first.IsZero() && !second.IsZero() && !second.After(o.now)
}
