package diagnose

// The past cannot tell apart the writes that lay dormant together. What they changed often can.

import (
	"encoding/json"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/model/podspec"
)

// unseenByPrograms are the fields of a pod that decide where it runs or how it stops, but not how it runs.
var unseenByPrograms = strings.Fields(`affinity nodeSelector tolerations topologySpreadConstraints priorityClassName
	schedulerName terminationGracePeriodSeconds imagePullSecrets terminationMessagePolicy preStop
	schedulingGates ephemeralContainers`)

// matters reports whether a difference within a suspect could have introduced the problem.
func (q *inquiry) matters(s suspect, v *version, d difference) bool {
	isBroad := s.Key == q.subject && (strings.HasSuffix(s.Path, ".spec") || strings.HasSuffix(s.Path, "ontainers"))
	switch {
	case d.path.has("tolerations") && d.was == nil, d.path.has("taints", "unschedulable") && d.now == nil:
		return false // it only allows more
	case d.path.has("taints") && d.path.has(itemName(corev1.TaintNodeUnschedulable, 0)):
		return false // it only repeats a cordon
	case s.Path == "$.kind" && s.Key != q.subject:
		return d.now == nil // the problem is that it is missing
	case s.Key == "/registry/minions/" && d.path.has("labels"):
		return q.fits(v.Before) && !q.fits(v.After)
	case s.Key == "/registry/minions/": // a taint or cordon takes nothing away if the pod could not use the node
		return q.fits(v.After)
	case d.path.has("hard") && q.Rule == "admission":
		return strings.Contains(q.facts.resources, d.name())
	case s.Key == q.limitRanges() && q.Kind == "Pod":
		return q.hasDefault(d)
	case isBroad && q.isOfProgram():
		return !d.path.has(unseenByPrograms...)
	case isBroad && q.only != nil:
		return d.path.has(q.only...)
	}
	return true
}

// fits reports whether a version of a node has the labels and the size that the pod needs.
func (q *inquiry) fits(text []byte) bool {
	var node corev1.Node
	if json.Unmarshal(text, &node) != nil {
		return false
	}
	for name, request := range podspec.Requests(&q.pod, podspec.ResourceOptions{}) {
		if request.Cmp(node.Status.Allocatable[name]) > 0 {
			return false
		}
	}
	matches, _ := nodeaffinity.GetRequiredNodeAffinity(&q.pod).Match(&node) // an invalid term matches no node
	return matches
}

// hasDefault reports whether the pod has a LimitRange's default for the resource that it is short of.
func (q *inquiry) hasDefault(d difference) bool {
	hasValue := func(c corev1.Container) bool {
		request := c.Resources.Requests[corev1.ResourceName(d.name())]
		limit := c.Resources.Limits[corev1.ResourceName(d.name())]
		return d.path.has("defaultRequest") && d.now == request.String() ||
			d.path.has("default") && d.now == limit.String()
	}
	return strings.Contains(q.facts.resources, d.name()) && slices.ContainsFunc(q.containers(), hasValue)
}

func (q *inquiry) containers() []corev1.Container {
	return slices.Concat(q.pod.Spec.InitContainers, q.pod.Spec.Containers)
}

var commandWord = lazyregexp.New(`[\w.]+`)

// isInCommand reports whether a container's command names a variable or a key, or the variable that has the key.
func (q *inquiry) isInCommand(d difference) bool {
	for _, c := range q.containers() {
		words := commandWord().FindAllString(strings.Join(slices.Concat(c.Command, c.Args), " "), -1)
		if d.path.has("data") && slices.Contains(words, d.name()) {
			return true
		}
		for _, variable := range c.Env {
			isChanged := d.path.has(itemName(variable.Name, 0)) ||
				d.path.has("data") && d.name() == keyOf(variable.ValueFrom)
			if isChanged && slices.Contains(words, variable.Name) {
				return true
			}
		}
	}
	return false
}

func keyOf(source *corev1.EnvVarSource) string {
	switch {
	case source == nil:
	case source.ConfigMapKeyRef != nil:
		return source.ConfigMapKeyRef.Key
	case source.SecretKeyRef != nil:
		return source.SecretKeyRef.Key
	}
	return ""
}

// A weight says how well a change would explain a problem. It decides only among writes that the past cannot clear.
type weight int

const (
	unrelated  weight = iota
	incidental        // a new variable or key, which a program has so far done without, or a tuned number
	setting           // another value or image
	used              // a setting that the command names
	structural        // such as a mount or a security context
	direct            // what the rule says has failed
)

func (q *inquiry) weigh(d difference) weight {
	isFailingProbe := q.facts.Probe != "" && d.path.has(q.facts.Probe+"Probe")
	switch {
	case !q.isOfProgram(),
		isFailingProbe && d.path.has("httpGet", "tcpSocket", "grpc", "exec"),
		q.Rule == "out-of-memory" && d.path.has("limits") && d.path.has("memory"),
		q.facts.Ended == "start" && d.path.has("command") && !d.path.has("exec"):
		return direct
	case d.path.has("env", "data") && q.isInCommand(d):
		return used
	case isFailingProbe:
		return setting
	case d.path.has("env", "data") && d.was == nil,
		d.path.has("resources", "imagePullPolicy", "startupProbe", "readinessProbe", "livenessProbe"):
		return incidental
	case d.path.has("env", "data", "image", "ports"):
		return setting
	}
	return structural
}
