package diagnose

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"
)

// A problem is a row of object_problems.
type problem struct {
	Symptom
	Rule, Cause, Command, Suspects string
	Certain                        bool
	origin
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
	problemColumns = symptomColumns + `, rule, printf('%s', cause) AS cause, certain IS 1 AS certain,
		printf('%s', command) AS command, printf('%s', suspects) AS suspects`

	allProblems = `SELECT ` + problemColumns + ` FROM object_problems`
	ownProblems = allProblems + ` WHERE key = ?`

	allEffects = `SELECT ` + symptomColumns + `, printf('%s', source_key) AS source_key, seconds FROM object_symptoms`
	ownEffects = allEffects + ` WHERE key = ?`
)

// maxFollowed is the number of objects beyond which it is faster to read the whole cluster than each of them.
const maxFollowed = 200

// culprits are the resources whose objects break others. Only a query of all problems finds those.
var culprits = strings.Fields(`namespaces configmaps secrets resourcequotas limitranges networkpolicies roles
	clusterroles rolebindings clusterrolebindings serviceaccounts storageclasses persistentvolumes ingressclasses`)

// A reader runs queries in one transaction.
type reader struct {
	tx         *sqlx.Tx
	logs       bool
	statements map[string]*sqlx.Stmt // preparing one costs more than running it; the transaction closes them
}

// rows are the rows that a diagnosis needs.
type rows struct {
	problems  []problem
	effects   []effect
	relevant  map[string]bool // the object that was asked for, and what it depends on
	namespace string          // of that object
}

func (r *reader) query(ctx context.Context, into any, query string, args ...any) (err error) {
	statement := r.statements[query]
	if statement == nil {
		statement, err = r.tx.PreparexContext(ctx, query) //nolint:sqlclosecheck // the transaction closes it
		if err != nil {
			return err
		}
		r.statements[query] = statement
	}
	return statement.SelectContext(ctx, into, args...)
}

// ErrNotFound is wrapped by the error for an object that does not exist.
var ErrNotFound = errors.New("not found")

// read returns the rows of an object and of what it depends on, or with an empty key those of the cluster.
func (r *reader) read(ctx context.Context, o Options) (*rows, error) {
	key := o.Key
	if key == "" {
		return r.readAll(ctx)
	}
	var object struct{ Resource, Namespace, Workload string }
	err := r.tx.GetContext(ctx, &object, `SELECT resource, namespace,
		coalesce((SELECT workload_key FROM pod_workloads WHERE key = ?1), ?1) AS workload FROM live WHERE key = ?1`, key)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, fmt.Errorf("%s %w", key, ErrNotFound)
	}
	if err != nil {
		return nil, err
	}
	if slices.Contains(culprits, object.Resource) && !o.onlyDependencies {
		return r.readAllFor(ctx, key, object.Namespace)
	}
	found := &rows{relevant: map[string]bool{key: true}, namespace: object.Namespace}
	for queue := []string{key}; len(queue) > 0; queue = queue[1:] {
		if len(found.relevant) > maxFollowed {
			return r.readAllFor(ctx, key, object.Namespace)
		}
		sources, err := r.readOne(ctx, found, queue[0])
		if err != nil {
			return nil, err
		}
		queue = append(queue, sources...)
	}
	if !found.relevant[object.Workload] {
		return found, r.addWorkload(ctx, found, object.Workload)
	}
	return found, nil
}

// readOne adds the rows of one object, and returns the objects that it depends on and that are new.
func (r *reader) readOne(ctx context.Context, found *rows, key string) (sources []string, err error) {
	var problems []problem
	if err := r.query(ctx, &problems, ownProblems, key); err != nil {
		return nil, err
	}
	var effects []effect
	if err := r.query(ctx, &effects, ownEffects, key); err != nil {
		return nil, err
	}
	found.problems = append(found.problems, problems...)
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
	var problems []problem
	err := r.query(ctx, &problems, ownProblems, key)
	found.problems = append(found.problems, problems...)
	found.relevant[key] = true
	return err
}

func (r *reader) readAll(ctx context.Context) (*rows, error) {
	all := &rows{}
	if err := r.query(ctx, &all.problems, allProblems); err != nil {
		return nil, err
	}
	return all, r.query(ctx, &all.effects, allEffects)
}

// readAllFor reads the whole cluster, and marks what is relevant to one object. A namespace depends on its contents.
func (r *reader) readAllFor(ctx context.Context, key, namespace string) (*rows, error) {
	all, err := r.readAll(ctx)
	if err != nil {
		return nil, err
	}
	all.namespace = namespace
	all.relevant = map[string]bool{}
	sources := map[string][]string{}
	for _, e := range all.effects {
		sources[e.Key] = append(sources[e.Key], e.Source)
	}
	if name, isNamespace := strings.CutPrefix(key, "/registry/namespaces/"); isNamespace {
		all.namespace = name
		for _, p := range all.problems {
			if p.Namespace == name {
				sources[key] = append(sources[key], p.Key)
			}
		}
	}
	for queue := []string{key}; len(queue) > 0; queue = queue[1:] {
		if !all.relevant[queue[0]] {
			all.relevant[queue[0]] = true
			queue = append(queue, sources[queue[0]]...)
		}
	}
	return all, nil
}
