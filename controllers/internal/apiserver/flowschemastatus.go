package apiserver

import (
	"fmt"
	"time"

	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"kuberow/api/kinds"
	"kuberow/controllers/internal/reconcile"
)

// The condition Dangling of a FlowSchema says whether the priority level that
// it names is missing. Key: a FlowSchema. Woken by it and by priority levels.

// flowManager is the field manager of the condition, which is applied.
const flowManager = "api-priority-and-fairness-config-consumer-v1"

// FlowSchemaStatus sets the condition Dangling.
func FlowSchemaStatus() reconcile.Controller {
	return reconcile.Controller{
		Name: flowManager, User: reconcile.ServerUser,
		Keys: reconcile.Watches{
			reconcile.FlowSchemas: reconcile.Itself,
			reconcile.PriorityLevels: func(v reconcile.View, c reconcile.Object) []reconcile.Key {
				var keys []reconcile.Key
				if c.Now != nil && c.Prev != nil {
					return nil // it was there and is there
				}
				for _, f := range reconcile.Typed[*flowcontrolv1.FlowSchema](v.List(reconcile.FlowSchemas, "", nil)) {
					if f.Spec.PriorityLevelConfiguration.Name == reconcile.Meta(c.Current()).GetName() {
						keys = append(keys, reconcile.NameKey(f))
					}
				}
				return keys
			},
		},
		Step: reconcile.Each(reconcile.FlowSchemas, judgeFlowSchema),
	}
}

// judgeFlowSchema applies the condition when it is not what it should be.
func judgeFlowSchema(s *reconcile.Step, f *flowcontrolv1.FlowSchema) {
	level := f.Spec.PriorityLevelConfiguration.Name
	status, reason, message := flowcontrolv1.ConditionFalse, "Found",
		fmt.Sprintf("This FlowSchema references the PriorityLevelConfiguration object named %q and it exists", level)
	if s.Get(reconcile.PriorityLevels, "", level) == nil {
		status, reason, message = flowcontrolv1.ConditionTrue, "NotFound",
			fmt.Sprintf("This FlowSchema references the PriorityLevelConfiguration object named %q but there is no such object", level)
	}
	for _, c := range f.Status.Conditions {
		if c.Type == flowcontrolv1.FlowSchemaConditionDangling && c.Status == status && c.Reason == reason && c.Message == message {
			return
		}
	}
	s.Add(reconcile.Write{Verb: reconcile.Update, Key: s.Key, Ignore: reconcile.Gone, Write: kinds.Write{
		Agent: flowManager, Resource: reconcile.FlowSchemas, Subresource: "status", Name: f.Name, Apply: true,
		Object: &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": flowcontrolv1.SchemeGroupVersion.String(), "kind": "FlowSchema",
			"metadata": map[string]any{"name": f.Name, "uid": string(f.UID)},
			"status": map[string]any{"conditions": []any{map[string]any{
				"type": string(flowcontrolv1.FlowSchemaConditionDangling), "status": string(status),
				"lastTransitionTime": s.Now().UTC().Format(time.RFC3339), "reason": reason, "message": message,
			}}},
		}},
	}})
}
