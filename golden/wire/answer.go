package wire

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"unicode/utf8"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/ripple"
)

// told is what is new in an answer.
func (t *teller) told(r *reading, s style) []string {
	o, _ := r.answered.(object)
	kind := text(o, "kind")
	paths, _ := o["paths"].(object)
	var lines []string
	switch {
	case r.Err != nil:
		return wrap(r.Err.Error(), s)
	case r.Answer.Long:
		return []string{"too long to be read along"}
	case r.Status == http.StatusNotModified || r.Answer.Size == 0:
		return nil
	case s.whole && o != nil:
		return foldObject(o, s.width-len(indent), true)
	case kind == "Status" && text(o, "status") == "Failure":
		return wrap(text(o, "message"), s)
	case kind == "Status":
		return []string{strings.TrimSpace(text(o, "status") + " " + text(o, "details", "kind") + " " + text(o, "details", "name"))}
	case kind == "Table":
		return table(o, s)
	case kind == "APIGroupDiscoveryList":
		return t.discovered(o)
	case kind == "APIResourceList" || kind == "APIGroupList" || kind == "APIVersions":
		return []string{kind + ", " + screen.Count(len(items(o, "resources"))+len(items(o, "groups"))+len(items(o, "versions")), "item")}
	case strings.HasSuffix(kind, "List") && text(o, "metadata", "name") == "":
		return []string{kind + ", " + screen.Count(len(items(o, "items")), "item")}
	case kind != "" && text(o, "metadata", "name") != "":
		lines = t.object(r, o, s)
	case kind != "":
		lines = append([]string{kind}, limit(foldObject(body(o, s), s.width-len(indent), false), s)...)
	case paths != nil:
		return []string{"OpenAPI, " + screen.Count(len(paths), "path")}
	case o != nil:
		return limit(foldObject(o, s.width-len(indent), false), s)
	default:
		return limit(t.plainText(r, s), s)
	}
	if s.bytes == "" {
		return lines
	}
	if mediaType(r.Answer.Header) == protobufType {
		return append(lines, layersOf(r.Answer.Body, s.bytes, t.masks).lines...)
	}
	return append(lines, fieldsAt(o, strings.Split(s.bytes, "."), "")...)
}

const asBefore = ": as before"

// object tells an object: what the server made of one that was sent, what changed in one that was seen, the name of any other.
func (t *teller) object(r *reading, o object, s style) []string {
	title := text(o, "kind") + " " + text(o, "metadata", "name")
	if version := text(o, "metadata", "resourceVersion"); version != "" {
		title += ", resourceVersion " + version
	}
	before := t.seen.objects[identity(o)]
	sent, _ := r.asked.(object)
	switch {
	case sent != nil && text(sent, "kind") == text(o, "kind") && r.Method != http.MethodGet && r.Method != http.MethodDelete:
		return append([]string{title}, asSent(sent, o, s)...)
	case before != nil && text(before, "metadata", "resourceVersion") == text(o, "metadata", "resourceVersion"):
		return []string{title + asBefore}
	case before != nil:
		return append([]string{title}, limit(changeLines(changes(before, o)), s)...)
	}
	return []string{title}
}

// asSent holds an answer against what was sent.
func asSent(sent, got object, s style) []string {
	var changed []ripple.Field
	more := 0
	for _, f := range changes(sent, got) {
		if f.Was == "" || f.Was == "{}" || f.Was == "[]" {
			more++
		} else {
			changed = append(changed, f)
		}
	}
	var lines []string
	if len(changed) == 0 {
		lines = []string{"as sent"}
		if more > 0 {
			lines[0] += ", and " + screen.Count(more, "field") + " more"
		}
	}
	return append(lines, limit(changeLines(changed), s)...)
}

// discovered tells the kinds that the command line names, and counts the others.
func (t *teller) discovered(o object) (lines []string) {
	kinds, groups := 0, len(items(o, "items"))
	for _, group := range items(o, "items") {
		for i, version := range items(group, "versions") {
			for _, resource := range items(version, "resources") {
				if i == 0 {
					kinds++
				}
				names := []string{text(resource, "resource"), text(resource, "singularResource")}
				for _, short := range items(resource, "shortNames") {
					names = append(names, fmt.Sprint(short))
				}
				// On a command line, pods and nodes mean the core kinds, not their metrics.
				if i == 0 && t.names(names) && text(group, "metadata", "name") != "metrics.k8s.io" {
					lines = append(lines, fmt.Sprintf("%s (%s): %s, %s, kind %s", names[0], strings.Join(names[1:], ", "),
						text(version, "version"), text(resource, "scope"), text(resource, "responseKind", "kind")))
				}
			}
		}
	}
	switch {
	case len(lines) > 0:
		return append(lines, "and "+screen.Count(kinds-len(lines), "other kind"))
	case groups == 1:
		return []string{screen.Count(kinds, "kind")}
	}
	return []string{screen.Count(kinds, "kind") + " in " + screen.Count(groups, "group")}
}

// names says whether a word of the command line is one of these names.
func (t *teller) names(names []string) bool {
	return slices.ContainsFunc(t.command, func(word string) bool {
		kind, _, _ := strings.Cut(word, "/")
		return kind != "" && slices.Contains(names, kind)
	})
}

func (t *teller) plainText(r *reading, s style) []string {
	if !utf8.Valid(r.Answer.Body) || len(r.Answer.Body) == 0 || strings.ContainsRune(string(r.Answer.Body), 0) {
		return nil
	}
	lines := strings.Split(strings.TrimRight(t.masks.Text(string(r.Answer.Body)), "\n"), "\n")
	for i := range lines {
		if !s.whole {
			lines[i] = screen.Cut(lines[i], s.width-len(indent))
		}
	}
	return lines
}

// fieldsAt gives a field, in each element of the lists on its way.
func fieldsAt(v any, names []string, path string) []string {
	switch o := v.(type) {
	case []any:
		var lines []string
		for i, one := range o {
			lines = append(lines, fieldsAt(one, names, fmt.Sprintf("%s[%d]", path, i))...)
		}
		return lines
	case object:
		if len(names) > 0 {
			return fieldsAt(o[names[0]], names[1:], join(path, names[0]))
		}
	case nil:
		return nil
	}
	return []string{path + ": " + flow(v)}
}

// few lines are shown of what has many.
const fewLines = 10

func limit(lines []string, s style) []string {
	if len(lines) <= fewLines || s.whole {
		return lines
	}
	rest := len(lines) - fewLines
	lines = lines[:fewLines:fewLines]
	return append(lines, "and "+screen.Count(rest, "other line"))
}

func wrap(sentence string, s style) []string {
	return strings.Split(screen.Wrap(sentence, "", s.width-len(indent)), "\n")
}
