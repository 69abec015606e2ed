package lesson

import (
	"slices"
	"strings"
	"testing"
)

// expectFact returns the check that has the fact.
func expectFact(t *testing.T, a *Attempt, fact string, want bool) check {
	t.Helper()
	i := slices.IndexFunc(a.Checks, func(c check) bool { return c.Fact == fact })
	if i < 0 || a.facts[i].true != want {
		t.Fatalf("want %q to be %t:\n%s", fact, want, a.checklist())
	}
	return a.Checks[i]
}

// expectCorrected expects that a check fails only because of its correction, which leaves earlier grades alone.
func expectCorrected(t *testing.T, a *Attempt, fact string) {
	t.Helper()
	c := expectFact(t, a, fact, false)
	c.SQL, _, _ = strings.Cut(c.SQL, notRegraded)
	uncorrected, err := a.evaluate(t.Context(), c)
	must(t, err)
	if !uncorrected.true {
		t.Errorf("%q fails even without its correction", fact)
	}
}

func TestFactsOfTheReplicaSetLesson(t *testing.T) {
	const neverDeleted = "the Deployment web was never deleted"
	a := atExercise(t, "2")
	typeLine(t, a, "kubectl create deployment other --image=nginx")
	typeLine(t, a, "kubectl label pod -l app=other app-")
	expectFact(t, a, "a running pod has no owner, and so belongs to no ReplicaSet", true)
	expectCorrected(t, a, "that pod came from web")

	typeLine(t, a, "kubectl delete deployment web")
	expectCorrected(t, a, neverDeleted)

	a = atExercise(t, "2")
	typeLine(t, a, "kuberow compact")
	expectFact(t, a, neverDeleted, true)
}

func TestListingSecretsCountsAsReadingThem(t *testing.T) {
	const fact = "auditors cannot read the Secrets in default"
	a := atExercise(t, "31")
	typeLine(t, a, "kubectl create role audit --verb=list --resource=pods,secrets")
	expectFact(t, a, fact, true)
	typeLine(t, a, "kubectl create rolebinding audit --role=audit --group=auditors")
	expectCorrected(t, a, fact)
}

func TestFailedTraceIsExplainedInASentence(t *testing.T) {
	shown := strings.Join(strings.Fields(atExercise(t, "25").checklist()), " ")
	expect(t, shown, "fails; most likely, DNS is blocked")
	if strings.Contains(shown, "the check got") {
		t.Errorf("the feedback quotes the trace: %s", shown)
	}
}
