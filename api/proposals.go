package api

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/kinds"
	"kuberow/api/rest"
	"kuberow/sqlstore"
)

// Other processes must not write the cluster's tables, but they may insert rows into the table proposal, directly or
// through the triggers of a view:
//
//	INSERT INTO proposal(key, value) VALUES ('/registry/configmaps/default/x', '{"data":{"a":"b"}}');
//
// Each row becomes the HTTP request that kubectl replace, create, patch or delete would send as an administrator, so
// its defaults, admission, validation and history are those of any other request. The states of a row are:
//
//	pending --2xx---------> done, in the transaction that writes the object (sqlstore/claim.go)
//	        --other code--> refused, and error says why
//	        --no answer---> pending, as with a full disk or a locked file; it is tried again
//
// proposals_batch.go decides what a refusal means for the other rows.

// ProposalAgent names these requests in request.agent.
const ProposalAgent = "proposal"

// putAttempts is how often a PUT is tried while other clients write between its read and its write.
const putAttempts = 5

// proposals is what the server remembers from one batch to the next.
type proposals struct {
	mu         sync.Mutex // held while proposals are taken
	settled    bool       // no earlier attempt is on its way through Raft; unknown at a start and after a timeout
	statements statements
}

// TakePendingProposals carries out the proposals that are pending now. After an error, call it again.
func (s *Server) TakePendingProposals(ctx context.Context) error {
	err := s.TakeProposals(ctx, func(do func()) { do() })
	if err != nil && ctx.Err() == nil {
		s.Logger.Warn("proposals wait", "error", err)
	}
	return err
}

// TakeProposals is TakePendingProposals for a deterministic cluster, which runs each request in a turn.
func (s *Server) TakeProposals(ctx context.Context, turn func(do func())) error {
	s.proposals.mu.Lock()
	defer s.proposals.mu.Unlock()
	for {
		ids, err := s.Store.PendingProposals(ctx)
		if err != nil {
			return err
		}
		if len(ids) == 0 {
			s.proposals.settled = true
			return nil
		}
		b := batch{server: s, turn: turn, resumed: !s.proposals.settled}
		if b.resumed {
			if err := s.settle(ctx); err != nil {
				return err
			}
		}
		err = b.run(ctx, ids)
		s.proposals.settled = err == nil || rest.StatusOf(err).Code != http.StatusGatewayTimeout
		if err != nil {
			return err
		}
	}
}

// settle makes sure that a row which is still pending has not been applied, and will not be by an earlier attempt.
func (s *Server) settle(ctx context.Context) error {
	fence, err := s.Store.Fence(ctx)
	if err == nil && fence != nil {
		request := sqlstore.Request{At: s.Clock().UnixNano(), User: "system:apiserver", Agent: "kuberow", Verb: "update"}
		_, err = s.Proposer.Propose(ctx, &sqlstore.Command{Request: request, Txn: fence})
	}
	if err != nil {
		return err
	}
	return s.Store.FinishUnrecorded(ctx)
}

// later says whether a request failed for a reason that passes by itself.
func later(err error) bool {
	if err == nil {
		return false
	}
	status := rest.StatusOf(err)
	return status.Reason == metav1.StatusReasonServerTimeout || slices.Contains([]int32{
		http.StatusServiceUnavailable, http.StatusGatewayTimeout, http.StatusTooManyRequests,
	}, status.Code)
}

// CompactKey is no object's: its value is the revision that the history shall begin at. In etcd it is the key
// by which API servers agree on the same.
const CompactKey = "compact_rev_key"

// target returns the place of a proposal's object. It has no key if the name is to be generated.
func (s *Server) target(p sqlstore.Proposal) (place, error) {
	object := decodeObject([]byte(p.Value.String))
	kind := object.GroupVersionKind()
	if p.Verb != "create" {
		return s.place(p.Key, kind.GroupVersion())
	}
	resource := s.Registry.ForKind(kind.GroupKind())
	if resource == nil || resource.Prefix == "" || resource.Version(kind.Version) == nil {
		return place{}, fmt.Errorf("no matches for kind %q in version %q", object.GetKind(), object.GetAPIVersion())
	}
	to := place{resource: resource, version: kind.Version, name: object.GetName()}
	if resource.Namespaced {
		to.namespace = cmp.Or(object.GetNamespace(), metav1.NamespaceDefault)
	}
	if problems := content.IsPathSegmentName(to.namespace); len(problems) > 0 {
		return place{}, fmt.Errorf("invalid namespace %q: %s", to.namespace, problems[0])
	}
	if to.name != "" {
		to.key = resource.Key(to.namespace, to.name)
	}
	return to, nil
}

// definitionPrefix begins the keys of CRDs.
const definitionPrefix = "/registry/apiextensions.k8s.io/customresourcedefinitions/"

// awaitDefinitions gives a controller time to accept new CRDs, and reports whether it has decided about all.
func (s *Server) awaitDefinitions(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	const query = `SELECT current_revision, EXISTS (SELECT 1 FROM live JOIN kv USING (id)
		WHERE live.key GLOB '` + definitionPrefix + `*' AND json_valid(value)
		AND value ->> '$.status.conditions[0]' IS NULL) FROM store`
	for {
		var revision int64
		var undecided bool
		if s.Store.Reader().QueryRowContext(ctx, query).Scan(&revision, &undecided) != nil {
			return false
		}
		if !undecided {
			return s.Store.Wait(ctx, revision-1) == nil // the registry follows the commit
		}
		if s.Store.Wait(ctx, revision) != nil {
			return false
		}
	}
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
