package shell

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"
)

// array is a Bash array. Subshells share it, so a stored array is never modified.
type array struct {
	associative bool
	elements    map[string]string // the keys of an indexed array are decimal numbers
	next        int               // the index after the highest one
	cost        int
}

func newArray(values ...string) *array {
	a := &array{elements: map[string]string{}}
	a.push(values)
	return a
}

func (a *array) push(values []string) {
	for _, value := range values {
		a.put(strconv.Itoa(a.next), value)
	}
}

func (a *array) put(key, value string) {
	if old, exists := a.elements[key]; exists {
		a.cost -= entryCost + len(key) + len(old)
	}
	a.cost += entryCost + len(key) + len(value)
	a.elements[strings.Clone(key)] = strings.Clone(value)
	if index, err := strconv.Atoi(key); err == nil {
		a.next = max(a.next, index+1)
	}
}

// keys are in numeric order if they are indexes.
func (a *array) keys() []string {
	return slices.SortedFunc(maps.Keys(a.elements), func(x, y string) int {
		return cmp.Or(len(x)-len(y), cmp.Compare(x, y))
	})
}

func (a *array) values() (values []string) {
	for _, key := range a.keys() {
		values = append(values, a.elements[key])
	}
	return values
}

// arrayOf returns a parameter as an array. A scalar is its element 0.
func (s *shell) arrayOf(name string) *array {
	if name == "PIPESTATUS" && s.pipeStatus != nil {
		return newArray(s.pipeStatus...)
	}
	if a := s.vars[name].array; a != nil {
		return a
	}
	if value, set := s.parameter(name); set {
		return newArray(value)
	}
	return newArray()
}

func (s *shell) copyArray(name string) *array {
	a := *s.arrayOf(name)
	s.p.Work(len(a.elements))
	a.elements = maps.Clone(a.elements)
	return &a
}

func (s *shell) storeArray(name string, a *array) {
	s.writable(name)
	first, set := a.elements["0"]
	s.store(name, variable{value: first, set: set, array: a})
}

// expandArray presents ${name[@]} to package expand.
func (s *shell) expandArray(name string) expand.Variable {
	a := s.arrayOf(name)
	s.borrow(4 * a.cost)
	s.p.Work(a.cost / 4)
	for key, value := range a.elements {
		s.globs.add(key+value, 1)
	}
	if a.associative {
		return expand.Variable{Set: true, Kind: expand.Associative, Map: a.elements}
	}
	list := expand.Variable{Set: true, Kind: expand.Indexed, List: []string{}}
	for _, key := range a.keys() {
		index, _ := strconv.Atoi(key) // see array.elements
		list.Indexes = append(list.Indexes, index)
		list.List = append(list.List, a.elements[key])
	}
	return list
}

func (s *shell) assignElement(name, subscript, value string) {
	key := s.key(s.arrayOf(name), subscript)
	a := s.copyArray(name)
	a.put(key, value)
	s.storeArray(name, a)
}

func (s *shell) unsetElement(name, subscript string) {
	old := s.arrayOf(name)
	removed := s.key(old, subscript)
	s.p.Work(old.cost)
	a := newArray()
	a.associative = old.associative
	for key, value := range old.elements {
		if key != removed {
			a.put(key, value)
		}
	}
	s.storeArray(name, a)
}

// assignedArray evaluates the right side of name=(...) or name+=(...).
func (s *shell) assignedArray(assign *syntax.Assign, associative bool) *array {
	a := newArray()
	if assign.Append {
		a = s.copyArray(assign.Name.Value)
	}
	a.associative = associative
	for _, element := range assign.Array.Elems {
		switch {
		case element.Index != nil:
			a.put(s.key(a, element.Index.(*syntax.Word).Lit()), s.literal(element.Value))
		case associative:
			s.p.NotSimulated("an element of an associative array without [key]=")
		default:
			a.push(s.fields(element.Value))
		}
	}
	return a
}

// mapfile reads lines into an array.
func (s *shell) mapfile(args []string) int {
	flags, names := s.flags(args, "t")
	var lines []string
	for complete := true; complete; {
		var line string
		line, complete = s.readRecord('\n', 0, true)
		if complete && flags == "" {
			line += "\n"
		}
		if complete || line != "" {
			s.borrow(entryCost)
			lines = append(lines, line)
		}
	}
	s.storeArray(append(names, "MAPFILE")[0], newArray(lines...))
	return 0
}
