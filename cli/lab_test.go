package cli

import (
	"context"
	"errors"
	"io"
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
