package manual

import (
	"bytes"
	"cmp"
	"net/http"
	"sync"
	"time"
)

// Tables align their cells with inline styles.
const policy = "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; " +
	"frame-ancestors 'none'; base-uri 'none'; form-action 'none'"

var builtinSite = sync.OnceValues(func() (map[string][]byte, error) {
	m, err := Builtin()
	if err != nil {
		return nil, err
	}
	return m.Site("")
})

// AddRoutes serves the built-in manual at /docs/.
func AddRoutes(mux *http.ServeMux) {
	mux.HandleFunc("GET /docs/{file...}", serveFile)
	mux.HandleFunc("GET /docs", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Location", "docs/") // relative, because a proxy may add a prefix
		w.WriteHeader(http.StatusSeeOther)
	})
}

func serveFile(w http.ResponseWriter, r *http.Request) {
	site, err := builtinSite()
	if err != nil {
		http.Error(w, "kuberow: "+err.Error(), http.StatusInternalServerError)
		return
	}
	name := cmp.Or(r.PathValue("file"), "index.html")
	content, found := site[name]
	if !found {
		http.Error(w, "kuberow: the manual has no such page", http.StatusNotFound)
		return
	}
	w.Header().Set("Content-Security-Policy", policy)
	http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(content))
}
