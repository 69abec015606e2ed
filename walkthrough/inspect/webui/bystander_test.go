package webui_test

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"kuberow/golden/cluster"
	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/ripple"
)

// label has a bystander put a new value in a label of each object of some collections.
func (s *served) label(value int, collections ...string) {
	s.t.Helper()
	for _, collection := range collections {
		resource := collection[strings.LastIndexByte(collection, '/')+1:]
		for _, name := range column[string](s, `SELECT name FROM `+resource+` WHERE namespace = 'default'`) {
			s.as("bystander", "PATCH", collection+"/"+name, fmt.Sprintf(`{"metadata":{"labels":{"n":"%d"}}}`, value))
		}
	}
}

func TestHarmlessLabelCausesNothing(t *testing.T) {
	running := func(container string) string { return strings.Replace(selected, `"image":"nginx"`, container, 1) }
	slow := `"minReadySeconds":15,` +
		running(`"image":"nginx","readinessProbe":{"initialDelaySeconds":15,"tcpSocket":{"port":80}}`)
	crashing := running(`"image":"busybox","command":["false"],"envFrom":[{"secretRef":{"name":"s"}}]`)
	s := serve(t, deterministic)
	s.as("ann", "POST", coreAPI+"secrets", `{"metadata":{"name":"s"}}`)
	s.createWorkload(coreAPI+"services", `"selector":{"app":"w"},"ports":[{"port":80}]`)
	for _, w := range []workload{
		{collection: appsAPI + "deployments", spec: slow},
		{collection: appsAPI + "deployments", spec: crashing},
		{collection: appsAPI + "statefulsets", spec: `"replicas":2,` + slow},
		{collection: appsAPI + "daemonsets", spec: slow},
		{collection: batchAPI + "jobs", spec: failingJob},
	} {
		s.createWorkload(w.collection, w.spec)
		for round := range 5 {
			s.label(round, coreAPI+"pods", coreAPI+"secrets", appsAPI+"replicasets", w.collection)
			s.advance(7 * time.Second)
		}
		s.as("dana", "DELETE", w.collection+"/w", `{"propagationPolicy":"Background"}`)
		s.advance(time.Minute)
	}
	for _, effect := range column[string](s, `SELECT e.agent || ' wrote ' || e.path || ' because of ' || c.key
		FROM request AS e JOIN request AS c ON c.revision = e.cause_revision WHERE c.user = 'bystander'`) {
		t.Error(effect)
	}
}

func TestLabelThatChangesASelectionIsACause(t *testing.T) {
	s := serve(t, deterministic)
	s.createWorkload(appsAPI+"deployments", selected)
	pod := column[string](s, `SELECT name FROM pods WHERE namespace = 'default'`)[0]
	s.as("ben", "PATCH", coreAPI+"pods/"+pod, `{"metadata":{"labels":{"app":"other"}}}`)
	replacement := column[string](s, `SELECT name FROM pods WHERE namespace = 'default' AND name <> ?`, pod)[0]
	expectInOrder(t, s.why("/registry/pods/default/"+replacement), `created .*\n← pods/default/`+pod+` .* by ben`)
}

func TestReleaseOfTheLastObjectEndsItsNamespaceOrCRD(t *testing.T) {
	const crds = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
	s := serve(t, deterministic)
	s.as("ann", "POST", "/api/v1/namespaces", `{"metadata":{"name":"shop"}}`)
	s.as("ann", "POST", crds, `{"metadata":{"name":"cats.x.io"},"spec":{"group":"x.io","scope":"Cluster",
		"names":{"plural":"cats","kind":"Cat"},
		"versions":[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object"}}}]}}`)
	for _, c := range []struct{ parent, key, content, kind string }{
		{"/api/v1/namespaces/shop", "/registry/namespaces/shop", "/api/v1/namespaces/shop/configmaps", ""},
		{crds + "/cats.x.io", "/registry/apiextensions.k8s.io/customresourcedefinitions/cats.x.io",
			"/apis/x.io/v1/cats", `"apiVersion":"x.io/v1","kind":"Cat",`},
	} {
		s.as("ann", "POST", c.content, `{`+c.kind+`"metadata":{"name":"held","finalizers":["x.io/hold"]}}`)
		s.as("alice", "DELETE", c.parent, `{}`)
		s.advance(10 * time.Second)
		s.as("bystander", "PATCH", c.parent, `{"metadata":{"labels":{"seen":"yes"}}}`)
		s.as("bob", "PATCH", c.content+"/held", `{"metadata":{"finalizers":null}}`)
		s.advance(10 * time.Second)
		expectInOrder(t, s.why(c.key), `Deletion requested:\n.* by alice`, `until:\n.*\n← \S+/held +deleted .* by bob`)
	}
	s.checkDeletionView()
}

