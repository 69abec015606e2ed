package runner

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestDraftIsKeptOnlyIfItsTextWouldBeLost(t *testing.T) {
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	for name, c := range map[string]struct {
		typed          string
		verdict        *draftVerdict
		command, shell context.Context
		want           draftResult
		kept           bool
	}{
		"saved":        {"new", &draftVerdict{Save: true}, t.Context(), t.Context(), draftResult{true, "new"}, false},
		"canceled":     {"new", &draftVerdict{}, t.Context(), t.Context(), draftResult{false, "new"}, false},
		"interrupted":  {"new", nil, interrupted, t.Context(), draftResult{}, true},
		"shell closed": {"new", nil, t.Context(), interrupted, draftResult{}, true},
		"untouched":    {"old", nil, interrupted, t.Context(), draftResult{}, false},
	} {
		t.Run(name, func(t *testing.T) {
			h := &host{dir: t.TempDir(), changed: make(chan struct{})}
			dir := t.TempDir()
			d, err := h.openDraft(dir, draftRequest{".yaml", "old"})
			if err != nil {
				t.Fatal(err)
			}
			if _, err := h.openDraft(dir, draftRequest{}); err == nil {
				t.Error("two commands wait for one editor")
			}
			err = edit{h.state.Draft, c.typed, new("old")}.apply(dir)
			if c.verdict != nil {
				err = errors.Join(err, h.decide(draftVerdict{filepath.Base(d.path), c.typed, c.verdict.Save}))
			}
			if err != nil {
				t.Fatal(err)
			}
			got := h.awaitDraft(c.command, c.shell, d, "old")
			_, err = os.Stat(d.path)
			if got != c.want || errors.Is(err, fs.ErrNotExist) == c.kept || h.state.Draft != "" {
				t.Errorf("got %+v, the draft %q, and for its file %v", got, h.state.Draft, err)
			}
			if told := strings.Contains(strings.Join(h.state.Pane, ""), "not applied"); told != c.kept {
				t.Errorf("the page shows %q", h.state.Pane)
			}
		})
	}
}
