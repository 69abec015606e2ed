package quota

// Arithmetic of resource lists. None of these changes its arguments.

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	quotav1 "k8s.io/apiserver/pkg/quota/v1"
)

// Keys lists the names, sorted.
func Keys(l corev1.ResourceList) []corev1.ResourceName { return slices.Sorted(maps.Keys(l)) }

// Mask keeps the given names.
func Mask(l corev1.ResourceList, names []corev1.ResourceName) corev1.ResourceList {
	return quotav1.Mask(l, names)
}

// Add sums up, name by name.
func Add(x, y corev1.ResourceList) corev1.ResourceList { return quotav1.Add(x, y) }

// Growth is what x has more than y, without what it has not more of.
func Growth(x, y corev1.ResourceList) corev1.ResourceList {
	return quotav1.RemoveZeros(quotav1.SubtractWithNonNegativeResult(x, y))
}

// Exceeded lists the names of x that are over the limit.
func Exceeded(x, limit corev1.ResourceList) []corev1.ResourceName {
	_, over := quotav1.LessThanOrEqual(x, limit)
	return slices.Sorted(slices.Values(over))
}

// Text prints name=quantity, as quota messages do.
func Text(l corev1.ResourceList) string {
	var parts []string
	for _, n := range Keys(l) {
		q := l[n]
		parts = append(parts, string(n)+"="+q.String())
	}
	return strings.Join(parts, ",")
}
