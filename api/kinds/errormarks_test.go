package kinds_test

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"kuberow/api/kinds"
)

// counted counts how often an error quotes it.
type counted struct{ quotes *int }

func (c counted) MarshalJSON() ([]byte, error) {
	*c.quotes++
	return []byte("[]"), nil
}

func TestUncoveredFormatsNoUnrelatedError(t *testing.T) {
	quotes := 0
	name := field.NewPath("metadata", "name")
	kept := field.ErrorList{
		field.Invalid(field.NewPath("spec", "scopes"), counted{&quotes}, "unsupported scope"),
		field.TooLong(name, "", 63).MarkCoveredByDeclarative(),
	}
	handwritten := append(slices.Clone(kept), field.Required(name, "").MarkCoveredByDeclarative())
	got := kinds.Uncovered(t.Context(), handwritten, field.ErrorList{field.Required(name, "").MarkBeta()})
	if quotes != 0 {
		t.Errorf("the list was quoted %d times", quotes)
	}
	if !slices.Equal(got, kept) {
		t.Errorf("got %v, want %v", got, kept)
	}
}
