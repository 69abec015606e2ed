package render

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/kinds"
	"kuberow/api/wire"
	"kuberow/sqlstore"
)

// Response writes the response to one request, in the negotiated format.
type Response struct {
	Encoder
	Ctx context.Context
	W   http.ResponseWriter
	Req *http.Request
	Out wire.Output
	Sub *kinds.Subresource // nil for the object itself
}

// Lister reads the remaining pages of a list.
type Lister interface {
	Next(context.Context) ([]sqlstore.KV, error)
	Done() bool
	All(ctx context.Context, first []sqlstore.KV) ([]sqlstore.KV, error)
}

// Row writes one stored object. obj is nil unless the request wrote or deleted it.
func (c *Response) Row(code int, kv sqlstore.KV, obj runtime.Object) error {
	switch {
	case c.Out.IsTable():
		return c.answerTable(code, metav1.ListMeta{ResourceVersion: wire.Revision(kv.ModRevision)}, []sqlstore.KV{kv}, false)
	case c.Out.As != nil && c.Out.As.Kind == "PartialObjectMetadataList":
		return c.notAList(obj)
	case c.Out.MediaType == wire.Protobuf:
		message, err := c.message(c.Out, &kv)
		if err != nil {
			return err
		}
		return wire.WriteObject(c.W, c.Req, code, c.Out, message)
	}
	b, err := c.appendAs(make([]byte, 0, len(kv.Value)+len(kv.ManagedFields)+64), c.Out, &kv, false)
	if err != nil {
		return err
	}
	return wire.WriteJSON(c.W, c.Req, code, c.Out, append(b, '\n'))
}

// Unstored writes an object that is stored nowhere: a review, a Scale.
func (c *Response) Unstored(code int, obj runtime.Object) error {
	if c.Out.IsTable() {
		var err error
		if c.Out, err = wire.NegotiateMetadata(c.Req); err != nil {
			return err
		}
	}
	if c.Out.As != nil {
		m, err := meta.Accessor(obj)
		if err != nil || c.Out.As.Kind == "PartialObjectMetadataList" {
			return c.notAList(obj)
		}
		p := meta.AsPartialObjectMetadata(m)
		p.SetGroupVersionKind(*c.Out.As)
		obj = p
	}
	return wire.WriteObject(c.W, c.Req, code, c.Out, obj)
}

// Status writes a Status that is no failure.
func (c *Response) Status(code int, s *metav1.Status) error {
	s.Kind = "Status"
	s.APIVersion = "v1"
	out := c.Out
	out.As = nil
	return wire.WriteObject(c.W, c.Req, code, out, s)
}

// List writes the rows at hand and, when there was no limit, all that follow.
func (c *Response) List(l Lister, m metav1.ListMeta, rows []sqlstore.KV) error {
	switch {
	case c.Out.IsTable():
		return c.listTable(l, m, rows)
	case c.Out.MediaType == wire.Protobuf:
		return c.listProtobuf(l, m, rows)
	}
	return c.stream(http.StatusOK, func(write writeFunc) error { return c.streamList(write, l, m, rows) })
}

// writeFunc takes a part of an answer, of streamed bytes or a few more.
type writeFunc func([]byte) (int, error)

const streamed = 32 << 10

// stream answers with JSON in parts, so that none of them has to be large. For YAML and for people they are collected.
func (c *Response) stream(code int, parts func(writeFunc) error) error {
	if c.Out.MediaType == wire.JSON && !c.Out.Pretty {
		body := wire.NewBody(c.W, c.Req, code, wire.JSON)
		if err := parts(body.Write); err != nil {
			return err
		}
		return body.Close()
	}
	var whole bytes.Buffer
	if err := parts(whole.Write); err != nil {
		return err
	}
	return wire.WriteJSON(c.W, c.Req, code, c.Out, whole.Bytes())
}

// streamList writes a list as JSON, item by item.
func (c *Response) streamList(write writeFunc, l Lister, m metav1.ListMeta, rows []sqlstore.KV) error {
	e := c.Encoder
	head, err := json.Marshal(m)
	if err != nil {
		return fmt.Errorf("encode list metadata: %w", err)
	}
	if c.res.Custom && !c.Out.IsMetadata() {
		head = fmt.Appendf(nil, `{"continue":%q,%s`, m.Continue, head[1:])
	}
	gvk := c.listGVK()
	buf := fmt.Appendf(nil, `{"kind":%q,"apiVersion":%q,"metadata":%s,"items":[`, gvk.Kind, gvk.GroupVersion().String(), head)
	if c.Out.IsMetadata() && len(rows) == 0 && l.Done() {
		_, err := write(append(bytes.TrimSuffix(buf, []byte("[")), "null}\n"...))
		return err
	}
	if c.res.Custom && !c.Out.IsMetadata() {
		buf = fmt.Appendf(nil, `{"apiVersion":%q,"items":[`, gvk.GroupVersion().String())
	}
	first := true
	for {
		if e, err = e.together(rows); err != nil {
			return err
		}
		for i := range rows {
			if !first {
				buf = append(buf, ',')
			}
			first = false
			if buf, err = e.appendAs(buf, c.Out, &rows[i], true); err != nil {
				return err
			}
			if len(buf) >= streamed {
				if _, err := write(buf); err != nil {
					return err
				}
				buf = buf[:0]
			}
		}
		if l.Done() {
			break
		}
		if rows, err = l.Next(c.Ctx); err != nil {
			return err
		}
	}
	buf = append(buf, ']')
	if c.res.Custom && !c.Out.IsMetadata() {
		buf = fmt.Appendf(buf, `,"kind":%q,"metadata":%s`, gvk.Kind, head)
	}
	_, err = write(append(buf, "}\n"...))
	return err
}

// listGVK is the kind of the list that is answered.
func (c *Response) listGVK() schema.GroupVersionKind {
	if c.Out.IsMetadata() {
		return *c.Out.As
	}
	gvk := c.version.GVK
	gvk.Kind += "List"
	if c.res.Custom { // whose definition names it
		return c.version.NewList().GetObjectKind().GroupVersionKind()
	}
	return gvk
}

func setListMeta(list runtime.Object, m metav1.ListMeta) {
	if l, err := meta.ListAccessor(list); err == nil {
		l.SetResourceVersion(m.ResourceVersion)
		l.SetContinue(m.Continue)
		l.SetRemainingItemCount(m.RemainingItemCount)
	}
	if l, ok := list.(metav1.ShardedListInterface); ok && m.ShardInfo != nil {
		l.SetShardInfo(m.ShardInfo)
	}
}

// ListAsObject is the 406 of a list asked for as one object's metadata.
func (c *Response) ListAsObject() error {
	return wire.NotAcceptableText("you requested PartialObjectMetadata, but the requested object is a list (%s)", c.upstreamType(c.res.Kind, "List"))
}

// notAList is the 406 of one object asked for as a list's metadata.
func (c *Response) notAList(obj runtime.Object) error {
	kind := c.res.Kind
	if obj != nil && c.Sub != nil {
		kind = c.Sub.GVK.Kind
	}
	return wire.NotAcceptableText("you requested PartialObjectMetadataList, but the requested object is not a list (%s)", c.upstreamType(kind, ""))
}

// upstreamType names the Go type that upstream has the kind in: its messages show it.
func (c *Response) upstreamType(kind, suffix string) string {
	if c.res.Custom {
		return "*unstructured.Unstructured" + suffix
	}
	return "*" + wire.InternalPackage(c.res.Hub.GVK.Group) + "." + kind + suffix
}
