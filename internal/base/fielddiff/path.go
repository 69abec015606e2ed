package fielddiff

import (
	"fmt"
	"strings"
)

// A Path leads from the root of both versions to a field.
type Path []Step

// A Step selects a list's item, or else a map's field.
type Step struct {
	Name string
	Item *Pair
}

// String returns a text such as spec.containers[web].args[0] or metadata.labels[example.com/tier].
// An item whose key is not unique also has its position, as in spec.metrics[Resource#1].
func (p Path) String() string {
	var text strings.Builder
	for i, step := range p {
		switch item := step.Item; {
		case item != nil && item.IsUnique:
			text.WriteString("[" + item.Key + "]")
		case item != nil && item.Key != "":
			fmt.Fprintf(&text, "[%s#%d]", item.Key, item.Position())
		case item != nil:
			fmt.Fprintf(&text, "[%d]", item.Position())
		case step.Name == "" || strings.ContainsAny(step.Name, "./"):
			text.WriteString("[" + step.Name + "]")
		case i == 0:
			text.WriteString(step.Name)
		default:
			text.WriteString("." + step.Name)
		}
	}
	return text.String()
}
