package endstate

import (
	"maps"
	"path"
	"slices"
)

// Placeholders for what a client chose at random.
const (
	randomNamespace = "<namespace>"
	randomName      = "<name>"
	randomKey       = "<key>"
)

// randomness says where the clean runs used different names. For each such place, it holds the names that they all
// used. Any other name there is replaced with a placeholder, so that what it names can still be compared.
type randomness struct {
	names map[string]set // of objects, by resource
	keys  map[place]set  // of maps and of named list items
}

type set map[string]bool

type place struct{ object, field string }

// placeholder returns "" for a name that is not random.
func (r *randomness) placeholder(resource, name string) string {
	stable, hasRandomNames := r.names[resource]
	switch {
	case !hasRandomNames || stable[name]:
		return ""
	case resource == "namespaces":
		return randomNamespace
	}
	return randomName
}

// learnRandomness repeats its search, because a placeholder can reveal that other names only derive from a random one.
func learnRandomness(runs []*Snapshot) *randomness {
	r := &randomness{names: map[string]set{}, keys: map[place]set{}}
	for r.learnNames(runs) {
	}
	for r.learnKeys(runs) {
	}
	return r
}

// learnNames adds the resource with the earliest random name, and reports whether there was one.
func (r *randomness) learnNames(runs []*Snapshot) bool {
	type creation struct{ resource, name string }
	var used []map[string]set
	var firstRun []creation
	for i, run := range runs {
		v := run.view(r)
		names := map[string]set{}
		for _, l := range run.lives {
			if !l.own || l.first().Setup || l.first().hasGeneratedName() {
				continue
			}
			created := creation{l.first().resource(), path.Base(v.names[l])}
			insert(names, created.resource, created.name)
			if i == 0 {
				firstRun = append(firstRun, created)
			}
		}
		used = append(used, names)
	}
	found := randomPlaces(used)
	for _, created := range firstRun {
		stable, isRandom := found[created.resource]
		if _, known := r.names[created.resource]; isRandom && !known && !stable[created.name] {
			r.names[created.resource] = stable
			return true
		}
	}
	return false
}

// learnKeys adds the places with random keys, and reports whether there were any.
func (r *randomness) learnKeys(runs []*Snapshot) (learned bool) {
	var used []map[place]set
	for _, run := range runs {
		v := run.view(r)
		keys := map[place]set{}
		for name, o := range v.objects {
			if !o.own || o.setup {
				continue
			}
			for field, labels := range v.flatten(o.life, o.life.last()).keys {
				insert(keys, place{unnumbered(name), field}, labels...)
			}
		}
		used = append(used, keys)
	}
	for at, stable := range randomPlaces(used) {
		if _, known := r.keys[at]; !known {
			r.keys[at] = stable
			learned = true
		}
	}
	return learned
}

func insert[K comparable](sets map[K]set, key K, names ...string) {
	setOnce(sets, key, set{})
	for _, name := range names {
		sets[key][name] = true
	}
}

// randomPlaces finds the places where every run has a name that another run lacks, and returns the names that all runs
// have there. If some run has only those, the other names are optional and not random.
func randomPlaces[K comparable](runs []map[K]set) map[K]set {
	found := map[K]set{}
	for at, names := range runs[0] {
		common := maps.Clone(names)
		for _, run := range runs {
			maps.DeleteFunc(common, func(name string, _ bool) bool { return !run[at][name] })
		}
		onlyCommon := func(run map[K]set) bool { return len(run[at]) == len(common) }
		if !slices.ContainsFunc(runs, onlyCommon) {
			found[at] = common
		}
	}
	return found
}
