package kinds

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/api/validate"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// Late marks the errors of rules that upstream declares with tags. It reports those after all handwritten ones, and so
// does api/rest, wherever in a kind's validation they were found.
func Late(errs ...*field.Error) field.ErrorList {
	return field.ErrorList(errs).MarkBeta().MarkCoveredByDeclarative()
}

// IsLate reports whether Late has marked an error.
func IsLate(err *field.Error) bool { return err.IsBeta() && err.CoveredByDeclarative }

// Uncovered returns the handwritten errors that no declared error replaces. The library's filter formats every error
// that it gets, and each can quote a long list. So it gets only those that share their field with a declared one.
func Uncovered(ctx context.Context, handwritten, declared field.ErrorList) field.ErrorList {
	byField := map[string]field.ErrorList{}
	for _, err := range declared {
		byField[err.Field] = append(byField[err.Field], err)
	}
	return slices.DeleteFunc(handwritten, func(err *field.Error) bool {
		others := byField[err.Field]
		return err.CoveredByDeclarative && len(others) > 0 &&
			len(validate.FilterCoveredHandwrittenErrors(ctx, field.ErrorList{err}, others, true)) == 0
	})
}

// Ratcheted is the Origin of errors from a rule that is newer than objects which may be stored. An update of an object
// that already breaks such a rule is not held to it, or the object could not even lose its finalizers.
const Ratcheted = "ratcheted"
