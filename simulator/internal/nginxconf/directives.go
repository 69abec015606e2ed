package nginxconf

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"sync"
)

// directiveList has the name of every directive in any release of nginx from 1.0 to 1.31, sorted.
// They are the names in the ngx_command_t tables of its source.
//
//go:embed directives.txt
var directiveList string

var directiveNames = sync.OnceValue(func() []string { return strings.Fields(directiveList) })

// withoutRule returns the outcome for a directive that the simulator lacks.
func (l *loader) withoutRule(d *Directive) error {
	if d.Name == "load_module" {
		l.hasModules = true
	}
	if _, exists := slices.BinarySearch(directiveNames(), d.Name); !exists && !l.hasModules {
		return errorAt(d, `unknown directive "%s"`, d.Name)
	}
	return unsupportedAt(d, fmt.Sprintf("the nginx directive %.40q", d.Name))
}

// levelInside returns the level of the block that an unsupported directive opens.
func levelInside(d *Directive) level {
	if slices.Contains([]string{"charset_map", "geo", "map", "split_clients", "types"}, d.Name) {
		return inTable
	}
	return inUnsupported
}
