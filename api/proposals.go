package api

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/api/kinds"
	"kuberow/sqlstore"
)

// The door for other processes: rows of the table proposal. A second process
// must not write the cluster's tables, but it may insert a wish:
//
//	INSERT INTO proposal(key, value) VALUES ('/registry/configmaps/default/x', '{"data":{"a":"b"}}');
//
// The server sees it by PRAGMA data_version, makes of it the HTTP request
// that kubectl replace, create, patch or delete would send, and has it answered by
// AsAdmin: so defaults, admission, validation and history are those of any other
// request. The outcome goes into the row. States of a row:
//
//	pending --answered 2xx--> done
//	        --answered else-> refused, error says why
//	        --no answer-----> pending: full disk, locked file; tried again at the next poll
//
// A server that dies between the write and the outcome makes the same wish again when it
// starts. Putting an object twice changes nothing; deleting it twice is refused as not found. An edit (edits.go) that is
// repeated is refused as a conflict with itself.

// proposalAgent names these requests in request.agent.
const proposalAgent = "proposal"

// putAttempts is how often a PUT is tried while other clients write between its read and its write.
const putAttempts = 5

// TakePendingProposals carries out the proposals that are pending now. After an error, call it again.
func (s *Server) TakePendingProposals(ctx context.Context) error {
	err := s.takePending(ctx)
	if err != nil && ctx.Err() == nil {
		s.Logger.Warn("proposals wait", "error", err)
	}
	return err
}

// takePending deals with all pending rows in their order; an error leaves the rest for later.
func (s *Server) takePending(ctx context.Context) error {
	const some = 100
	for {
		pending, err := s.Store.Proposals(ctx, some)
		if err != nil || len(pending) == 0 {
			return err
		}
		for _, p := range pending {
			if err := s.TakeProposal(ctx, p); err != nil {
				return err
			}
		}
	}
}

// TakeProposal deals with one row; an error leaves it for later.
func (s *Server) TakeProposal(ctx context.Context, p sqlstore.Proposal) error {
	var err error
	if isEdit(p) {
		p.Key, err = s.applyEdit(ctx, p)
	} else {
		err = s.carryOut(ctx, p)
	}
	outcome, reason := sqlstore.ProposalDone, ""
	if later(err) {
		return err
	} else if err != nil {
		outcome, reason = sqlstore.ProposalRefused, reasonOf(err)
	}
	if err := s.Store.FinishProposal(ctx, p.ID, p.Key, outcome, reason); err != nil {
		return fmt.Errorf("finish proposal %d: %w", p.ID, err)
	}
	return nil
}

// later says whether a request failed for a reason that passes by itself.
func later(err error) bool {
	return apierrors.IsServiceUnavailable(err) || apierrors.IsTimeout(err) || apierrors.IsTooManyRequests(err) || errors.Is(err, context.Canceled)
}

// CompactKey is no object's: its value is the revision that the history shall begin at, NULL for the newest. In etcd it is the key
// by which API servers agree on the same.
const CompactKey = "compact_rev_key"

// compact gives up the history before a revision.
func (s *Server) compact(ctx context.Context, to sql.NullString) error {
	revision := s.Store.Revision()
	if to.Valid {
		var err error
		if revision, err = strconv.ParseInt(to.String, 10, 64); err != nil {
			return fmt.Errorf("%s requires a revision, got %q", CompactKey, to.String)
		}
	}
	_, err := s.Proposer.Propose(ctx, &sqlstore.Command{
		Request: sqlstore.Request{At: s.Clock().UnixNano(), User: "system:admin", Agent: proposalAgent, Verb: "compact"},
		Compact: &sqlstore.Compact{Revision: revision},
	})
	return err
}

// carryOut makes one wish a request and has it answered.
func (s *Server) carryOut(ctx context.Context, p sqlstore.Proposal) error {
	if p.Key == CompactKey {
		return s.compact(ctx, p.Value)
	}
	body := map[string]json.RawMessage{}
	var gv schema.GroupVersion
	if p.Value.Valid {
		if err := json.Unmarshal([]byte(p.Value.String), &body); err != nil {
			return fmt.Errorf("value is not a JSON object: %w", err)
		}
		var apiVersion string
		_ = json.Unmarshal(body["apiVersion"], &apiVersion) // what it is if not a text, the request will say
		gv, _ = schema.ParseGroupVersion(apiVersion)
	}
	to, err := s.place(p.Key, gv)
	if err != nil {
		return err
	}
	header := s.statements.headerFor(p, s.Store.Revision())
	if p.Patch.Valid {
		return s.ask(ctx, header, http.MethodPatch, to.path(to.name), []byte(p.Patch.String))
	}
	if !p.Value.Valid {
		return s.ask(ctx, header, http.MethodDelete, to.path(to.name), nil)
	}
	for n := 1; ; n++ { // the row names no version, so the last writer wins
		if err = s.putProposed(ctx, header, to, body); !apierrors.IsConflict(err) || n == putAttempts {
			return err
		}
	}
}

