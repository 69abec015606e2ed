package apiserver

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	v1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilerrors "k8s.io/apimachinery/pkg/util/errors"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/util/webhook"

	"kuberow/api/kinds/apiextensions"
	"kuberow/controllers/internal/reconcile"
)

// The names of a CustomResourceDefinition are accepted when no other
// definition of its group has them; then it is established. Key: a definition.
// Woken by it, and by the others of its group when one gives up names. The
// steps of a definition, each a write, as watchers know them:
//
//	names   status.acceptedNames, NamesAccepted, Established False (Installing)
//	served  Established True. The registry has had the kind since the names were accepted (api/crd), so that who is
//	        told to go on finds it.
//
// For groups of the Kubernetes community a third condition says whether the API was approved.

// DefinitionNames decides about the names of definitions.
func DefinitionNames() reconcile.Controller {
	return reconcile.Controller{
		Name: "crd-naming-condition-controller", User: reconcile.ServerUser,
		Keys: reconcile.Watches{reconcile.CustomResourceDefinitions: func(v reconcile.View,
			c reconcile.Object) []reconcile.Key {
			keys := []reconcile.Key{reconcile.NameKey(c.Current())}
			gone, ok := c.Prev.(*v1.CustomResourceDefinition)
			if !ok {
				return keys
			}
			now, still := c.Now.(*v1.CustomResourceDefinition)
			if still && equality.Semantic.DeepEqual(now.Status.AcceptedNames, gone.Status.AcceptedNames) {
				return keys
			}
			for _, d := range reconcile.Typed[*v1.CustomResourceDefinition](v.List(reconcile.CustomResourceDefinitions,
				"", nil)) {
				if d.Name != gone.Name && d.Spec.Group == gone.Spec.Group {
					keys = append(keys, reconcile.NameKey(d))
				}
			}
			return keys
		}},
		Step: func(v reconcile.View, keys []reconcile.Key) reconcile.Outcome {
			given := map[string]*usedNames{}
			return reconcile.Each(reconcile.CustomResourceDefinitions,
				func(s *reconcile.Step, d *v1.CustomResourceDefinition) {
					stepNames(s, d, given)
				})(v, keys)
		},
	}
}

// stepNames writes the status that a definition should have next.
func stepNames(s *reconcile.Step, d *v1.CustomResourceDefinition, given map[string]*usedNames) {
	next, at := d.DeepCopy(), s.Now()
	switch {
	case !equality.Semantic.DeepEqual(d.Spec.Names, d.Status.AcceptedNames):
		if given[d.Spec.Group] == nil {
			given[d.Spec.Group] = namesInUse(s, d.Spec.Group)
		}
		decideNames(next, given[d.Spec.Group], at)
	case apihelpers.IsCRDConditionTrue(d, v1.NamesAccepted) && !apihelpers.IsCRDConditionTrue(d, v1.Established):
		establish(next, at)
	}
	if c := approval(d); c != nil && !apihelpers.IsCRDConditionEquivalent(c, apihelpers.FindCRDCondition(d, c.Type)) {
		apiextensions.SetCondition(next, *c, at)
	}
	if equality.Semantic.DeepEqual(next.Status, d.Status) {
		return
	}
	w := s.ConditionalStatusWrite(next.Status)
	w.Agent, w.Ignore = serverManager, reconcile.Gone
	s.Add(w)
	if apihelpers.IsCRDConditionTrue(next, v1.NamesAccepted) && !apihelpers.IsCRDConditionTrue(next, v1.Established) {
		then := reconcile.Mutation(s.Key, reconcile.CustomResourceDefinitions, "status",
			d, func(now *v1.CustomResourceDefinition) error {
				if apihelpers.IsCRDConditionTrue(now, v1.NamesAccepted) {
					establish(now, at)
				}
				return nil
			})
		then.Agent, then.Ignore = serverManager, reconcile.Gone
		s.Add(then)
	}
}

// usedNames are the names that the definitions of a group hold.
type usedNames struct{ resources, kinds sets.Set[string] }

func namesInUse(v reconcile.View, group string) *usedNames {
	u := &usedNames{resources: sets.New[string](), kinds: sets.New[string]()}
	for _, d := range definitionsOf(v, group) {
		u.take(&d.Status.AcceptedNames)
	}
	return u
}

// definitionsOf lists the CRDs of a group. Their names end with it, so an unreadable one blocks only its own group.
func definitionsOf(v reconcile.View, group string) (found []*v1.CustomResourceDefinition) {
	all, unreadable := reconcile.ListReadable(v, reconcile.CustomResourceDefinitions, "")
	for _, row := range unreadable {
		if schema.ParseGroupResource(row.Name).Group == group {
			reconcile.Block(v, row)
		}
	}
	for _, d := range reconcile.Typed[*v1.CustomResourceDefinition](all) {
		if d.Spec.Group == group {
			found = append(found, d)
		}
	}
	return found
}

