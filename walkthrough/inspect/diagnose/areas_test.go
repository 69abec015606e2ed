package diagnose

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"kuberow/tables"
)

// compareAreas checks that reading area by area finds the rows of object_problems, and returns their rules.
func compareAreas(s *store) (rules []string) {
	var want []problem
	if err := s.Select(&want, selectProblems+"object_problems"); err != nil {
		s.t.Fatal(err)
	}
	var keys []string
	if err := s.Select(&keys, "SELECT key FROM live"); err != nil {
		s.t.Fatal(err)
	}
	byKey := func(a, b problem) int { return strings.Compare(a.Key, b.Key) }
	slices.SortStableFunc(want, byKey)
	r := s.reader()
	defer func() { _ = r.tx.Rollback() }()
	for _, objects := range []selection{{all: true}, {keys: keys}} {
		got, err := r.runRules(s.t.Context(), objects, objects, "")
		if err != nil {
			s.t.Fatal(err)
		}
		for _, p := range got {
			if !strings.HasPrefix(p.facts.identity, "{") {
				s.t.Errorf("the rule %s states no identity for %s", p.Rule, p.Key)
			}
		}
		slices.SortStableFunc(got, byKey)
		if diff := cmp.Diff(want, got, cmpopts.IgnoreUnexported(problem{})); diff != "" {
			s.t.Errorf("check the comment \"applies to\" in the rule's file; -view +areas:\n%s", diff)
		}
	}
	for _, p := range want {
		rules = append(rules, p.Rule)
	}
	return rules
}

func TestCompilesOnlyAreasThatApply(t *testing.T) {
	r := populate(t, 2).reader()
	defer func() { _ = r.tx.Rollback() }()
	if _, err := r.report(t.Context(), Options{Key: "/registry/pods/team0/pod0"}); err != nil {
		t.Fatal(err)
	}
	for area, want := range map[string]bool{"crash_problems": true, "deletion_problems": true, "node_problems": false} {
		got := false
		for query := range r.statements {
			got = got || strings.Contains(query, r.views.subquery(area))
		}
		if got != want {
			t.Errorf("%s: compiled is %t, want %t", area, got, want)
		}
	}
}

// The file does not have the views of the rules, so their names are free.
func TestUsersViewsDoNotChangeTheReport(t *testing.T) {
	s := populate(t, 20)
	want := s.run(Options{})
	for _, name := range tables.DiagnosisViews() {
		s.MustExec("CREATE VIEW " + name + " AS SELECT 'mine' AS key")
	}
	if diff := cmp.Diff(want, s.run(Options{})); diff != "" || len(want.Findings) == 0 {
		t.Errorf("of %d findings, -want +got:\n%s", len(want.Findings), diff)
	}
}
