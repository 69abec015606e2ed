package lesson

import (
	"io"
	"strings"
	"testing"

	"kuberow/internal/base/screen"
)

func TestStepRecoversFromADeletedPod(t *testing.T) {
	l, err := BuiltIn("2")
	must(t, err)
	a, err := l.Start(t.Context(), "", screen.Screen{})
	must(t, err)
	t.Cleanup(func() { must(t, a.leave(io.Discard)) })
	typeLine(t, a, a.awaited())
	expect(t, typeLine(t, a, "kubectl delete pod --all"), "so the lesson uses")

	shown := typeLine(t, a, "kubectl scale deployment web --replicas=0")
	expect(t, strings.Join(strings.Fields(shown), " "), "has no replacement. `kuberow lesson reset`")
	typeLine(t, a, "kubectl scale deployment web --replicas=2")
	expect(t, typeLine(t, a, a.awaited()), "so the lesson uses")

	must(t, a.Follow(t.Context(), l.Entries()[0], a.types(t.Context(), io.Discard)))
}
