package diagnose

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
)

// A problem is a row of object_problems.
type problem struct {
	Symptom
	Rule, Cause, Command, Suspects string
	Certain                        bool

	area   string // the view of its rule
	facts  facts
	origin origin
}

// An effect is a row of object_symptoms.
type effect struct {
	Symptom
	Source  string        `db:"source_key"`
	Seconds sql.NullInt64 // invalid if the object is affected only by a problem of the source
}

// Damaged or unvalidated objects can make any text NULL.
const (
	symptomColumns = `printf('%s', kind) AS kind, namespace, name, printf('%s', symptom) AS symptom, key`
	selectProblems = `SELECT ` + symptomColumns + `, rule, printf('%s', cause) AS cause, certain IS 1 AS certain,
		printf('%s', command) AS command, printf('%s', suspects) AS suspects FROM `
	selectEffects = `SELECT ` + symptomColumns + `, printf('%s', source_key) AS source_key, seconds FROM `
)

// maxFollowed is the number of objects beyond which it is faster to read the whole cluster than each of them.
const maxFollowed = 200

// rows are the rows that a diagnosis needs.
type rows struct {
	problems  []problem
	effects   []effect
	isCluster bool // these are the rows of all objects
	asked     object
	relevant  map[string]bool // that object, and what it depends on
}

// An object is the one that was asked for. Workload is the key of the one that defines it, which may be its own.
type object struct {
	Group                         string `db:"api_group"`
	Resource, Namespace, Workload string
}

// ErrNotFound is wrapped by the error for an object that does not exist.
var ErrNotFound = errors.New("not found")

// read returns the rows of an object and of what it depends on, or with an empty key those of the cluster.
func (r *reader) read(ctx context.Context, o Options) (*rows, error) {
	key := o.Key
	if key == "" {
		return r.readAll(ctx)
	}
	var matches []object
	err := r.query(ctx, &matches, `SELECT api_group, resource, namespace,
		coalesce((SELECT workload_key FROM pod_workloads WHERE key = ?1),
			(SELECT parent.key FROM owner JOIN live AS parent USING (uid)
				WHERE owner.key = ?1 AND parent.uid <> '' AND parent.resource = 'deployments'), ?1) AS workload
		FROM live WHERE key = ?1`, key)
	if err != nil {
		return nil, err
	}
	if len(matches) == 0 {
		return nil, fmt.Errorf("%s %w", key, ErrNotFound)
	}
	asked := matches[0]
	var start []string
	if err := r.query(ctx, &start, standIns, key); err != nil {
		return nil, err
	}
	if slices.Contains(culprits, asked.Resource) && !o.onlyDependencies {
		return r.readCulprit(ctx, asked, o)
	}
	found, err := r.follow(ctx, start)
	if err != nil {
		return nil, err
	}
	found.focus(asked, start)
	if !found.isCluster && !found.relevant[asked.Workload] {
		return found, r.addWorkload(ctx, found, asked.Workload)
	}
	return found, nil
}

// standIns returns a key, and the objects that stand in for one that object_symptoms skips: the pods of a ReplicaSet
// or Job, and the Service of a list of endpoints.
const standIns = `SELECT ?1
	UNION ALL SELECT pod.key FROM live CROSS JOIN owner USING (uid) CROSS JOIN unhealthy_pods AS pod ON pod.key = owner.key
		WHERE live.key = ?1 AND resource IN ('replicasets', 'jobs')
	UNION ALL SELECT printf('/registry/services/specs/%s/%s', namespace,
			coalesce((SELECT value FROM label WHERE key = ?1 AND name = 'kubernetes.io/service-name'), name))
		FROM live WHERE key = ?1 AND resource IN ('endpoints', 'endpointslices')`

// follow reads the rows of some objects and of what they depend on, or those of the cluster if that is faster.
func (r *reader) follow(ctx context.Context, start []string) (*rows, error) {
	found := &rows{relevant: map[string]bool{}}
	for _, key := range start {
		found.relevant[key] = true
	}
	var keys []string
	for next := start; len(next) > 0; {
		if len(found.relevant) > maxFollowed {
			return r.readAll(ctx)
		}
		keys = append(keys, next...)
		sources, err := r.addEffects(ctx, found, next)
		if err != nil {
			return nil, err
		}
		next = sources
	}
	problems, err := r.problemsOf(ctx, selection{keys: keys}, "")
	slices.SortStableFunc(problems, func(a, b problem) int { return compareIn(keys, a.Key, b.Key) })
	found.problems = problems
	return found, err
}

// compareIn orders two keys as a list does, so that the objects closest to the one that was asked for come first.
func compareIn(keys []string, a, b string) int { return slices.Index(keys, a) - slices.Index(keys, b) }

// addEffects adds the effects of some objects, and returns the objects that they depend on and that are new.
func (r *reader) addEffects(ctx context.Context, found *rows, keys []string) (sources []string, err error) {
	effects, err := r.effectsOf(ctx, selection{keys: keys})
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(effects, func(a, b effect) int { return compareIn(keys, a.Key, b.Key) })
	found.effects = append(found.effects, effects...)
	for _, e := range effects {
		if e.Source != "" && !found.relevant[e.Source] {
			found.relevant[e.Source] = true
			sources = append(sources, e.Source)
		}
	}
	return sources, nil
}

// addWorkload adds the problems that a pod shares with its workload, such as a blocked connection.
func (r *reader) addWorkload(ctx context.Context, found *rows, key string) error {
	problems, err := r.problemsOf(ctx, selection{keys: []string{key}}, "")
	found.problems = append(found.problems, problems...)
	found.relevant[key] = true
	return err
}

func (r *reader) readAll(ctx context.Context) (*rows, error) {
	problems, err := r.problemsOf(ctx, selection{all: true}, "")
	if err != nil {
		return nil, err
	}
	if len(problems) == 0 { // if no object is waiting either, what depends on what does not matter
		var waiting []string
		err := r.query(ctx, &waiting,
			"SELECT key FROM "+r.views.subquery("object_symptoms")+" WHERE seconds IS NOT NULL LIMIT 1")
		if len(waiting) == 0 {
			return &rows{isCluster: true}, err
		}
	}
	effects, err := r.effectsOf(ctx, selection{all: true})
	return &rows{problems: problems, effects: effects, isCluster: true}, err
}

func (r *reader) effectsOf(ctx context.Context, objects selection) (effects []effect, err error) {
	err = r.queryFor(ctx, &effects, selectEffects+r.views.subquery("object_symptoms"), objects)
	return effects, err
}

// hasFailingPod reports whether an object is a pod that is not ready, or the workload of one.
func (found *rows) hasFailingPod(s Symptom) bool {
	isUnready := func(key string) bool {
		return slices.ContainsFunc(found.effects, func(e effect) bool { return e.Key == key && e.Seconds.Valid })
	}
	return isUnready(s.Key) ||
		slices.ContainsFunc(found.effects, func(e effect) bool { return e.Key == s.Key && isUnready(e.Source) })
}

// focus marks as relevant only the objects in start, and what they depend on.
func (found *rows) focus(asked object, start []string) {
	found.asked = asked
	found.relevant = map[string]bool{}
	sources := map[string][]string{}
	for _, e := range found.effects {
		sources[e.Key] = append(sources[e.Key], e.Source)
	}
	for queue := start; len(queue) > 0; queue = queue[1:] {
		if !found.relevant[queue[0]] {
			found.relevant[queue[0]] = true
			queue = append(queue, sources[queue[0]]...)
		}
	}
}
