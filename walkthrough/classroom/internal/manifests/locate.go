package manifests

import (
	"fmt"
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"

	"kuberow/api/wire"
	"kuberow/internal/base/fielddiff"
)

// A place is as much of a field's path as one document has.
type place struct {
	file  string
	line  int
	depth int
	value *yamlv3.Node // nil if the document lacks the field
}

// A Location is where a field is written, or else where what would contain it is.
type Location struct {
	Place   string // such as web.yaml:6
	Omitted bool   // the manifest certainly does not set the field
}

// Locate finds a field of the object in its files. stored is the value that the cluster has, or nil.
func (o Object) Locate(field fielddiff.Path, stored any) Location {
	if o.chart != "" { // the lines of the output are not those of the template
		return Location{Place: o.File}
	}
	var places []place
	inputs := o.set.inputs[o.File]
	for _, file := range append([]string{o.File}, inputs...) {
		for _, root := range o.definitionsIn(file) {
			places = append(places, follow(file, root, field))
			if o.GetKind() == "Secret" && len(field) > 0 && field[0].Name == "data" {
				plain := append(fielddiff.Path{{Name: "stringData"}}, field[1:]...)
				places = append(places, follow(file, root, plain))
			}
		}
	}
	if places == nil { // as for a generated ConfigMap
		return Location{Place: o.File}
	}
	hasStored := func(p place) bool { return p.value != nil && p.value.Value == fmt.Sprint(stored) }
	best := slices.MaxFunc(places, func(a, b place) int { return a.depth - b.depth })
	if i := slices.IndexFunc(places, hasStored); i >= 0 { // of a base and its patches, this one counts
		best = places[i]
	} else if inputs != nil && isOverridden(best, stored) {
		return Location{Place: o.File}
	}
	return Location{fmt.Sprintf("%s:%d", best.file, best.line), best.value == nil && inputs == nil}
}

// definitionsIn returns the documents and items of a file that define or patch the object.
func (o Object) definitionsIn(file string) []*yamlv3.Node {
	isKustomized := o.document == nil
	isOther := func(root *yamlv3.Node) bool { return !o.isWrittenIn(root, isKustomized) }
	if isKustomized {
		return slices.DeleteFunc(yamlObjects(decodeText(o.set.files.Content[file])), isOther)
	}
	roots := o.document.nodes()
	if len(roots) > 1 {
		return slices.DeleteFunc(roots, isOther)
	}
	return roots // even if its name is missing or invalid
}

// isOverridden reports whether a kustomization has replaced a scalar. The server only rewrites quantities.
func isOverridden(p place, stored any) bool {
	if p.value == nil || p.value.Kind != yamlv3.ScalarNode {
		return false
	}
	written, notWritten := wire.ParseQuantity(p.value.Value)
	kept, notKept := wire.ParseQuantity(fmt.Sprint(stored))
	return notWritten != nil || notKept != nil || !written.Equal(kept)
}

// isWrittenIn reports whether a document defines or patches the object. A kustomization can change its namespace, and
// add to its name.
func (o Object) isWrittenIn(root *yamlv3.Node, isKustomized bool) bool {
	name := textAt(root, "metadata", "name")
	namespace := textAt(root, "metadata", "namespace")
	switch {
	case textAt(root, "kind") != o.GetKind():
		return false
	case !isKustomized:
		return name == o.GetName() && (o.GetNamespace() == "" || namespace == o.GetNamespace() ||
			namespace == "" && o.defaultNamespace)
	}
	isCloser := func(other Object) bool { // as web-db is for the name web-db, compared with web
		return other.File == o.File && other.GetKind() == o.GetKind() && strings.Contains(other.GetName(), name) &&
			len(other.GetName()) < len(o.GetName())
	}
	return name != "" && strings.Contains(o.GetName(), name) && !slices.ContainsFunc(o.set.objects, isCloser)
}

// yamlObjects returns the documents of a file and the items of its lists, with lines that count from the file's start.
func yamlObjects(text []byte) (roots []*yamlv3.Node) {
	for _, d := range documents(text) {
		roots = append(roots, d.nodes()...)
	}
	return roots
}

func (d *document) nodes() []*yamlv3.Node {
	var parsed yamlv3.Node
	if d.err != nil || yamlv3.Unmarshal(d.inPlace(), &parsed) != nil || parsed.Content == nil {
		return nil
	}
	roots := []*yamlv3.Node{parsed.Content[0]}
	if _, items := fieldOf(parsed.Content[0], "items"); items != nil {
		roots = append(roots, items.Content...)
	}
	return roots
}

func follow(file string, n *yamlv3.Node, field fielddiff.Path) place {
	p := place{file: file, line: n.Line}
	for _, step := range field {
		start, next := child(n, step)
		if next == nil {
			return p
		}
		n = next
		p.line = start.Line
		p.depth++
	}
	p.value = n
	return p
}

// child returns a field's key and value, or an item twice. Names are more reliable than positions, which change if the
// object is merged with another.
func child(n *yamlv3.Node, step fielddiff.Step) (start, value *yamlv3.Node) {
	if step.Item == nil {
		return fieldOf(n, step.Name)
	}
	i := step.Item.Position()
	if step.Item.IsUnique {
		i = slices.IndexFunc(n.Content, func(item *yamlv3.Node) bool { return textAt(item, "name") == step.Item.Key })
	}
	if n.Kind != yamlv3.SequenceNode || i < 0 || i >= len(n.Content) {
		return nil, nil
	}
	return n.Content[i], resolved(n.Content[i])
}

func fieldOf(mapping *yamlv3.Node, name string) (key, value *yamlv3.Node) {
	if mapping == nil || resolved(mapping).Kind != yamlv3.MappingNode {
		return nil, nil
	}
	var merged []*yamlv3.Node
	for pair := range slices.Chunk(resolved(mapping).Content, 2) {
		if pair[0].Value == name {
			return pair[0], resolved(pair[1])
		}
		if pair[0].ShortTag() == "!!merge" && pair[1].Kind == yamlv3.SequenceNode {
			merged = pair[1].Content
		} else if pair[0].ShortTag() == "!!merge" {
			merged = pair[1:]
		}
	}
	for _, other := range merged {
		if key, value := fieldOf(other, name); key != nil {
			return key, value
		}
	}
	return nil, nil
}

func resolved(n *yamlv3.Node) *yamlv3.Node {
	if n.Kind == yamlv3.AliasNode {
		return n.Alias
	}
	return n
}

func textAt(n *yamlv3.Node, names ...string) string {
	for _, name := range names {
		_, n = fieldOf(n, name)
	}
	if n == nil {
		return ""
	}
	return n.Value
}
