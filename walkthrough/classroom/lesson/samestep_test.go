package lesson

import (
	"io"
	"strings"
	"testing"

	"kuberow/internal/base/screen"
)

func TestTextWithinAStepKeepsSavedAttempts(t *testing.T) {
	const first, rest = "$ kubectl create configmap a\n", "$ kubectl create configmap b\n$ kubectl create configmap c"
	whole := load(t, writeLesson(t, first+rest, "version: 2"))
	const text = "```\n\nNow add heron's twin.\n\n" + sameStepMark + "```console\n"
	split := load(t, writeLesson(t, first+text+rest, "version: 2"))
	if whole.identity != split.identity {
		t.Errorf("the text changed the identity from %s to %s", whole.identity, split.identity)
	}

	a, err := split.Start(t.Context(), "seed", screen.Screen{})
	must(t, err)
	defer func() { must(t, a.leave(io.Discard)) }()
	expect(t, a.task(), "Try it")
	expect(t, typeLine(t, a, "kubectl create configmap a"), "Now add otter's twin.\n\nType this:")
	if shown := typeLine(t, a, "kubectl create configmap b"); strings.Contains(shown, "twin") {
		t.Errorf("the text is shown again:\n%s", shown)
	}
	expect(t, a.task(), "Now add otter's twin.\n\nType this:\n\nkubectl create configmap c")
	expect(t, typeLine(t, a, "kubectl create configmap c"), "Your turn")
}
