package runner

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/hub/workspace"
	"kuberow/walkthrough/classroom/play"
)

// A command such as kubectl edit runs $EDITOR, which is [Edit]. That sends the text here, and waits for the response.
// Meanwhile the text is a draft in the working directory, which the page edits like any file. So the draft is saved
// with the student's work, and outlives the page, the hub and even the container. The wait belongs to the exercise's
// process, so no browser or hub has to stay connected for it.

// draftResult is the response to [Edit].
type draftResult struct {
	Saved bool
	Text  string
}

// draftRequest is what [Edit] sends.
type draftRequest struct{ Extension, Text string }

// draft is the file that a command waits for.
type draft struct {
	path string
	done chan draftResult // receives at most one
}

// draftVerdict is the student's choice on the page.
type draftVerdict struct {
	Name string
	Text string // that the page last saved or loaded
	Save bool
}

// serveEditor responds when the student has saved or canceled, or when the shell closes.
func (h *host) serveEditor(w http.ResponseWriter, r *http.Request, s *shell) error {
	var request draftRequest
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		return err
	}
	d, err := h.openDraft(s.desk.Dir(), request)
	if err != nil {
		return err
	}
	return json.NewEncoder(w).Encode(h.awaitDraft(r.Context(), s.ctx, d, request.Text))
}

func (h *host) openDraft(dir string, request draftRequest) (d *draft, err error) {
	h.update(func(s *state) {
		if h.draft != nil {
			err = errors.New("another command is waiting for the editor; save or cancel that edit first")
			return
		}
		if d, err = newDraft(dir, request); err == nil {
			h.draft = d
			s.Draft = filepath.Base(d.path)
		}
	})
	return d, err
}

func newDraft(dir string, request draftRequest) (*draft, error) {
	file, err := os.CreateTemp(dir, "edit-*"+request.Extension)
	if err != nil {
		return nil, err
	}
	_, err = file.WriteString(request.Text)
	if err := errors.Join(err, file.Close()); err != nil {
		return nil, errors.Join(err, os.Remove(file.Name()))
	}
	return &draft{path: file.Name(), done: make(chan draftResult, 1)}, nil
}

// awaitDraft removes the draft, unless the wait is interrupted after the student has changed it.
func (h *host) awaitDraft(command, shell context.Context, d *draft, original string) (result draftResult) {
	decided := false
	select {
	case result = <-d.done:
		decided = true
	case <-command.Done():
	case <-shell.Done():
	}
	text, err := readText(d.path)
	obsolete := decided || err == nil && text == original
	if obsolete {
		_ = os.Remove(d.path) // otherwise the student has one more file
	}
	h.update(func(s *state) {
		h.draft = nil
		if !obsolete {
			s.abandonDraft()
		}
		s.Draft = ""
	})
	return result
}

// abandonDraft tells the student that a saved draft has not reached its command.
func (s *state) abandonDraft() {
	s.show(play.Reply{Text: browser.Paint(screen.Missing, "Your edit was not applied,") +
		" because its command was interrupted. Run the command again, and copy your changes from the file " +
		screen.Plain(s.Draft) + ".\n"})
	s.Draft = ""
}

// serveDraft ends the wait.
func (h *host) serveDraft(_ http.ResponseWriter, r *http.Request) error {
	var verdict draftVerdict
	if err := json.NewDecoder(r.Body).Decode(&verdict); err != nil {
		return err
	}
	return h.decide(verdict)
}

// decide rejects the verdict of a page that has not seen the draft's latest text.
func (h *host) decide(v draftVerdict) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.draft == nil || filepath.Base(h.draft.path) != v.Name {
		return errors.New("no command is waiting for this file any more")
	}
	text, err := readText(h.draft.path)
	switch {
	case err != nil && v.Save:
		return err
	case err == nil && text != v.Text:
		return fmt.Errorf("the file %s was changed elsewhere; read it, and choose again", v.Name)
	}
	select {
	case h.draft.done <- draftResult{Saved: v.Save, Text: text}:
	default: // a second click
	}
	return nil
}

// usePageEditor makes [Edit] the editor of the shells that this process starts. kubectl prefers KUBE_EDITOR.
func usePageEditor() error { return os.Setenv("EDITOR", workspace.Program+" class editor") }
