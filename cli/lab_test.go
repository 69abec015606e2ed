package cli

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
)

func TestInterruptEndsThePromptForAName(t *testing.T) {
	keyboard, typing := io.Pipe()
	defer func() { _ = typing.Close() }()
	ctx, interrupt := context.WithCancel(t.Context())
	go func() {
		_, _ = io.WriteString(typing, "Ad") // returns once the prompt has read it
		interrupt()
	}()
	if name, err := askForName(ctx, keyboard, io.Discard); name != "" || !errors.Is(err, ExitStatus(130)) {
		t.Errorf("got %q, %v", name, err)
	}
}

func TestInterruptedGradingSaysSo(t *testing.T) {
	const example = "../examples/manifest-lab"
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	for command, want := range map[string]string{"grade": "grading was interrupted", "check": ": interrupted"} {
		var out strings.Builder
		args := []string{"kuberow", "lab", command, example, example + "/answers/plain"}
		status := execute(ctx, args, Streams{Out: &out, ErrOut: &out})
		if status != 1 || !strings.Contains(out.String(), want) {
			t.Errorf("%s: got status %d and %s", command, status, &out)
		}
	}
}
