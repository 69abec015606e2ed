package api

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"log/slog"
	"net/http"
	"sync/atomic"
	"time"
	"uuid"

	"github.com/julienschmidt/httprouter"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"

	"kuberow/api/admission"
	"kuberow/api/kinds"
	"kuberow/api/refusals"
	"kuberow/api/rest"
	"kuberow/api/traffic"
	"kuberow/api/wire"
	"kuberow/sqlstore"
)

// Config says what a Server is made of. Store, Proposer, Registry and Cluster are required.
type Config struct {
	Store     *sqlstore.Store
	Views     <-chan struct{} // closed once the views of package tables are installed; nil when they are
	Proposer  rest.Proposer
	Registry  *kinds.Registry
	Cluster   *kinds.Cluster
	Admission []admission.Plugin

	// The door; Guard can set it later, since it may need the server's own Reader. Without it every
	// request is refused.
	Authenticator authenticator.Request
	Authorizer    authorizer.UnconditionalAuthorizer
	// Impersonate gives the user that the request's headers ask for, nil when they ask for none.
	// constraint names the narrower right that allowed it, "" for the verb impersonate.
	Impersonate func(ctx context.Context, z authorizer.UnconditionalAuthorizer, header http.Header, a authorizer.AttributesRecord) (as user.Info, constraint string, err error)

	Clock  func() time.Time   // time.Now when nil
	Random func(n int) string // suffixes of generated names; crypto/rand when nil
	UID    func() types.UID   // random when nil
	Logger *slog.Logger       // slog.Default() when nil

	// RequestTimeout bounds requests that are not long-running (a minute when 0); MaxInflight and MaxMutatingInflight
	// are how many of them may be under way, 0 for any number. With PriorityAndFairness their sum is shared out by
	// FlowSchemas and priority levels, and must not be 0.
	RequestTimeout                   time.Duration
	MaxInflight, MaxMutatingInflight int
	PriorityAndFairness              bool
	// Audit is told about every request; nil for none.
	Audit *Audit

	// InstallViews, if set, is called before each use of a view, in place of waiting for Views.
	InstallViews func() error

	// Profiling reports whether to serve /debug/pprof; nil means never.
	Profiling func() bool

	// Traffic records requests and injects faults; optional.
	Traffic *traffic.Monitor

	// Refusals records the writes that are refused; optional.
	Refusals *refusals.Recorder

	// Served is told about every request at its end; nil: nobody asks.
	Served func(Served)
	// Overhear has Served also get the headers, and so many bytes of each body; 0 for neither, which costs nothing.
	Overhear int

	// Discovery serves /api, /apis and what is below them that is not a resource.
	Discovery http.Handler
	// Connect serves the subresources that are streams: log, exec, attach, portforward, proxy.
	Connect http.Handler
	// Types makes the schemas of kinds that client-go has no apply configurations for (api/openapi can); nil leaves
	// them to a guess.
	Types func([]*kinds.Resource) (managedfields.TypeConverter, error)
	// Prefixes serve a path and all below it: /openapi/v2, /openid/v1/jwks. The request has passed the whole chain.
	Prefixes map[string]http.Handler
	// Elsewhere gives the handler of a path below /apis that another API server answers (aggregation), nil for one that is
	// served here. The request has passed the whole chain.
	Elsewhere func(path string) http.Handler
	// Fresh returns when the store has what any client was told before, for a store that follows others; nil when it always has. Requests for
	// resourceVersion=0 do not ask.
	Fresh func(req *http.Request) error
	// Aside gives who serves resources while this store takes no changes; nil when it does. Likewise.
	Aside func() http.Handler
	// Checks are health checks beside the built-in ones.
	Checks []Check
}

// Server answers HTTP. It is an http.Handler; TLS and listening are the caller's.
type Server struct {
	Config
	rest     *rest.REST
	router   *httprouter.Router
	resolver request.RequestInfoResolver
	checks   []Check
	metrics  *metrics
	gate     *gate

	proposals proposals

	ready    atomic.Bool
	stopping context.Context
	stop     context.CancelFunc
	running  atomic.Int64 // requests under way; not a WaitGroup, because more may arrive during Shutdown
}

