package manifestgrade

// What a criterion depends on: the steps that it reads, and the objects that it looks for.

import (
	"path"
	"slices"
	"strings"
	"unicode"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/model/imagemodel"
	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/internal/cmdline"
	"kuberow/walkthrough/internal/sqlquery"
)

// markReaders marks the criteria that read any of some steps.
func (r *review) markReaders(reason string, applies func(Result) bool, steps ...int) {
	r.mark(reason, func(result Result) bool {
		return applies(result) && slices.ContainsFunc(steps, func(step int) bool { return r.reads(result, step) })
	})
}

var nameFilter = lazyregexp.New(`\bname (= '[^']*'|in \([^()]*\))`)

// reads reports whether a criterion may read a step. One of lab.yaml reads only its own commands.
// A query may read all steps, unless each use of lab_steps selects by name.
func (r *review) reads(result Result, step int) bool {
	if owner := r.steps[step].criterion; owner != "" || r.lab.criterionOf(result) != nil {
		return owner == result.Criterion
	}
	text := strings.ToLower(strings.Join(r.tokensOf(result), " "))
	uses := strings.Count(text, "lab_steps")
	filters := 0
	for _, filter := range nameFilter().FindAllString(text, -1) {
		isNamed := func(s StepResult) bool { return strings.Contains(filter, "'"+strings.ToLower(s.Name)+"'") }
		if uses > 0 && isNamed(r.steps[step]) {
			return true
		}
		if slices.ContainsFunc(r.steps, isNamed) {
			filters++
		}
	}
	return filters < uses
}

// tokensOf returns a criterion's SELECT, the parts of the query that belong to no criterion, and the common table
// expressions that these use. A SELECT belongs to the criterion whose title is its first column.
func (r *review) tokensOf(result Result) []string {
	titleOf := func(result Result) string {
		start, _, _ := strings.Cut(result.Criterion, "'") // a quote splits a text into two tokens
		return "'" + start + "'"
	}
	parts := map[string][]string{} // by title, by the name of an expression, or by "" for the rest
	var part, previous string
	var depth, partDepth int
	inWith := true
	for _, token := range sqlquery.Tokens(r.lab.Query) {
		word := strings.ToLower(token)
		isTitle := previous == "select" &&
			slices.ContainsFunc(r.results, func(other Result) bool { return titleOf(other) == token })
		depth += map[string]int{"(": 1, ")": -1}[token]
		switch {
		case isTitle:
			part = token
			partDepth = depth
		case depth == 0 && inWith && slices.Contains([]string{"with", "recursive", ","}, previous):
			part = strings.Trim(word, `"`)
		case depth == 0 && word == "select":
			part = ""
			inWith = false
		case depth < partDepth, depth == partDepth && word == "union":
			part = ""
			partDepth = 0
		}
		if !isTitle {
			parts[part] = append(parts[part], token)
		}
		previous = word
	}
	tokens := slices.Concat(parts[titleOf(result)], parts[""])
	delete(parts, "")
	for i := 0; i < len(tokens); i++ {
		name := strings.Trim(strings.ToLower(tokens[i]), `"`)
		tokens = append(tokens, parts[name]...)
		delete(parts, name)
	}
	return tokens
}

// terms are the words with which a query or a step may look for objects.
type terms struct {
	kinds, names []string
	sources      []string    // the kinds whose content a view includes
	hosts        []string    // the Services that a step did not find
	refs         []objectRef // from texts such as 'Deployment shop/web'
}

type objectRef struct{ kind, name string }

// namesOf returns the names that the wanted objects of a kind have for certain.
func (t *terms) namesOf(kind string) (names []string) {
	for _, ref := range t.refs {
		if ref.kind == kind {
			names = append(names, ref.name)
		}
	}
	return names
}

func (t *terms) addKind(word string) {
	// The cluster provides these, whatever the submission has.
	provided := []string{"", "Namespace", "Node", "Event", "Endpoints", "EndpointSlice"}
	if kind := manifests.KindOf(word); !slices.Contains(provided, kind) && !slices.Contains(t.kinds, kind) {
		t.kinds = append(t.kinds, kind)
	}
}

