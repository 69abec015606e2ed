package endstate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/json"

	"kuberow/internal/base/lazyregexp"
)

// fields maps paths, such as spec.ports[http].port, to a string, an int64, a float64, a bool or a symbol.
type fields map[string]any

// A symbol is a value that no string can be mistaken for.
type symbol string

const (
	emptyObject symbol = "{}"
	emptyList   symbol = "[]"
	null        symbol = "null"
	varies      symbol = "<varies>"   // any value
	optional    symbol = "<optional>" // any value, or none
)

// orderField follows the path of a list whose items are identified by name. Its value lists the names.
const orderField = ".<order>"

// ConflictAnnotation is what the conflict fault writes.
const ConflictAnnotation = "kuberow.dev/conflict"

var (
	// bookkeeping fields count or copy writes, so they differ after a harmless retry.
	bookkeeping = lazyregexp.New(
		`^(apiVersion|kind|metadata\.(name|namespace|uid|generation|creationTimestamp))$|` +
			`annotations\[(deployment\.kubernetes\.io/revision(-history)?|deprecated\.daemonset\.template\.generation|` +
			`kubectl\.kubernetes\.io/last-applied-configuration|` + ConflictAnnotation + `)\]$`)

	// These mean the same whether they are empty or missing, and that depends on how a client encodes them.
	sameIfEmpty = lazyregexp.New(`^status$|\.lastProbeTime$|` +
		`(^|\.)metadata\.(annotations|labels|finalizers|ownerReferences|creationTimestamp)$`)

	// When a pod is scheduled, admission copies these from its node.
	topologyLabel = lazyregexp.New(`^metadata\.labels\[topology\.kubernetes\.io/(zone|region)\]$`)

	// Kubernetes gives the order of these lists no meaning.
	unordered = lazyregexp.New(
		`\.(conditions|finalizers|ownerReferences|volumes|volumeMounts|volumeDevices|imagePullSecrets|ports)$`)
)

func isBookkeeping(resource, field string) bool {
	return bookkeeping().MatchString(field) || resource == "controllerrevisions" && field == "revision"
}

func inStatus(field string) bool { return isBelow(field, "status") }

func isBelow(field, parent string) bool {
	return strings.HasPrefix(field, parent+".") || strings.HasPrefix(field, parent+"[")
}

// A flattener turns one version of an object into fields.
type flattener struct {
	*view
	life       *life
	generation any
	fields     fields
	keys       map[string][]string    // of each map and each list of named items, by path
	secrets    map[string]secretValue // by path
}

func (v *view) flatten(l *life, version *Version) *flattener {
	var value map[string]any
	_ = json.Unmarshal(version.Value, &value) // Decode has checked it
	metadata, _ := value["metadata"].(map[string]any)
	f := &flattener{view: v, life: l, generation: metadata["generation"], fields: fields{}, keys: map[string][]string{}}
	f.secrets = map[string]secretValue{}
	f.add("", value)
	return f
}

func (f *flattener) add(at string, value any) {
	if isBookkeeping(f.life.first().resource(), at) {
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
		f.fields[at] = f.scalar(at, v)
	}
}

func (f *flattener) addEmpty(at string, empty symbol) {
	if !sameIfEmpty().MatchString(at) {
		f.fields[at] = empty
	}
}

func (f *flattener) addMap(at string, m map[string]any) {
	if len(m) == 0 {
		f.addEmpty(at, emptyObject)
	}
	keys := slices.Sorted(maps.Keys(m))
	labels := f.labels(at, keys)
	if slices.ContainsFunc(labels, func(label string) bool { return label != unnumbered(label) }) {
		// Keys that share a placeholder are numbered by their values.
		slices.SortStableFunc(keys, func(a, b string) int { return f.compareValues(m[a], m[b]) })
		labels = f.labels(at, keys)
	}
	f.keys[at] = labels
	for i, label := range labels {
		f.add(fieldPath(at, label), m[keys[i]])
	}
}

func (f *flattener) addList(at string, list []any) {
	if len(list) == 0 {
		f.addEmpty(at, emptyList)
		return
	}
	if unordered().MatchString(at) {
		slices.SortStableFunc(list, f.compareValues)
	}
	names := itemNames(list)
	if names == nil {
		for i, item := range list {
			f.add(at+"["+strconv.Itoa(i)+"]", item)
		}
		return
	}
	labels := f.labels(at, names)
	f.keys[at] = labels
	for i, label := range labels {
		f.add(at+"["+label+"]", list[i])
	}
	// In a status, named items are listed as they were observed.
	if len(list) > 1 && !unordered().MatchString(at) && !inStatus(at) {
		f.fields[at+orderField] = strings.Join(labels, ", ")
	}
}

func (f *flattener) compareValues(a, b any) int {
	return cmp.Compare(f.mask(fmt.Sprint(a)), f.mask(fmt.Sprint(b))) // maps print in key order
}

// itemNames returns the name or type of each item, or nil unless that identifies them.
func itemNames(list []any) []string {
	for _, field := range []string{"name", "type"} {
		var names []string
		for _, item := range list {
			m, _ := item.(map[string]any)
			if name, _ := m[field].(string); name != "" && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
		if len(names) == len(list) {
			return names
		}
	}
	return nil
}

// labels returns a distinct path element for each key.
func (f *flattener) labels(at string, keys []string) []string {
	stable, hasRandomKeys := f.random.keys[place{f.names[f.life], at}]
	seen := map[string]int{}
	var labels []string
	for _, key := range keys {
		label := f.mask(key)
		if hasRandomKeys && !stable[label] {
			label = randomKey
		}
		seen[label]++
		labels = append(labels, numbered(label, seen[label]))
	}
	return labels
}

func (f *flattener) scalar(at string, value any) any {
	if strings.HasSuffix(at, ".observedGeneration") {
		return currency(value, f.generation)
	}
	if port, ok := value.(int64); ok && f.generated.nodePorts[port] && strings.HasSuffix(strings.ToLower(at), "port") {
		return assigned
	}
	text, ok := value.(string)
	if !ok {
		return value
	}
	if topologyLabel().MatchString(at) && f.generated.scheduled[f.life.uid()] {
		return assigned
	}
	text = f.mask(text)
	if f.reportsPlacement(at) {
		text = f.nodes.Replace(text)
	}
	if (place{f.life.first().Object, at}).isSecret() {
		return f.secret(at, text)
	}
	if bare := symbol(strings.TrimLeft(text, `\`)); bare == varies || bare == optional {
		return `\` + text // or a golden file would read it as a wildcard
	}
	return text
}

// reportsPlacement tells a node that the scheduler chose from one that a client asks for.
func (f *flattener) reportsPlacement(at string) bool {
	switch f.life.first().resource() {
	case "nodes":
		return false
	case "endpoints", "endpointslices":
		return true
	}
	scheduled := at == "spec.nodeName" && f.generated.scheduled[f.life.uid()]
	return scheduled || inStatus(at) || strings.HasSuffix(at, "/selected-node]")
}
