package rest_test

import (
	"context"
	"sync/atomic"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api"
	"kuberow/api/admission"
	"kuberow/api/apitest"
	"kuberow/api/encryption"
	"kuberow/api/encryption/upstreamtest"
	"kuberow/api/kinds"
	"kuberow/api/kinds/core"
	"kuberow/api/rest"
	"kuberow/sqlstore"
)

var errNoLeader = &sqlstore.Error{Code: sqlstore.CodeNoLeader, Message: "no leader"}

// leaderless fails the next proposal once it is armed.
type leaderless struct {
	rest.Proposer
	armed atomic.Bool
}

func (l *leaderless) Propose(ctx context.Context, cmd *sqlstore.Command) (*sqlstore.Result, error) {
	if l.armed.Swap(false) {
		return nil, errNoLeader
	}
	return l.Proposer.Propose(ctx, cmd)
}

func TestEveryWriteReportsAFailedProposal(t *testing.T) {
	log := &leaderless{}
	s := startFrozen(t, func(c *api.Config) {
		log.Proposer = c.Proposer
		c.Proposer = log
		c.Cluster.Encryption = &encryption.Keys{}
		c.Cluster.Encryption.Set(upstreamtest.Config(t, upstreamtest.Key{Provider: "aescbc", Name: "k"}))
		c.Admission = []admission.Plugin{{Name: "quota", Validate: func(a *admission.Attributes) error {
			if a.Name == "charged" {
				return errNoLeader
			}
			return nil
		}}}
	})
	s.play(t, []exchange{
		{"POST pods", "metadata: {name: p}, " + podSpec, 201, ""},
		{"POST secrets", "metadata: {name: charged}", 503, "no leader"},
	})
	for request, body := range map[string]string{
		"POST secrets":  "metadata: {name: s}",
		"POST events":   "metadata: {name: e}, involvedObject: {namespace: default}",
		"MERGE pods/p":  "metadata: {labels: {a: b}}",
		"DELETE pods/p": "gracePeriodSeconds: 0",
		"DELETE pods":   "",
	} {
		log.armed.Store(true)
		s.play(t, []exchange{{request, body, 503, "no leader"}})
	}
}

func TestReadsOfThePast(t *testing.T) {
	s := startFrozen(t, nil)
	before := s.Store.Revision()
	s.play(t, []exchange{
		{"POST configmaps", "metadata: {name: a}", 201, ""},
		{"POST configmaps", "metadata: {name: b}", 201, ""},
	})
	past := s.Reader().(interface {
		GetAt(context.Context, schema.GroupResource, string, string, int64) (runtime.Object, error)
	})
	if must(past.GetAt(t.Context(), configmapsGR, "default", "a", before+1)) == nil {
		t.Error("at its creation: got no object")
	}
	if _, err := past.GetAt(t.Context(), configmapsGR, "default", "a", before); !apierrors.IsNotFound(err) {
		t.Errorf("before its creation: got %v, want NotFound", err)
	}
	must(s.Proposer.Propose(t.Context(), &sqlstore.Command{Compact: &sqlstore.Compact{Revision: s.Store.Revision()}}))
	s.play(t, []exchange{
		{"GET configmaps?labelSelector=a&resourceVersionMatch=Exact&resourceVersion=1", "", 410, "too old"},
	})
}

func TestKindWithoutAStrategy(t *testing.T) {
	var plain []*kinds.Resource
	for _, r := range core.Resources() {
		if r.Name == "configmaps" {
			bare := *r
			bare.Strategy = nil
			plain = append(plain, &bare)
		}
	}
	s := &frozenServer{Server: apitest.StartWithoutViews(t, plain, nil)}
	s.play(t, []exchange{
		{"POST configmaps", "metadata: {name: A_}", 422, "RFC 1123"},
		{"POST configmaps", "metadata: {name: a}", 201, ""},
		{"MERGE configmaps/a", "data: {a: b}", 200, "a:b"},
		{"DELETE configmaps/a", "", 200, ""},
	})
}

func TestPatchesOfBookkeepingFields(t *testing.T) {
	startFrozen(t, nil).play(t, []exchange{
		{"POST configmaps?fieldManager=first", "metadata: {name: a, labels: {a: b}}, data: {a: b}", 201, ""},
		{"STRATEGIC configmaps/a", "metadata: {$patch: replace, name: a}", 200, "!labels:{a:b}"},
		{"MERGE configmaps/a", "metadata: {managedFields: null}", 200, "manager:first"},
		{"JSONPATCH configmaps/a?fieldValidation=Strict", `[{"op": "replace", "path": "/apiVersion", "value": null}]`,
			422, "!unknown field apiVersion"},
		{"MERGE configmaps/a?fieldValidation=Strict", "apiVersion: null", 422, "!unknown field kind"},
		{"STRATEGIC configmaps/a", "metadata: {$retainKeys: [name, managedFields]}", 200, "manager:first"},
		{"STRATEGIC configmaps/a", "metadata: {managedFields: [{}]}", 200, "!managedFields"},
		{"MERGE configmaps/a?fieldValidation=Ignore", `{"data": {"a": "c"}, "data": {"d": "e"}}`, 200, "d:e"},
		{"MERGE configmaps/a", "[]", 400, "error decoding patch"},
	})
}

func TestPatchAppliesToTheVersionOfItsURL(t *testing.T) {
	const autoscalers = " /apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers"
	startFrozen(t, nil).play(t, []exchange{
		{"POST" + autoscalers, `metadata: {name: a},
			spec: {maxReplicas: 2, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: d}}`, 201, ""},
		{"MERGE" + autoscalers + "/a", "spec: {targetCPUUtilizationPercentage: 7}", 200, "Percentage:7"},
	})
}
