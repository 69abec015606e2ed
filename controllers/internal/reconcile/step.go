package reconcile

import (
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Step is one reconciliation of one key. It reads the cluster through its View and collects the planned writes.
// Nothing is written until the controller returns.
type Step struct {
	View
	Key Key

	out       *Outcome
	resource  Resource               // set by With
	object    runtime.Object         // set by With
	component string                 // set by EventSource
	regarding corev1.ObjectReference // set by EventSource
}

// Each returns a Controller.Step that calls sync with the object of each key. It skips objects that no longer exist.
func Each[T runtime.Object](gr Resource, sync func(*Step, T)) func(View, []Key) Outcome {
	return EachKey(func(s *Step) { With(s, gr, sync) })
}

// EachKey is like Each, for a controller that also acts on missing objects or has keys of several resources.
// A Step that wraps the result must pass it only keys that it was given, and return its Outcome.
func EachKey(sync func(*Step)) func(View, []Key) Outcome {
	return func(v View, keys []Key) (out Outcome) {
		for k := range out.Admit(v, keys) {
			(&Step{View: v, Key: k, out: &out}).run(sync)
		}
		return out
	}
}

// With calls sync with the object that the step's key names, if it exists.
func With[T runtime.Object](s *Step, gr Resource, sync func(*Step, T)) {
	if obj, ok := s.Get(gr, s.Key.Namespace, s.Key.Name).(T); ok {
		s.resource = gr
		s.object = obj
		sync(s, obj)
	}
}

// run isolates a panic: the key's writes are discarded and the key is retried. Other keys are not affected.
func (s *Step) run(sync func(*Step)) {
	planned := len(s.out.Writes)
	defer func() {
		if p := recover(); p != nil {
			s.out.Writes = s.out.Writes[:planned]
			delete(s.out.Again, s.Key)
			s.out.panicked = append(s.out.panicked, s.Key)
			err := fmt.Errorf("%w on %s/%s: %v\n%s", errPanicked, s.Key.Namespace, s.Key.Name, p, stack())
			s.out.err = errors.Join(s.out.err, err)
		}
	}()
	sync(s)
}

// Panics returns the panics that Each and EachKey recovered while planning out.
func Panics(out Outcome) error { return out.err }

// For returns a step for another key that adds to the same plan.
func (s *Step) For(k Key) *Step { return &Step{View: s.View, Key: k, out: s.out} }

// Add appends writes to the plan.
func (s *Step) Add(writes ...Write) { s.out.Writes = append(s.out.Writes, writes...) }

// RequeueAt schedules another step for the key. The earliest time applies.
func (s *Step) RequeueAt(at time.Time) { s.out.RequeueAt(s.Key, at) }

// Postpone is RequeueAt for work that is certain to happen soon. Unlike other timers, it keeps Settled waiting.
func (s *Step) Postpone(until time.Time) {
	s.RequeueAt(until)
	s.out.postponed = append(s.out.postponed, s.Key)
}

// EventSource sets the reporting component and the kind of the step's object. Call it before Event or Record.
func (s *Step) EventSource(component string, kind schema.GroupVersionKind) {
	s.component = component
	s.regarding = Reference(s.object, kind)
}

// Event returns the write of an event about the step's object.
func (s *Step) Event(eventType, reason, message string) Write {
	return NewEvent(s.Key, s.component, s.regarding, eventType, reason, message)
}

// Record adds an event about the step's object to the plan.
func (s *Step) Record(eventType, reason, message string) { s.Add(s.Event(eventType, reason, message)) }
