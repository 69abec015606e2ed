package statefulset

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The Recreate strategy never runs two revisions at once, and reports its progress in a condition.

const (
	recreateInProgress = "RecreateInProgress"
	recreateCompleted  = "RecreateCompleted"
)

// clear deletes all pods of other revisions at once, and reports whether they are gone.
func (s *setStep) clear() bool {
	gone := true
	for _, p := range slices.Concat(s.have, s.surplus) {
		if p.Labels[appsv1.StatefulSetRevisionLabel] == s.update.Name {
			continue
		}
		gone = false
		if p.DeletionTimestamp == nil {
			s.delete(p)
		}
	}
	switch {
	case !gone:
		s.setProgressing(corev1.ConditionTrue, recreateInProgress, "Deleting old revision pods")
	case s.current.Name != s.update.Name:
		s.setProgressing(corev1.ConditionTrue, recreateInProgress, "Waiting for new-revision pods to be created")
	}
	return gone
}

// finishRecreate leaves a set that was never updated without the condition.
func (s *setStep) finishRecreate() {
	if slices.ContainsFunc(s.status.Conditions, isProgressing) {
		s.setProgressing(corev1.ConditionFalse, recreateCompleted, "All pods recreated successfully")
	}
}

func isProgressing(c appsv1.StatefulSetCondition) bool {
	return c.Type == appsv1.StatefulSetProgressing
}

func (s *setStep) setProgressing(status corev1.ConditionStatus, reason, message string) {
	c := appsv1.StatefulSetCondition{
		Type: appsv1.StatefulSetProgressing, Status: status, Reason: reason, Message: message,
		LastTransitionTime: metav1.NewTime(s.Now()),
	}
	// The stored conditions are shared with the cache, and their transition time holds while the status does.
	stored := s.set.Status.Conditions
	i := slices.IndexFunc(stored, isProgressing)
	if i < 0 {
		s.status.Conditions = append(slices.Clip(stored), c)
		return
	}
	if stored[i].Status == status {
		c.LastTransitionTime = stored[i].LastTransitionTime
	}
	s.status.Conditions = slices.Clone(stored)
	s.status.Conditions[i] = c
}
