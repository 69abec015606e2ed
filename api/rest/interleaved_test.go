package rest_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"k8s.io/apiserver/pkg/authorization/authorizer"

	"kuberow/api"
	"kuberow/api/admission"
	"kuberow/sqlstore"
)

func TestDeletionThatAnotherClientFinishes(t *testing.T) {
	proposer := &between{}
	var meanwhile atomic.Pointer[[]exchange]
	s := startFrozen(t, func(c *api.Config) {
		proposer.Proposer = c.Proposer
		c.Proposer = proposer
	})
	proposer.act = func(cmd *sqlstore.Command) {
		if cmd.Txn.Then[0].Type != sqlstore.OpDelete {
			return
		}
		if others := meanwhile.Swap(nil); others != nil {
			s.play(t, *others)
		}
	}
	create := exchange{"POST pods", "metadata: {name: p}, " + podSpec, 201, ""}
	remove := exchange{"DELETE pods/p", "gracePeriodSeconds: 0", 200, ""}
	for _, c := range []struct {
		others []exchange
		code   int
	}{
		{[]exchange{remove}, 404},
		{[]exchange{{"MERGE pods/p", "metadata: {labels: {a: b}}", 200, ""}}, 404},
		{[]exchange{remove, create}, 200}, // the new pod stays
	} {
		meanwhile.Store(&c.others)
		s.play(t, []exchange{create, remove, {"GET pods/p", "", c.code, ""}})
	}

	meanwhile.Store(&[]exchange{{"DELETE configmaps/b", "", 200, ""}})
	s.play(t, []exchange{
		{"POST configmaps", "metadata: {name: a}", 201, ""},
		{"POST configmaps", "metadata: {name: b}", 201, ""},
		{"DELETE configmaps", "", 200, ""},
	})
}

func TestGeneratedNameIsTriedEightTimes(t *testing.T) {
	var tries atomic.Int32
	startFrozen(t, func(c *api.Config) {
		c.Random = func(int) string {
			tries.Add(1)
			return "taken"
		}
	}).play(t, []exchange{
		{"POST configmaps", "metadata: {name: a-taken}", 201, ""},
		{"POST configmaps", "metadata: {generateName: a-}", 409, "already exists"},
	})
	if tries.Load() != 8 {
		t.Errorf("%d names were tried", tries.Load())
	}
}

func TestBindingNeedsNoPermissionOnThePod(t *testing.T) {
	startFrozen(t, func(c *api.Config) {
		c.Authorizer = authorizer.AuthorizerFunc(
			func(_ context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
				if a.GetVerb() == "create" {
					return authorizer.DecisionAllow, "", nil
				}
				return authorizer.DecisionNoOpinion, "", nil
			})
		c.Admission = []admission.Plugin{{Name: "webhook", Validate: func(a *admission.Attributes) error {
			if a.Whole != nil && a.Operation != "CREATE" {
				return errors.New("a webhook saw the pod's own change")
			}
			return nil
		}}}
	}).play(t, []exchange{
		{"POST pods", "metadata: {name: p}, spec: {containers: [{name: c, image: i}]}", 201, ""},
		{"POST pods/p/binding", "metadata: {name: p}, target: {name: a}", 201, ""},
		{"POST pods/p/eviction", "metadata: {name: p}", 201, ""},
	})
}
