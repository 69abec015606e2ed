package runner

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"

	"kuberow/walkthrough/classroom/hub/workspace"
)

// Edit lets the student change a file in the page's editor. It leaves the file as it is if they cancel.
func Edit(ctx context.Context, path string, log io.Writer) error {
	text, err := readText(path)
	if err != nil {
		return fmt.Errorf("%w; to use vi instead, run: export EDITOR=vi", err)
	}
	_, _ = fmt.Fprintln(log, `Waiting for the editor above. Choose "Save and close" or "Cancel" there.`)
	result, err := requestDraft(ctx, draftRequest{Extension: filepath.Ext(path), Text: text})
	if ctx.Err() != nil {
		return errors.New("the edit was interrupted")
	}
	if err != nil || !result.Saved {
		return err
	}
	return replaceFile(path, []byte(result.Text))
}

func requestDraft(ctx context.Context, r draftRequest) (result draftResult, err error) {
	body, _ := json.Marshal(r) // it has only texts
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://exercise/editor", bytes.NewReader(body))
	if err != nil {
		return result, err
	}
	response, err := workspace.ExerciseTransport().RoundTrip(request)
	if err != nil {
		return result, fmt.Errorf("wait for the page's editor: %w", err)
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		reason, _ := io.ReadAll(response.Body)
		return result, errors.New(strings.TrimSpace(string(reason)))
	}
	err = json.NewDecoder(response.Body).Decode(&result)
	return result, err
}
