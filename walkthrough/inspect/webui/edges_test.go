package webui_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kuberow/golden/cluster"
	"kuberow/walkthrough/inspect/ripple"
)

var rippleSeeds = flag.Uint64("ripple-seeds", 2, "number of seeds for TestEveryEdgeIsARecordedCause")

// Even seeds run in deterministic mode. With odd ones, the controllers run concurrently and the commands overlap.
func TestEveryEdgeIsARecordedCause(t *testing.T) {
	for seed := range *rippleSeeds {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			s := serve(t, func(config *cluster.Config) {
				if seed%2 == 0 {
					deterministic(config)
				}
			})
			random := rand.New(rand.NewPCG(seed, 0))
			s.createWorkload(coreAPI+"services", `"selector":{"app":"w"},"ports":[{"port":80}]`)
			for _, w := range workloads {
				s.exercise(w, random)
			}
			origins := column[int64](s, `SELECT origin FROM request GROUP BY origin HAVING count(*) > 1`)
			edges := 0
			for _, origin := range origins {
				edges += s.checkRipple(origin)
			}
			t.Logf("checked %d edges in %d ripples", edges, len(origins))
			if edges < 200 {
				t.Error("the commands caused too little to check")
			}
			s.checkDeletionView()
		})
	}
}

func column[T any](s *served, query string, arguments ...any) (values []T) {
	s.t.Helper()
	if err := s.running.Database().SelectContext(s.t.Context(), &values, query, arguments...); err != nil {
		s.t.Fatal(err)
	}
	return values
}

// write is a row of kv with its request, read without package ripple.
type write struct {
	ID, Revision, Cause int64
	Key, Agent          string
	Did                 string // such as "pods created" or "replicasets grew"
}

// isReport reports whether a write is a status update or a removal.
func (w write) isReport() bool { return report.MatchString(w.Did) }

var report = regexp.MustCompile(` (status|available|ended|deleted)$|^endpoint`)

const writesOfRipple = `
	SELECT kv.id, revision, cause_revision AS cause, kv.key, agent,
		substr(kv.key, 11, instr(substr(kv.key, 11), '/') - 1) || ' ' || CASE
			WHEN kv.version = 0 THEN 'deleted'
			WHEN kv.version = 1 THEN 'created'
			WHEN verb = 'delete' THEN 'terminating'
			WHEN kv.value ->> '$.spec.replicas' > prev.value ->> '$.spec.replicas' THEN 'grew'
			WHEN kv.value ->> '$.spec.replicas' < prev.value ->> '$.spec.replicas' THEN 'shrank'
			WHEN kv.value ->> '$.status.availableReplicas' > coalesce(prev.value ->> '$.status.availableReplicas', 0)
				THEN 'available'
			WHEN prev.value ->> '$.metadata.labels.app' <> coalesce(kv.value ->> '$.metadata.labels.app', '')
				THEN 'left' -- its selector
			WHEN path NOT GLOB '*/status' THEN 'edited'
			WHEN kv.value ->> '$.status.phase' IN ('Succeeded', 'Failed') THEN 'ended'
			ELSE 'status' END AS did
	FROM request JOIN kv ON kv.mod_revision = revision AND kv.sub = 0 LEFT JOIN kv AS prev ON prev.id = kv.prev_id
	WHERE origin = ? AND revision <= ? ORDER BY revision`

// possibleCauses is what can make a controller do something in this test, by kubernetes.io's account.
var possibleCauses = map[string]string{
	"deployment-controller replicasets shrank":      `deployments (edited|grew|shrank)|replicasets available`,
	"replicaset-controller pods created":            `replicasets (created|grew|shrank|edited)|pods (terminating|left)`,
	"replicaset-controller pods terminating":        `replicasets (grew|shrank|edited)`,
	"replicaset-controller replicasets available":   `pods status|replicasets `,
	"job-controller pods created":                   `jobs (created|edited)|pods (ended|terminating|deleted)`,
	"garbage-collector-controller pods terminating": `(terminating|deleted)$|pods created`,
	"taint-eviction-controller pods terminating":    `minions edited`,
	"kubelet pods deleted":                          `pods terminating|minions edited`,
}