func TestRollbackKeepsItsCauseAcrossARestart(t *testing.T) {
	s := serve(t, deterministic)
	s.createWorkload(appsAPI+"deployments", `"replicas":2,"minReadySeconds":40,`+selected)
	s.advance(time.Minute)
	s.as("ben", "PATCH", appsAPI+"deployments/w", `{"spec":{`+strings.ReplaceAll(newImage, "N", "7")+`}}`)
	s.advance(2 * time.Minute)
	s.as("cem", "PATCH", appsAPI+"deployments/w", `{"spec":{`+serverPods+`}}`)
	s.label(1, coreAPI+"pods")
	stopped := s.running.Store().Revision()
	dir := s.running.DataDir()
	if err := s.running.Stop(); err != nil {
		t.Fatal(err)
	}

	s = serve(t, deterministic, func(config *cluster.Config) { config.DataDir = dir })
	s.advance(3 * time.Minute)
	users := column[string](s, `SELECT DISTINCT c.user FROM request AS e JOIN request AS c ON c.revision = e.origin
		WHERE e.revision > ? AND (e.agent = 'deployment-controller' OR c.user = 'bystander')`, stopped)
	if len(users) != 1 || users[0] != "cem" {
		t.Errorf("the rest of the rollback is credited to %q, want cem", users)
	}
	expectInOrder(t, s.rippleOf("cem"), `cem wrote 1`, `replicaset-controller .*\(inferred\)`, `replicas 1 → 0`)
}

func TestPodThatFitsIsScheduledBecauseItWasCreated(t *testing.T) {
	s := serve(t)
	s.createWorkload(appsAPI+"deployments", `"replicas":20,`+selected)
	s.advance(time.Second)
	s.as("ben", "PATCH", appsAPI+"deployments/w", `{"spec":{`+strings.ReplaceAll(newImage, "N", "7")+`}}`)
	s.advance(time.Minute)
	for _, binding := range column[string](s, `SELECT e.key || ' was bound because of ' || c.key
		FROM request AS e JOIN request AS c ON c.revision = e.cause_revision
		WHERE e.agent = 'default-scheduler' AND e.key GLOB '/registry/pods/default/*' AND e.key <> c.key
			AND NOT EXISTS (SELECT 1 FROM kv WHERE key = e.key AND instr(value, '"Unschedulable"'))`) {
		t.Error(binding)
	}
}

func TestRippleReportsCompaction(t *testing.T) {
	s := serve(t, deterministic)
	s.createWorkload(appsAPI+"deployments", selected)
	if err := datadir.Compact(t.Context(), s.running.DataDir(), s.running.Store().Revision(), io.Discard); err != nil {
		t.Fatal(err)
	}
	db := s.running.Database()
	rows, err := ripple.Read(t.Context(), db, column[int64](s, `SELECT origin FROM request WHERE user = 'ann'`)[0])
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	if err := ripple.Print(t.Context(), db, ripple.Fold(rows), ripple.Options{}, &text); err != nil {
		t.Fatal(err)
	}
	expectInOrder(t, text.String(), `^One kubectl post, \d+ rows retained.\nHistory before revision \d+ was compacted`)
}
