package recording

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"

	"k8s.io/client-go/kubernetes/scheme"

	"kuberow/internal/base/lazyregexp"
)

// A key in parentheses is not a field of a body.
const (
	setPrefix     = "(set) "
	droppedPrefix = "(dropped) "
	noResponse    = "no response"
	hintPrefix    = "kuberow: " // of a warning that another server would not send
)

func headerKey(name string) string { return "(" + name + ")" }

func isBodyKey(key string) bool { return !strings.HasPrefix(key, "(") || key == bodyKey }

func (m *masker) describe(e *Exchange) *request {
	r := &request{exchange: e, background: e.Background, head: m.head(e), status: noResponse}
	if e.Status != 0 {
		r.status = strings.TrimSpace(fmt.Sprint(e.Status, " ", http.StatusText(e.Status)))
	}
	r.head.optional = e.mayWait || e.afterWatch && !e.isWrite() && !e.isWatch()
	r.body = sync.OnceValue(func() []line { return m.fields(e.Answered) })
	fields := m.fields(e.Sent)
	if e.Method == http.MethodPut && e.subresource == "" && isBuiltIn(e.group) { // the server ignores this copy
		fields = slices.DeleteFunc(fields, func(l line) bool { return inStatus(l.key) })
	}
	r.sent = append(m.headers(e), fields...)
	for _, warning := range slices.Sorted(slices.Values(e.Warnings)) {
		if !strings.HasPrefix(warning, hintPrefix) {
			r.answer = append(r.answer, m.line("(warning)", warning))
		}
	}
	kind := stringAt(e.Sent, "kind")
	switch message := stringAt(e.Answered, "message"); {
	case !e.succeeded() && !e.isStale() && message != "":
		r.answer = append(r.answer, m.line("(error)", message))
	case kind != "" && kind == stringAt(e.Answered, "kind") && !e.Background && e.subresource == "":
		r.answer = append(r.answer, serverChanges(e, fields, r.body())...)
	}
	m.addDetails(r)
	return r
}

// addDetails adds the settings in Secrets, the input of exec, and the changes of admission.
func (m *masker) addDetails(r *request) {
	e := r.exchange
	for i, l := range r.sent {
		r.sent[i].settings = m.settings(l)
	}
	if e.Input != nil && asksForInput(r.head.raw) {
		r.sent = append(r.sent, m.line(inputKey, e.Input.text()))
	}
	if len(e.Mutated) > 0 && e.succeeded() && !e.Background {
		m.addMutations(r)
	}
}

// addMutations relies on the server, because a response does not tell what admission added from a default.
func (m *masker) addMutations(r *request) {
	paths := each(r.exchange.Mutated, func(path string) string { return m.name(path) + "." })
	known := indexByKey(r.answer)
	add := func(prefix string, l line) {
		key := dotted(l.key) + "."
		l.key = prefix + l.key
		l.settings = nil
		isMutated := slices.ContainsFunc(paths, func(path string) bool { return strings.HasPrefix(key, path) })
		if isMutated && known[l.key] == nil {
			r.answer = append(r.answer, l)
		}
	}
	for _, l := range r.body() {
		add(setPrefix, l)
	}
	answered := indexByKey(r.body())
	for _, l := range r.sent {
		if answered[l.key] == nil {
			add(droppedPrefix, l)
		}
	}
}

func (m *masker) line(key, text string) line {
	return line{key: key, text: m.text(text), raw: text, masker: m}
}

// watchMechanics are the parameters that a client library chooses for a watch.
var watchMechanics = []string{
	"allowWatchBookmarks", "limit", "resourceVersion", "resourceVersionMatch", "sendInitialEvents", "timeout",
	"timeoutSeconds", "watch",
}

// head leaves short secrets in the route, where a value such as "POST" or "/api" occurs only by chance.
func (m *masker) head(e *Exchange) line {
	route := e.Method + " " + e.Path
	return line{text: m.name(route) + m.text(query(e)), raw: route + query(e)}
}

// query sorts the parameters, and the terms of a field selector, which clients build from a map.
func query(e *Exchange) string {
	var terms []string
	for _, name := range slices.Sorted(maps.Keys(e.Query)) {
		if e.isWatch() && slices.Contains(watchMechanics, name) {
			continue
		}
		for _, value := range e.Query[name] {
			if name == "fieldSelector" {
				value = strings.Join(slices.Sorted(strings.SplitSeq(value, ",")), ",")
			}
			terms = append(terms, name+"="+value)
		}
	}
	if e.isWatch() {
		terms = append(terms, "watch=true")
	}
	if len(terms) == 0 {
		return ""
	}
	return "?" + strings.Join(terms, "&")
}

var representation = lazyregexp.New(`\bas=\w+`)

// headers returns those that change a request's meaning. Whether an object is sent as JSON or protobuf does not.
func (m *masker) headers(e *Exchange) (lines []line) {
	for _, name := range slices.Sorted(maps.Keys(e.Header)) {
		value := strings.Join(e.Header[name], ", ")
		switch {
		case name == "Accept" && representation().MatchString(value):
			value = representation().FindString(value)
		case name == "Content-Type" && e.Method == http.MethodPatch:
		case name == "Upgrade" || strings.HasPrefix(name, "Impersonate-"):
		default:
			continue
		}
		lines = append(lines, m.line(headerKey(name), value))
	}
	return lines
}

