package lesson

import (
	"io"
	"testing"

	"kuberow/internal/base/screen"
)

func storedMode(t *testing.T, a *Attempt) (mode string) {
	t.Helper()
	must(t, a.Desk.Database().Get(&mode, `SELECT value FROM setting WHERE name = 'pod-simulation'`))
	return mode
}

func TestNewAttemptIsFullUnlessTheLessonNamesAMode(t *testing.T) {
	for spec, want := range map[string]string{"": "full", "podSimulation: ready": "ready"} {
		a, err := load(t, writeLesson(t, "$ kubectl get pods", spec)).Start(t.Context(), "seed", screen.Screen{})
		must(t, err)
		t.Cleanup(func() { must(t, a.leave(io.Discard)) })
		expect(t, storedMode(t, a), want)

		must(t, a.exercise(t.Context()))
		undone, err := a.back(t.Context())
		must(t, err)
		t.Cleanup(func() { must(t, undone.leave(io.Discard)) })
		expect(t, storedMode(t, undone), want)
	}
}

// These binaries ran testdata/01-first-format, which names no mode, in ready mode.
func TestReleasedAttemptKeepsItsMode(t *testing.T) {
	for _, release := range []string{"d4a9d98", "c6a243f9"} {
		a := mustResume(t, fixture(t), releasedAttempt(t, release, "own"))
		expect(t, storedMode(t, a), "ready")
	}
}
