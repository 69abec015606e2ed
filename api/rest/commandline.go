package rest

import (
	"context"
	"net/http"
	"strings"
	"sync"

	"k8s.io/utils/lru"

	"kuberow/api/traffic"
)

// What a command line writes belongs together. kubectl names itself in two headers of every request
// (KEP 859): Kubectl-Command is "kubectl apply", Kubectl-Session a number that all requests of one command line
// share. The first of them that writes gives the origin of all; see the table request in schema.sql. Nothing
// depends on the headers but what history tells: for a client that leaves them out, see clientrun.go.

// commandLine is what a request says of the command line that it is a part of.
type commandLine struct {
	user         string // who sent the request: what the server writes on the way is a part of it
	impersonator string // who asked in another's name: kubectl --as
	command      string
	session      string
	agent        string
	run          *clientRun
}

// longestHeader bounds what is kept of a header that any client may send: as much as a field manager's name has.
const longestHeader = 128

// reasonPrefix marks a Cause.Reason in request.session, which a built-in controller does not otherwise use.
const reasonPrefix = "reason:"

func commandLineOf(req *http.Request, user string) commandLine {
	c := commandLine{user: user, command: kept(req.Header.Get("Kubectl-Command")), session: req.Header.Get("Kubectl-Session")}
	c.impersonator, _ = req.Context().Value(impersonatorKey{}).(string)
	c.agent = req.UserAgent()
	c.run = clientRunOf(req, c)
	// A truncated session could be another client's, and only a built-in controller may state a reason.
	if len(c.session) > longestHeader || strings.HasPrefix(c.session, reasonPrefix) {
		c.session = ""
	}
	return c
}

// invocation returns kubectl's session, or the connection of another client.
func (c *commandLine) invocation() string {
	if c.run != nil {
		return c.run.id
	}
	return c.session
}

// kept is what history keeps of a header.
func kept(header string) string {
	return strings.ToValidUTF8(header[:min(len(header), longestHeader)], "")
}

type impersonatorKey struct{}

// WithImpersonator notes who asks in the name of the request's user.
func WithImpersonator(ctx context.Context, name string) context.Context {
	return context.WithValue(ctx, impersonatorKey{}, name)
}

// origins remembers the first revision of the command lines that wrote last. The key has
// the user in it, so that nobody can join the command line of another.
type origins struct {
	mu    sync.Mutex
	first *lru.Cache // user and session, to int64
}

// rememberedSessions bounds origins: command lines that write at the same time.
const rememberedSessions = 4096

func newOrigins() *origins { return &origins{first: lru.New(rememberedSessions)} }

// of gives the origin of a command line, 0 when it has not written yet.
func (o *origins) of(c *commandLine) int64 {
	if c.session == "" {
		return 0
	}
	first, _ := o.first.Get([2]string{c.user, c.session})
	revision, _ := first.(int64)
	return revision
}

// wrote notes the revision that a command line wrote; the first one counts.
func (o *origins) wrote(c *commandLine, revision int64) {
	if c.session == "" {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.of(c) == 0 {
		o.first.Add([2]string{c.user, c.session}, revision)
	}
}

// Receipt says what a request wrote, to whoever put it into its context.
type Receipt struct {
	mu               sync.Mutex
	revision, origin int64
	name             string

	op *op // the request's own, once it has reached the pipeline; only its goroutine uses this
}

type receiptKey struct{}

// WithReceipt has what a request writes noted in r.
func WithReceipt(ctx context.Context, r *Receipt) context.Context {
	return context.WithValue(ctx, receiptKey{}, r)
}

// Written gives the last revision that the request wrote, 0 for none, the ripple that it belongs to, and the object's name.
func (r *Receipt) Written() (revision, origin int64, name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.revision, r.origin, r.name
}

// wrote notes a write where somebody wants to know: the next one of the same command line, and the receipt.
func (o *op) wrote(revision, origin int64) {
	o.rest.origins.wrote(&o.line, revision)
	traffic.From(o.Ctx).Wrote(revision, o.Name)
	if r, ok := o.Ctx.Value(receiptKey{}).(*Receipt); ok {
		r.mu.Lock()
		defer r.mu.Unlock()
		if r.revision = revision; origin == 0 {
			origin = revision
		}
		r.origin, r.name = origin, o.Name
	}
}