func isBuiltIn(group string) bool {
	return scheme.Scheme.IsGroupRegistered(group) || group == "apiextensions.k8s.io" || group == "apiregistration.k8s.io"
}

func inStatus(key string) bool { return key == "status" || strings.HasPrefix(key, "status.") }

// serverChanges returns the values that admission changed. For a custom resource it adds defaults and pruned fields,
// which are the user's own. The defaults of built-in kinds are many, and depend on the server's version.
func serverChanges(e *Exchange, sent, answered []line) (changes []line) {
	custom := !isBuiltIn(e.group)
	counts := func(l line) bool {
		isEmpty := l.typed && slices.Contains([]string{"null", "{}", "[]"}, l.text)
		isLabel := strings.HasPrefix(l.key, "metadata.labels") || strings.HasPrefix(l.key, "metadata.annotations")
		return !isEmpty && !inStatus(l.key) && (isLabel || !strings.HasPrefix(l.key, "metadata."))
	}
	unanswered := map[string]line{}
	for _, l := range sent {
		unanswered[l.key] = l
	}
	for _, l := range answered {
		was, found := unanswered[l.key]
		delete(unanswered, l.key)
		changed := found && counts(was) && was.raw != l.raw
		if counts(l) && (changed || custom && (!found || !counts(was))) || l.key == "status.allowed" && !e.isWrite() {
			l.key = setPrefix + l.key
			changes = append(changes, l)
		}
	}
	for _, l := range sent {
		if _, dropped := unanswered[l.key]; dropped && custom && counts(l) {
			l.key = droppedPrefix + l.key
			changes = append(changes, l)
		}
	}
	return changes
}

// fields returns one line per value. Two bodies have the same lines only if they have the same types and nesting.
func (m *masker) fields(body any) []line {
	if body == nil {
		return nil
	}
	return m.flatten(nil, "", body)
}

func (m *masker) flatten(lines []line, path string, v any) []line {
	o, _ := v.(object)
	list, _ := v.([]any)
	switch {
	case v == nil && strings.HasSuffix(path, "metadata.creationTimestamp"): // only older clients send it
		return lines
	case v != nil && strings.HasSuffix(path, lastApplied+`"]`), isManagedFields(list):
		return append(lines, line{key: path, text: copied})
	case len(o) == 1 && strings.HasSuffix(path, "metadata") && hasNull(o, "creationTimestamp"):
		return append(lines, m.value(path, object{}))
	case len(o) == 0 && len(list) == 0:
		return append(lines, m.value(cmp.Or(path, bodyKey), v))
	}
	for i, item := range list {
		lines = m.flatten(lines, path+"["+strconv.Itoa(i)+"]", item)
	}
	for _, key := range slices.SortedFunc(maps.Keys(o), compareKeys) {
		lines = m.flatten(lines, m.child(path, key), o[key])
		isVersion := key == "resourceVersion" || key == "value" && stringAt(o, "path") == "/metadata/resourceVersion"
		if isVersion && m.version(stringAt(o, key)) != "" {
			lines[len(lines)-1].text = anyVersion
		}
	}
	return lines
}

func hasNull(o object, key string) bool {
	v, found := o[key]
	return found && v == nil
}

func isManagedFields(list []any) bool {
	return len(list) > 0 && stringAt(list[0], "fieldsType") == "FieldsV1"
}

// compareKeys puts first what identifies an object.
func compareKeys(a, b string) int {
	rank := func(key string) int { return -slices.Index([]string{"metadata", "name", "kind", "apiVersion"}, key) }
	if rank(a) != rank(b) {
		return rank(a) - rank(b)
	}
	return strings.Compare(a, b)
}

func (m *masker) child(path, key string) string {
	return segment{name: m.name(key)}.below(path)
}

func (m *masker) value(key string, v any) line {
	switch v := v.(type) {
	case secretValue:
		if m.run.secrets.readable && !isPacked(v.plain) {
			return m.line(key, v.plain)
		}
		return line{key: key, text: m.secret(v.plain), raw: v.plain, secret: true, masker: m}
	case string:
		if key == "spec.nodeName" {
			return line{key: key, text: replaceKnown(m.nodes, v, m.text), raw: v, masker: m}
		}
		return m.line(key, v)
	case nil:
		return line{key: key, text: "null", typed: true}
	case object:
		return line{key: key, text: "{}", typed: true}
	case []any:
		return line{key: key, text: "[]", typed: true}
	}
	l := line{key: key, text: fmt.Sprint(v), raw: fmt.Sprint(v), typed: true, masker: m}
	masked := m.text(l.text)
	isNodePort := strings.HasPrefix(masked, nodePortOf) && strings.HasSuffix(masked, ">")
	if masked == anyTime || isNodePort && strings.HasSuffix(strings.ToLower(key), "port") {
		l.text = asNumber(masked)
	}
	return l
}