// checkRipple checks both forms of a ripple and the web UI's, and returns the number of edges.
func (s *served) checkRipple(origin int64) (edges int) {
	s.t.Helper()
	db := s.running.Database()
	rows, err := ripple.Read(s.t.Context(), db, origin)
	if err != nil {
		s.t.Fatal(err)
	}
	writes := column[write](s, writesOfRipple, origin, rows[len(rows)-1].Revision)
	for _, r := range []*ripple.Ripple{ripple.Fold(rows), ripple.Unroll(rows)} {
		var text strings.Builder
		if err := ripple.Print(s.t.Context(), db, r, ripple.Options{}, &text); err != nil {
			s.t.Fatal(err)
		}
		if problems := misdrawn(r, writes); problems != nil {
			s.t.Errorf("ripple %d:\n%s\n%s", origin, strings.Join(problems, "\n"), &text)
		}
		for _, l := range r.Lines { // the check must notice an edge that skips its cause
			if l.Up == nil {
				continue
			}
			edges++
			cause := l.Up
			l.Up = cause.Up
			if edges%10 == 1 && misdrawn(r, writes) == nil {
				s.t.Errorf("ripple %d: a wrong edge to revision %d passes the check", origin, l.Revision)
			}
			l.Up = cause
		}
	}
	s.checkPicture(ripple.Fold(rows))
	return edges
}

// misdrawn lists the ways in which a ripple contradicts the stored writes.
func misdrawn(r *ripple.Ripple, writes []write) (problems []string) {
	lineOf := map[int64]int{} // by kv.id
	counted := r.Events + r.Steps
	for i, l := range r.Lines {
		counted += len(l.Rows)
		for _, id := range l.Rows {
			lineOf[id] = i
		}
		if l.ID != slices.Min(l.Rows) || i > 0 && l.ID <= r.Lines[i-1].ID {
			problems = append(problems, fmt.Sprintf("line %d is out of order", i))
		}
	}
	if counted != r.Rows {
		problems = append(problems, fmt.Sprintf("it counts %d of %d rows", counted, r.Rows))
	}
	byRevision := map[int64]write{}
	latest := map[string]int{} // line, by key
	for _, w := range writes {
		byRevision[w.Revision] = w
		cause := byRevision[w.Cause]
		require := func(ok bool, problem string) {
			if !ok {
				problems = append(problems, fmt.Sprintf("%s: %+v, caused by %+v", problem, w, cause))
			}
		}
		if pattern, ok := possibleCauses[w.Agent+" "+w.Did]; ok {
			require(regexp.MustCompile(pattern).MatchString(cause.Did), "impossible cause")
		}
		i, drawn := lineOf[w.ID]
		if !drawn {
			require(!essential.MatchString(w.Did) || strings.HasPrefix(w.Did, "events"), "hidden")
			continue
		}
		l := r.Lines[i]
		if l.Rounds > 0 && w.ID != l.ID {
			continue // a summary has only the edge to its first write
		}
		if w.Cause == 0 {
			require(l.Up == nil, "invented edge")
		} else {
			from, drawn := lineOf[cause.ID]
			require(drawn && r.Lines[from] == l.Up, "invented edge")
			require(from < i, "drawn before its cause")
			require(r.Lines[from].Rounds == 0 || l.Rounds > 0 || cause.isReport(), "effect of a folded spec write")
		}
		previous, ok := latest[w.Key]
		require(!ok || previous < i, "drawn before its object's previous write")
		latest[w.Key] = i
	}
	return problems
}

var essential = regexp.MustCompile(` (created|deleted|grew|shrank)$`)

// checkPicture checks that the browser gets the same edges.
func (s *served) checkPicture(r *ripple.Ripple) {
	s.t.Helper()
	var picture struct {
		IDs   []int64
		Lines []struct{ Up int }
	}
	if err := json.Unmarshal([]byte(s.get(fmt.Sprint("/ripple?origin=", r.Origin))), &picture); err != nil {
		s.t.Fatal(err)
	}
	if len(picture.IDs) > r.Rows { // the ripple has grown since
		return
	}
	if len(picture.Lines) != len(r.Lines) {
		s.t.Fatalf("ripple %d has %d lines in the web UI, want %d", r.Origin, len(picture.Lines), len(r.Lines))
	}
	for i, l := range r.Lines {
		if got, want := picture.Lines[i].Up, slices.Index(r.Lines, l.Up); got != want {
			s.t.Errorf("ripple %d: line %d follows line %d in the web UI, want %d", r.Origin, i, got, want)
		}
	}
}