// New builds a server. It reads and writes nothing yet.
func New(c Config) (*Server, error) {
	for name, missing := range map[string]bool{
		"Store": c.Store == nil, "Proposer": c.Proposer == nil, "Registry": c.Registry == nil, "Cluster": c.Cluster == nil,
	} {
		if missing {
			return nil, fmt.Errorf("build API server: Config.%s is missing", name)
		}
	}
	c.fill()
	s := &Server{Config: c, resolver: &request.RequestInfoFactory{
		APIPrefixes:          sets.NewString("api", "apis"),
		GrouplessAPIPrefixes: sets.NewString("api"),
	}}
	s.metrics = newMetrics(s)
	s.stopping, s.stop = context.WithCancel(context.Background())
	s.gate = newGate(s)
	s.rest = rest.New(rest.Config{
		Store: c.Store, Views: c.Views, Proposer: c.Proposer, Registry: c.Registry, Cluster: c.Cluster, Admission: c.Admission,
		InstallViews: c.InstallViews, Refusals: c.Refusals,
		Authorizer: door{s}, Clock: c.Clock, Random: c.Random, UID: c.UID, Logger: c.Logger,
		Connect: c.Connect, Types: c.Types, Stopping: s.stopping, Observe: s.metrics.stored,
	})
	s.checks = append(s.builtInChecks(), c.Checks...)
	s.router = s.routes()
	return s, nil
}

// fill sets what was left out.
func (c *Config) fill() {
	if c.Clock == nil {
		c.Clock = time.Now
	}
	if c.Elsewhere == nil {
		c.Elsewhere = func(string) http.Handler { return nil }
	}
	if c.Audit != nil {
		c.Audit.now = c.Clock
	}
	if c.Traffic != nil {
		c.Traffic.Catalog = catalog{c.Registry, c.Discovery}
	}
	if c.Random == nil {
		c.Random = randomSuffix
	}
	if c.UID == nil {
		c.UID = func() types.UID { return types.UID(uuid.New().String()) }
	}
	if c.RequestTimeout == 0 {
		c.RequestTimeout = defaultRequestTimeout
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
}

// suffixAlphabet has no vowels and nothing that looks like one, so that no suffix is a word.
const suffixAlphabet = "bcdfghjklmnpqrstvwxz2456789"

func randomSuffix(n int) string {
	b := make([]byte, n)
	var r [8]byte
	for i := range b {
		_, _ = rand.Read(r[:]) // never fails: crypto/rand ends the program instead
		b[i] = suffixAlphabet[binary.LittleEndian.Uint64(r[:])%uint64(len(suffixAlphabet))]
	}
	return string(b)
}

// Guard sets the door. Call it before the first request.
func (s *Server) Guard(authn authenticator.Request, authz authorizer.UnconditionalAuthorizer) {
	s.Authenticator, s.Authorizer = authn, authz
}

// SetAdmission replaces Config.Admission, for plugins that need the server's Reader. Call it before the first request.
func (s *Server) SetAdmission(plugins []admission.Plugin) {
	s.Admission, s.rest.Admission = plugins, plugins
}

// door is the authorizer as it is at the time of a request.
type door struct{ s *Server }

// Authorize implements authorizer.UnconditionalAuthorizer.
func (d door) Authorize(ctx context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
	if d.s.Authorizer == nil {
		return authorizer.DecisionNoOpinion, "no authorizer is set", nil
	}
	return d.s.Authorizer.Authorize(ctx, a)
}

// Client writes in process, through the same stages as an HTTP request.
func (s *Server) Client() kinds.Client { return s.Audit.client(s.rest.Client(), s.Registry) }

// Reader reads in process.
func (s *Server) Reader() kinds.Reader { return s.rest.Reader() }

// Objects is the cache of decoded rows, shared with those who read rows themselves.
func (s *Server) Objects() *wire.Cache { return s.rest.Objects() }

// SchemaOf gives who knows the schema of a kind, as managedFields use it.
func (s *Server) SchemaOf(gvk schema.GroupVersionKind) managedfields.TypeConverter {
	return s.rest.SchemaOf(gvk)
}

// Warm loads what the first write would otherwise wait for. It can run concurrently with requests.
func (s *Server) Warm() { s.rest.Warm() }

// SetReady makes /readyz say ok.
func (s *Server) SetReady() { s.ready.Store(true) }

// Shutdown ends watches and other long requests, and waits for the rest until ctx ends.
func (s *Server) Shutdown(ctx context.Context) error {
	s.ready.Store(false)
	s.stop()
	idle := func(context.Context) (bool, error) { return s.running.Load() == 0, nil }
	if err := wait.PollUntilContextCancel(ctx, time.Millisecond, true, idle); err != nil {
		return fmt.Errorf("shut down API server: %w", err)
	}
	return nil
}

// Stopping ends when the server shuts down, for handlers of long requests.
func (s *Server) Stopping() context.Context { return s.stopping }
