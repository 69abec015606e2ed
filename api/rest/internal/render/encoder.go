// Package render turns stored rows into responses and watch events: JSON, protobuf, Tables and metadata.
package render

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/kinds"
	"kuberow/api/rest/internal/fields"
	"kuberow/api/wire"
	"kuberow/sqlstore"
	"kuberow/sqlstore/cache"
)

// A stored row becomes JSON by splicing when the version asked for is
// the stored one; otherwise it is decoded, converted and encoded.

// Renderer holds what all responses of a server share.
type Renderer struct {
	store        *sqlstore.Store
	waitForViews func(context.Context) error
	objects      *wire.Cache
	cellCache    *cache.Cache[int64, []byte] // by kv.id
	frames       *frames
}

// New returns a Renderer with empty caches.
func New(store *sqlstore.Store, waitForViews func(context.Context) error, objects *wire.Cache) *Renderer {
	cells := cache.New[int64, []byte](cellsBytes)
	return &Renderer{store, waitForViews, objects, cells, cache.New[frameKey, []byte](frameBytes)}
}

// Encoder writes rows of one resource in one version.
type Encoder struct {
	*Renderer
	res     *kinds.Resource
	version *kinds.Version
	made    map[int64]runtime.Object // of rows that were converted together, by kv.id
}

// Encoder returns the encoder of a resource in a version.
func (r *Renderer) Encoder(res *kinds.Resource, version *kinds.Version) Encoder {
	return Encoder{Renderer: r, res: res, version: version}
}

// Splices tells whether stored bytes can go out as they are.
func (e Encoder) Splices(kv *sqlstore.KV) bool {
	return e.version.FromHub == nil && e.version.GVK == e.res.Hub.GVK && (kv.ID == 0 || kv.ID >= e.res.Since)
}

func (e Encoder) splice(kv *sqlstore.KV, item bool) wire.Splice {
	return wire.Splice{
		Revision: kv.ModRevision, ManagedFields: kv.ManagedFields,
		Item: item && !e.res.Custom, Sorted: e.res.Custom,
	}
}

// appendJSON appends a row as JSON.
func (e Encoder) appendJSON(dst []byte, kv *sqlstore.KV, item bool) ([]byte, error) {
	if e.Splices(kv) {
		dst, err := e.splice(kv, item).Append(dst, kv.Value)
		return dst, wire.Corrupt(kv, err)
	}
	obj, err := e.Object(kv)
	if err != nil {
		return dst, err
	}
	if item && !e.res.Custom {
		obj.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	}
	b, err := json.Marshal(obj)
	if err != nil {
		return dst, fmt.Errorf("encode %s: %w", kv.Key, err)
	}
	return append(dst, b...), nil
}

// Object gives a row as an object of the version, complete, to be encoded: only
// its type and metadata may be changed, since the rest may be the shared decoded object's. A
// conversion gets an object of its own.
func (e Encoder) Object(kv *sqlstore.KV) (runtime.Object, error) {
	if obj := e.made[kv.ID]; obj != nil {
		return obj, nil
	}
	hub, err := e.hub(kv)
	if err != nil {
		return nil, err
	}
	return e.FromHub(hub)
}

// together gives an encoder that has the rows converted by one call, where that is dear.
func (e Encoder) together(rows []sqlstore.KV) (Encoder, error) {
	if e.version.FromHubAll == nil {
		return e, nil
	}
	hubs := make([]runtime.Object, len(rows))
	for i := range rows {
		var err error
		if hubs[i], err = e.hub(&rows[i]); err != nil {
			return e, err
		}
	}
	made, err := e.version.FromHubAll(hubs)
	if err != nil {
		return e, err
	}
	e.made = make(map[int64]runtime.Object, len(rows))
	for i := range rows {
		e.made[rows[i].ID] = made[i]
	}
	return e, nil
}

// hub gives a row as the object that is stored, complete.
func (e Encoder) hub(kv *sqlstore.KV) (runtime.Object, error) {
	hub, known := e.objects.Peek(e.res, kv.ID)
	if known = known && e.version.FromHub == nil; known {
		hub = fields.Shallow(hub)
	} else {
		var err error
		if hub, err = e.decode(kv); err != nil {
			return nil, err
		}
	}
	m, err := meta.Accessor(hub)
	if err != nil {
		return nil, fmt.Errorf("decode %s: %w", kv.Key, err)
	}
	if e.res.Custom && e.version.FromHub == nil && !e.Splices(kv) { // its row may hold more than the version knows
		hub = hub.DeepCopyObject()
		if _, err := e.version.Prune(hub); err != nil {
			return nil, err
		}
		if m, err = meta.Accessor(hub); err != nil {
			return nil, err
		}
	}
	m.SetManagedFields(fields.Stored(kv))
	m.SetResourceVersion(wire.Revision(kv.ModRevision)) // of a deleted object's last state: the deletion's
	return hub, nil
}

