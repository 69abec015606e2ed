package api

import (
	"net/http"
	"net/http/pprof"
	"strings"
)

const profilingPath = "/debug/pprof"

// serveProfile handles an authorized request for one of Go's profiles. As upstream, it omits the command line.
func serveProfile(w http.ResponseWriter, req *http.Request) {
	switch strings.TrimPrefix(req.URL.Path, profilingPath) {
	case "":
		http.Redirect(w, req, profilingPath+"/", http.StatusFound)
	case "/profile":
		pprof.Profile(w, req)
	case "/symbol":
		pprof.Symbol(w, req)
	case "/trace":
		pprof.Trace(w, req)
	default:
		pprof.Index(w, req)
	}
}
