// Package admission holds the plugins that a write passes between its
// defaults and its proposal. Mutating plugins may change the object, then
// validating ones may only refuse. The order is upstream's, and is data (the
// slice that the server is given), so that a plugin is one file here.
package admission

import (
	"k8s.io/apimachinery/pkg/runtime"
	apiserver "k8s.io/apiserver/pkg/admission"

	"kuberow/api/kinds"
)

// Attributes is one write in front of admission.
type Attributes struct {
	*kinds.Context
	Operation string         // CREATE UPDATE DELETE CONNECT
	Object    runtime.Object // a hub object; nil for DELETE
	Old       runtime.Object // nil for CREATE
	// Options of the request: metav1.CreateOptions, UpdateOptions or DeleteOptions. For CONNECT nil: there, the Object is the subresource's options.
	Options runtime.Object
	// Whole makes the Record of the write, for webhooks and policies. nil: they are not asked.
	Whole  func() *Record
	record *Record
}

// Record is a write for the dispatchers of k8s.io/apiserver: the objects have their managedFields, and can be had in other versions.
type Record struct {
	apiserver.Attributes
	Objects apiserver.ObjectInterfaces
}

// Record gives the same one each time: it remembers who has changed the object.
func (a *Attributes) Record() *Record {
	if a.record == nil {
		a.record = a.Whole()
	}
	return a.record
}

// Recorded tells whether anybody wanted the Record.
func (a *Attributes) Recorded() bool { return a.record != nil }

// Again tells, once, that a webhook or a policy changed the object: then all plugins that mutate look at it a second time.
func (a *Attributes) Again() bool {
	if a.record == nil {
		return false
	}
	r := a.record.GetReinvocationContext()
	if !r.ShouldReinvoke() || r.IsReinvoke() {
		return false
	}
	r.SetIsReinvoke()
	return true
}

// suppose takes a decision now, and has it hold until the write is applied.
func (a *Attributes) suppose(p kinds.Premise) error {
	_, err := p()
	a.Premises = append(a.Premises, p)
	return err
}

// Plugin is one admission plugin. A plugin that does not mutate leaves Mutate nil.
// An error that is not an API error is answered 403 Forbidden, as upstream does.
type Plugin struct {
	Name     string // as in --enable-admission-plugins
	Mutate   func(a *Attributes) error
	Validate func(a *Attributes) error

	optional  bool                    // off unless enabled
	configure func(data []byte) error // receives its entry of the configuration file, or nil
}
