package lesson

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/play/typist"
)

// A sample answer cannot keep kubectl port-forward running, so this test visits the page as the lesson asks.
func TestFirstManifestOpensInABrowser(t *testing.T) {
	a := atExercise(t, "55")
	typeLine(t, a, lines(a.Solve[0])[0])
	expect(t, typeLine(t, a, "kubectl apply -f app.yaml"), "not yet: the pod's log shows your visit")

	shell, err := a.Desk.Shell(t.Context(), play.Terminal{Shell: "/bin/bash", Prompt: "lesson", Heard: a.Ran})
	must(t, err)
	p := typist.Sit(t, shell)
	p.Until("lesson $ ")
	p.Type("kubectl port-forward service/heron :80")
	p.Until("Forwarding from ")
	response, err := http.Get("http://" + strings.TrimSpace(p.Until(" ")))
	must(t, err)
	page, err := io.ReadAll(response.Body)
	must(t, err)
	must(t, response.Body.Close())
	expect(t, string(page), "Hello")
	p.Type("\x03") // Ctrl-C
	expect(t, p.Until("lesson $ "), "Solved.")
}
