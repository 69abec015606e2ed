package criteria

// With "as: APP", later criteria refer to the object that a criterion found, whatever the student named it.

import (
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

var (
	// The names of most kinds cannot have capitals, so such a word is not mistaken for one.
	asSyntax = lazyregexp.New(`^[A-Z][A-Z0-9_]*$`)
	// A hyphen or dot ends a word, as in APP-0 and APP.shop.
	referenceSyntax = lazyregexp.New(`(\w+)(\.namespace\b|\.kind\b|\.port\b)?`)
	portSyntax      = lazyregexp.New(`^[A-Z][A-Z0-9_]*\.port$`)
)

func parseAs(n *node, o Options) (string, error) {
	switch {
	case !asSyntax().MatchString(n.text):
		return "", n.errorf("as must be a word in capitals, such as APP")
	case slices.Contains(o.Names, n.text):
		return "", n.errorf("%s is already under names", n.text)
	}
	return n.text, nil
}

// linkNames records the words that each criterion uses, and rejects one whose object is not known by then.
func linkNames(all []Criterion, entries []*node) error {
	givers := map[string]int{}
	for i, c := range all {
		if _, isTaken := givers[c.As]; isTaken {
			return entries[i].fields["as"].errorf("two criteria name their object %s", c.As)
		}
		if c.As != "" {
			givers[c.As] = i
		}
	}
	for i := range all {
		c := &all[i]
		for _, key := range []string{"run", "output", "expect"} {
			n := entries[i].fields[key]
			if err := n.checkPorts(givers); err != nil {
				return err
			}
			for _, reference := range n.references() {
				word, property, _ := strings.Cut(reference, ".")
				giver, isName := givers[word]
				switch {
				case !isName:
				case giver >= i:
					return n.errorf("%s can only be used after the criterion that has \"as: %[1]s\"", word)
				case all[giver].Hidden && !c.Hidden:
					return n.errorf("%s comes from a hidden criterion, so only hidden ones can use it", word)
				case all[giver].Part != c.Part:
					return n.errorf("%s comes from the part %s, which has another cluster", word, all[giver].Part)
				case property == "port":
					c.ports = append(c.ports, word)
					fallthrough
				default:
					c.uses = append(c.uses, word)
				}
			}
		}
	}
	return nil
}

// checkPorts rejects a port in place of a number if no criterion has its word. It accepts a nil node.
func (n *node) checkPorts(givers map[string]int) error {
	if n == nil {
		return nil
	}
	word, _, _ := strings.Cut(n.text, ".")
	if _, isName := givers[word]; n.isPort && !isName {
		return n.errorf("%s needs an earlier criterion with \"as: %s\"", n.text, word)
	}
	for _, item := range slices.AppendSeq(slices.Clone(n.items), maps.Values(n.fields)) {
		if err := item.checkPorts(givers); err != nil {
			return err
		}
	}
	return nil
}

// references returns the words of a node's keys and texts, each with its property. It accepts a nil node.
func (n *node) references() (found []string) {
	if n == nil {
		return nil
	}
	found = referenceSyntax().FindAllString(n.text, -1)
	for _, item := range n.items {
		found = append(found, item.references()...)
	}
	for _, key := range n.keys() {
		found = slices.Concat(found, referenceSyntax().FindAllString(key, -1), n.fields[key].references())
	}
	return found
}

// port returns the first port of a Service, or the first that the containers of a workload declare, or "".
func (o *Object) port() string {
	type ports []struct{ Port, ContainerPort int }
	type podSpec struct{ Containers []struct{ Ports ports } }
	var object struct {
		Spec struct {
			podSpec
			Ports    ports
			Template struct{ Spec podSpec }
		}
	}
	_ = json.Unmarshal([]byte(o.text), &object) // it skips the fields that a custom kind gives another type
	all := object.Spec.Ports
	for _, c := range append(object.Spec.Containers, object.Spec.Template.Spec.Containers...) {
		all = append(all, c.Ports...)
	}
	if len(all) == 0 {
		return ""
	}
	return strconv.Itoa(cmp.Or(all[0].Port, all[0].ContainerPort))
}

// named has the object for each word of as.
type named map[string]*Object

// replace puts the objects' names, namespaces, kinds and ports into a text or a regular expression.
func (objects named) replace(text string, isPattern bool) string {
	if len(objects) == 0 {
		return text
	}
	return referenceSyntax().ReplaceAllStringFunc(text, func(reference string) string {
		word, property, _ := strings.Cut(reference, ".")
		o := objects[word]
		if o == nil {
			return reference
		}
		value := map[string]string{"": o.Name, "namespace": o.Namespace, "kind": o.Kind}[property]
		if property == "port" {
			value = o.port()
		}
		if isPattern {
			return regexp.QuoteMeta(value)
		}
		return value
	})
}
