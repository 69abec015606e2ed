// Other API servers: their documents are told with this one's own.
package openapi

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	"k8s.io/kube-openapi/pkg/aggregator"
	"k8s.io/kube-openapi/pkg/spec3"
	"k8s.io/kube-openapi/pkg/validation/spec"
)

// Others knows what other API servers say of the group versions that they serve.
type Others interface {
	// V2 gives their documents of version 2, and a mark that moves when they do.
	V2(ctx context.Context) (docs []*spec.Swagger, mark string)
	// V3 lists their documents of version 3.
	V3(ctx context.Context) []Document
}

// Document is one of version 3 about a group version that another server serves.
type Document struct {
	Name   string       // apis/GROUP/VERSION
	Served http.Handler // who has it, at URL; nil when that server knows version 2 only:
	URL    string
	Spec   *spec3.OpenAPI // then this is made from it,
	Mark   string         // and moves with it
}

// part has the document served as this server's own are.
func (d Document) part() part {
	return part{name: d.Name, custom: true, hash: d.Mark, mark: d.Mark, write: func(w io.Writer) error { return json.NewEncoder(w).Encode(d.Spec) }}
}

// nobody is no other server.
type nobody struct{}

func (nobody) V2(context.Context) ([]*spec.Swagger, string) { return nil, "" }
func (nobody) V3(context.Context) []Document                { return nil }

// mergeOthers writes the document of version 2 with those of others in it. Models of one name that differ get names of their own.
func mergeOthers(w io.Writer, others []*spec.Swagger, own func(io.Writer) error) error {
	if len(others) == 0 {
		return own(w)
	}
	var text bytes.Buffer
	if err := own(&text); err != nil {
		return err
	}
	whole := &spec.Swagger{}
	if err := whole.UnmarshalJSON(text.Bytes()); err != nil {
		return fmt.Errorf("read the local OpenAPI document: %w", err)
	}
	for _, o := range others {
		if err := aggregator.MergeSpecsIgnorePathConflictRenamingDefinitionsAndParameters(whole, o); err != nil {
			return fmt.Errorf("merge OpenAPI from an aggregated API server: %w", err)
		}
	}
	return json.NewEncoder(w).Encode(whole)
}
