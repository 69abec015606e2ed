package manifests

// The API server's errors know nothing of files. These functions find the fields that an error is about.

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/api/kinds/builtin"
	"kuberow/internal/base/fielddiff"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/textfile"
	"kuberow/walkthrough/classroom/internal/typo"
)

// maxMistakes is the most that one definition gets listed.
const maxMistakes = 8

// A mistake is one reason why a definition is invalid.
type mistake struct {
	at    fielddiff.Path
	value any // of that field, if it is set
	text  string
}

func (m *mistake) Error() string { return m.text }

// explain returns a finding for each mistake behind the rejection of a definition.
func (o Object) explain(err error) []Finding {
	findings := o.document.oddSpace(o.File)
	mistakes := o.mistakes(err)
	hasOddSpace := func(m *mistake) bool { return string(textfile.PlainSpaces([]byte(m.at.String()))) != m.at.String() }
	if findings != nil && slices.ContainsFunc(mistakes, hasOddSpace) { // the others follow from the lost indentation
		return findings
	}
	for _, m := range mistakes[:min(len(mistakes), maxMistakes)] {
		findings = append(findings, NewFinding(Rejected, o.Locate(m.at, m.value).Place, o.Ref()+": "+m.text))
	}
	return findings
}

var (
	unknownField = lazyregexp.New(`unknown field "([^"]+)"`)
	quotedText   = lazyregexp.New(`"([^"]*)"`)
)

// mistakes prefers its own comparison with the kind's Go type, because a decoder stops at the first value of a wrong
// type, and names a Go field.
func (o Object) mistakes(err error) (all []*mistake) {
	if own, isOwn := errors.AsType[*mistake](err); isOwn {
		all = append(all, own)
	}
	if all = append(all, o.misfits()...); all != nil {
		return all
	}
	for _, match := range unknownField().FindAllStringSubmatch(err.Error(), -1) { // of a custom resource
		all = append(all, o.mistakeAt(match[1], match[0]+o.suggestCustomField(match[1])))
	}
	if status, isStatus := errors.AsType[*apierrors.StatusError](err); all == nil && isStatus {
		all = o.invalidFields(status)
	}
	if all == nil {
		return []*mistake{{text: err.Error()}}
	}
	return all
}

func (o Object) invalidFields(err *apierrors.StatusError) (all []*mistake) {
	if !apierrors.IsInvalid(err) || err.ErrStatus.Details == nil {
		return nil
	}
	for _, cause := range err.ErrStatus.Details.Causes {
		m := o.mistakeAt(cause.Field, strings.TrimPrefix(cause.Field+": "+cause.Message, ": "))
		if value, isText := m.value.(string); isText && cause.Type == metav1.CauseTypeFieldValueNotSupported {
			_, list, _ := strings.Cut(cause.Message, "supported values: ")
			var supported []string
			for _, match := range quotedText().FindAllStringSubmatch(list, -1) {
				supported = append(supported, match[1])
			}
			m.text += typo.Suggest(value, supported)
		}
		all = append(all, m)
	}
	return all
}

var pathStep = lazyregexp.New(`\[([^\]]*)\]|[^.\[]+`)

// mistakeAt takes a path as the API writes it, such as spec.ports[0].name or data[index.html].
func (o Object) mistakeAt(path, text string) *mistake {
	m := &mistake{value: o.Object, text: text}
	for _, step := range pathStep().FindAllString(path, -1) {
		name := strings.Trim(step, "[]")
		list, _ := m.value.([]any)
		fields, _ := m.value.(map[string]any)
		if i, err := strconv.Atoi(name); err == nil && i >= 0 && i < len(list) {
			m.at = withItem(m.at, i)
			m.value = list[i]
		} else {
			m.at = withField(m.at, name)
			m.value = fields[name]
		}
	}
	return m
}

func withField(at fielddiff.Path, name string) fielddiff.Path {
	return append(slices.Clip(at), fielddiff.Step{Name: name})
}

func withItem(at fielddiff.Path, i int) fielddiff.Path {
	return append(slices.Clip(at), fielddiff.Step{Item: &fielddiff.Pair{Now: i}})
}

// unknownKind blames the API version if a built-in kind has the name, and otherwise the kind.
func (o Object) unknownKind() *mistake {
	text := fmt.Sprintf("no matches for kind %q in version %q", o.GetKind(), o.GetAPIVersion())
	var kinds, versions []string
	for _, r := range builtin.Resources() {
		kinds = append(kinds, r.Kind)
		if r.Kind == o.GetKind() {
			versions = append(versions, r.Versions[0].GVK.GroupVersion().String())
		}
	}
	if versions != nil {
		return o.mistakeAt("apiVersion", text+"; did you mean apiVersion: "+strings.Join(versions, " or ")+"?")
	}
	return o.mistakeAt("kind", text+typo.Suggest(o.GetKind(), kinds))
}

// suggestCustomField looks for a similar field in the submission's own CRD.
func (o Object) suggestCustomField(path string) string {
	steps := pathStep().FindAllString(path, -1)
	for _, crd := range o.set.objects {
		if field[string](crd.Object, "spec.names.kind") != o.GetKind() || steps == nil {
			continue
		}
		for _, version := range items(crd.Object, "spec.versions") {
			if version["name"] == o.GroupVersionKind().Version {
				return typo.Suggest(steps[len(steps)-1], propertiesAt(version, steps[:len(steps)-1]))
			}
		}
	}
	return ""
}

func propertiesAt(version map[string]any, steps []string) []string {
	schema := field[map[string]any](version, "schema.openAPIV3Schema")
	for _, step := range steps {
		if strings.HasPrefix(step, "[") {
			schema = field[map[string]any](schema, "items")
		} else {
			schema = field[map[string]any](schema, "properties."+step)
		}
	}
	return slices.Sorted(maps.Keys(field[map[string]any](schema, "properties")))
}