// decode decodes a row for FromHub. A custom resource that was stored in an earlier storage version stays in that
// version: a detour through the current one could lose fields.
func (e Encoder) decode(kv *sqlstore.KV) (runtime.Object, error) {
	if e.res.Refresh == nil || e.version.FromHub == nil {
		return wire.Decoded(kv, e.res)
	}
	direct := *e.res
	direct.Renew = e.res.Refresh
	return wire.Decoded(kv, &direct)
}

// FromHub converts a hub object that belongs to the caller.
func (e Encoder) FromHub(hub runtime.Object) (runtime.Object, error) {
	obj := hub
	if e.version.FromHub != nil {
		var err error
		if obj, err = e.version.FromHub(hub); err != nil {
			return nil, fmt.Errorf("convert %s to %s: %w", e.res.Name, e.version.GVK.Version, err)
		}
	}
	obj.GetObjectKind().SetGroupVersionKind(e.version.GVK)
	return obj, nil
}

// appendPartial appends the metadata of a row in the version of meta.k8s.io that was asked for.
func (e Encoder) appendPartial(dst []byte, kv *sqlstore.KV, version string) ([]byte, error) {
	start := len(dst)
	dst = append(append(dst, `{"kind":"PartialObjectMetadata","apiVersion":"meta.k8s.io/`...), version...)
	dst = append(dst, `","metadata":`...)
	dst, err := e.appendMetadata(dst, kv)
	dst = append(dst, '}')
	if err == nil && e.res.HiddenAnnotation != "" {
		return e.hideAnnotation(dst, start)
	}
	return dst, err
}

// appendMetadata appends the metadata of a row. A conversion webhook may change its labels and annotations.
func (e Encoder) appendMetadata(dst []byte, kv *sqlstore.KV) ([]byte, error) {
	if !e.res.Custom || e.Splices(kv) {
		dst, err := e.splice(kv, false).AppendMeta(dst, kv.Value)
		return dst, wire.Corrupt(kv, err)
	}
	obj, err := e.Object(kv)
	if err != nil {
		return dst, err
	}
	text, err := json.Marshal(obj.(runtime.Unstructured).UnstructuredContent()["metadata"])
	return append(dst, text...), err
}

// hideAnnotation takes out of the PartialObjectMetadata that begins at start the annotation
// that only the kind's own version shows.
func (e Encoder) hideAnnotation(b []byte, start int) ([]byte, error) {
	if !bytes.Contains(b[start:], []byte(e.res.HiddenAnnotation)) {
		return b, nil
	}
	p := &metav1.PartialObjectMetadata{}
	if err := wire.DecodeStored(b[start:], p); err != nil {
		return b, err
	}
	delete(p.Annotations, e.res.HiddenAnnotation)
	out, err := json.Marshal(p)
	return append(b[:start], out...), err
}

// partialObject is appendPartial for protobuf.
func (e Encoder) partialObject(kv *sqlstore.KV, version string) (*metav1.PartialObjectMetadata, error) {
	b, err := e.appendPartial(nil, kv, version)
	if err != nil {
		return nil, err
	}
	p := &metav1.PartialObjectMetadata{}
	return p, wire.Corrupt(kv, wire.DecodeStored(b, p))
}

// appendAs appends a row as JSON, or only its metadata if out says so.
func (e Encoder) appendAs(dst []byte, out wire.Output, kv *sqlstore.KV, item bool) ([]byte, error) {
	if out.IsMetadata() {
		return e.appendPartial(dst, kv, out.As.Version)
	}
	return e.appendJSON(dst, kv, item)
}

// message is appendAs for protobuf.
func (e Encoder) message(out wire.Output, kv *sqlstore.KV) (runtime.Object, error) {
	if out.IsMetadata() {
		return e.partialObject(kv, out.As.Version)
	}
	return e.Object(kv)
}