// addSQL takes kinds from views such as owned_pods and from texts such as 'Deployment shop/web' or '$.spec.secret'.
// The plain text 'pods' is more likely a rule of a Role.
func (t *terms) addSQL(tokens []string) {
	for _, token := range tokens {
		text, isText := strings.CutPrefix(token, "'")
		words := manifests.Words(text)
		switch {
		case strings.EqualFold(token, "container_values"):
			t.sources = []string{"ConfigMap", "Secret"}
		case !isText || strings.HasPrefix(text, "$"):
			for _, word := range manifests.Words(strings.ReplaceAll(text, ".", " ")) {
				t.addKind(word)
			}
		case len(strings.Fields(text)) > 2 || len(words) == 0: // a sentence
		case unicode.IsUpper(rune(text[0])) && manifests.KindOf(words[0]) == "": // no object has such a name
		case unicode.IsUpper(rune(text[0])):
			t.addKind(words[0])
			t.names = append(t.names, words[1:]...)
			if len(words) > 1 && !strings.ContainsAny(text, "%*") {
				t.refs = append(t.refs, objectRef{manifests.KindOf(words[0]), words[len(words)-1]})
			}
		case len(words) > 1 && words[0] == "registry":
			t.addKind(words[1])
			t.names = append(t.names, words[2:]...)
		default:
			t.names = append(t.names, words...)
		}
	}
}

func (r *review) termsOf(result Result) (t terms) {
	c := r.lab.criterionOf(result)
	if c == nil {
		t.addSQL(r.tokensOf(result))
		return t
	}
	for _, e := range c.Expect.Expectations() {
		t.kinds = append(t.kinds, e.Kind)
		if name := e.Name(); name != "" {
			t.refs = append(t.refs, objectRef{e.Kind, name})
		}
	}
	return t
}

// termsOfStep reads a step's arguments, the queries of its names, and the hosts that it failed to look up.
func (r *review) termsOfStep(i int) (t terms) {
	for _, g := range r.guesses.during(i) {
		if g.Kind == imagemodel.GuessedUnknownHost {
			t.hosts = append(t.hosts, manifests.Words(strings.Split(g.What, ".")[0])...)
			t.addKind("service")
		}
		if g.Kind == imagemodel.ProxiedError && r.steps[i].criterion != "" { // a step finds an Ingress by a query
			t.addKind("ingress")
		}
	}
	for word, source := range r.lab.Names {
		if strings.Contains(r.steps[i].run, word) {
			t.addSQL(sqlquery.Tokens(source.Query))
		}
	}
	slices.Sort(t.kinds)
	c := r.command(i)
	if users := c.Flags["as"]; users != nil { // its arguments are what the user may do, not objects
		t.kinds = append(t.kinds, "RoleBinding", "ClusterRoleBinding", "ServiceAccount")
		t.names = append(t.names, users[0][strings.LastIndex(users[0], ":")+1:])
		return t
	}
	for _, word := range manifests.Words(strings.Join(c.Args, " ")) {
		t.addKind(word)
		if manifests.KindOf(word) == "" {
			t.names = append(t.names, word)
		}
	}
	return t
}

// command returns the zero value for a step that is not a command of kubectl or kuberow.
func (r *review) command(step int) cmdline.Command {
	words, _ := play.Words(r.steps[step].run) // it has run
	c, _ := cmdline.Parse(words)
	return c
}

func (r *review) verb(step int) string { return r.command(step).Verb }

// entersPod reports whether a step's result can depend on the programs and files in pods.
func (r *review) entersPod(step int) bool {
	c := r.command(step)
	return slices.Contains([]string{"exec", "logs", "run", "debug", "cp", "ssh"}, c.Verb) || c.Flags["raw"] != nil
}

// reachesNoPod reports whether a step enters a pod that does not exist, or names one of some Services inside it.
func (r *review) reachesNoPod(step int, services []string) bool {
	line, inPod, _ := strings.Cut(r.steps[step].Command, " -- ")
	words, _ := play.Words(line)
	c, _ := cmdline.Parse(words)
	if c.Verb == "exec" && len(c.Args) > 0 && !r.exists("", path.Base(c.Args[0])) {
		return true
	}
	isService := func(host string) bool { return slices.Contains(services, strings.Split(host, ".")[0]) }
	return slices.ContainsFunc(manifests.Words(inPod), isService)
}

// words returns those of the criteria, the query and the steps.
func (l *Lab) words() (words []string) {
	text := l.Query
	for _, s := range l.Steps {
		text += " " + s.Run
	}
	for _, c := range l.Criteria {
		text += " " + strings.Join(c.Run, " ")
		for _, e := range c.Expect.Expectations() {
			text += " " + e.Namespace()
		}
	}
	for _, source := range l.Names {
		text += " " + source.Query
	}
	return manifests.Words(strings.ReplaceAll(text, ".", " "))
}
