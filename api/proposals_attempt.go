package api

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/api/rest"
	"kuberow/sqlstore"
)

// An attempt sends the requests of one proposal.
type attempt struct {
	sqlstore.Proposal
	server   *Server
	header   http.Header
	dryRun   bool
	replaces bool               // of a dry run: an earlier proposal deletes the object
	resumed  bool               // the proposal may have been tried before
	check    func([]byte) error // see rest.Proposal
	response []byte             // the body of the last successful response
	creates  bool               // whether that request created an object

	subresource string // of an update; see subresourceFor
}

// compact gives up the history before a revision.
func (a *attempt) compact(ctx context.Context) error {
	revision := a.server.Store.Revision() // for a NULL, which only an older build can have left
	if a.Value.Valid {
		var err error
		if revision, err = strconv.ParseInt(a.Value.String, 10, 64); err != nil {
			return fmt.Errorf("%s requires a revision, got %q", CompactKey, a.Value.String)
		}
	}
	if a.dryRun || a.resumed && revision == a.server.Store.CompactRevision() {
		return nil
	}
	_, err := a.server.Proposer.Propose(ctx, &sqlstore.Command{
		Request: sqlstore.Request{
			At: a.server.Clock().UnixNano(), User: "system:admin", Agent: ProposalAgent, Verb: "compact",
		},
		Compact: &sqlstore.Compact{Revision: revision},
	})
	if sqlstore.CodeOf(err) == sqlstore.CodeFuture { // the API reports it as a timeout, but waiting would not help
		return errors.New(err.Error())
	}
	return err
}

// carryOut sends the proposal's request. It also sets the key of a new object.
func (a *attempt) carryOut(ctx context.Context) error {
	if a.Key == CompactKey {
		return a.compact(ctx)
	}
	to, err := a.server.target(a.Proposal)
	if err != nil && a.server.awaitDefinitions(ctx) {
		to, err = a.server.target(a.Proposal)
	}
	if err != nil {
		return err
	}
	a.Key = cmp.Or(to.key, a.Key)
	switch {
	case a.Verb == "delete":
		return a.deleteObject(ctx, to)
	case !a.Value.Valid && !a.Patch.Valid:
		return errors.New("value and patch are both NULL")
	case a.Verb == "create":
		return a.createObject(ctx, to)
	case a.Verb == "update":
		return a.updateObject(ctx, to)
	case a.Verb != "":
		return fmt.Errorf("unknown verb %q", a.Verb)
	case a.Patch.Valid:
		return a.sendPatch(ctx, to)
	}
	for n := 1; ; n++ { // the row names no version, so the last writer wins
		if err = a.put(ctx, to); !apierrors.IsConflict(err) || n == putAttempts {
			return err
		}
	}
}

// put creates or replaces the object.
func (a *attempt) put(ctx context.Context, to place) error {
	body := map[string]json.RawMessage{}
	if err := json.Unmarshal([]byte(a.Value.String), &body); err != nil {
		return fmt.Errorf("value is not a JSON object: %w", err)
	}
	if err := checkNewStatus(to, decodeObject([]byte(a.Value.String))); err != nil {
		return err
	}
	now, exists, err := a.server.Store.Get(ctx, to.key, 0)
	if err != nil {
		return err
	}
	value, err := to.complete(body, now.ModRevision)
	if err != nil {
		return err
	}
	if exists && !a.replaces {
		return a.send(ctx, http.MethodPut, to.path(to.name), value)
	}
	return a.send(ctx, http.MethodPost, to.path(""), value)
}

// send passes a request through the whole chain, as the administrator, and returns the Status of a refusal.
func (a *attempt) send(ctx context.Context, method, path string, body []byte) error {
	query := url.Values{}
	if method != http.MethodDelete { // whose options are in the body
		query.Set("fieldValidation", "Strict") // a row has no place for a warning
		if a.dryRun {
			query.Set("dryRun", metav1.DryRunAll)
		}
	}
	target := url.URL{Path: path, RawQuery: query.Encode()}
	ctx = rest.WithProposal(ctx, &rest.Proposal{ID: a.ID, Check: a.check})
	req, err := http.NewRequestWithContext(ctx, method, target.String(), bytes.NewReader(body))
	if err != nil {
		return fmt.Errorf("build request: %w", err)
	}
	contentType := "application/json"
	if method == http.MethodPatch {
		contentType = string(types.MergePatchType)
	}
	req.Header = http.Header{"User-Agent": {ProposalAgent}, "Accept": {"application/json"}, "Content-Type": {contentType}}
	maps.Copy(req.Header, a.header)
	r := &recording{header: http.Header{}}
	a.server.AsAdmin().ServeHTTP(r, req)
	if slices.Contains([]int{http.StatusOK, http.StatusCreated, http.StatusAccepted}, r.code) {
		a.response = r.body.Bytes()
		a.creates = method == http.MethodPost && a.subresource == ""
		return nil
	}
	var status metav1.Status
	if err := json.Unmarshal(r.body.Bytes(), &status); err != nil {
		return fmt.Errorf("%s %s returned %d: %s", method, path, r.code, r.body.String())
	}
	return apierrors.FromObject(&status)
}
