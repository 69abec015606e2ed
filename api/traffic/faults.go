package traffic

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"net/http"
	"strconv"
	"time"

	"github.com/jmoiron/sqlx"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/sqlstore"
)

// Rules are matched and counted in SQL, with no copy in memory. So a row that another process inserts or deletes
// takes effect with the next request.

// The values of fault_rule.action.
const (
	Fail     = "fail"     // 500, and nothing is applied
	Conflict = "conflict" // 409, likewise
	Throttle = "throttle" // 429, likewise
	Lose     = "lose"     // 504, after the request is applied
	Delay    = "delay"    // the request, or a watch's next event, waits
	Drop     = "drop"     // a watch stalls and then expires, so that the client lists again
	Stale    = "stale"    // a list that accepts any resource version gets an old one
)

const (
	injected     = "injected by kuberow"
	holdInterval = 25 * time.Millisecond // how soon a held request notices that its rule was deleted

	// matches takes the actions that apply, then the request's attributes.
	matches = `instr(?, action) AND ? GLOB user AND (? GLOB verb OR ? GLOB verb)
		AND (? GLOB resource OR lower(resource) IN (SELECT value FROM json_each(?)))
		AND ? GLOB namespace AND (? GLOB name OR ? GLOB name)`
)

// pending reports whether a rule with one of the actions matches the request, and satisfies an SQL condition.
func (r *Request) pending(ctx context.Context, actions, condition string) (found bool) {
	query := `SELECT EXISTS (SELECT 1 FROM fault_rule WHERE ` + matches + ` AND ` + condition + `)`
	err := r.monitor.Store.Reader().GetContext(ctx, &found, query, r.arguments(actions)...)
	return err == nil && found
}

func (r *Request) arguments(actions string) []any {
	return []any{
		actions, r.User, r.Verb, r.requiredVerb(), r.Resource, r.spellings,
		r.Namespace, r.Name, cmp.Or(r.creates, r.Name),
	}
}

// match counts the request in each rule that matches it, and returns the first that fires, or a zero Rule.
func (r *Request) match(ctx context.Context, actions string) (first Rule) {
	if !r.pending(ctx, actions, "true") { // most requests need no write transaction
		return first
	}
	ctx = context.WithoutCancel(ctx)
	var rules []Rule
	err := r.monitor.Store.Write(ctx, func(db sqlstore.Execer) error {
		query := `UPDATE fault_rule SET matched = matched + 1 WHERE ` + matches + ` RETURNING ` + ruleColumns
		return sqlx.SelectContext(ctx, db, &rules, query, r.arguments(actions)...)
	})
	if err != nil {
		r.monitor.Log.Warn("failed to apply the fault rules", "error", err)
		return first
	}
	for _, rule := range rules {
		fires := rule.Matched >= rule.Nth && (rule.Times == 0 || rule.Matched-rule.Nth < rule.Times)
		if fires && (first.Action == "" || rule.ID < first.ID) {
			first = rule
		}
	}
	return first
}

func (r *Request) applyRules(w http.ResponseWriter, req *http.Request, next http.Handler) {
	if !r.monitor.Faults || r.Resource == "" {
		next.ServeHTTP(w, req)
		return
	}
	ctx := req.Context()
	query := req.URL.Query()
	r.monitor.reportNewRules(ctx)
	r.learnNames(req)
	actions := Fail + Conflict + Throttle + Lose
	if r.Verb != "watch" {
		actions += Delay
	}
	if r.Verb == "list" && query.Get("resourceVersion") == "0" {
		actions += Stale
	}
	// A streaming list is always consistent. Informers fall back to a list if the server does not support it.
	asList := *r
	asList.Verb = "list"
	const unspent = "(times = 0 OR matched - nth + 1 < times)"
	if query.Get("sendInitialEvents") == "true" && asList.pending(ctx, Stale, unspent) {
		r.Fault = Stale
		r.monitor.WriteError(w, req, apierrors.NewBadRequest("streaming lists are disabled: "+injected))
		return
	}
	rule := r.match(ctx, actions)
	switch rule.Action {
	case "":
	case Delay:
		r.Fault = Delay
		r.hold(ctx, rule)
	case Stale:
		r.Fault = Stale
		query.Set("resourceVersion", strconv.FormatInt(rule.Revision, 10))
		query.Set("resourceVersionMatch", "Exact")
		req = req.Clone(ctx)
		req.URL.RawQuery = query.Encode()
	default:
		if rule.Action == Lose && !r.long {
			next.ServeHTTP(&Buffer{}, req)
		}
		r.Reject(w, req, rule)
		return
	}
	next.ServeHTTP(w, req)
}

