package api

import (
	"net/http"
	"strings"
	"time"

	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
)

// Served is one request that was answered, for who watches the server work: the terminal of kuberow serve.
type Served struct {
	At       time.Time
	Took     time.Duration
	User     string // "" for one that could not say who it is
	Agent    string // User-Agent
	Command  string // kubectl apply; "" when the client does not say
	Verb     string // create, get, ...; for what is no resource the method in lower case
	Object   string // pods/default/web-1, or the path of what is no resource
	Code     int
	Revision int64 // that it wrote; 0 for none
	Origin   int64 // of the ripple that it belongs to
	Resource bool
	Refusal  string    // why a write was refused, as in the table refused_write
	Exchange *Exchange // nil unless Config.Overhear asks
}

// serving is a request under way that somebody will be told of; nil when nobody asks.
type serving struct {
	upgrade bool
	told    Served
	tell    func(Served)
	named   bool // by its path
	w       *writer
}

// serving begins to note what a request does. Long-running requests are told when they end.
func (s *Server) serving(w *writer, req *http.Request, info *request.RequestInfo, start time.Time) *serving {
	if s.Config.Served == nil {
		return nil
	}
	t := &serving{tell: s.Config.Served, w: w, named: info.Name != "", told: Served{
		At: start, Agent: req.UserAgent(), Command: req.Header.Get("Kubectl-Command"), Verb: info.Verb, Object: info.Path, Resource: info.IsResourceRequest,
	}}
	if info.IsResourceRequest {
		parts := []string{info.Resource, info.Namespace, info.Name, info.Subresource}
		if info.Resource == "namespaces" { // each is taken to be in itself
			parts[1] = ""
		}
		t.told.Object = strings.Join(strings.FieldsFunc(strings.Join(parts, "/"), func(r rune) bool { return r == '/' }), "/")
	}
	t.upgrade = req.Header.Get("Upgrade") != ""
	if s.Overhear > 0 {
		t.told.Exchange = overhear(w, req, info, s.Overhear)
	}
	return t
}

// by notes who asks.
func (t *serving) by(u user.Info) {
	if t != nil {
		t.told.User = u.GetName()
	}
}

func (t *serving) refused(name, message string) {
	if t == nil || message == "" {
		return
	}
	t.told.Refusal = message
	if !t.named {
		t.told.Object += "/" + name
		t.named = true
	}
}

func (t *serving) end() {
	if t == nil {
		return
	}
	t.told.Took, t.told.Code = time.Since(t.told.At), t.w.code
	if t.told.Code == 0 && t.upgrade { // a WebSocket handshake is written to the hijacked connection
		t.told.Code = http.StatusSwitchingProtocols
	}
	var name string
	if t.told.Revision, t.told.Origin, name = t.w.receipt.Written(); !t.named && name != "" {
		t.told.Object += "/" + name
	}
	t.told.Exchange.end(t.w)
	t.tell(t.told)
}
