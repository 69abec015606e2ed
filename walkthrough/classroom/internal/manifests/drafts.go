package manifests

import (
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"

	"kuberow/internal/base/lazyregexp"
)

// A draft is the definition of an object that the cluster did not get.
type draft struct {
	file, kind string
	name       string // empty if a variable sets it
	chart      string // the folder of its Helm chart, if any
	invalid    bool   // by the student's mistake; otherwise it is a template, or for an older cluster
	removal    string // of its API version, if any
	variables  []string
}

var (
	kindLine = lazyregexp.New(`(?m)^\W?kind["']?\s*:\s*["']?(\w+)`)
	nameLine = lazyregexp.New(`(?s)metadata["']?\s*:.*?\bname["']?\s*:[ \t"']*([^\r\n"',}#]*\}*)`)
)

// addDraft reads what it can of a document that is not valid YAML.
func (s *Set) addDraft(d draft, document []byte) {
	kind := kindLine().FindSubmatch(document)
	if kind == nil {
		return
	}
	d.kind = string(kind[1])
	if name := nameLine().FindSubmatch(document); name != nil && !variable().Match(name[1]) {
		d.name = strings.TrimSpace(string(name[1]))
	}
	d.variables = variable().FindAllString(string(document), -1)
	s.drafts = append(s.drafts, d)
}

// brokenByVariables reports whether a document would be valid YAML if its variables were filled in.
func brokenByVariables(document []byte) bool {
	return yamlDocument(variable().ReplaceAll(document, []byte("x")), 0).err == nil
}

// Reject takes a definition that the API server has rejected out of the choices of [Set.Plans].
func (s *Set) Reject(r Rejection) {
	d := draft{file: r.Object.File, kind: r.Object.GetKind(), variables: r.Object.variablesBehind(r.Err)}
	d.removal = r.Object.removal()
	d.invalid = d.variables == nil && d.removal == ""
	if name := r.Object.GetName(); !variable().MatchString(name) {
		d.name = name
	}
	s.drafts = append(s.drafts, d)
	s.rejected[r.Object.canonical()] = true
}

// variablesBehind returns the unfilled variables that caused an error. Scripts and configuration files in an object
// have variables of their own, so one counts only if the error quotes its value, or its field cannot hold a string.
func (o Object) variablesBehind(err error) (variables []string) {
	pruned := o.DeepCopy()
	values := pruneVariables(pruned.Object)
	wrongType := !o.fitsType() && Object{Unstructured: pruned}.fitsType()
	for _, value := range values {
		if wrongType || strings.Contains(err.Error(), `"`+value+`"`) {
			variables = append(variables, variable().FindAllString(value, -1)...)
		}
	}
	slices.Sort(variables)
	return variables
}

func (o Object) fitsType() bool {
	typed, err := scheme.Scheme.New(o.GroupVersionKind())
	return err == nil && runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, typed) == nil
}

// pruneVariables deletes the fields that have a variable, and returns their values.
func pruneVariables(value any) (values []string) {
	list, _ := value.([]any)
	for i, item := range list {
		if text, _ := item.(string); variable().MatchString(text) {
			values = append(values, text)
			list[i] = nil
		}
		values = append(values, pruneVariables(item)...)
	}
	fields, _ := value.(map[string]any)
	for key, item := range fields {
		if text, _ := item.(string); variable().MatchString(text) {
			values = append(values, text)
			delete(fields, key)
		}
		values = append(values, pruneVariables(item)...)
	}
	return values
}

// isUsed reports whether a template is part of the answer, unlike a starter file or an abandoned chart. Another file
// sets such a template's variables or installs such a chart, or else no manifest has any of the chart's kinds.
func (s *Set) isUsed(d draft) bool {
	if d.chart != "" {
		installs := func(t text) bool { return installsChart(t.content, "helm-"+path.Base(d.chart)) }
		return slices.ContainsFunc(s.texts, installs) || !slices.ContainsFunc(s.drafts, func(other draft) bool {
			return other.chart == d.chart && !isSetting(other.kind) && len(s.defined(other.kind)) > 0
		})
	}
	return slices.ContainsFunc(d.variables, func(v string) bool {
		name := strings.Trim(v, "${}()<>. ")
		return len(name) > 0 && (s.mentionOf(name+"=", d.file) != "" || s.mentionOf(v, d.file) != "")
	})
}

// isSetting reports whether objects of a kind are often kept next to a chart that has others of the kind.
func isSetting(kind string) bool {
	return kind == "Namespace" || kind == "Secret" || kind == "ConfigMap"
}

// mayDefine reports whether a template may be the source of what the cluster lacks.
func (s *Set) mayDefine(d draft, l Lack) bool {
	switch {
	case d.invalid || !satisfies(d.kind, l.Kind) || s.isStarter(d.file):
		return false
	case d.name != "" && slices.Contains(s.defined(d.kind), d.name):
		return false
	case slices.Contains(l.Names, d.name):
		return true
	case l.Referenced && d.name != "":
		return false
	case d.removal != "" || s.isUsed(d):
		return true
	case d.chart != "":
		hasChartName := func(name string) bool { return strings.Contains("-"+name+"-", "-"+path.Base(d.chart)+"-") }
		return slices.ContainsFunc(l.Names, hasChartName)
	}
	return l.Referenced || l.anyName
}
