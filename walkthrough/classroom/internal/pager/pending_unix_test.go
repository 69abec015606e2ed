//go:build unix

package pager

import (
	"os"
	"testing"
)

func TestPendingInputIsNotConsumed(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = r.Close()
		_ = w.Close()
	}()
	if inputPending(int(r.Fd())) {
		t.Error("input is pending before anything was typed")
	}
	if _, err := w.WriteString("x"); err != nil || !inputPending(int(r.Fd())) || !inputPending(int(r.Fd())) {
		t.Errorf("input is not pending: %v", err)
	}
}
