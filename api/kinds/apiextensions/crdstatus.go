package apiextensions

import (
	"time"

	v1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// SetCondition is apihelpers.SetCRDCondition, which dates a transition by the host's clock, with the time given.
func SetCondition(d *v1.CustomResourceDefinition, c v1.CustomResourceDefinitionCondition, now time.Time) {
	old := apihelpers.FindCRDCondition(d, c.Type)
	transition := old == nil || old.Status != c.Status || old.LastTransitionTime.IsZero()
	apihelpers.SetCRDCondition(d, c)
	if transition {
		apihelpers.FindCRDCondition(d, c.Type).LastTransitionTime = metav1.NewTime(now)
	}
}
