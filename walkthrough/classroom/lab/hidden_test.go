package lab

import (
	"bytes"
	"testing"
	"time"

	"kuberow/walkthrough/classroom/submission"
)

// gradeWithSecret grades a pod whose termination message is "backup finished", after its student has made a Secret.
func gradeWithSecret(t *testing.T, l *Lab, values ...string) []string {
	d, err := l.Begin(t.Context(), "ada", "")
	must(t, err)
	defer d.Close()
	must(t, typeLine(t.Context(), d,
		"kubectl run p --image=busybox:1.37 --restart=Never -- sh -c 'printf \"backup finished\" >/dev/termination-log'"))
	must(t, typeLine(t.Context(), d, "kubectl wait pod/p '--for=jsonpath={.status.phase}=Succeeded'"))
	var files [][]byte
	for _, value := range values {
		must(t, typeLine(t.Context(), d, "kubectl create secret generic s"+value[:1]+" --from-literal=A="+value))
		var file bytes.Buffer
		must(t, submission.Write(t.Context(), d.Databases(), &file, "task"))
		files = append(files, file.Bytes())
	}
	handins, err := l.GradeEach(t.Context(), files, 5*time.Minute)
	must(t, err)
	var outcomes []string
	for _, h := range handins {
		text := h.Refused
		for _, r := range h.Results {
			text += r.status()[:1]
		}
		outcomes = append(outcomes, text)
	}
	return outcomes
}

func TestHiddenWordNeverChangesAVerdict(t *testing.T) {
	pod := func(message string) string {
		return "{kind: Pod, status: {containerStatuses: [{state: {terminated: {message: " + message + "}}}]}}"
	}
	const message = `WITH m (text) AS (SELECT json ->> '$.status.containerStatuses[0].state.terminated.message'
		FROM all_objects WHERE kind = 'Pod') `
	for name, c := range map[string]struct {
		criteria, query string
		want            []string // p, f or u for each criterion, as more is hidden
	}{
		"criteria": {criteria: `
criteria:
  - {name: equal, points: 1, as: POD, expect: ` + pod("backup finished") + `}
  - {name: pattern, points: 1, expect: ` + pod("{matches: finish}") + `}
  - {name: none, points: 1, expect: {none: ` + pod("{matches: finish}") + `}}
  - {name: both, points: 1, expect: [` + pod("{matches: finish}") + `, {none: ` + pod("{matches: fail}") + `}]}
  - {name: first word, points: 1, expect: ` + pod("{matches: ^backup}") + `}
  - {name: other word, points: 1, expect: ` + pod("restore finished") + `}
  - {name: present, points: 1, expect: ` + pod("{present: true}") + `}
  - {name: phase, points: 1, expect: {kind: Pod, status: {phase: Failed}}}`,
			want: []string{"ppfppfpf", "uuuupfpf", "uuuuuupf"}},
		"a query for the message": {query: message + `
			SELECT 'equal' AS criterion, 1 AS points, text = 'backup ' || 'finished' AS passed FROM m
			UNION ALL SELECT 'absent', 1, text NOT LIKE '%finished%' FROM m
			UNION ALL SELECT 'phrase', 1, text NOT LIKE '%backup finished%' FROM m
			UNION ALL SELECT 'first word', 1, text LIKE 'backup %' FROM m
			UNION ALL SELECT 'present', 1, text <> '' FROM m`,
			want: []string{"pffpp", "uuupp", "uuuup"}},
		"a query for other fields": {query: `
			SELECT 'word' AS criterion, 1 AS points, json -> '$.status' LIKE '%up finished%' AS passed FROM all_objects
				WHERE kind = 'Pod'
			UNION ALL SELECT 'count', 1, count(*) = 2 FROM all_objects WHERE kind = 'Pod'`,
			want: []string{"pf", "uf", "uf"}},
	} {
		t.Run(name, func(t *testing.T) {
			l := labOf(t, "", "podSimulation: full\n"+c.criteria, c.query)
			for i, got := range gradeWithSecret(t, l, "unrelated", "finished", "backup") {
				if got != c.want[i] {
					t.Errorf("with %d words hidden: got %s, want %s", i, got, c.want[i])
				}
			}
		})
	}
}

func TestASubmissionHidesCopiesOfOnlyTheStudentsOwnValues(t *testing.T) {
	l := labOf(t, "kubectl create configmap old --from-literal=A=from-setup", "", `
		WITH c (name, a) AS (SELECT name, json ->> '$.data.A' FROM all_objects WHERE kind = 'ConfigMap')
		SELECT 'old' AS criterion, 1 AS points, a = 'from-setup' AS passed FROM c WHERE name = 'old'
		UNION ALL SELECT 'new', 1, a = 'from-student' FROM c WHERE name = 'new'`)
	d, err := l.Begin(t.Context(), "ada", "")
	must(t, err)
	defer d.Close()
	must(t, typeLine(t.Context(), d,
		"kubectl create secret generic s --from-literal=A=from-setup --from-literal=B=from-student"))
	must(t, typeLine(t.Context(), d, "kubectl create configmap new --from-literal=A=from-student"))
	var file bytes.Buffer
	must(t, submission.Write(t.Context(), d.Databases(), &file, "task"))
	handins, err := l.GradeEach(t.Context(), [][]byte{file.Bytes()}, 5*time.Minute)
	must(t, err)
	if results := handins[0].Results; len(results) != 2 || results[0].status()[0] != 'p' || !results[1].undecided() {
		t.Errorf("got %+v", handins[0])
	}
}

// The reference is the same work without the Secret.
func TestAWordInASecretChangesNoVerdictOnASetting(t *testing.T) {
	l := labOf(t, "", "", `
		WITH c (mode) AS (SELECT json ->> '$.data.MODE' FROM all_objects WHERE kind = 'ConfigMap' AND name = 'new')
		SELECT 'equal' AS criterion, 1 AS points, mode = 'tulip' AS passed FROM c
		UNION ALL SELECT 'unequal', 1, mode <> 'tulip' FROM c`)
	d, err := l.Begin(t.Context(), "ada", "")
	must(t, err)
	defer d.Close()
	var files [][]byte
	for _, kind := range []string{"configmap", "secret generic"} {
		must(t, typeLine(t.Context(), d, "kubectl create "+kind+" new --from-literal=MODE=tulip"))
		var file bytes.Buffer
		must(t, submission.Write(t.Context(), d.Databases(), &file, "task"))
		files = append(files, file.Bytes())
	}
	handins, err := l.GradeEach(t.Context(), files, 5*time.Minute)
	must(t, err)
	for _, h := range handins {
		if r := h.Results; len(r) != 2 || r[0].status()[0] != 'p' || r[1].status()[0] != 'f' {
			t.Errorf("got %+v", h)
		}
	}
}
