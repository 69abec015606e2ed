package nginxconf

import (
	"slices"
	"testing"
)

func TestSimulatedDirectivesAreAmongNginxs(t *testing.T) {
	if !slices.IsSorted(directiveNames()) {
		t.Fatal("directives.txt is not sorted")
	}
	for name := range rules {
		if !slices.Contains(directiveNames(), name) {
			t.Errorf("directives.txt lacks %s", name)
		}
	}
}
