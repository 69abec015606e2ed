package endstate

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kuberow/golden/internal/varying"
)

// learnTemplateHash leaves out a name that the operator or the script chose.
func (g *generated) learnTemplateHash(v *Version) {
	hash := varying.HashAtEnd(v.metadata.Name)
	switch {
	case hash == "":
	case v.Author == Server || v.Setup && len(v.metadata.OwnerReferences) > 0:
		setOnce(g.words, hash, varying.TemplateHash)
	default:
		setOnce(g.words, hash, "")
	}
}

// withMaskedHashes returns the file with placeholders for the hashes of pod templates that an earlier build left in it.
func (g *Golden) withMaskedHashes(got *Golden) *Golden {
	var all strings.Builder
	for name, o := range got.objects {
		fmt.Fprintln(&all, name, o.fields())
	}
	mask := func(text string) string { return varying.MaskStoredHashes(text, all.String()) }

	masked := *g
	masked.objects = objects{}
	masked.rules = map[place]rules{}
	for _, name := range slices.Sorted(maps.Keys(g.objects)) {
		o := g.objects[name]
		converted := fields{}
		for field, value := range o.fields() {
			if text, ok := value.(string); ok {
				value = mask(text)
			}
			converted[mask(field)] = value
		}
		free := mask(name)
		for n := 2; masked.objects[free].fields != nil; n++ { // the pods of two ReplicaSets now share a name
			free = numbered(unnumbered(free), n)
		}
		masked.objects[free] = o.withFields(converted)
	}
	for at, own := range g.rules {
		converted := rules{}
		for suffix, value := range own {
			converted[suffix] = mask(value)
		}
		masked.rules[place{mask(at.object), mask(at.field)}] = converted
	}
	return &masked
}
