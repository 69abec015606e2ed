package job

import (
	"fmt"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/internal/workload"
)

// What a Job's podFailurePolicy says of a pod that failed, and its successPolicy of the indexes that succeeded.

// failurePolicy asks spec.podFailurePolicy what a failed pod means: Count when no rule says otherwise. For FailJob it gives the reason.
func failurePolicy(j *batchv1.Job, p *corev1.Pod) (action batchv1.PodFailurePolicyAction, why string) {
	if j.Spec.PodFailurePolicy == nil {
		return batchv1.PodFailurePolicyActionCount, ""
	}
	for i, rule := range j.Spec.PodFailurePolicy.Rules {
		what := ""
		if rule.OnExitCodes != nil {
			what = matchExitCode(rule.OnExitCodes, p)
		} else {
			what = matchPodCondition(rule.OnPodConditions, p)
		}
		switch {
		case what == "":
		case rule.Action == batchv1.PodFailurePolicyActionFailJob:
			return rule.Action, fmt.Sprintf("%s matching FailJob rule at index %d", what, i)
		default:
			return rule.Action, ""
		}
	}
	return batchv1.PodFailurePolicyActionCount, ""
}

// successPolicy tells which rule of spec.successPolicy the completed indexes fulfil, "" for none.
func successPolicy(j *batchv1.Job, completed indexSet) string {
	if j.Spec.SuccessPolicy == nil || len(completed) == 0 {
		return ""
	}
	for i, rule := range j.Spec.SuccessPolicy.Rules {
		have, need := completed.size(), -1
		if rule.SucceededIndexes != nil {
			asked := parseIndexes(*rule.SucceededIndexes, int(*j.Spec.Completions))
			have, need = asked.common(completed), asked.size()
		}
		if need > 0 && have == need || rule.SucceededCount != nil && need != 0 && have >= int(*rule.SucceededCount) {
			return fmt.Sprintf("Matched rules at index %d", i)
		}
	}
	return ""
}

// matchExitCode finds a container that ended as the rule says.
func matchExitCode(rule *batchv1.PodFailurePolicyOnExitCodesRequirement, p *corev1.Pod) string {
	for _, c := range slices.Concat(p.Status.ContainerStatuses, p.Status.InitContainerStatuses) {
		if (rule.ContainerName != nil && *rule.ContainerName != c.Name) || c.State.Terminated == nil || c.State.Terminated.ExitCode == 0 {
			continue
		}
		in := slices.Contains(rule.Values, c.State.Terminated.ExitCode)
		if in == (rule.Operator == batchv1.PodFailurePolicyOnExitCodesOpIn) {
			return fmt.Sprintf("Container %s for pod %s/%s failed with exit code %d", c.Name, p.Namespace, p.Name, c.State.Terminated.ExitCode)
		}
	}
	return ""
}

// matchPodCondition finds a condition that the rule names.
func matchPodCondition(rules []batchv1.PodFailurePolicyOnPodConditionsPattern, p *corev1.Pod) string {
	for _, rule := range rules {
		if c := workload.PodCondition(p, rule.Type); c != nil && c.Status == rule.Status {
			return fmt.Sprintf("Pod %s/%s has condition %s", p.Namespace, p.Name, c.Type)
		}
	}
	return ""
}
