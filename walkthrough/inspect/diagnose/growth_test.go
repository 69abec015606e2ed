package diagnose

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

// populate writes applications of ten pods, five to a namespace, with 50 pods on each node. Of 100 pods, one crashes
// and one fits no node. The later documents are written last.
func populate(t testing.TB, pods int, later ...string) *store {
	archive, err := txtar.ParseFile("testdata/application.txt")
	if err != nil {
		t.Fatal(err)
	}
	parts := map[string][]string{}
	for _, f := range archive.Files {
		parts[f.Name] = toJSON(t, string(f.Data))
	}
	var documents []string
	for i := range pods {
		names := strings.NewReplacer("NAMESPACE", fmt.Sprint("team", i/50), "NODE", fmt.Sprint("node", i/50),
			"APP", fmt.Sprint("app", i/10), "POD", fmt.Sprint("pod", i))
		add := func(part string, isDue bool) {
			for _, document := range parts[part] {
				if isDue {
					documents = append(documents, names.Replace(document))
				}
			}
		}
		add("node", i%50 == 0)
		add("application", i%10 == 0)
		add("pod", true)
		add("crash", i%100 == 0)
		add("unschedulable", i%100 == 10)
	}
	s := openStore(t)
	s.load(append(documents, later...))
	// YAML sorts the fields, and a server writes the phase first.
	s.MustExec(`UPDATE kv SET value = json_set(value, '$.status', json_patch(
		json_object('phase', value ->> '$.status.phase', 'conditions', value -> '$.status.conditions'), value -> '$.status'))
		WHERE key GLOB '/registry/pods/*'`)
	return s
}

const failingDeployment = "/registry/deployments/team0/app0"

// Steps of SQLite's virtual machine do not depend on the machine's load.
func TestGrowth(t *testing.T) {
	small := populate(t, 100)
	large := populate(t, 1000)
	if found := large.run(Options{}).Findings; len(found) != 20 {
		t.Errorf("got %d findings, want 20", len(found))
	}
	for query, limit := range map[string]float64{
		"SELECT * FROM problem_origins":                                         12,
		"SELECT * FROM object_symptoms":                                         12,
		"SELECT * FROM problem_origins WHERE key = '/registry/pods/team0/pod0'": 1.5,
		"SELECT * FROM problem_origins WHERE key = '" + failingDeployment + "'": 1.5,
		"SELECT * FROM object_symptoms WHERE key = '" + failingDeployment + "'": 1.5,
	} {
		for _, program := range otherSQLites() {
			ratio := large.steps(program, query) / small.steps(program, query)
			t.Logf("%s: %s: %.1f", program, query, ratio)
			if ratio > limit {
				t.Errorf("ten times the pods take %.1f times the steps, want at most %.1f", ratio, limit)
			}
		}
	}
}

func (s *store) steps(program, query string) float64 {
	_, count, _ := strings.Cut(s.queryWith(program, query, "-cmd", ".stats vmstep"), "VM-steps:")
	n, err := strconv.ParseFloat(strings.TrimSpace(count), 64)
	if err != nil {
		s.t.Fatalf("%s does not report its steps: %v", program, err)
	}
	return n
}
