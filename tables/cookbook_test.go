package tables

import (
	"flag"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var cookbookPods = flag.Int("cookbook-pods", 50, "pods in the smaller cluster of TestCookbookCostIsLinear")

type recipe struct{ question, query string }

func cookbook(t *testing.T) (recipes []recipe) {
	t.Helper()
	page, err := os.ReadFile("../docs/cookbook.md")
	if err != nil {
		t.Fatal(err)
	}
	section := regexp.MustCompile("(?s)### ([^\n]*)\n\n```sql\n(.*?);\n```")
	for _, m := range section.FindAllStringSubmatch(string(page), -1) {
		recipes = append(recipes, recipe{m[1], m[2]})
	}
	if want := strings.Count(string(page), "```sql"); len(recipes) != want || want == 0 {
		t.Fatalf("found %d of the cookbook's %d queries", len(recipes), want)
	}
	return recipes
}

// Each version of SQLite chooses its own plans. The test counts the steps of their virtual machines, which do not
// depend on the load of the computer.
func TestCookbookCostIsLinear(t *testing.T) {
	programs := []string{ownDriver, "sqlite3"}
	if oldest := os.Getenv("SQLITE_337"); oldest != "" {
		programs = append(programs, oldest)
	}
	small := populate(t, *cookbookPods)
	large := populate(t, 10**cookbookPods)
	for _, r := range cookbook(t) {
		t.Run(r.question, func(t *testing.T) {
			for _, program := range programs {
				few := steps(t, program, small, r.query)
				many := steps(t, program, large, r.query)
				t.Logf("%s: %d steps, and %.1f times as many with ten times the pods",
					program, few, float64(many)/float64(few))
				if many > 12*few {
					t.Error("the cost grows faster than the cluster")
				}
			}
		})
	}
}

// If an import lacks a kind, a query may lose rows and values, but must not find anything new.
func TestCookbookFindsNothingBecauseAKindIsUnknown(t *testing.T) {
	s, _ := openRelations(t)
	recipes := cookbook(t)
	complete := map[recipe][][]string{}
	for _, r := range recipes {
		_, complete[r] = s.cells(t, r.query)
	}
	var kinds []string
	if err := s.Select(&kinds, "SELECT DISTINCT kind FROM all_objects"); err != nil {
		t.Fatal(err)
	}
	for _, kind := range kinds {
		s.MustExec("BEGIN")
		s.importWithout(t, kind)
		for _, r := range recipes {
			_, rows := s.cells(t, r.query)
			for _, row := range rows {
				if !slices.ContainsFunc(complete[r], func(full []string) bool { return agrees(row, full) }) {
					t.Errorf("without any %s: %s finds %q", kind, r.question, row)
				}
			}
		}
		s.MustExec("ROLLBACK")
	}
}

// agrees reports whether each cell of a row is NULL or the same as in another row.
func agrees(row, other []string) bool {
	return slices.EqualFunc(row, other, func(a, b string) bool { return a == "" || a == b })
}

func TestCookbookCornerCases(t *testing.T) {
	s := openStore(t)
	for key, value := range map[string]string{
		"/registry/deployments/default/d": `{kind: Deployment, metadata: {}, spec: {template: {spec: {containers: [
			{name: a, image: "localhost:5000/app", args: [--certificate=default/named]},
			{name: b, image: "localhost:5000/app:1"}]}}}}`,
		"/registry/secrets/default/named":  `{kind: Secret, metadata: {}}`,
		"/registry/secrets/default/unused": `{kind: Secret, metadata: {}}`,
		"/registry/pods/open/p":            `{kind: Pod, metadata: {}, status: {phase: Running, podIP: 10.0.0.1}}`,
		"/registry/pods/closed/p":          `{kind: Pod, metadata: {}, status: {phase: Running, podIP: 10.0.0.2}}`,
		"/registry/networkpolicies/open/n": `{kind: NetworkPolicy, metadata: {},
			spec: {podSelector: {}, policyTypes: [Ingress], ingress: [{}]}}`,
		"/registry/networkpolicies/closed/n": `{kind: NetworkPolicy, metadata: {},
			spec: {podSelector: {}, policyTypes: [Ingress]}}`,
		"/registry/services/specs/default/web": `{kind: Service, metadata: {},
			spec: {ports: [{name: http, port: 80}, {name: admin, port: 90}]}}`,
		"/registry/endpointslices/default/web": `{kind: EndpointSlice,
			metadata: {labels: {kubernetes.io/service-name: web}},
			endpoints: [{addresses: [10.0.0.1]}], ports: [{name: http, port: 8080}, {name: admin, port: 9090}]}`,
		"/registry/ingress/default/i": `{kind: Ingress, metadata: {},
			spec: {defaultBackend: {service: {name: web, port: {name: http}}}}}`,
	} {
		s.put(t, write{key: key, value: object(t, key, strings.ReplaceAll(value, "\t", " "))})
	}
	s.MustExec(derive)
	queries := map[string]string{}
	for _, r := range cookbook(t) {
		queries[r.question] = r.query
	}
	for question, want := range map[string]string{
		"Which workloads use an image without a fixed version?": "Deployment,default,d,localhost:5000/app",
		"Which ConfigMaps and Secrets does nothing refer to?":   "Secret,default,unused",
		"Which pods accept connections from anywhere?":          "open,p",
		"Which pods serve each Ingress path?":                   ",,web,,8080,1",
	} {
		if _, rows := s.cells(t, queries[question]); len(rows) != 1 || strings.Join(rows[0], ",") != want {
			t.Errorf("%s got %q, want %s", question, rows, want)
		}
	}
}
