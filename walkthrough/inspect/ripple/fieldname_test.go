package ripple

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
)

// edit is two versions of a value that differ only at a path.
type edit struct {
	path     string
	was, now any
}

// editsOf changes and adds every field of an API type. All fields get the same values, so only names tell them apart.
func editsOf(t reflect.Type) (all []edit) {
	member := func(name string, t reflect.Type) {
		for _, e := range editsOf(t) {
			was := map[string]any{"other": 1, name: e.was}
			all = append(all, edit{"." + name + e.path, was, map[string]any{"other": 1, name: e.now}})
			if e.path == "" {
				all = append(all, edit{"." + name, map[string]any{"other": 1}, was})
			}
		}
	}
	switch kind := t.Kind(); {
	case kind == reflect.Pointer:
		return editsOf(t.Elem())
	case kind == reflect.Map:
		member("cpu", t.Elem())
		member("example.com/cpu", t.Elem())
	case kind == reflect.Slice:
		for _, e := range editsOf(t.Elem()) {
			all = append(all, edit{"[0]" + e.path, []any{e.was}, []any{e.now}})
			if !strings.Contains(e.path, "[1]") { // each nested list would double the count
				all = append(all, edit{"[1]" + e.path, []any{"first", e.was}, []any{"first", e.now}})
			}
		}
	case kind == reflect.Struct && !t.Implements(reflect.TypeFor[json.Marshaler]()):
		for f := range t.Fields() {
			if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
				member(name, f.Type)
			} else {
				all = append(all, editsOf(f.Type)...)
			}
		}
	default:
		return []edit{{"", 1, 2}}
	}
	return all
}

func TestDifferentFieldsHaveDifferentSummaries(t *testing.T) {
	for _, object := range []any{appsv1.Deployment{}, corev1.Service{}, networkingv1.NetworkPolicy{}} {
		paths := map[string]string{}
		for _, e := range editsOf(reflect.TypeOf(object)) {
			was, _ := json.Marshal(e.was)
			now, _ := json.Marshal(e.now)
			for _, fields := range [][]Field{Compare(was, now), Compare(now, was)} {
				summary := gistOf(fields).long(mostWords)
				if other, taken := paths[summary]; taken && other != e.path && summary != "" {
					t.Errorf("%T: %s and %s both read %q", object, other, e.path, summary)
				}
				paths[summary] = e.path
			}
		}
		t.Logf("%T: %d summaries", object, len(paths))
	}
}

func TestSummaryKeepsWhatIdentifiesAField(t *testing.T) {
	const pod = `{"spec":{"template":{"spec":{"containers":[%s]}}}}`
	for want, object := range map[string]string{
		"labels.app":          `{"metadata":{"labels":{"app":"VALUE"}}}`,
		"selector.app":        `{"spec":{"selector":{"matchLabels":{"app":"VALUE"}}}}`,
		"template.labels.app": `{"spec":{"template":{"metadata":{"labels":{"app":"VALUE"}}}}}`,
		"ports.targetPort":    `{"spec":{"ports":[{"targetPort":"VALUE"}]}}`,
		"app.conf":            `{"data":{"app.conf":"VALUE"}}`,
		"limits.cpu":          fmt.Sprintf(pod, `{"name":"a","resources":{"limits":{"cpu":"VALUE"}}}`),
		"containers[b].image": fmt.Sprintf(pod, `{"name":"a"},{"name":"b","image":"VALUE"}`),
		"env[image].value":    fmt.Sprintf(pod, `{"name":"a","env":[{"name":"image","value":"VALUE"}]}`),
	} {
		fields := Compare([]byte(object), []byte(strings.Replace(object, "VALUE", "new", 1)))
		if got := gistOf(fields).long(mostWords); got != want+" VALUE → new" {
			t.Errorf("got %q, want the name %s", got, want)
		}
	}
}
