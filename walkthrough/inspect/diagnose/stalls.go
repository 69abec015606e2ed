package diagnose

// An application can stop although none of its objects fails: its Deployment is paused, or its autoscaler is off.
// The controller then says so, and the report quotes it. signals.go lists those statements.

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A stall is a controller's statement that it has stopped or is skipping work on an object.
type stall struct {
	cause      string // empty if there is none
	isIntended bool
	isFailure  bool // it is a finding, not a note
}

// The symptoms of the stalls that are notes. Each has its own heading, so that a fault does not look intended.
const (
	pausedWork  = "paused or skipping work"
	blockedWork = "blocked or failing work"
)

// controlled has the fields of built-in objects that decide whether a statement holds.
type controlled struct {
	Metadata metav1.ObjectMeta
	Spec     struct {
		Paused, Suspend                       bool
		Schedule, TimeZone, ConcurrencyPolicy string
		StartingDeadlineSeconds               *int64
		ScaleTargetRef                        struct{ Kind, Name string }
		Resources                             corev1.VolumeResourceRequirements
		UpdateStrategy                        struct {
			Type          string
			RollingUpdate struct{ Partition int }
		}
	}
	Status struct {
		Phase            string
		Conditions       []struct{ Type, Status, Reason, Message string }
		Capacity         corev1.ResourceList
		LastScheduleTime metav1.Time
		Active           json.RawMessage // a CronJob's list of Jobs, which is absent if empty

		Replicas, UpdatedReplicas                      int // of a StatefulSet
		CurrentNumberScheduled, UpdatedNumberScheduled int // of a DaemonSet
	}

	symptom Symptom
	now     time.Time
}

// selectControlled leaves out the most numerous objects, unless their text has a condition that matters.
// A Deployment repeats the condition of its ReplicaSets.
const selectControlled = `SELECT * FROM (
	SELECT printf('%s', value ->> '$.kind') AS kind, namespace, name, l.key, CAST(value AS BLOB) AS value,
		(SELECT now FROM observed_clock) AS now
	FROM live AS l CROSS JOIN kv USING (id)
	WHERE resource IN ('deployments', 'replicasets', 'replicationcontrollers', 'statefulsets', 'daemonsets', 'jobs',
			'cronjobs', 'horizontalpodautoscalers', 'poddisruptionbudgets', 'pods', 'services', 'persistentvolumeclaims',
			'persistentvolumes', 'customresourcedefinitions', 'certificatesigningrequests', 'flowschemas',
			'storageversionmigrations')
		AND (NOT instr(api_group, '.') OR api_group GLOB '*.k8s.io')
		AND CASE resource
			WHEN 'pods' THEN instr(value, '"PodResize')
			WHEN 'replicasets' THEN instr(value, '"ReplicaFailure"') AND NOT instr(value, '"kind":"Deployment"')
			WHEN 'customresourcedefinitions' THEN instr(value, '"status":"False"')
			ELSE 1
		END AND json_valid(value))`

// addStalls adds to a report what controllers have stopped or are skipping.
func (r *reader) addStalls(ctx context.Context, report *Report, o Options, found *rows) error {
	objects, err := r.controlledIn(ctx, o, found)
	if err != nil {
		return err
	}
	for _, object := range objects {
		s, err := r.stallOf(ctx, object)
		if err != nil {
			return err
		}
		isExplained := report.affects(object.symptom.Key)
		if s.cause == "" || isExplained && !s.isIntended {
			continue
		}
		f := Finding{Symptom: object.symptom, Rule: "stalled", Cause: s.cause, Certain: true}
		f.Symptom.Symptom = blockedWork
		if s.isIntended && !s.isFailure {
			f.Symptom.Symptom = pausedWork
		}
		f.Command = describeCommand(object.symptom)
		if err := r.conceal(ctx, &f); err != nil {
			return err
		}
		if s.isFailure && !isExplained {
			f.Rule = "blocked-schedule"
			f.Symptom.Symptom = "starts no Jobs"
			report.Findings = append(report.Findings, f)
		} else {
			report.Stalls = append(report.Stalls, f)
		}
	}
	return nil
}

func (r *Report) stallsWith(symptom string) []Finding {
	return slices.DeleteFunc(slices.Clone(r.Stalls), func(f Finding) bool { return f.Symptom.Symptom != symptom })
}

func (r *Report) affects(key string) bool {
	hasKey := func(s Symptom) bool { return s.Key == key }
	return slices.ContainsFunc(r.Findings, func(f Finding) bool {
		return f.Key == key || slices.ContainsFunc(f.Affects, hasKey)
	})
}

