package criteria

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"

	"kuberow/api/kinds"
	"kuberow/api/kinds/builtin"
	"kuberow/walkthrough/classroom/internal/typo"
)

// An Expectation is part of an object.
type Expectation struct {
	Kind string

	pattern *node
	group   string          // of a custom kind, it may be unknown
	builtIn *kinds.Resource // nil for a custom kind
	options Options

	isClusterScoped bool // for a custom kind, it is set once the CRD is known
}

var builtInResources = sync.OnceValue(builtin.Resources)

func parseExpectation(n *node, o Options) (*Expectation, error) {
	e := &Expectation{Kind: n.at("kind").literal(), pattern: n, options: o}
	if e.Kind == "" {
		return nil, n.at("kind").errorf("kind must be the name of a kind, or {anyOf: [Deployment, StatefulSet]}")
	}
	if validation.IsDNS1035Label(strings.ToLower(e.Kind)) != nil { // the rule for a CRD's kind
		return nil, n.at("kind").errorf("%+q cannot be the name of a kind", e.Kind)
	}
	if err := e.findKind(); err != nil {
		return nil, err
	}
	if err := e.checkUnstored(); err != nil {
		return nil, err
	}
	return e, check(n, e.shape(nil), nil)
}

// findKind takes a kind for a custom one, unless it looks like a mistake for a built-in one.
func (e *Expectation) findKind() error {
	version := e.pattern.at("apiVersion")
	groupVersion, err := schema.ParseGroupVersion(version.literal())
	if version != nil && (err != nil || groupVersion.Version == "") {
		return version.errorf("apiVersion must be a text such as apps/v1")
	}
	e.group = groupVersion.Group
	hasGroup := func(r *kinds.Resource) bool { return r.Group == e.group }
	if strings.Contains(e.group, ".") && !slices.ContainsFunc(builtInResources(), hasGroup) {
		return nil
	}
	for _, r := range builtInResources() {
		if r.Kind == e.Kind {
			e.builtIn = r
			e.group = r.Group
			e.isClusterScoped = !r.Namespaced
			return e.checkStoredVersion()
		}
	}
	kind := e.pattern.at("kind")
	for _, r := range builtInResources() {
		if typo.Is(e.Kind, r.Kind) || e.Kind == r.Name || slices.Contains(r.ShortNames, e.Kind) {
			return kind.errorf("unknown kind %s; write %s, or add the apiVersion of a custom kind", e.Kind, r.Kind)
		}
	}
	if version != nil {
		return kind.errorf("%s has no kind %s", version.text, e.Kind)
	}
	return nil
}

func (e *Expectation) checkStoredVersion() error {
	if e.builtIn.Prefix == "" {
		return e.pattern.at("kind").errorf("the kind %s is never stored", e.Kind)
	}
	stored := e.builtIn.Hub.GVK.GroupVersion().String()
	if version := e.pattern.at("apiVersion"); version != nil && version.text != stored {
		return version.errorf("the kind %s is stored as %s, so expect must have that version's fields", e.Kind, stored)
	}
	return nil
}

// checkUnstored rejects the fields that are valid in a manifest, but that the grader never sees.
func (e *Expectation) checkUnstored() error {
	for _, key := range []string{"resourceVersion", "managedFields"} {
		if found := e.pattern.inEachForm("metadata", key); found != nil {
			return found[0].errorf("metadata.%s cannot be compared", key)
		}
	}
	for _, n := range e.pattern.inEachForm("metadata") {
		if len(n.fields) == 0 {
			return n.errorf("metadata is never empty; leave it out to accept any name")
		}
	}
	for _, namespace := range e.pattern.inEachForm("metadata", "namespace") {
		if namespace.form != null && e.isClusterScoped {
			return namespace.errorf("the kind %s has no namespace", e.Kind)
		}
	}
	if !e.isSecret() {
		return nil
	}
	if found := e.pattern.inEachForm("stringData"); found != nil {
		return found[0].errorf("stringData is never stored; expect data, with values in base64")
	}
	for _, data := range e.pattern.inEachForm("data") {
		if e.options.Manifests || isPresence(data) {
			continue
		}
		for _, key := range data.keys() {
			n := data.fields[key]
			isOperator := key == "anyOf" && n.form == sequence
			if n.form != null && !isPresence(n) && !isOperator {
				return n.errorf("a submission has only hashes of a Secret's values; write %s: {present: true}", key)
			}
		}
	}
	return nil
}

func (e *Expectation) isSecret() bool { return e.builtIn != nil && e.Kind == "Secret" }

// shape accepts a nil definition.
func (e *Expectation) shape(d *definition) shape {
	switch {
	case e.builtIn != nil:
		return goShape(reflect.TypeOf(e.builtIn.Hub.New()))
	case d != nil:
		return resourceShape(d.schema)
	}
	return resourceShape(nil)
}

// Name returns the name of the expected object, or "" if several names can match.
func (e *Expectation) Name() string { return e.pattern.at("metadata", "name").literal() }

// Namespace returns the namespace of the expected object, or "" if it has none or several can match.
func (e *Expectation) Namespace() string {
	switch {
	case e.isClusterScoped:
		return ""
	case e.Name() == "" || e.pattern.inEachForm("metadata", "namespace") != nil:
		return e.pattern.at("metadata", "namespace").literal()
	}
	return cmp.Or(e.options.Namespace, "default")
}

// resolved returns a copy with the lab's names and those of named objects. An object's name implies its namespace.
func (e *Expectation) resolved(replace func(string) string, objects named) *Expectation {
	c := *e
	if o := objects[e.Name()]; o != nil {
		c.options.Namespace = cmp.Or(o.Namespace, e.options.Namespace)
	}
	c.pattern = e.pattern.replaced(func(text string, isPattern bool) string {
		return objects.replace(replace(text), isPattern)
	}, false)
	return &c
}
