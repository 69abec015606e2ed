package kinds

import "k8s.io/apimachinery/pkg/util/validation/field"

// Late marks the errors of rules that upstream declares with tags. It reports those after all handwritten ones, and so
// does api/rest, wherever in a kind's validation they were found.
func Late(errs ...*field.Error) field.ErrorList {
	return field.ErrorList(errs).MarkBeta().MarkCoveredByDeclarative()
}

// IsLate reports whether Late has marked an error.
func IsLate(err *field.Error) bool { return err.IsBeta() && err.CoveredByDeclarative }

// Ratcheted is the Origin of errors from a rule that is newer than objects which may be stored. An update of an object
// that already breaks such a rule is not held to it, or the object could not even lose its finalizers.
const Ratcheted = "ratcheted"