// controlledIn returns the objects in the scope of a diagnosis. That of a workload includes its autoscaler.
func (r *reader) controlledIn(ctx context.Context, o Options, found *rows) (objects []*controlled, err error) {
	scope := selection{all: o.Key == ""}
	if !scope.all {
		err := r.query(ctx, &scope.keys, `SELECT key FROM live WHERE key BETWEEN ?1 || '/' AND ?1 || '0'`,
			"/registry/horizontalpodautoscalers/"+found.asked.Namespace)
		if err != nil {
			return nil, err
		}
		for key := range found.relevant {
			scope.keys = append(scope.keys, key)
		}
	}
	var stored []struct {
		Symptom
		Value []byte
		Now   int64
	}
	err = r.queryFor(ctx, &stored, selectControlled, scope)
	for _, row := range stored {
		object := &controlled{symptom: row.Symptom, now: time.Unix(row.Now, 0)}
		_ = json.Unmarshal(row.Value, object) // of a damaged object, the fields that can be read are enough
		isInScope := o.Namespace == "" || o.Namespace == row.Namespace
		if !scope.all {
			isInScope = found.relevant[row.Key] || found.relevant[object.targetKey()]
		}
		if isInScope && object.Metadata.DeletionTimestamp == nil {
			objects = append(objects, object)
		}
	}
	slices.SortFunc(objects, func(a, b *controlled) int { return cmp.Compare(a.symptom.Key, b.symptom.Key) })
	return objects, err
}

// targetKey returns the key of the workload that an autoscaler scales. For other kinds, no object has that key.
func (o *controlled) targetKey() string {
	target := o.Spec.ScaleTargetRef
	kind := strings.Replace(strings.ToLower(target.Kind), "replicationcontroller", "controller", 1)
	return fmt.Sprintf("/registry/%ss/%s/%s", kind, o.symptom.Namespace, target.Name)
}

func (r *reader) stallOf(ctx context.Context, o *controlled) (stall, error) {
	kind := o.symptom.Kind
	if s := o.stallInState(); s.cause != "" || eventSignals[kind] == nil {
		return s, nil
	}
	events, err := r.eventsOf(ctx, o)
	if err != nil {
		return stall{}, err
	}
	if kind == "CronJob" {
		if s, err := r.blockedSchedule(ctx, o, events); s.cause != "" || err != nil {
			return s, err
		}
	}
	for _, signal := range eventSignals[kind] {
		e := newestOf(events, slices.Concat(signal.reasons, signal.endedBy)...)
		isCurrent := slices.Contains(signal.reasons, e.Reason) && !e.IsOutdated
		if isCurrent && (signal.holds == nil || signal.holds(o, e)) {
			return stall{cause: controllerReports + e.Message}, nil
		}
	}
	return o.missedRuns(), nil
}

const controllerReports = "Its controller reports: "

// stallInState returns the stall that an object shows by itself.
func (o *controlled) stallInState() stall {
	for _, signal := range conditionSignals[o.symptom.Kind] {
		if o.Spec.Paused && !signal.isIntended { // whatever else has happened, a repair would not be rolled out
			continue
		}
		for _, c := range o.Status.Conditions {
			if c.Type == signal.Type && c.Status == signal.Status && cmp.Or(signal.Reason, c.Reason) == c.Reason {
				return stall{cause: controllerReports + cmp.Or(c.Message, c.Reason, c.Type), isIntended: signal.isIntended}
			}
		}
	}
	// A suspended CronJob has no condition. Nor has a paused Deployment that has missed its deadline, or has none.
	switch {
	case o.Spec.Suspend:
		return stall{cause: "It is suspended (spec.suspend).", isIntended: true}
	case o.Spec.Paused:
		return stall{cause: "It is paused (spec.paused).", isIntended: true}
	}
	return o.heldUpdate()
}

// heldUpdate returns the stall of a StatefulSet or DaemonSet whose strategy leaves pods on an old template.
func (o *controlled) heldUpdate() stall {
	strategy := o.Spec.UpdateStrategy
	outdated := o.Status.Replicas - o.Status.UpdatedReplicas + o.Status.CurrentNumberScheduled - o.Status.UpdatedNumberScheduled
	switch {
	case outdated <= 0:
	case strategy.Type == "OnDelete":
		return stall{cause: "Its pods keep an old template until they are deleted (spec.updateStrategy.type).", isIntended: true}
	case strategy.RollingUpdate.Partition > 0:
		return stall{isIntended: true, cause: fmt.Sprintf(
			"Its pods below the ordinal %d keep an old template (spec.updateStrategy.rollingUpdate.partition).",
			strategy.RollingUpdate.Partition)}
	}
	return stall{}
}
