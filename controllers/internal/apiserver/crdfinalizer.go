package apiserver

import (
	"time"

	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	v1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/kinds/apiextensions"
	"kuberow/controllers/internal/reconcile"
)

// A CustomResourceDefinition that is being deleted takes its objects with it.
// Key: such a definition. Steps, each on what the one before left:
//
//	objects    each is deleted; they may wait for finalizers of their own
//	definition when none is left, the finalizer goes, and with it the definition

// objectsPatience is how often the objects of a deleted definition are looked for.
const objectsPatience = time.Second

// DefinitionFinalizer ends definitions.
func DefinitionFinalizer() reconcile.Controller {
	return reconcile.Controller{
		Name: "crd-finalizer", User: reconcile.ServerUser,
		Keys: reconcile.Watches{reconcile.CustomResourceDefinitions: reconcile.Itself},
		Step: reconcile.Each(reconcile.CustomResourceDefinitions, endDefinition),
	}
}

// endDefinition does one of the steps.
func endDefinition(s *reconcile.Step, d *v1.CustomResourceDefinition) {
	if d.DeletionTimestamp == nil || !apihelpers.CRDHasFinalizer(d, v1.CustomResourceCleanupFinalizer) {
		return
	}
	last := v1.CustomResourceDefinitionCondition{
		Type: v1.Terminating, Status: v1.ConditionFalse, Reason: "InstanceDeletionCompleted", Message: "removed all instances",
	}
	gr := schema.GroupResource{Group: d.Spec.Group, Resource: d.Spec.Names.Plural}
	res := s.Registry().Get(gr)
	switch {
	case res != nil && !res.Custom:
		last.Reason, last.Message = "OverlappingBuiltInResource", "instances overlap with built-in resources in storage"
	case !apihelpers.IsCRDConditionTrue(d, v1.Established):
		last.Reason, last.Message = "NeverEstablished", "resource was never established"
	case res == nil:
		for _, row := range reconcile.Unserved(s, "") {
			if row.Resource == gr {
				reconcile.Block(s, row)
			}
		}
	default:
		if objs, unreadable := reconcile.ListReadable(s, gr, ""); len(objs)+len(unreadable) > 0 {
			reconcile.Warn(s, reconcile.ObjectKey(reconcile.CustomResourceDefinitions, d), unreadable...)
			s.Add(sayTerminating(s, d, v1.CustomResourceDefinitionCondition{
				Type: v1.Terminating, Status: v1.ConditionTrue, Reason: "InstanceDeletionInProgress", Message: "CustomResource deletion is in progress",
			}))
			for _, w := range reconcile.DeleteAll(s.Key, res, objs, "") {
				w.SkipAdmission = true // as upstream; the operator's webhook is often gone by now
				s.Add(w)
			}
			s.RequeueAt(s.Now().Add(objectsPatience))
			return
		}
	}
	w := reconcile.Mutation(s.Key, reconcile.CustomResourceDefinitions, "status", d,
		func(now *v1.CustomResourceDefinition) error {
			apiextensions.SetCondition(now, last, s.Now())
			apihelpers.CRDRemoveFinalizer(now, v1.CustomResourceCleanupFinalizer)
			return nil
		})
	w.Agent, w.Ignore = serverManager, reconcile.Gone
	waited := apihelpers.FindCRDCondition(d, v1.Terminating)
	if res != nil && waited != nil && waited.Reason == "InstanceDeletionInProgress" {
		w.Cause = reconcile.LastRelease(s.View, res.Range(""))
	}
	s.Add(w)
}

// sayTerminating sets the condition that tells how far the deletion is.
func sayTerminating(s *reconcile.Step, d *v1.CustomResourceDefinition, c v1.CustomResourceDefinitionCondition) reconcile.Write {
	w := reconcile.Mutation(s.Key, reconcile.CustomResourceDefinitions, "status", d,
		func(now *v1.CustomResourceDefinition) error {
			apiextensions.SetCondition(now, c, s.Now())
			return nil
		})
	w.Agent, w.Ignore = serverManager, reconcile.Gone
	return w
}
