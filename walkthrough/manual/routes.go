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

// lazySite renders the built-in manual when it is first called.
type lazySite func() (map[string][]byte, error)

func builtinSite(edition Edition) lazySite {
	return sync.OnceValues(func() (map[string][]byte, error) {
		m, err := Builtin()
		if err != nil {
			return nil, err
		}
		return m.Site(edition)
	})
}

var (
	plainSite  = builtinSite(Edition{})
	sqlBoxSite = builtinSite(Edition{SQLBox: true})
	hostedSite = builtinSite(Edition{Hosted: true})
)

// AddRoutes serves the built-in manual at /docs/. With sqlBox, the book's queries link to the web UI at /.
func AddRoutes(mux *http.ServeMux, sqlBox bool) {
	site := plainSite
	if sqlBox {
		site = sqlBoxSite
	}
	site.addRoutes(mux)
}

// AddHostedRoutes is like [AddRoutes] for a class, whose students follow the book and the lessons on its page.
func AddHostedRoutes(mux *http.ServeMux) { hostedSite.addRoutes(mux) }

func (load lazySite) addRoutes(mux *http.ServeMux) {
	mux.HandleFunc("GET /docs/{file...}", load.serveFile)
	mux.HandleFunc("GET /docs", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Location", "docs/") // relative, because a proxy may add a prefix
		w.WriteHeader(http.StatusSeeOther)
	})
}

func (load lazySite) serveFile(w http.ResponseWriter, r *http.Request) {
	site, err := load()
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
