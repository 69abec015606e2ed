package criteria

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/api/encryption"
)

// An Outcome is the result of an expectation.
type Outcome struct {
	Passed  bool
	Summary string // a sentence, which ends with a colon if differences follow

	Object      *Object // the one that matches or is closest; nil if there is none
	Differences []Difference

	// Doubt is set if the kind is unknown, or if the student's own CRD lacks an expected field.
	// For a right answer, that is a mistake in the lab.
	Doubt error
}

// A candidate is an object of the expected kind.
type candidate struct {
	*Object
	comparison
}

// The distances of an object's name from the expected one.
const (
	sameObject = iota
	sameName
	similarName
	otherName
)

// Judge compares the expectation with a cluster. An error is the lab's or the grader's, never the student's.
func (e *Expectation) Judge(ctx context.Context, db sqlx.QueryerContext) (Outcome, error) {
	objects, err := e.readObjects(ctx, db)
	if err != nil {
		return Outcome{}, err
	}
	d, err := e.findDefinition(objects)
	if err != nil {
		return Outcome{}, err
	}
	doubt := e.checkCustom(d)
	if doubt != nil && d != nil && !d.isStudents {
		return Outcome{}, doubt
	}
	candidates, err := e.candidates(objects, d)
	if err != nil {
		return Outcome{}, err
	}
	outcome := e.outcome(candidates, objects, d)
	outcome.Doubt = doubt
	return outcome, nil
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

// candidates returns the objects that can match or may have been meant to, with the closest first.
func (e *Expectation) candidates(objects []*Object, d *definition) (all []candidate, err error) {
	for _, o := range objects {
		if !e.accepts(o.Kind, o.Group) {
			continue
		}
		distance := e.distanceOf(o)
		counts := o.isStudents() || e.Name() != "" && distance <= sameName
		if !counts {
			continue
		}
		if distance == sameObject && e.pattern.at("data") != nil && encryption.ParseRow([]byte(o.text)) != nil {
			return nil, fmt.Errorf("the data of %s cannot be compared, because it is encrypted", o)
		}
		fields, err := o.fields()
		if err != nil {
			return nil, err
		}
		compared := comparer{e.isSecret()}.compare(e.patternFor(o), e.shape(d), fields, nil)
		compared.distance = distance
		all = append(all, candidate{o, compared})
	}
	slices.SortStableFunc(all, func(a, b candidate) int { return byCloseness(a.comparison, b.comparison) })
	return all, nil
}

// patternFor adds the namespace that the lab implies. It omits the version, which need not be the stored one.
func (e *Expectation) patternFor(o *Object) *node {
	pattern := e.pattern.replaced(func(text string) string { return text })
	delete(pattern.fields, "apiVersion")
	if namespace := e.Namespace(); namespace != "" && o.Namespace != "" {
		pattern.at("metadata").fields["namespace"] = &node{form: scalar, text: namespace, value: namespace}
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
	case got != "" && (strings.Contains(want, got) || strings.Contains(got, want) || isTypo(want, got)):
		return similarName
	}
	return otherName
}

func (e *Expectation) outcome(candidates []candidate, objects []*Object, d *definition) Outcome {
	namespace := e.Namespace()
	if d != nil && !d.namespaced {
		namespace = ""
	}
	missing := "There is no " + e.Kind + " " + path.Join(namespace, e.Name())
	if len(candidates) == 0 {
		if e.Name() == "" {
			missing = "Your work has no " + e.Kind
		}
		if i := slices.IndexFunc(objects, e.isMistakenKind); i >= 0 {
			missing += ", but there is " + objects[i].String()
		}
		return Outcome{Summary: missing + "."}
	}
	best := candidates[0]
	outcome := Outcome{Passed: best.ok(), Object: best.Object, Differences: best.differences}
	switch {
	case best.ok():
		outcome.Summary = best.String()
	case best.distance != sameObject:
		outcome.Summary = missing + ". The closest is " + best.String() + ":"
	case e.Name() == "" && len(candidates) > 1:
		outcome.Summary = "No " + e.Kind + " matches. The closest is " + best.String() + ":"
	default:
		outcome.Summary = best.String() + " differs:"
	}
	return outcome
}

// alternativeKinds are those that students use in place of each other.
var alternativeKinds = [][]string{
	{"Pod", "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "ReplicationController", "Job", "CronJob"},
	{"ConfigMap", "Secret"}, {"Role", "ClusterRole"}, {"RoleBinding", "ClusterRoleBinding"},
}

func (e *Expectation) isMistakenKind(o *Object) bool {
	hasBoth := func(kinds []string) bool { return slices.Contains(kinds, e.Kind) && slices.Contains(kinds, o.Kind) }
	return o.isOwn && e.distanceOf(o) <= sameName && slices.ContainsFunc(alternativeKinds, hasBoth)
}