func (u *usedNames) take(n *v1.CustomResourceDefinitionNames) {
	u.resources.Insert(n.Plural, n.Singular)
	u.resources.Insert(n.ShortNames...)
	u.kinds.Insert(n.Kind, n.ListKind)
}

// decideNames sets accepted names and the two conditions. What is accepted counts as used for the next one of the same step.
func decideNames(d *v1.CustomResourceDefinition, used *usedNames, at time.Time) {
	wanted, names := d.Spec.Names, &d.Status.AcceptedNames
	accepted := v1.CustomResourceDefinitionCondition{
		Type: v1.NamesAccepted, Status: v1.ConditionTrue, Reason: "NoConflicts", Message: "no conflicts found",
	}
	refuse := func(reason string, err error) {
		accepted.Status, accepted.Reason, accepted.Message = v1.ConditionFalse, reason, err.Error()
	}
	for _, one := range []struct {
		want   string
		have   *string
		used   sets.Set[string]
		reason string
	}{
		{wanted.Plural, &names.Plural, used.resources, "PluralConflict"},
		{wanted.Singular, &names.Singular, used.resources, "SingularConflict"},
		{"", nil, nil, ""}, // short names come here: a later reason replaces an earlier one
		{wanted.Kind, &names.Kind, used.kinds, "KindConflict"},
		{wanted.ListKind, &names.ListKind, used.kinds, "ListKindConflict"},
	} {
		switch {
		case one.have == nil:
			if err := freeShortNames(wanted.ShortNames, names.ShortNames, used.resources); err != nil {
				refuse("ShortNamesConflict", err)
			} else {
				names.ShortNames = wanted.ShortNames
			}
		case one.want != *one.have && one.used.Has(one.want):
			refuse(one.reason, inUse(one.want))
		default:
			*one.have = one.want
		}
	}
	names.Categories = wanted.Categories
	apiextensions.SetCondition(d, accepted, at)
	switch old := apihelpers.FindCRDCondition(d, v1.Established); {
	case old != nil && old.Status == v1.ConditionTrue:
	case accepted.Status == v1.ConditionTrue:
		apiextensions.SetCondition(d, v1.CustomResourceDefinitionCondition{
			Type: v1.Established, Status: v1.ConditionFalse, Reason: "Installing", Message: "the initial names have been accepted"}, at)
	case old == nil:
		apiextensions.SetCondition(d, v1.CustomResourceDefinitionCondition{
			Type: v1.Established, Status: v1.ConditionFalse, Reason: "NotAccepted", Message: "not all names are accepted"}, at)
	}
	used.take(names)
}

func freeShortNames(want, have []string, used sets.Set[string]) error {
	var errs []error
	for _, name := range want {
		if !slices.Contains(have, name) && used.Has(name) {
			errs = append(errs, inUse(name))
		}
	}
	return utilerrors.NewAggregate(errs)
}

func inUse(name string) error { return fmt.Errorf("%q is already in use", name) }

// establish says that the kind is served, unless the CA bundle of its conversion webhook is invalid.
func establish(d *v1.CustomResourceDefinition, at time.Time) {
	if c := d.Spec.Conversion; c != nil && c.Webhook != nil && c.Webhook.ClientConfig != nil &&
		len(webhook.ValidateCABundle(nil, c.Webhook.ClientConfig.CABundle)) > 0 {
		apiextensions.SetCondition(d, v1.CustomResourceDefinitionCondition{
			Type: v1.Established, Status: v1.ConditionFalse, Reason: "InvalidCABundle", Message: "The conversion webhook CABundle is invalid"}, at)
		return
	}
	apiextensions.SetCondition(d, v1.CustomResourceDefinitionCondition{
		Type: v1.Established, Status: v1.ConditionTrue, Reason: "InitialNamesAccepted", Message: "the initial names have been accepted"}, at)
}

// approval is the condition of definitions in groups of the Kubernetes community, nil for all others.
func approval(d *v1.CustomResourceDefinition) *v1.CustomResourceDefinitionCondition {
	if !apihelpers.IsProtectedCommunityGroup(d.Spec.Group) {
		return nil
	}
	c := &v1.CustomResourceDefinitionCondition{Type: v1.KubernetesAPIApprovalPolicyConformant, Status: v1.ConditionFalse}
	state, message := apihelpers.GetAPIApprovalState(d.Annotations)
	c.Message = message
	switch state {
	case apihelpers.APIApproved:
		c.Status, c.Reason = v1.ConditionTrue, "ApprovedAnnotation"
	case apihelpers.APIApprovalBypassed:
		c.Reason = "UnapprovedAnnotation"
	case apihelpers.APIApprovalMissing:
		c.Reason = "MissingAnnotation"
	default:
		c.Reason = "InvalidAnnotation"
	}
	return c
}
