package criteria

import (
	"context"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"
	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
)

// An Object is one that the cluster has.
type Object struct {
	Kind, Group, Namespace, Name string
	Owner                        *Object

	isOwn   bool // the student's work created or changed it
	text    string
	decoded map[string]any // text, once it was needed
}

// A cluster is the objects that a database had at one revision.
type cluster struct {
	db       *sqlx.DB
	revision int64
	objects  []*Object
}

// String names the object as the graders' views do.
func (o *Object) String() string { return o.Kind + " " + path.Join(o.Namespace, o.Name) }

// isSame accepts nil, and objects that were read at different revisions.
func (o *Object) isSame(other *Object) bool {
	return o != nil && other != nil && o.Group == other.Group && o.String() == other.String()
}

func (o *Object) fields() (map[string]any, error) {
	if o.decoded != nil {
		return o.decoded, nil
	}
	decoder := json.NewDecoder(strings.NewReader(o.text))
	decoder.UseNumber()
	if err := decoder.Decode(&o.decoded); err != nil {
		return nil, fmt.Errorf("read %s: %w", o, err)
	}
	return o.decoded, nil
}

// objectsSQL finds the objects that are not being deleted. ?1 includes Events. If ?2 is true, the student's
// writes are the grader's, and those of other users come from the lab's own commands. A namespace that the grader
// created before those writes is one that no manifest defines, so it does not count.
//
// An object is the student's if they wrote it, or if a controller created it without an owner, as with the claims of
// a StatefulSet. Every namespace gets the two exceptions. A write through SQL has the user system:admin.
const objectsSQL = `
	WITH writes AS (
		SELECT kv.key, mod_revision AS revision, agent,
			user NOT GLOB 'system:*' OR user = 'system:admin' OR impersonator <> '' AS by_user
		FROM request JOIN kv ON mod_revision = revision WHERE revision > (SELECT revision FROM lab))
	SELECT kind, api_group, o.namespace, o.name, uid,
		coalesce(json ->> '$.metadata.ownerReferences[0].uid', '') AS owner,
		json AS text,
		EXISTS (SELECT * FROM writes WHERE key = o.key AND revision >= create_revision AND iif(by_user,
			NOT ?2 OR agent = 'kuberow-grader',
			revision = create_revision AND json -> '$.metadata.ownerReferences' IS NULL
				AND (kind, o.name) NOT IN (VALUES ('ServiceAccount', 'default'), ('ConfigMap', 'kube-root-ca.crt'))
		)) AS own
	FROM all_objects AS o JOIN kv USING (id)
	WHERE (resource <> 'events' OR ?1) AND kind IS NOT NULL AND json -> '$.metadata.deletionTimestamp' IS NULL
		AND NOT (?2 AND kind = 'Namespace' AND create_revision < (SELECT revision FROM lab)
			AND (SELECT agent FROM request WHERE revision = create_revision) IS 'kuberow-grader')
	ORDER BY o.key`

func readObjects(ctx context.Context, db *sqlx.DB, withEvents, manifests bool) ([]*Object, error) {
	var rows []struct {
		Kind, Namespace, Name, UID, Owner, Text string
		Group                                   string `db:"api_group"`
		Own                                     bool
	}
	if err := sqlx.SelectContext(ctx, db, &rows, objectsSQL, withEvents, manifests); err != nil {
		return nil, fmt.Errorf("read the cluster's objects: %w", err)
	}
	objects := make([]*Object, len(rows))
	byUID := map[string]*Object{}
	for i, r := range rows {
		objects[i] = &Object{
			Kind: r.Kind, Group: r.Group, Namespace: r.Namespace, Name: r.Name, isOwn: r.Own, text: r.Text,
		}
		byUID[r.UID] = objects[i]
	}
	for i, r := range rows {
		if owner := byUID[r.Owner]; r.Owner != "" && !slices.Contains(owner.Lineage(), objects[i]) { // never a cycle
			objects[i].Owner = owner
		}
	}
	return objects, nil
}

// Lineage returns the object, its owner, and so on.
func (o *Object) Lineage() (all []*Object) {
	for ; o != nil; o = o.Owner {
		all = append(all, o)
	}
	return all
}

func (o *Object) isStudents() bool {
	return slices.ContainsFunc(o.Lineage(), func(ancestor *Object) bool { return ancestor.isOwn })
}

// A definition is what a CRD says about the stored version of its kind.
type definition struct {
	schema     *apiextensionsv1.JSONSchemaProps
	namespaced bool
	isStudents bool
}

// findDefinition returns nil for a built-in kind, and for one that the cluster does not have.
func (e *Expectation) findDefinition(objects []*Object) (*definition, error) {
	for _, o := range objects {
		if e.builtIn != nil || o.Kind != "CustomResourceDefinition" {
			continue
		}
		var crd apiextensionsv1.CustomResourceDefinition
		if err := json.Unmarshal([]byte(o.text), &crd); err != nil {
			return nil, fmt.Errorf("read %s: %w", o, err)
		}
		for _, v := range crd.Spec.Versions {
			if v.Storage && v.Schema != nil && e.accepts(crd.Spec.Names.Kind, crd.Spec.Group) {
				namespaced := crd.Spec.Scope == apiextensionsv1.NamespaceScoped
				return &definition{v.Schema.OpenAPIV3Schema, namespaced, o.isOwn}, nil
			}
		}
	}
	return nil, nil
}

func (e *Expectation) accepts(kind, group string) bool {
	return kind == e.Kind && (group == e.group || e.builtIn == nil && e.group == "")
}
