package aggregation

import (
	"context"
	"crypto/sha512"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/kube-openapi/pkg/aggregator"
	"k8s.io/kube-openapi/pkg/handler3"
	"k8s.io/kube-openapi/pkg/openapiconv"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"kuberow/api/openapi"
)

// The OpenAPI documents of other servers, fetched when somebody wants this server's. A server that does not answer has those that it had.

// documentsLast is how long a document is taken to be as it was.
const documentsLast = time.Minute

// reader is who asks for documents.
var reader = &user.DefaultInfo{Name: "system:aggregator"}

// documents are those of a member.
type documents struct {
	mu               sync.Mutex    // held while one is fetched, so that it is once; guards the rest
	v2               *spec.Swagger // with nothing but the member's version; nil when the server has none
	mark             string        // moves with v2
	v3               string        // URL of the one of version 3; "" when the server has none
	v2Until, v3Until time.Time     // how long they are good
}

// documented has read bring the documents of all members that answer up to date, and gives those members.
func (a *Aggregator) documented(ctx context.Context, read func(*member, context.Context) error) []*member {
	var out []*member
	var all sync.WaitGroup
	for _, m := range a.otherMembers() {
		if _, answers := m.known(); !answers {
			continue
		}
		out = append(out, m)
		all.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, askTimeout)
			defer cancel()
			m.documents.mu.Lock()
			defer m.documents.mu.Unlock()
			if err := read(m, ctx); err != nil {
				m.Logger.Warn("cannot refresh OpenAPI from an aggregated API server", "apiservice", m.name, "error", err)
			}
		})
	}
	all.Wait()
	return out
}

// readV2 fetches the document of version 2 when it is too old.
func (m *member) readV2(ctx context.Context) error {
	d := &m.documents
	if time.Now().Before(d.v2Until) {
		return nil
	}
	d.v2Until = time.Now().Add(documentsLast)
	text, err := m.fetch(ctx, "/openapi/v2")
	mark := fmt.Sprintf("%X", sha512.Sum512(text))
	if err != nil || text == nil || mark == d.mark {
		return err
	}
	whole := &spec.Swagger{}
	if err := whole.UnmarshalJSON(text); err != nil {
		return fmt.Errorf("read /openapi/v2: %w", err)
	}
	d.v2, d.mark = aggregator.FilterSpecByPathsWithoutSideEffects(whole, []string{"/" + m.documentName() + "/"}), mark
	return nil
}

// readV3 fetches the index of version 3 when it is too old, or the document of version 2 where there is none.
func (m *member) readV3(ctx context.Context) error {
	d := &m.documents
	if time.Now().After(d.v3Until) {
		d.v3Until = time.Now().Add(documentsLast)
		text, err := m.fetch(ctx, "/openapi/v3")
		if err != nil {
			return err
		}
		var index handler3.OpenAPIV3Discovery
		if text != nil {
			if err := json.Unmarshal(text, &index); err != nil {
				return fmt.Errorf("read /openapi/v3: %w", err)
			}
		}
		d.v3 = index.Paths[m.documentName()].ServerRelativeURL
	}
	if d.v3 != "" {
		return nil
	}
	return m.readV2(ctx)
}

func (m *member) documentName() string { return "apis/" + m.spec.Group + "/" + m.spec.Version }

// fetch gives a document, nil when the server has none.
func (m *member) fetch(ctx context.Context, path string) ([]byte, error) {
	resp, at, err := m.ask(ctx, reader, http.MethodGet, path)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	switch resp.StatusCode {
	case http.StatusOK:
		return io.ReadAll(io.LimitReader(resp.Body, mostDocument))
	case http.StatusNotFound:
		return nil, nil
	}
	return nil, fmt.Errorf("GET %s: %s", at, resp.Status)
}

// V2 implements openapi.Others.
func (a *Aggregator) V2(ctx context.Context) (docs []*spec.Swagger, mark string) {
	var marks strings.Builder
	for _, m := range a.documented(ctx, (*member).readV2) {
		m.documents.mu.Lock()
		if m.documents.v2 != nil {
			docs = append(docs, m.documents.v2)
			marks.WriteString(m.name + " " + m.documents.mark + "\n")
		}
		m.documents.mu.Unlock()
	}
	return docs, marks.String()
}

// V3 implements openapi.Others.
func (a *Aggregator) V3(ctx context.Context) []openapi.Document {
	var out []openapi.Document
	for _, m := range a.documented(ctx, (*member).readV3) {
		m.documents.mu.Lock()
		switch d := &m.documents; {
		case d.v3 != "":
			out = append(out, openapi.Document{Name: m.documentName(), Served: m, URL: d.v3})
		case d.v2 != nil:
			out = append(out, openapi.Document{Name: m.documentName(), Spec: openapiconv.ConvertV2ToV3(d.v2), Mark: d.mark})
		}
		m.documents.mu.Unlock()
	}
	return out
}