// putProposed creates or replaces the object.
func (s *Server) putProposed(ctx context.Context, header http.Header, to place, body map[string]json.RawMessage) error {
	now, exists, err := s.Store.Get(ctx, to.key, 0)
	if err != nil {
		return err
	}
	value, err := to.complete(body, now.ModRevision)
	if err != nil {
		return err
	}
	if exists {
		return s.ask(ctx, header, http.MethodPut, to.path(to.name), value)
	}
	return s.ask(ctx, header, http.MethodPost, to.path(""), value)
}

// place is what a key means.
type place struct {
	key       string
	resource  *kinds.Resource
	version   string
	namespace string
	name      string
}

// place finds the resource whose keys look like this. Two resources may share
// a prefix (events): then the object's group decides.
func (s *Server) place(key string, gv schema.GroupVersion) (place, error) {
	var found []place
	for _, r := range s.Registry.All() {
		rest, ok := strings.CutPrefix(key, r.Prefix+"/")
		if r.Prefix == "" || !ok {
			continue
		}
		p := place{key: key, resource: r, version: r.Hub.GVK.Version, name: rest}
		if r.Namespaced {
			p.namespace, p.name, _ = strings.Cut(rest, "/")
		}
		if p.name == "" || strings.Contains(p.name, "/") {
			continue
		}
		if r.Group == gv.Group && r.Version(gv.Version) != nil {
			p.version = gv.Version
			return p, nil
		}
		found = append(found, p)
	}
	if len(found) == 0 {
		return place{}, fmt.Errorf(
			"key %q does not identify an object: keys look like /registry/configmaps/NAMESPACE/NAME; SELECT prefix"+
				" FROM resource lists the prefixes", key)
	}
	return found[0], nil
}

// path of the collection, or of an object in it.
func (p place) path(name string) string {
	parts := []string{"apis", p.resource.Group, p.version}
	if p.resource.Group == "" {
		parts = []string{"api", p.version}
	}
	if p.resource.Namespaced {
		parts = append(parts, "namespaces", p.namespace)
	}
	parts = append(parts, p.resource.Name)
	if name != "" {
		parts = append(parts, name)
	}
	return "/" + strings.Join(parts, "/")
}

// complete adds to metadata what the key says already, and the version that is being replaced.
func (p place) complete(body map[string]json.RawMessage, revision int64) ([]byte, error) {
	metadata := map[string]json.RawMessage{}
	if raw, there := body["metadata"]; there {
		if err := json.Unmarshal(raw, &metadata); err != nil {
			return nil, fmt.Errorf("metadata is not a JSON object: %w", err)
		}
	}
	if metadata == nil { // the object says null
		metadata = map[string]json.RawMessage{}
	}
	for field, said := range map[string]string{"name": p.name, "namespace": p.namespace} {
		if _, there := metadata[field]; !there && said != "" {
			metadata[field], _ = json.Marshal(said)
		}
		var has string
		if err := json.Unmarshal(metadata[field], &has); said != "" && (err != nil || has != said) {
			return nil, fmt.Errorf("metadata.%s is %q in the key but %s in the object", field, said, metadata[field])
		}
	}
	if _, there := metadata["resourceVersion"]; !there && revision > 0 {
		metadata["resourceVersion"], _ = json.Marshal(strconv.FormatInt(revision, 10))
	}
	whole := map[string]any{"metadata": metadata}
	for field, raw := range body {
		if field != "metadata" {
			whole[field] = raw
		}
	}
	return json.Marshal(whole)
}

// ask sends a request through the whole chain, as the administrator, and gives the Status of a refusal.
func (s *Server) ask(ctx context.Context, header http.Header, method, path string, body []byte) error {
	_, err := s.send(ctx, header, method, path, body)
	return err
}

// send is ask that also returns the body of the response.
func (s *Server) send(ctx context.Context, header http.Header, method, path string, body []byte) ([]byte, error) {
	target := url.URL{Path: path}
	if body != nil && method != http.MethodDelete {
		target.RawQuery = "fieldValidation=Strict" // a row has no place for a warning
	}
	req, err := http.NewRequestWithContext(ctx, method, target.String(), bytes.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("build request: %w", err)
	}
	contentType := "application/json"
	if method == http.MethodPatch {
		contentType = string(types.MergePatchType)
	}
	req.Header = header.Clone()
	req.Header.Set("Content-Type", contentType)
	a := &recording{header: http.Header{}}
	s.AsAdmin().ServeHTTP(a, req)
	if slices.Contains([]int{http.StatusOK, http.StatusCreated, http.StatusAccepted}, a.code) {
		return a.body.Bytes(), nil
	}
	var status metav1.Status
	if err := json.Unmarshal(a.body.Bytes(), &status); err != nil {
		return nil, fmt.Errorf("%s %s returned %d: %s", method, path, a.code, a.body.String())
	}
	return nil, apierrors.FromObject(&status)
}

// recording is an http.ResponseWriter that keeps the answer.
type recording struct {
	header http.Header
	code   int
	body   bytes.Buffer
}

// Header implements http.ResponseWriter.
func (r *recording) Header() http.Header { return r.header }

// WriteHeader implements http.ResponseWriter.
func (r *recording) WriteHeader(code int) {
	if r.code == 0 {
		r.code = code
	}
}

// Write implements http.ResponseWriter.
func (r *recording) Write(p []byte) (int, error) {
	r.WriteHeader(http.StatusOK)
	return r.body.Write(p)
}
