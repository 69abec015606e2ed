package hub

import (
	"net/http"
	"testing"
	"testing/fstest"

	"kuberow/walkthrough/manual"
)

func TestManualNeedsNoSignIn(t *testing.T) {
	manual.Register(fstest.MapFS{"docs/README.md": {Data: []byte("# All pages\n")}})
	h := newHub(t)
	expect(t, h.send("GET /", ""), http.StatusOK, `href="docs/"`)
	expect(t, h.send("GET /teacher", ""), http.StatusOK, `href="docs/"`)
	expect(t, h.send("GET /docs/", ""), http.StatusOK, "All pages</h1>")
}
