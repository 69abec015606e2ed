package oldest

import (
	_ "embed"
	"fmt"
	"strings"
	"sync"
)

//go:embed facts.txt
var factsFile string

// A fact says since when upstream has a feature. The zero value means that every supported version has it.
type fact struct {
	added   Version
	enabled Version // by default; greater than served if no version does that yet
	gates   string  // that turn it on before then, separated by commas
}

// facts holds facts.txt, by the names in that file.
type facts struct {
	resources, fields, gates map[string]fact
}

// loadFacts panics if the embedded file is malformed, which any test would show.
var loadFacts = sync.OnceValue(func() *facts {
	all := &facts{resources: map[string]fact{}, fields: map[string]fact{}, gates: map[string]fact{}}
	tables := map[string]map[string]fact{"resource": all.resources, "field": all.fields, "gate": all.gates}
	for line := range strings.Lines(factsFile) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		var kind, name string
		var f fact
		if n, _ := fmt.Sscan(line, &kind, &name, &f.added, &f.enabled, &f.gates); n < 4 {
			panic("malformed line in facts.txt: " + line)
		}
		tables[kind][name] = f
	}
	return all
})

// explain says what a user of the oldest version needs for the feature.
func (f fact) explain(oldest Version) string {
	gates := "the feature gate " + f.gates
	if strings.Contains(f.gates, ",") {
		gates = "the feature gates " + strings.ReplaceAll(f.gates, ",", " and ")
	}
	switch {
	case f.gates == "":
		return fmt.Sprintf("needs %s", f.enabled)
	case f.enabled > served:
		return fmt.Sprintf("needs %s, even in %s", gates, Version(served))
	case f.added <= oldest:
		return fmt.Sprintf("needs %s, or %s", f.enabled, gates)
	}
	return fmt.Sprintf("needs %s, or %s with %s", f.enabled, f.added, gates)
}
