package endstate

import (
	"slices"
	"strings"
)

// RealNames returns the names that a name with placeholders stood for in the clean runs. If they had no such object,
// it returns the names that it would have had in their random namespaces.
func (ref *Reference) RealNames(name string) []string {
	name = unnumbered(name)
	if names := ref.realNames[name]; names != nil {
		return slices.Clone(names)
	}
	parts := strings.Split(name, "/")
	if len(parts) != 3 {
		return nil
	}
	var names []string
	for _, namespace := range ref.realNames["namespaces/"+parts[1]] {
		names = append(names, parts[0]+strings.TrimPrefix(namespace, "namespaces")+"/"+parts[2])
	}
	return names
}

func realNames(views []*view) map[string][]string {
	names := map[string][]string{}
	for _, v := range views {
		for name, lives := range v.lives {
			for _, l := range lives {
				if l.first().Object != name {
					names[name] = append(names[name], l.first().Object)
				}
			}
		}
	}
	return names
}
