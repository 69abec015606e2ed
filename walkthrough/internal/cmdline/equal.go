package cmdline

import (
	"encoding/json"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"kuberow/internal/base/sqltoken"
)

// Satisfies reports whether running c does what want does. It may print more.
// The function resource maps every name of a resource, such as po, to one name, and other words to themselves.
func (c Command) Satisfies(want Command, resource func(string) string) bool {
	got := c.normalFlags()
	wanted := want.normalFlags()
	for _, display := range []string{"output", "show-labels", "v", "stdin", "tty", "timeout", "overwrite"} {
		if wanted[display] == nil {
			delete(got, display)
		}
	}
	return c.Program == want.Program && c.Verb == want.Verb && maps.EqualFunc(got, wanted, slices.Equal) &&
		slices.Equal(c.normalArgs(resource), want.normalArgs(resource)) &&
		slices.Equal(strings.Fields(strings.Join(c.Inner, " ")), strings.Fields(strings.Join(want.Inner, " ")))
}

func (c Command) normalFlags() map[string][]string {
	flags := map[string][]string{}
	for name, values := range c.Flags {
		for _, value := range values {
			if name != "namespace" || value != "default" {
				flags[name] = append(flags[name], normalValues(name, value)...)
			}
		}
		slices.Sort(flags[name])
	}
	return flags
}

func normalValues(flag, value string) []string {
	switch flag {
	case "filename", "kustomize", "kubeconfig", "data-dir":
		return []string{cleanPath(value)}
	case "selector", "labels", "verb", "resource", "requests", "limits":
		return strings.Split(value, ",")
	}
	var object any
	if json.Unmarshal([]byte(value), &object) == nil {
		if sorted, err := json.Marshal(object); err == nil {
			value = string(sorted)
		}
	}
	return []string{value}
}

func cleanPath(path string) string { return filepath.ToSlash(filepath.Clean(path)) }

var componentAffix = regexp.MustCompile(`^(kube|default)-|-controller$`)

func (c Command) normalArgs(resource func(string) string) (args []string) {
	for i, arg := range c.Args {
		kind, name, qualified := strings.Cut(arg, "/")
		switch {
		case c.Verb == "sql":
			args = append(args, sqlTokens(arg)...)
		case c.Verb == "controllers":
			args = append(args, componentAffix.ReplaceAllString(arg, ""))
		case c.Verb == "kustomize":
			args = append(args, cleanPath(arg))
		case c.Verb == "run" || strings.HasPrefix(c.Verb, "create "): // the argument is a name
			args = append(args, arg)
		case qualified:
			args = append(args, resource(kind), name)
		case i == 0 && (c.Verb == "exec" || c.Verb == "logs"):
			args = append(args, resource("pod"), arg)
		case i == 0 || c.Verb == "auth can-i":
			for kind := range strings.SplitSeq(arg, ",") {
				args = append(args, resource(kind))
			}
		default:
			args = append(args, arg)
		}
	}
	return args
}

// sqlTokens ignores spacing, comments, semicolons, and case outside of strings.
func sqlTokens(query string) []string {
	tokens := slices.DeleteFunc(sqltoken.List(query), func(token string) bool { return token == ";" })
	for i, token := range tokens {
		if token[0] != '\'' {
			tokens[i] = strings.ToLower(token)
		}
	}
	return tokens
}
