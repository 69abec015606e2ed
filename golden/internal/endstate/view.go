package endstate

import (
	"fmt"
	"path"
	"strings"
	"sync"

	"kuberow/internal/base/textmask"
)

// A view is a snapshot with placeholders in its names and values.
type view struct {
	generated    *generated
	random       *randomness
	words, nodes *textmask.Matcher
	names        map[*life]string   // such as pods/default/web-*
	lives        map[string][]*life // by that name
	objects      objects
	lastWrite    int // the position of the script's last write, or 0
}

// objects holds what exists by name. Further objects with the same name end in #2, #3 and so on.
type objects map[string]object

type object struct {
	life   *life // nil in a golden file
	own    bool
	setup  bool          // unchanged since the setup
	fields func() fields // lazy, because the setup may have large CRDs that never need comparing
}

func (o object) withFields(f fields) object {
	o.fields = func() fields { return f }
	return o
}

func (s *Snapshot) view(random *randomness) *view {
	v := &view{
		generated: s.generated, random: random,
		words: newReplacer(s.generated.words), nodes: newReplacer(s.generated.nodes),
		names: map[*life]string{}, lives: map[string][]*life{}, objects: objects{},
	}
	if len(s.script) > 0 {
		v.lastWrite = s.script[len(s.script)-1].position
	}
	used := set{}
	for _, l := range s.lives { // in order, because a name may contain that of an earlier object
		name := l.first().metadata.Name
		v.learnName(l, used[name])
		used[name] = true
	}
	for token, uid := range s.generated.tokens {
		if uid != "" {
			addWord(v.words, token, "<token of "+v.mask(s.byUID[uid].first().metadata.Name)+">")
		}
	}
	existing := map[string]int{}
	for _, l := range s.lives {
		name := v.nameOf(l)
		v.names[l] = name
		v.lives[name] = append(v.lives[name], l)
		if l.removed {
			continue
		}
		existing[name]++
		flat := sync.OnceValue(func() fields { return v.flatten(l, l.last()).fields })
		v.objects[numbered(name, existing[name])] = object{life: l, own: l.own, setup: l.last().Setup, fields: flat}
	}
	return v
}

// learnName does not take a name for random if an earlier object had it, as the owner often does.
func (v *view) learnName(l *life, borrowed bool) {
	first := l.first()
	name := first.metadata.Name
	switch {
	case first.hasGeneratedName():
		addWord(v.words, name, v.mask(first.metadata.GenerateName)+"*")
	case l.own && !first.Setup && !borrowed:
		addWord(v.words, name, v.random.placeholder(first.resource(), v.mask(name)))
	}
	if l.removed {
		addWord(v.words, l.uid(), "<uid of deleted "+v.mask(name)+">")
	} else {
		addWord(v.words, l.uid(), "<uid of "+v.mask(name)+">")
	}
}

func (v *view) nameOf(l *life) string {
	resource, rest, _ := strings.Cut(l.first().Object, "/")
	return path.Join(resource, v.mask(rest))
}

func (v *view) mask(text string) string {
	return timestamp().ReplaceAllStringFunc(v.words.Replace(text), func(found string) string {
		if v.generated.clock[found] {
			return anyTime
		}
		return found
	})
}

func numbered(name string, n int) string {
	if n == 1 {
		return name
	}
	return fmt.Sprintf("%s#%d", name, n)
}

func unnumbered(name string) string {
	name, _, _ = strings.Cut(name, "#")
	return name
}
