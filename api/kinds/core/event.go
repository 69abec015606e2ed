package core

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"kuberow/api/kinds"
	"kuberow/api/kinds/common"
	eventgroup "kuberow/api/kinds/events"
)

// Events are stored once, in this form; events.k8s.io serves the same rows
// under other field names. Which rules hold depends on the version that the
// client speaks: the new API is strict, the core one takes nearly everything.

func events() kinds.Behavior {
	return kinds.Behavior{
		Hub:         common.Version[corev1.Event, corev1.EventList](corev1.SchemeGroupVersion),
		Propagation: kinds.NoGarbageCollection,
		TTL:         func(c *kinds.Cluster) time.Duration { return c.Current().EventTTL },
		Strategy:    eventStrategy(),
	}
}

// eventStrategy asks for what both groups ask for; the rest of the rules is events.k8s.io's.
func eventStrategy() *kinds.Strategy[runtime.Object] {
	const controller = "reportingComponent" // what this group calls reportingController
	return kinds.Strategy[*corev1.Event]{
		Validate:            func(_ *kinds.Context, e *corev1.Event) field.ErrorList { return eventgroup.Legacy(e, controller) },
		ValidateUpdate:      func(_ *kinds.Context, e, _ *corev1.Event) field.ErrorList { return eventgroup.Legacy(e, controller) },
		Fields:              eventgroup.Fields, // both groups select in one index
		FieldNames:          eventFieldNames(),
		AllowCreateOnUpdate: true,
		FreeMeta:            true,
	}.Untyped()
}

func eventFieldNames() []string {
	return []string{
		"involvedObject.apiVersion", "involvedObject.fieldPath", "involvedObject.kind", "involvedObject.name",
		"involvedObject.namespace", "involvedObject.resourceVersion", "involvedObject.uid",
		"reason", "reportingComponent", "source", "type",
	}
}
