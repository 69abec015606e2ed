package criteria

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kuberow/api/encryption"
	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/classroom/internal/typo"
)

// A judge compares conditions with one state of a cluster.
type judge struct {
	*cluster
	replace  func(string) string // puts in the lab's names
	named    named
	supposed *supposition
	files    manifests.Files
}

// A search has the objects that can match some forms, or may have been meant to.
type search struct {
	*cluster
	forms      []*Expectation
	candidates []candidate // with the closest first
	doubt      error       // of the first form that has one
}

// A candidate is an object of an expected kind, compared with the form that it is closest to.
type candidate struct {
	*Object
	comparison
	form  *Expectation
	doubt error
}

// The distances of an object's name from the expected one.
const (
	sameObject = iota
	sameName
	similarName
	otherName
	otherType // of an item
)

func (j judge) condition(c *Condition) ([]Outcome, error) {
	if c.file != nil {
		return []Outcome{j.file(c.file)}, nil
	}
	if c.forms == nil {
		return j.combination(c)
	}
	found, err := j.search(c.forms)
	if err != nil {
		return nil, err
	}
	switch c.quantifier {
	case "every":
		return found.every(), nil
	case "none":
		return found.none(), nil
	case "count":
		return found.counted(c.count), nil
	}
	return []Outcome{found.some()}, nil
}

// combination judges every part, so that a mistake in the lab does not depend on which alternative a student chose.
func (j judge) combination(c *Condition) ([]Outcome, error) {
	var parts [][]Outcome
	for _, part := range slices.Concat(c.all, c.anyOf) {
		outcomes, err := j.condition(part)
		if err != nil {
			return nil, err
		}
		parts = append(parts, outcomes)
	}
	if c.all != nil {
		return slices.Concat(parts...), nil
	}
	if i := slices.IndexFunc(parts, passed); i >= 0 {
		return parts[i], nil
	}
	var all []Outcome
	for i, outcomes := range parts {
		if Undecided(outcomes) != "" { // it may hold, whatever the others lack
			return outcomes, nil
		}
		all = append(all, Outcome{Summary: fmt.Sprintf("Alternative %d of %d:", i+1, len(parts))})
		all = append(all, outcomes...)
	}
	return all, nil
}

func (j judge) search(forms []*Expectation) (search, error) {
	s := search{cluster: j.cluster}
	for _, e := range forms {
		e = e.resolved(j.replace, j.named)
		d, err := e.findDefinition(j.objects)
		if err != nil {
			return s, err
		}
		doubt := e.checkCustom(d)
		if doubt != nil && d != nil && !d.isStudents {
			return s, doubt
		}
		e.isClusterScoped = e.isClusterScoped || d != nil && !d.namespaced
		candidates, err := j.candidates(e, d, doubt)
		if err != nil {
			return s, err
		}
		s.forms = append(s.forms, e)
		s.candidates = append(s.candidates, candidates...)
		s.doubt = cmp.Or(s.doubt, doubt)
	}
	slices.SortStableFunc(s.candidates, func(a, b candidate) int {
		return cmp.Or(byFit(a.comparison, b.comparison), a.stated()-b.stated(), byCloseness(a.comparison, b.comparison))
	})
	isListed := map[*Object]bool{}
	s.candidates = slices.DeleteFunc(s.candidates, func(c candidate) bool {
		isRepeated := isListed[c.Object]
		isListed[c.Object] = true
		return isRepeated
	})
	return s, nil
}

// checkCustom does what could not be done without the CRD, when the lab was loaded.
func (e *Expectation) checkCustom(d *definition) (err error) {
	switch namespace := e.pattern.at("metadata", "namespace"); {
	case e.builtIn != nil:
		return nil
	case d == nil:
		err = e.pattern.at("kind").errorf("%s is not built in, and the cluster has no CRD for it", e.Kind)
	case !d.namespaced && namespace.literal() != "":
		err = namespace.errorf("the kind %s has no namespace", e.Kind)
	default:
		err = check(e.pattern, e.shape(d), nil)
	}
	if err != nil {
		return fmt.Errorf("lab.yaml: %w", err)
	}
	return nil
}

// candidates returns the objects that can match or may have been meant to.
func (j judge) candidates(e *Expectation, d *definition, doubt error) (all []candidate, err error) {
	for _, o := range j.objects {
		if !e.accepts(o.Kind, o.Group) {
			continue
		}
		distance := e.distanceOf(o)
		counts := o.isStudents() || e.Name() != "" && distance <= sameName
		if !counts {
			continue
		}
		if distance == sameObject && e.pattern.inEachForm("data") != nil && encryption.ParseRow([]byte(o.text)) != nil {
			return nil, fmt.Errorf("the data of %s cannot be compared, because it is encrypted", o)
		}
		fields, err := o.fields()
		if err != nil {
			return nil, err
		}
		compared := comparer{e.isSecret(), j.supposed}.compare(e.patternFor(o), e.shape(d), fields, nil)
		compared.distance = distance
		all = append(all, candidate{o, compared, e, doubt})
	}
	return all, nil
}

// patternFor adds the namespace that the lab implies. It omits the version, which need not be the stored one.
func (e *Expectation) patternFor(o *Object) *node {
	pattern := e.pattern.with("apiVersion", nil)
	if namespace := e.Namespace(); namespace != "" && o.Namespace != "" {
		implied := &node{form: scalar, text: namespace, value: namespace}
		return pattern.with("metadata", pattern.at("metadata").with("namespace", implied))
	}
	return pattern
}

func (e *Expectation) distanceOf(o *Object) int {
	isInNamespace := e.Namespace() == "" || o.Namespace == "" || o.Namespace == e.Namespace()
	if e.Name() == "" || o.Name == e.Name() && isInNamespace {
		return sameObject
	}
	return nameDistance(e.Name(), o.Name)
}

// nameDistance counts a name as similar if it is part of the other, or differs by a typo. Any name is the same as "".
func nameDistance(want, got string) int {
	switch {
	case want == "" || want == got:
		return sameName
	case got != "" && (strings.Contains(want, got) || strings.Contains(got, want) || typo.Is(want, got)):
		return similarName
	}
	return otherName
}
