package endstate

import (
	"path"
	"slices"
	"strings"
)

// A test suite deletes what each test has created, so its end state shows nothing. This file finds those cleanups in
// the history of a run. Tests may run concurrently, so each is confined to a scope: its namespace, or else one
// cluster-scoped object and its dependents.

// A Cue recognizes the deletion that begins a cleanup. It has no names, because those may be random.
type Cue struct {
	resource             string
	creations, deletions int // by the script in the scope, before this deletion
}

// Stage describes the moment of the cue.
func (c Cue) Stage() string {
	if c.resource == "namespaces" {
		return beforeNamespace
	}
	return beforeCleanup
}

const (
	beforeCleanup   = "before the cleanup"
	beforeNamespace = "before the namespace was deleted"
)

// A scriptWrite is a write of the script, at a position in the history.
type scriptWrite struct {
	life     *life
	position int
}

func (w scriptWrite) creates() bool { return w.position == w.life.created }

// cleans excludes the deletion of what the operator created, which is a test of the operator.
func (w scriptWrite) cleans() bool { return w.position == w.life.deleted && w.life.isTestObject() }

func (l *life) isNamespace() bool { return l.first().resource() == "namespaces" }

func (l *life) isTestObject() bool {
	return l.isNamespace() || l.first().Author == Script && !l.first().Setup
}

// scope returns the name of the object's namespace, as in namespaces/default, or its own if it has none.
func (l *life) scope() string {
	if parts := strings.Split(l.first().Object, "/"); len(parts) == 3 {
		return "namespaces/" + parts[1]
	}
	return l.first().Object
}

// cueOf returns the cue for deleting an object after the given writes. It reports false if that deletion continues a
// cleanup. That of a namespace always has a cue, because it hides what the operator failed to delete.
func cueOf(l *life, earlier []scriptWrite) (Cue, bool) {
	cue := Cue{resource: l.first().resource()}
	cleaning := false
	scope := l.scope()
	for _, w := range earlier {
		if w.life.scope() != scope {
			continue
		}
		cleaning = w.cleans()
		if cleaning {
			cue.deletions++
		} else if w.creates() {
			cue.creations++
		}
	}
	return cue, l.isNamespace() || !cleaning
}

// Cleanups returns the cues of a finished run. A series of deletions is a cleanup if it leaves none of the script's
// objects in a scope, and the script also ends with none there.
func (s *Snapshot) Cleanups() (cues []Cue) {
	for i, w := range s.script {
		if !w.cleans() {
			continue
		}
		scope := w.life.scope()
		end := s.length + 1
		resumes := func(later scriptWrite) bool { return later.life.scope() == scope && !later.cleans() }
		if next := slices.IndexFunc(s.script[i:], resumes); next >= 0 {
			end = s.script[i+next].position
		}
		cue, begins := cueOf(w.life, s.script[:i])
		if w.life.isNamespace() || begins && s.isEmpty(scope, end) && s.isEmpty(scope, s.length+1) {
			cues = append(cues, cue)
		}
	}
	return cues
}

// isEmpty reports whether everything that the script had created in a scope was deleted before a position.
func (s *Snapshot) isEmpty(scope string, position int) bool {
	return !slices.ContainsFunc(s.lives, func(l *life) bool {
		return l.existsAt(position) && l.isTestObject() && !l.isNamespace() && l.scope() == scope
	})
}

// Deleting returns the cue and the scope if the script now deletes an object, or a collection such as pods/default.
// It reports false if that cannot begin a cleanup.
func (s *Snapshot) Deleting(name string) (cue Cue, scope string, ok bool) {
	for _, l := range s.lives {
		named := l.first().Object == name || path.Dir(l.first().Object) == name
		if named && l.deleted == 0 && l.isTestObject() {
			cue, ok = cueOf(l, s.script)
			return cue, l.scope(), ok
		}
	}
	return Cue{}, "", false
}

// Within returns the part of a snapshot that belongs to a scope. Values may refer to namespaces and to the objects of
// the setup, so those are kept too.
func (s *Snapshot) Within(scope string) *Snapshot {
	members := set{} // by UID
	namespaces := set{}
	for _, l := range s.lives { // owners precede their dependents
		inside := l.scope() == scope
		for _, owner := range l.last().metadata.OwnerReferences {
			inside = inside || members[owner.UID]
		}
		if inside {
			members[l.uid()] = true
			namespaces[l.scope()] = true
		}
	}
	part := &Snapshot{byUID: s.byUID, generated: s.generated}
	for _, l := range s.lives {
		unchanged := l.last().Setup && !l.removed
		if members[l.uid()] || unchanged || l.isNamespace() && namespaces[l.scope()] {
			part.lives = append(part.lives, l)
		}
	}
	return part
}

// A Checkpoint is the state of a scope just before its cleanup.
type Checkpoint struct {
	Cue   Cue
	State *Snapshot
}

// Checkpoints has what the clean runs have in common at each checkpoint. Similar tests share a cue.
type Checkpoints map[Cue][]*Reference

// NewCheckpoints takes the end state and the checkpoints of each clean run. Concurrent tests finish in any order, so
// checkpoints are paired by their contents.
func NewCheckpoints(ends []*Snapshot, runs [][]Checkpoint) Checkpoints {
	if !slices.ContainsFunc(runs, func(run []Checkpoint) bool { return len(run) > 0 }) {
		return nil
	}
	random := learnRandomness(ends)
	groups := map[Cue][][]*Snapshot{}
	for _, run := range runs {
		states := map[Cue][]*Snapshot{}
		for _, c := range run {
			states[c.Cue] = append(states[c.Cue], c.State)
		}
		for cue := range states {
			groups[cue] = joinClosest(groups[cue], states[cue], random)
		}
	}
	all := Checkpoints{}
	for cue := range groups {
		for _, group := range groups[cue] {
			all[cue] = append(all[cue], NewReference(group))
		}
	}
	return all
}

// joinClosest adds each state to a different group, or to a new one if none is left.
func joinClosest(groups [][]*Snapshot, states []*Snapshot, random *randomness) [][]*Snapshot {
	var wanted []objects
	for _, group := range groups {
		wanted = append(wanted, group[0].view(random).objects)
	}
	costs := make([][]int, len(states))
	for i, state := range states {
		got := state.view(random).objects
		for _, want := range wanted {
			costs[i] = append(costs[i], len(compare(want, align(want, got))))
		}
	}
	holders := pair(costs, len(groups))
	for i, state := range states {
		if slot := slices.Index(holders, i); slot >= 0 {
			groups[slot] = append(groups[slot], state)
		} else {
			groups = append(groups, []*Snapshot{state})
		}
	}
	return groups
}
