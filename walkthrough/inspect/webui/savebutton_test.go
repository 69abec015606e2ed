package webui_test

import (
	"context"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"k8s.io/apimachinery/pkg/util/wait"
)

func TestSaveButtonShowsProgressAndFailure(t *testing.T) {
	s := newSaver(t, generateHistory(t, 3, 40))
	s.page.LimitSave(unlimited, 300, time.Hour)
	live := s.page.Handler()
	responses := make(chan http.HandlerFunc)
	b := open(t, listenWhenRead(t, http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if req.URL.Path != "/save" {
			live.ServeHTTP(w, req)
			return
		}
		select {
		case respond := <-responses:
			respond(w, req)
		case <-req.Context().Done():
		}
	})))
	downloads := t.TempDir()
	behavior := map[string]any{"behavior": "allow", "downloadPath": downloads}
	err := chromedp.FromContext(b.ctx).Browser.Call(b.ctx, "Browser.setDownloadBehavior", behavior, nil)
	if err != nil {
		t.Fatal(err)
	}
	b.until(`state`)

	b.click("#save")
	b.shows("#save[aria-disabled=true]", "Saving…")
	responses <- func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		http.Error(w, "kuberow: disk error", http.StatusMultipleChoices) // Chromium logs a 500, which fails the test
	}
	b.shows("[role=alert]", "The page was not saved: disk error")

	b.click("#save[aria-disabled=false]")
	responses <- live.ServeHTTP
	b.shows("#save[aria-disabled=false]", "Save page")
	s.expectEqual("failure", b.ask(`document.querySelector('[role=alert]').textContent`), "")
	var files []string
	err = wait.PollUntilContextTimeout(t.Context(), 20*time.Millisecond, patience, true,
		func(context.Context) (done bool, err error) {
			files, err = filepath.Glob(filepath.Join(downloads, "kuberow-*.html"))
			return len(files) > 0, err
		})
	if err != nil {
		t.Fatal(err)
	}

	b.do(chromedp.Navigate("file://" + files[0] + "#kind=pods")) // a view in the URL skips the replay
	b.shows("#omitted:not([hidden])", "earlier commands, the details of")
	b.until(`document.querySelector('#table').checkVisibility()`)
	b.do(chromedp.Evaluate[chromedp.Void](`go({ at: saved.statesFrom - 1 })`))
	b.until(`document.querySelector('#no-state').checkVisibility()`)
	b.until(`!document.querySelector('#table').checkVisibility()`)
}
