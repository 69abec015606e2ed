package rest_test

import "testing"

// Each of these patches makes the merge library panic, which must not reach the client as the server's fault.
func TestStrategicPatchWithAListThatCannotBeMerged(t *testing.T) {
	s := startFrozen(t, nil)
	s.play(t, []exchange{{"POST pods", "metadata: {name: p, finalizers: [a/b]}, " + podSpec, 201, ""}})
	before := s.Store.Revision()
	for _, patch := range []string{
		`{"metadata":{"$setElementOrder/managedFields":[{"manager":"m"}]}}`,
		`{"metadata":{"$setElementOrder/finalizers":[{"a":"b"}]}}`,
		`{"spec":{"$setElementOrder/tolerations":[{"key":"k"}],"tolerations":[{"key":"k"}]}}`,
		`{"spec":{"containers":[{"name":{"a":"b"}},{"name":{"a":"b"}}]}}`,
		`{"spec":{"containers":[{"name":["c"]},{"name":["c"]}]}}`,
		`{"spec":{"$retainKeys":[{"a":"b"}]}}`,
	} {
		s.play(t, []exchange{{"STRATEGIC pods/p", patch, 400, "a list item or a merge key has the wrong type"}})
	}
	if after := s.Store.Revision(); after != before {
		t.Errorf("revision: got %d, want %d", after, before)
	}
}
