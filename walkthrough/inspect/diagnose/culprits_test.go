package diagnose

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"kuberow/internal/base/screen"
)

// compareCulprits checks that a search of the whole cluster finds nothing more for a culprit.
func compareCulprits(s *store) {
	var objects []struct{ Key, Resource string }
	if err := s.Select(&objects, "SELECT key, resource FROM live"); err != nil {
		s.t.Fatal(err)
	}
	r := s.reader()
	defer func() { _ = r.tx.Rollback() }()
	causes := func(o Options) (lines []string) {
		report, err := r.report(s.t.Context(), o)
		if err != nil {
			s.t.Fatal(err)
		}
		for _, f := range report.Findings {
			lines = append(lines, f.Key+": "+f.Cause)
		}
		slices.Sort(lines)
		return lines
	}
	for _, o := range objects {
		if !slices.Contains(culprits, o.Resource) {
			continue
		}
		if diff := cmp.Diff(causes(Options{Key: o.Key, wholeCluster: true}), causes(Options{Key: o.Key})); diff != "" {
			s.t.Errorf("%s: check the comment \"culprits\" in the rule's file; -cluster +narrowed:\n%s", o.Key, diff)
		}
	}
}

func TestCulprits(t *testing.T) {
	s := populate(t, 60, toJSON(t, `
{apiVersion: v1, kind: ConfigMap, metadata: {name: app5, namespace: team1}, data: {URL: "http://app3.team0"}}
---
{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: app3, namespace: team0},
  spec: {ingress: [{from: [{podSelector: {}}, {ipBlock: {cidr: 192.0.2.0/24}}]}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: mystery, namespace: team1, creationTimestamp: "2026-01-10T11:00:00Z"},
  spec: {nodeName: node1}, status: {phase: Pending}}`)...)
	for key, want := range map[string]string{
		"/registry/networkpolicies/team0/app3": "cannot reach app3.team0", // from another namespace
		"/registry/namespaces/team1":           "no rule explains it",
	} {
		if got := s.run(Options{Key: key}).Text(screen.Screen{}); !strings.Contains(got, want) {
			t.Errorf("%s: want %q in:\n%s", key, want, got)
		}
	}
}

// Without a problem or a suspicion, only its symptom shows that a culprit needs a report.
func TestTerminatingCulprit(t *testing.T) {
	s := populate(t, 0, toJSON(t,
		`{apiVersion: v1, kind: ConfigMap, metadata: {name: old, deletionTimestamp: "2026-01-10T11:59:55Z"}}`)...)
	if waiting := s.run(Options{Key: "/registry/configmaps/default/old"}).Waiting; len(waiting) != 1 {
		t.Errorf("got %v, want the ConfigMap", waiting)
	}
}

// A crash names no suspects, so only the history leads to the ConfigMap.
func TestCulpritOfACrash(t *testing.T) {
	s := populate(t, 0, toJSON(t, `
{apiVersion: v1, kind: ConfigMap, metadata: {name: unused}, data: {MODE: fast}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {MODE: fast}}
---
{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: web, uid: web}, spec: {replicas: 1, template: {spec: {}}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {MODE: wrong}}
---
{apiVersion: v1, kind: Pod, metadata: {name: web-0, ownerReferences: [{kind: StatefulSet, name: web, uid: web}]},
  spec: {nodeName: node0, containers: [{name: web, envFrom: [{configMapRef: {name: settings}}]}]},
  status: {phase: Running, conditions: [{type: Ready, status: "False"}], containerStatuses: [{name: web,
    restartCount: 3, state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {exitCode: 1}}}]}}`)...)
	for name, want := range map[string]int{"settings": 1, "unused": 0} {
		if found := s.run(Options{Key: "/registry/configmaps/default/" + name}).Findings; len(found) != want {
			t.Errorf("%s: got %v, want %d findings", name, found, want)
		}
	}
}
