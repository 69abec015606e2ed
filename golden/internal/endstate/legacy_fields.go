package endstate

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/util/json"

	"kuberow/internal/base/textmask"
)

// A legacyView names objects and fields as the first format of golden files does. Existing files depend on every
// detail, so it must not follow changes to view.go and fields.go.
type legacyView struct {
	current   *view
	existing  []*life
	known     *strings.Replacer // of their generated names and UIDs
	generated *textmask.Matcher // of the server's other values, which the format records as they are
	sortLists bool              // those whose order has no meaning
}

func newLegacyView(s *Snapshot, sortLists bool) *legacyView {
	v := &legacyView{current: s.view(&randomness{}), generated: newReplacer(s.generated.words), sortLists: sortLists}
	var pairs []string
	for _, l := range s.lives {
		if l.removed || l.isClusterDefault() {
			continue
		}
		v.existing = append(v.existing, l)
		m := l.last().metadata
		if m.GenerateName != "" && len(m.Name) == min(len(m.GenerateName), 58)+5 {
			pairs = append(pairs, m.Name, m.GenerateName+"*")
		}
	}
	names := strings.NewReplacer(pairs...)
	for _, l := range v.existing {
		if l.uid() != "" {
			pairs = append(pairs, l.uid(), "<uid of "+names.Replace(l.last().metadata.Name)+">")
		}
	}
	v.known = strings.NewReplacer(pairs...)
	return v
}

// isClusterDefault is true for objects such as the built-in ClusterRoles, whose UIDs the format does not name.
func (l *life) isClusterDefault() bool {
	resource := l.first().resource()
	clusterScoped := path.Dir(l.first().Object) == resource
	return clusterScoped && !l.own && l.last().Setup && resource != "nodes" && resource != "namespaces"
}

func (v *legacyView) mask(text string) string { return blur(v.known.Replace(text)) }

// describe marks the objects that a file must have as own.
func (v *legacyView) describe(ignored func(string) bool) objects {
	all := objects{}
	counts := map[string]int{}
	for _, l := range v.existing {
		collection, name := path.Split(l.first().Object)
		name = collection + v.mask(name)
		if ignored(name) {
			continue
		}
		flat := sync.OnceValue(func() fields {
			kept := v.flatten(l)
			maps.DeleteFunc(kept, func(field string, _ any) bool { return ignored(name + " " + field) })
			return kept
		})
		counts[name]++
		all[numbered(name, counts[name])] = object{life: l, own: l.own && !l.last().Setup, fields: flat}
	}
	return all
}

type legacyFlattener struct {
	*legacyView
	exact  *flattener // of the current format, which knows where a value came from
	fields fields
}

func (v *legacyView) flatten(l *life) fields {
	var value map[string]any
	_ = json.Unmarshal(l.last().Value, &value) // Decode has checked it
	f := &legacyFlattener{legacyView: v, exact: v.current.flatten(l, l.last()), fields: fields{}}
	f.add("", value)
	return f.fields
}

// isStructure is true for empty values and orders. The format has neither, but they are needed to say what it lacks.
func isStructure(field string, value any) bool {
	return value == emptyObject || value == emptyList || value == null || strings.HasSuffix(field, orderField)
}

func (f *legacyFlattener) add(at string, value any) {
	if isBookkeeping(f.exact.life.first().resource(), at) {
		return
	}
	switch v := value.(type) {
	case map[string]any:
		f.addMap(at, v)
	case []any:
		f.addList(at, v)
	case nil:
		f.addEmpty(at, null)
	default:
		recorded := f.scalar(at, v)
		if other := f.fields[at]; other != nil && !isStructure(at, other) {
			recorded = either(other, recorded)
		}
		f.fields[at] = recorded
	}
}

func (f *legacyFlattener) addEmpty(at string, empty symbol) {
	if f.fields[at] == nil && !sameIfEmpty().MatchString(at) {
		f.fields[at] = empty
	}
}

func (f *legacyFlattener) addMap(at string, m map[string]any) {
	if len(m) == 0 {
		f.addEmpty(at, emptyObject)
	}
	for _, key := range slices.Sorted(maps.Keys(m)) {
		if label := f.mask(key); strings.ContainsAny(label, "./ ") {
			f.add(at+"["+label+"]", m[key])
		} else {
			f.add(strings.TrimPrefix(at+"."+label, "."), m[key])
		}
	}
}

func (f *legacyFlattener) addList(at string, list []any) {
	if len(list) == 0 {
		f.addEmpty(at, emptyList)
	}
	if at == "metadata.finalizers" {
		slices.SortFunc(list, func(a, b any) int { return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	} else if f.sortLists && unordered().MatchString(at) {
		slices.SortStableFunc(list, f.exact.compareValues)
	}
	names := f.itemNames(list)
	for i, item := range list {
		label := strconv.Itoa(i)
		if names != nil {
			label = names[i]
		}
		f.add(at+"["+label+"]", item)
	}
	if order := f.exact.fields[at+orderField]; order != nil && names != nil {
		f.fields[at+orderField] = order
	}
}

// itemNames returns nil unless the names or types still identify the items after masking.
func (f *legacyFlattener) itemNames(list []any) []string {
	var masked []any
	for _, item := range list {
		m, _ := item.(map[string]any)
		name, _ := m["name"].(string)
		kind, _ := m["type"].(string)
		masked = append(masked, map[string]any{"name": f.mask(name), "type": f.mask(kind)})
	}
	return itemNames(masked)
}