// Reject responds with the error of a rule whose action is Fail, Conflict, Throttle or Lose.
func (r *Request) Reject(w http.ResponseWriter, req *http.Request, rule Rule) {
	r.Fault = rule.Action
	err := apierrors.NewInternalError(errors.New(injected))
	switch rule.Action {
	case Conflict:
		resource := schema.GroupResource{Group: r.Group, Resource: r.Resource}
		err = apierrors.NewConflict(resource, r.Name, errors.New(injected))
	case Throttle:
		seconds := int(math.Ceil(rule.Seconds))
		w.Header().Set("Retry-After", strconv.Itoa(seconds)) // even 0, or client-go would not retry
		err = apierrors.NewTooManyRequests("too many requests: "+injected, seconds)
	case Lose:
		err = apierrors.NewTimeoutError(injected, 0)
	}
	r.monitor.WriteError(w, req, err)
}

// BeforeEvent applies the rules to a watch that is about to send a change. An error ends the watch.
func (r *Request) BeforeEvent(ctx context.Context, stream interface{ Flush() error }) error {
	if r == nil || !r.monitor.Faults {
		return nil
	}
	rule := r.match(ctx, Delay+Drop)
	if rule.Action == "" {
		return nil
	}
	if err := stream.Flush(); err != nil { // the earlier events
		return err
	}
	r.hold(ctx, rule)
	if rule.Action == Drop {
		return apierrors.NewResourceExpired("too old resource version: " + injected)
	}
	return ctx.Err()
}

// hold returns when the rule's time is up, the rule is deleted, or ctx is done.
func (r *Request) hold(ctx context.Context, rule Rule) {
	ctx, cancel := context.WithTimeout(ctx, time.Duration(rule.Seconds*float64(time.Second)))
	defer cancel()
	// IDs are reused, but a new rule has not matched yet.
	same := "matched > 0 AND id = " + strconv.FormatInt(rule.ID, 10)
	for r.pending(ctx, rule.Action, same) {
		select {
		case <-time.After(holdInterval):
		case <-ctx.Done():
			return
		}
	}
}

// Buffer is a response that has not been sent.
type Buffer struct {
	header http.Header
	code   int
	body   bytes.Buffer
}

// Header implements http.ResponseWriter.
func (b *Buffer) Header() http.Header {
	if b.header == nil {
		b.header = http.Header{}
	}
	return b.header
}

// WriteHeader implements http.ResponseWriter.
func (b *Buffer) WriteHeader(code int) { b.code = code }

// Write implements http.ResponseWriter.
func (b *Buffer) Write(p []byte) (int, error) { return b.body.Write(p) }

// Code returns the HTTP status.
func (b *Buffer) Code() int { return max(b.code, http.StatusOK) }

// Bytes returns the body.
func (b *Buffer) Bytes() []byte { return b.body.Bytes() }

// Send writes the response to w.
func (b *Buffer) Send(w http.ResponseWriter) {
	maps.Copy(w.Header(), b.header)
	w.WriteHeader(b.Code())
	_, _ = w.Write(b.body.Bytes()) // the client may be gone
}
