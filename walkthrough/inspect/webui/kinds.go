package webui

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"kuberow/tables"
)

const crdPrefix = "/registry/apiextensions.k8s.io/customresourcedefinitions/"

// tableFor returns the table of a kind, and sets the kinds that exist at the state's revision.
// A custom resource is named PLURAL.GROUP, like its CRD.
func (p *Page) tableFor(ctx context.Context, s *state) (found tables.Table, err error) {
	for _, t := range tables.All() {
		s.Kinds = append(s.Kinds, t.Name)
		if t.Name == s.Kind {
			found = t
		}
	}
	crds, err := p.living(ctx, crdPrefix, s.Revision)
	if err != nil {
		return found, err
	}
	for _, kv := range crds {
		s.Kinds = append(s.Kinds, kv.Key[len(crdPrefix):])
	}
	slices.Sort(s.Kinds)
	if found.Name != "" {
		return found, nil
	}
	// Before its CRD was created, a kind has the columns of its first version and no rows.
	var id int64
	err = p.store.Reader().GetContext(ctx, &id, `SELECT coalesce(max(id) FILTER (WHERE mod_revision <= ?), min(id), 0)
		FROM kv WHERE key = ? AND version > 0`, s.Revision, crdPrefix+s.Kind)
	if err != nil {
		return found, err
	}
	if id == 0 {
		return found, &problem{http.StatusBadRequest, fmt.Sprintf("unknown resource type %q", s.Kind)}
	}
	d, err := p.definition(ctx, id)
	return tables.Custom(d), err
}

// definition reads the printer columns of the storage version from a CRD's kv row.
func (p *Page) definition(ctx context.Context, id int64) (tables.Definition, error) {
	var crd struct {
		Spec struct {
			Group, Scope string
			Names        struct{ Plural string }
			Versions     []struct {
				Storage                  bool
				AdditionalPrinterColumns []tables.CustomColumn
			}
		}
	}
	var value []byte
	err := p.store.Reader().GetContext(ctx, &value, `SELECT value FROM kv WHERE id = ?`, id)
	if err == nil {
		err = json.Unmarshal(value, &crd)
	}
	if err != nil {
		return tables.Definition{}, fmt.Errorf("read the CRD in row %d: %w", id, err)
	}
	d := tables.Definition{Group: crd.Spec.Group, Resource: crd.Spec.Names.Plural}
	d.Prefix = "/registry/" + d.Group + "/" + d.Resource + "/"
	d.Namespaced = crd.Spec.Scope == "Namespaced"
	for _, v := range crd.Spec.Versions {
		if v.Storage {
			d.Columns = v.AdditionalPrinterColumns
		}
	}
	return d, nil
}
