package images

import (
	"slices"
	"strings"
)

// References returns an image for each name in the catalog. It has a tag if only that tag is modelled.
func References() (references []string) {
	for _, d := range catalog {
		for name := range strings.FieldsSeq(d.names) {
			if !Lookup(name).Known {
				tag, _ := d.tags.LiteralPrefix()
				name += ":" + tag
			}
			references = append(references, name)
		}
	}
	slices.Sort(references)
	return slices.Compact(references)
}

func IsOfficial(name string) bool { return slices.Contains(official, name) }
