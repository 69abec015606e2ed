package recording

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
)

// A rule is a line that starts with "ignore". What it matches is neither recorded nor compared.
type rule struct {
	kind    string
	file    string         // see ignore_shared.go
	route   *regexp.Regexp // matches "METHOD PATH"; nil for any
	subject *regexp.Regexp // matches a field or a line of output; nil for any
}

type rules []rule

var (
	routeSyntax    = lazyregexp.New(`^(GET|HEAD|OPTIONS|POST|PUT|PATCH|DELETE|\*) [/*][^ ?]*$`)
	wildcard       = lazyregexp.New(`\*|<[a-z][^<>]*>`) // so that a rule can be copied from a recording
	keyPunctuation = strings.NewReplacer("[", ".", "]", "", `"`, "", setPrefix, "", droppedPrefix, "")
)

func parseRule(text string) (r rule, err error) {
	text, _, _ = strings.Cut(text, " # ")
	kind, args, _ := strings.Cut(strings.TrimPrefix(squeeze(text), "ignore "), " ")
	r.kind = kind
	field, route, scoped := strings.Cut(args, " in ")
	switch {
	case kind == "request" || kind == "response":
		r.route, err = compileRoute(args)
	case (kind == "field" || kind == "value") && field != "" && !strings.Contains(field, " "):
		r.subject, err = compileGlob(dotted(field), `(\..*)?`)
		if err == nil && scoped {
			r.route, err = compileRoute(route)
		}
	case kind == sharedKind && args != "":
		r.file = args
	case kind == "output" && args != "":
		r.subject, err = compileGlob(args, "")
	case kind == "output" || kind == "order" && args == "":
	default:
		err = errors.New(`expected "request METHOD PATH", "response METHOD PATH", "field FIELD [in METHOD PATH]", ` +
			`"value FIELD [in METHOD PATH]", "output [LINE]", "order" or "from FILE" after "ignore"`)
	}
	return r, err
}

// dotted turns a["b.c"][0] into a.b.c.0. Rules and assertions may spell a field either way.
func dotted(key string) string { return strings.Trim(keyPunctuation.Replace(key), ".") }

func compileRoute(pattern string) (*regexp.Regexp, error) {
	if !routeSyntax().MatchString(pattern) {
		return nil, fmt.Errorf(`expected a method and a path without a query, such as "POST */events", got %q`, pattern)
	}
	return compileGlob(pattern, "")
}

func compileGlob(glob, suffix string) (*regexp.Regexp, error) {
	parts := wildcard().Split(glob, -1)
	for i := range parts {
		parts[i] = regexp.QuoteMeta(parts[i])
	}
	return regexp.Compile("^" + strings.Join(parts, ".*") + suffix + "$")
}

func (all rules) match(kind, route, subject string) bool {
	return slices.ContainsFunc(all, func(r rule) bool {
		return r.kind == kind &&
			(r.route == nil || slices.ContainsFunc(routes(route), r.route.MatchString)) &&
			(r.subject == nil || r.subject.MatchString(subject))
	})
}

// Ignores reports whether a rule excludes a request, given as "METHOD PATH", from a step.
func (f *File) Ignores(s *Step, route string) bool { return f.rulesOf(s).match("request", route, "") }

// apply returns a copy of a result without what is ignored. Statuses and assertions always count.
func (all rules) apply(r result) *result {
	r.output = withoutLines(r.output, func(l line) bool {
		return isCanceledRead(l) || isJobNotice(l) || len(all) > 0 &&
			(all.match("output", "", squeeze(l.text)) || l.raw != "" && all.match("output", "", squeeze(l.raw)))
	})
	var kept []*request
	barrier := false
	for _, original := range r.requests {
		route := original.route()
		barrier = barrier || original.barrier
		if all.match("request", route, "") {
			continue
		}
		ignored := func(l line) bool { return len(all) > 0 && all.match("field", route, dotted(l.key)) }
		q := *original
		q.barrier = barrier && !all.match("order", "", "")
		q.sent = slices.DeleteFunc(slices.Clone(q.sent), ignored)
		for i, l := range q.sent {
			q.sent[i].settings = withoutLines(l.settings, ignored)
		}
		q.answer = slices.DeleteFunc(slices.Clone(q.answer), ignored)
		all.dropValues(route, q.sent)
		all.dropValues(route, q.answer)
		if all.match("response", route, "") {
			q.answer = nil
		}
		kept = append(kept, &q)
		barrier = false
	}
	r.requests = kept
	return &r
}

// ignoredValue stands for the value of a field that only has to be there, in a run and in the file.
const ignoredValue = "(ignored)"

func (all rules) dropValues(route string, fields []line) {
	for i, l := range fields {
		if len(all) > 0 && l.text != varying.Optional && all.match("value", route, dotted(l.key)) {
			fields[i] = line{key: l.key, text: ignoredValue, number: l.number, comments: l.comments, inherited: l.inherited}
		}
	}
}

// withoutLines copies the lines only if it drops any, because they may take hundreds of megabytes.
func withoutLines(lines []line, drop func(line) bool) []line {
	if !slices.ContainsFunc(lines, drop) {
		return slices.Clip(lines)
	}
	return slices.DeleteFunc(slices.Clone(lines), drop)
}
