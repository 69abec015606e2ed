package webui_test

import (
	"fmt"
	"net/http"
	"testing"
)

func TestAFailingObjectShowsItsDiagnosis(t *testing.T) {
	s := serve(t)
	s.run("broken", "nginx:typo")
	b := open(t, s.url+"/?key="+s.links[len(s.links)-1]+"#kind=pods")
	b.shows("#failing", "broken")
	b.click("#failing [data-row]")
	b.shows("#diagnosis", "cannot get the image nginx:typo")
	failingRevision := b.ask("feed.last")

	// The link leads to the pod's creation, when nothing had failed yet.
	b.click("#diagnosis a")
	b.until(`view.at > 0 && $('#row h2')?.textContent === 'Fields'`)
	b.shows("#diagnosis", "No rule finds a problem")

	s.run("later", "nginx")
	b.until("feed.last > " + failingRevision)
	b.ask(fmt.Sprintf("go({ at: %s })", failingRevision))
	b.shows("#diagnosis", "cannot get the image nginx:typo")
}

func TestTheClassCannotDiagnoseThePast(t *testing.T) {
	store := storeWith(t, "kubectl apply", "/registry/configmaps/default/a", `{"kind":"ConfigMap"}`)
	s, _ := serveClass(t, store, t.TempDir())
	for _, path := range []string{"/diagnosis?id=1&at=2", "/findings?at=2"} {
		if status, text := s.send(http.MethodGet, path, ""); status != http.StatusForbidden {
			t.Errorf("%s: got %d: %s", path, status, text)
		}
	}
}
