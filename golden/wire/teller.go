package wire

import (
	"encoding/json"
	"hash/crc32"
	"net/http"
	"reflect"
	"strings"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/redact"
)

// teller puts exchanges into words. All that the client says is shown; of an answer what is new in it, which depends on what came before.
type teller struct {
	command  []string // whose words name the kinds that discovery is told of
	masks    *redact.Masks
	seen     seen
	outlines map[uint32]object // by checksum
}

// reading is an exchange whose bodies are read.
type reading struct {
	*Exchange
	asked, answered any // without what is secret
}

func (t *teller) read(e *Exchange, whole bool) *reading {
	r := &reading{Exchange: e}
	if e.Schemas() && e.Status == http.StatusOK && !whole {
		r.answered = t.outline(e.Answer.Body)
		return r
	}
	if e.discovery() && e.Method == http.MethodGet && e.Status == http.StatusOK { // it holds no secrets
		r.answered = Decode(mediaType(e.Answer.Header), e.Answer.Body)
		return r
	}
	r.asked = t.masks.Learn(Decode(mediaType(e.Sent.Header), e.Sent.Body), e.secret())
	if !e.Stays() {
		media := mediaType(e.Answer.Header)
		if media == "text/plain" && e.Schemas() { // as every API server says of that JSON
			media = "application/json"
		}
		r.answered = t.masks.Learn(Decode(media, e.Answer.Body), e.secret())
	}
	r.asked, r.answered = t.masks.All(r.asked), t.masks.All(r.answered)
	return r
}

// outline decodes only the names of an OpenAPI document's paths, because the rest is large and is not shown.
// Some clients fetch the same document for every object.
func (t *teller) outline(document []byte) any {
	key := crc32.ChecksumIEEE(document)
	if known, found := t.outlines[key]; found {
		return known
	}
	var parsed struct{ Paths map[string]struct{} }
	if json.Unmarshal(document, &parsed) != nil { // protobuf, or unread
		return nil
	}
	paths := object{}
	for path := range parsed.Paths {
		paths[path] = nil
	}
	if t.outlines == nil {
		t.outlines = map[uint32]object{}
	}
	t.outlines[key] = object{"paths": paths}
	return t.outlines[key]
}

// tell gives the text of an exchange that has ended, or whose answer stays open.
func (t *teller) tell(r *reading, s style) *Block {
	b := &Block{Asked: s.ids(t.masks.Text(r.Method + " " + readable(r.URI))), Answered: statusLine(r.Exchange)}
	b.Said = t.said(r, s)
	if r.Stays() {
		if b.Took = tookOf(r.Headed.Sub(r.Began)); r.Status == http.StatusOK {
			b.Answered += ", and stays open"
		}
		return b
	}
	b.Size, b.Took = bytesOf(r.Answer.Size), tookOf(r.Ended.Sub(r.Began))
	b.Told = t.told(r, s)
	for _, lines := range [][]string{b.Said, b.Told} {
		for i := range lines {
			lines[i] = s.ids(lines[i])
		}
	}
	return b
}

