package manifests

import (
	"path"
	"slices"
	"strings"
	"sync"

	"kuberow/api/kinds/builtin"
	"kuberow/internal/base/lazyregexp"
)

var word = lazyregexp.New(`[a-z0-9]+(?:[-.][a-z0-9]+)*`)

// Words splits a text in any syntax into what could be the names of objects and kinds, in lower case.
func Words(text string) []string {
	return word().FindAllString(strings.ReplaceAll(strings.ToLower(text), "config_map", "configmap"), -1)
}

// parts splits a name at its hyphens and dots.
func parts(name string) []string {
	return strings.FieldsFunc(name, func(r rune) bool { return r == '-' || r == '.' })
}

// kindsByWord has kubectl's words for each kind, including the commands that create one without naming it.
var kindsByWord = sync.OnceValue(func() map[string]string {
	kinds := map[string]string{"expose": "Service", "autoscale": "HorizontalPodAutoscaler"}
	for _, r := range builtin.Resources() {
		for _, name := range append([]string{r.Name, strings.ToLower(r.Kind)}, r.ShortNames...) {
			kinds[name] = r.Kind
		}
	}
	return kinds
})

// KindOf returns the built-in kind for a word such as svc or services, or "".
func KindOf(word string) string { return kindsByWord()[word] }

// A text is a file that was not applied, such as a script, a README or an example.
type text struct {
	file    string
	content string // of a document, only its code

	// Each is computed at most once, because a repository can have many megabytes of source code.
	words     func() []string // of what may create objects
	ofCluster func() bool     // it is part of this assignment, and works with a cluster
}

var (
	// kubernetesWord tells a cluster's files from an application's own, which has services and roles too.
	kubernetesWord = lazyregexp.New(`kubectl|kubernetes|k8s|apiversion|helm`)
	command        = lazyregexp.New("(kubectl|helm) [^`\n]*")
	// creation leaves out kubectl apply, whose files speak for themselves.
	creation = lazyregexp.New(`kubectl (.* )?(create|expose|autoscale) `)
)

func isDocument(file string) bool {
	return hasExtension(file, []string{".md", ".markdown", ".txt", ".rst", ".adoc"}) ||
		strings.EqualFold(path.Base(file), "readme")
}

// codeOf returns a document's commands, fenced manifests and other fenced lines. Its prose only describes objects.
func codeOf(document string) (code []string) {
	document = strings.NewReplacer("\\\r\n", " ", "\\\n", " ", "\r", "", "~~~", "```").Replace(document)
	for i, part := range strings.Split(document, "```") {
		switch {
		case i%2 == 0:
			code = append(code, command().FindAllString(part, -1)...)
		case resemblesManifest([]byte(part)):
			code = append(code, part)
		default:
			code = append(code, strings.Split(part, "\n")...)
		}
	}
	return code
}

// mayCreate reports whether a piece of code may create an object. In a document, other code is mostly output.
func mayCreate(code string, inDocument bool) bool {
	if strings.HasPrefix(strings.TrimSpace(code), "#") {
		return false
	}
	isOtherSyntax := !inDocument && !strings.Contains(code, "kubectl ")
	return isOtherSyntax || creation().MatchString(code) || resemblesManifest([]byte(code))
}

// near reports whether a word for the kind has one of the names within some words before or after it.
func near(words []string, kind string, names []string, before, after int) bool {
	isName := func(word string) bool { return slices.Contains(names, word) }
	for i, word := range words {
		around := words[max(0, i-before):min(len(words), i+after+1)]
		if satisfies(KindOf(word), kind) && slices.ContainsFunc(around, isName) {
			return true
		}
	}
	return false
}

// installsChart reports whether a line names Helm and each part of a name, which charts build as RELEASE-CHART.
func installsChart(content, name string) bool {
	for line := range strings.Lines(content) {
		if !strings.Contains(line, "helm ") {
			continue
		}
		mentioned := parts(strings.Join(Words(line), "-"))
		isMissing := func(part string) bool { return !slices.Contains(mentioned, part) }
		if len(parts(name)) > 1 && !slices.ContainsFunc(parts(name), isMissing) {
			return true
		}
	}
	return false
}

// addText keeps a file as evidence, without what a document copies from the lab's task. A file outside
// the lab's folder can only explain what another object needs.
func (s *Set) addText(name string, content []byte, outside bool) {
	if len(content) == 0 || s.isStarter(name) {
		return
	}
	t := text{file: name, content: string(content)}
	pieces := strings.Lines(t.content)
	inDocument := isDocument(name)
	if inDocument {
		own := slices.DeleteFunc(codeOf(t.content), func(code string) bool { return slices.Contains(s.taskCode, code) })
		t.content = strings.Join(own, "\n")
		pieces = slices.Values(own)
	}
	t.words = sync.OnceValue(func() (words []string) {
		for code := range pieces {
			if mayCreate(code, inDocument) {
				words = append(words, Words(code)...)
			}
		}
		return words
	})
	t.ofCluster = sync.OnceValue(func() bool {
		return !outside && kubernetesWord().MatchString(strings.ToLower(t.content))
	})
	s.texts = append(s.texts, t)
}

// mentionOf returns a file other than the given one that was not applied and contains a string, or "".
func (s *Set) mentionOf(what, except string) string {
	for _, t := range s.texts {
		if t.file != except && strings.Contains(t.content, what) {
			return t.file
		}
	}
	return ""
}
