package reconcile

import (
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/runtime"
)

// Controllers plan status updates and follow-up events as values. This file derives the callbacks of a Write from
// them, so the callbacks depend on neither the View nor the controller's state.

// SetStatus plans a status update for the step's object, unless it already has this status.
func (s *Step) SetStatus(status any) {
	if !equality.Semantic.DeepEqual(status, statusField(s.object).Interface()) {
		s.Add(s.StatusWrite(status))
	}
}

// StatusWrite returns the write that replaces the status of the step's object with a copy of status.
// status must have the type of the object's Status field.
func (s *Step) StatusWrite(status any) Write { return s.statusWrite(status, "") }

// ConditionalStatusWrite is like StatusWrite, but fails with a conflict if the object has changed since it was read.
func (s *Step) ConditionalStatusWrite(status any) Write {
	return s.statusWrite(status, Meta(s.object).GetResourceVersion())
}

func (s *Step) statusWrite(status any, resourceVersion string) Write {
	// An otherwise empty object holds the status, so that the generated code can deep-copy it.
	holder := reflect.New(reflect.TypeOf(s.object).Elem()).Interface().(runtime.Object)
	statusField(holder).Set(reflect.ValueOf(status))
	holder = holder.DeepCopyObject()
	w := Mutation(s.Key, s.resource, "status", s.object, func(now runtime.Object) error {
		if resourceVersion != "" && Meta(now).GetResourceVersion() != resourceVersion {
			return Conflict(s.resource, s.Key.Name, "the object changed after its status was computed")
		}
		statusField(now).Set(statusField(holder.DeepCopyObject()))
		return nil
	})
	w.status = statusField(holder).Interface()
	return w
}

func statusField(obj runtime.Object) reflect.Value {
	return reflect.ValueOf(obj).Elem().FieldByName("Status")
}

// PlannedStatus returns the status that w stores, or nil if w does not replace a status.
func PlannedStatus(w Write) any { return w.status }

// OnSuccess sets the writes that follow w. If the server generates the object's name, it is appended to their events.
func (w *Write) OnSuccess(writes ...Write) {
	generated := w.Name == ""
	w.Done = func(obj runtime.Object) []Write {
		if generated {
			return appendToEvents(writes, Meta(obj).GetName())
		}
		return slices.Clone(writes)
	}
}

// OnFailure sets the event and the other writes that follow a failure of w. The error is appended to the event.
func (w *Write) OnFailure(event Write, writes ...Write) {
	w.Failed = func(err error) []Write { return append(appendToEvents([]Write{event}, err.Error()), writes...) }
}

func appendToEvents(writes []Write, suffix string) []Write {
	writes = slices.Clone(writes)
	for i, w := range writes {
		if w.Event != nil {
			writes[i].Event = new(*w.Event)
			writes[i].Event.Message += suffix
		}
	}
	return writes
}
