package job

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiserver/pkg/storage/names"

	"kuberow/controllers/internal/workload"
)

// The completion indexes of a Job: which are complete, which are free, and how a pod learns its own.

// indexSet is a set of indexes as ranges, in order and with room between them: a Job may have a billion.
type indexSet []indexRange

type indexRange struct{ first, last int }

// parseIndexes reads "1,3-5", as far as it is below completions.
func parseIndexes(text string, completions int) indexSet {
	var set indexSet
	for part := range strings.SplitSeq(text, ",") {
		from, to, ranged := strings.Cut(part, "-")
		if !ranged {
			to = from
		}
		first, err1 := strconv.Atoi(from)
		last, err2 := strconv.Atoi(to)
		if last = min(last, completions-1); err1 == nil && err2 == nil && first <= last {
			set = append(set, indexRange{first, last})
		}
	}
	return set.normal()
}

// normal sorts the ranges and joins those that touch.
func (s indexSet) normal() indexSet {
	slices.SortFunc(s, func(a, b indexRange) int { return a.first - b.first })
	out := s[:0]
	for _, r := range s {
		if n := len(out); n > 0 && r.first <= out[n-1].last+1 {
			out[n-1].last = max(out[n-1].last, r.last)
		} else {
			out = append(out, r)
		}
	}
	return out
}

// with adds indexes.
func (s indexSet) with(indexes []int) indexSet {
	out := slices.Clone(s)
	for _, i := range indexes {
		out = append(out, indexRange{i, i})
	}
	return out.normal()
}

// has tells whether an index is in the set.
func (s indexSet) has(index int) bool {
	i, _ := slices.BinarySearchFunc(s, index, func(r indexRange, index int) int { return r.last - index })
	return i < len(s) && s[i].first <= index
}

// common counts the indexes that two sets share.
func (s indexSet) common(other indexSet) (n int) {
	for i, j := 0, 0; i < len(s) && j < len(other); {
		n += max(0, min(s[i].last, other[j].last)-max(s[i].first, other[j].first)+1)
		if s[i].last < other[j].last {
			i++
		} else {
			j++
		}
	}
	return n
}

func (s indexSet) size() int {
	n := 0
	for _, r := range s {
		n += r.last - r.first + 1
	}
	return n
}

// String writes the set as upstream does: two in a row are listed, more are a range.
func (s indexSet) String() string {
	var parts []string
	for _, r := range s {
		switch r.last - r.first {
		case 0:
			parts = append(parts, strconv.Itoa(r.first))
		case 1:
			parts = append(parts, strconv.Itoa(r.first), strconv.Itoa(r.last))
		default:
			parts = append(parts, fmt.Sprintf("%d-%d", r.first, r.last))
		}
	}
	return strings.Join(parts, ",")
}

// lacking gives the first n indexes below completions that are not in the set.
func (s indexSet) lacking(n, completions int) []int {
	var out []int
	next := 0
	for _, r := range append(slices.Clone(s), indexRange{completions, completions}) {
		for ; next < r.first && len(out) < n; next++ {
			out = append(out, next)
		}
		next = r.last + 1
	}
	return out
}

// freeIndexes finds the first n indexes that are neither complete nor have a pod.
func (s *jobStep) freeIndexes(n int) []int {
	var taken []int
	for _, p := range s.pods {
		if index, valid := s.index(p); valid &&
			(workload.PodActive(p) || (workload.PodTerminating(p) && !s.replacesTerminating())) {
			taken = append(taken, index)
		}
	}
	over := slices.Concat(s.completed, s.failedIndexes).normal()
	return over.with(taken).lacking(n, int(*s.job.Spec.Completions))
}

// index reads a pod's index, and says whether the Job has one of that number. Without indexes every pod is as good as another.
func (s *jobStep) index(p *corev1.Pod) (index int, valid bool) {
	if !s.indexed() {
		return 0, true
	}
	i, err := strconv.Atoi(p.Annotations[batchv1.JobCompletionIndexAnnotation])
	return i, err == nil && i >= 0 && i < int(*s.job.Spec.Completions)
}

// giveIndex tells a pod its index: as label, annotation, hostname and variable.
func giveIndex(p *corev1.Pod, job string, index int) {
	text := strconv.Itoa(index)
	if p.Labels == nil {
		p.Labels = map[string]string{}
	}
	if p.Annotations == nil {
		p.Annotations = map[string]string{}
	}
	p.Labels[batchv1.JobCompletionIndexAnnotation], p.Annotations[batchv1.JobCompletionIndexAnnotation] = text, text
	p.Spec.Hostname = job + "-" + text
	suffix := "-" + text + "-" // the API server would truncate a long prefix here
	p.GenerateName = job[:min(len(job), names.MaxGeneratedNameLength-len(suffix))] + suffix
	variable := corev1.EnvVar{Name: "JOB_COMPLETION_INDEX", ValueFrom: &corev1.EnvVarSource{
		FieldRef: &corev1.ObjectFieldSelector{FieldPath: fmt.Sprintf("metadata.labels['%s']", batchv1.JobCompletionIndexAnnotation)},
	}}
	for _, list := range [][]corev1.Container{p.Spec.InitContainers, p.Spec.Containers} {
		for i := range list {
			if !slices.ContainsFunc(list[i].Env, func(own corev1.EnvVar) bool { return own.Name == variable.Name }) {
				list[i].Env = append(list[i].Env, variable)
			}
		}
	}
}
