package wire

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// An ignoreRule is a line of a recording that excludes something from the comparison:
//
//	ignore request METHOD PATH            matching requests, whether they are sent or not
//	ignore response METHOD PATH           the bodies of their responses
//	ignore field FIELD [in METHOD PATH]   a field and its children, in requests and responses
//	ignore output [LINE]                  matching output lines, or all output
//	ignore order                          the order of requests
//
// In each pattern * matches any text. A comment may follow after " # ".
type ignoreRule struct {
	line    string // as written
	kind    string
	request *regexp.Regexp // matches "METHOD PATH"; nil for any request
	subject *regexp.Regexp // matches a field or an output line; nil for any
}

type ignoreRules []ignoreRule

var requestPattern = lazyregexp.New(`^(GET|HEAD|OPTIONS|POST|PUT|PATCH|DELETE|\*) [/*][^ ?]*$`)

func parseIgnore(line string) (rule ignoreRule, err error) {
	text, _, _ := strings.Cut(line, " # ")
	kind, args, _ := strings.Cut(strings.TrimPrefix(squeeze(text), "ignore "), " ")
	rule = ignoreRule{line: line, kind: kind}
	field, request, scoped := strings.Cut(args, " in ")
	switch {
	case kind == "request" || kind == "response":
		rule.request, err = compileRequest(args)
	case kind == "field" && field != "" && !strings.Contains(field, " "):
		rule.subject, err = compileGlob(canonical(field), `(\..*)?`)
		if err == nil && scoped {
			rule.request, err = compileRequest(request)
		}
	case kind == "output" && args != "":
		rule.subject, err = compileGlob(args, "")
	case kind == "output" || kind == "order" && args == "":
	default:
		err = errors.New(`expected "request METHOD PATH", "response METHOD PATH", "field FIELD [in METHOD PATH]", ` +
			`"output [LINE]" or "order" after "ignore"`)
	}
	return rule, err
}

func compileRequest(pattern string) (*regexp.Regexp, error) {
	if !requestPattern().MatchString(pattern) {
		return nil, fmt.Errorf(`expected a method and a path without a query, such as "POST */events", got %q`, pattern)
	}
	return compileGlob(pattern, "")
}

// generalize masks text and drops the numbers of its placeholders, which differ between a file and a run.
// It is applied to both patterns and subjects, so a rule can be copied from a recording or from the screen.
func generalize(text string) string { return name().ReplaceAllString(new(Names).Replace(text), "<$1>") }

func compileGlob(glob, suffix string) (*regexp.Regexp, error) {
	quoted := regexp.QuoteMeta(generalize(glob))
	return regexp.Compile("^" + strings.ReplaceAll(quoted, `\*`, ".*") + suffix + "$")
}

func (rules ignoreRules) match(kind, request, subject string) bool {
	matches := func(pattern *regexp.Regexp, text string) bool {
		return pattern == nil || pattern.MatchString(generalize(text))
	}
	return slices.ContainsFunc(rules, func(r ignoreRule) bool {
		return r.kind == kind && matches(r.request, request) && matches(r.subject, subject)
	})
}

func (rules ignoreRules) request(s *spoken) bool  { return rules.match("request", s.about(), "") }
func (rules ignoreRules) response(s *spoken) bool { return rules.match("response", s.about(), "") }
func (rules ignoreRules) output(line string) bool { return rules.match("output", "", squeeze(line)) }
func (rules ignoreRules) order() bool             { return rules.match("order", "", "") }

// field reports whether a key of s.fields is ignored. The HTTP status is always compared.
func (rules ignoreRules) field(s *spoken, key string) bool {
	if len(rules) == 0 || key == statusKey {
		return false
	}
	return !inRequest(key) && rules.response(s) || rules.match("field", s.about(), strings.TrimPrefix(key, answers))
}

// ignore adds a rule. Its position is its scope, so a position that could mean either of two commands is an error.
func (p *parser) ignore(line string) error {
	rule, err := parseIgnore(line)
	switch {
	case err != nil:
		return err
	case p.step == nil:
		p.file.ignore = append(p.file.ignore, rule)
		p.prose = append(p.prose, line)
	case p.step.Until || len(p.step.Recordings) > 0 || len(p.prose) > 0:
		return errors.New(`put "ignore" directly below a "$" command, or above the first command for the whole file`)
	default:
		p.step.ignore = append(p.step.ignore, rule)
	}
	return nil
}