// said is what a request says beside its method and path.
func (t *teller) said(r *reading, s style) (lines []string) {
	var headers []string
	sends, accepts := media(r.Sent.Header.Get("Content-Type")), media(r.Sent.Header.Get("Accept"))
	if sends != "" && r.Sent.Size > 0 {
		headers = append(headers, "sends "+sends)
	}
	if accepts != "" && accepts != "json, */*" && (accepts != "*/*" || len(headers) > 0) {
		headers = append(headers, "accepts "+accepts)
	}
	if to := r.Sent.Header.Get("Upgrade"); to != "" {
		headers = append(headers, "upgrades to "+to)
	}
	if len(headers) > 0 {
		lines = append(lines, strings.Join(headers, ", "))
	}
	if s.bytes != "" && mediaType(r.Sent.Header) == protobufType {
		return append(lines, layersOf(r.Sent.Body, s.bytes, t.masks).lines...)
	}
	asked := r.asked
	if asked != nil && r.Method == http.MethodPatch {
		asked = withExplicitNulls(asked)
	}
	switch o := asked.(type) {
	case object:
		if title := strings.TrimSpace(text(o, "kind") + " " + text(o, "metadata", "name")); title != "" {
			lines = append(lines, title)
		}
		return append(lines, foldObject(body(o, s), s.width-len(indent), s.whole)...)
	case []any: // a JSON patch
		for _, operation := range o {
			if value := items(operation, "value"); !s.whole && text(operation, "path") == "/metadata/managedFields" {
				operation.(object)["value"] = screen.Count(len(value), "manager")
			}
		}
		return append(lines, foldList(o, s.width-len(indent), s.whole)...)
	}
	if r.Sent.Size > 0 && r.Status != http.StatusSwitchingProtocols {
		lines = append(lines, bytesOf(r.Sent.Size)+" that are no object")
	}
	return lines
}

// body is an object without what its title and path say already.
func body(o object, s style) object {
	rest := object{}
	for name, v := range o {
		if name != "kind" && name != "apiVersion" {
			rest[name] = v
		}
	}
	if m, ok := rest["metadata"].(object); ok {
		left := object{}
		for name, v := range m {
			if name != "name" && name != "namespace" && (name != "managedFields" || s.whole) && v != nil && !reflect.DeepEqual(v, object{}) {
				left[name] = v
			}
		}
		if rest["metadata"] = left; len(left) == 0 {
			delete(rest, "metadata")
		}
	}
	if status, ok := rest["status"].(object); ok && len(status) == 0 {
		delete(rest, "status")
	}
	return rest
}

// event gives the text of what came through a watch.
func (t *teller) event(e *Exchange, event Event, s style) *Block {
	o := t.masks.All(event.Object)
	b := &Block{Answered: event.Type, Size: bytesOf(event.Size), Took: "+" + tookOf(event.At.Sub(e.Headed))}
	switch kind := text(o, "kind"); {
	case kind == "Status":
		b.Told = wrap(text(o, "message"), s)
	case kind == "Table":
		b.Answered += ": "
		if columns := len(items(o, "columnDefinitions")); columns > 0 {
			b.Answered += screen.Count(columns, "column") + ", "
		}
		b.Answered += screen.Count(len(items(o, "rows")), "row")
		b.Told = t.seen.rowEvent(o)
	default:
		b.Answered += ": " + kind + " " + text(o, "metadata", "name") + ", resourceVersion " + text(o, "metadata", "resourceVersion")
		if before := t.seen.objects[identity(o)]; before != nil && event.Type == "MODIFIED" {
			b.Told = limit(changeLines(changes(before, o)), s)
		}
	}
	return b
}

// frame gives the line of what passed through exec or attach.
func (t *teller) frame(e *Exchange, f Frame, s style) string {
	mark := "< "
	if f.ToServer {
		mark = "> "
	}
	line := right(mark+f.Channel, bytesOf(int64(len(f.Data))), "+"+tookOf(f.At.Sub(e.Headed)), s)
	if s.whole {
		for _, text := range strings.Split(strings.TrimRight(t.masks.Text(string(f.Data)), "\r\n"), "\n") {
			line += "\n" + indent + screen.Plain(strings.TrimSuffix(text, "\r"))
		}
	}
	return line
}

// explicitNull stands for null in a patch, where it deletes a field. In other bodies null means unset.
type explicitNull string

// withExplicitNulls returns a copy of v whose nulls survive printing and flattening.
func withExplicitNulls(v any) any {
	switch v := v.(type) {
	case nil:
		return explicitNull("null")
	case object:
		fields := object{}
		for name, value := range v {
			fields[name] = withExplicitNulls(value)
		}
		return fields
	case []any:
		list := make([]any, len(v))
		for i, value := range v {
			list[i] = withExplicitNulls(value)
		}
		return list
	}
	return v
}
