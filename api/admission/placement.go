package admission

// Optional plugins that restrict the nodes on which a pod may run.

import (
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"
)

// limitPodHardAntiAffinityTopology keeps one pod from reserving a whole zone or region.
func limitPodHardAntiAffinityTopology() Plugin {
	return Plugin{Name: "LimitPodHardAntiAffinityTopology", Validate: func(a *Attributes) error {
		pod := a.writtenPod()
		if pod == nil || pod.Spec.Affinity == nil || pod.Spec.Affinity.PodAntiAffinity == nil {
			return nil
		}
		for _, term := range pod.Spec.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
			if term.TopologyKey != corev1.LabelHostname {
				return apierrors.NewForbidden(corev1.Resource("pods"), pod.Name, fmt.Errorf(
					"affinity.PodAntiAffinity.RequiredDuringScheduling has TopologyKey %v but only key %v is allowed",
					term.TopologyKey, corev1.LabelHostname))
			}
		}
		return nil
	}}
}

const (
	nodeSelectorAnnotation = "scheduler.alpha.kubernetes.io/node-selector"
	clusterDefaultSelector = "clusterDefaultNodeSelector"
)

// nodeSelectors is PodNodeSelector. It adds a namespace's node selector, or else the cluster's, to new pods.
type nodeSelectors struct {
	lookup *lookup
	// configured has the labels that each namespace may select, and clusterDefaultSelector.
	configured map[string]labels.Set
}

func podNodeSelector(l *lookup) Plugin {
	s := &nodeSelectors{lookup: l, configured: map[string]labels.Set{}}
	return Plugin{
		Name: "PodNodeSelector", configure: s.configure,
		Mutate:   func(a *Attributes) error { return s.admit(a, true) },
		Validate: func(a *Attributes) error { return s.admit(a, false) },
	}
}

func (s *nodeSelectors) configure(data []byte) error {
	var file struct{ PodNodeSelectorPluginConfig map[string]string }
	if err := yaml.Unmarshal(data, &file); err != nil {
		return err
	}
	for name, selector := range file.PodNodeSelectorPluginConfig {
		set, err := labels.ConvertSelectorToLabelsMap(selector)
		if err != nil {
			return fmt.Errorf("podNodeSelectorPluginConfig.%s: %w", name, err)
		}
		s.configured[name] = set
	}
	return nil
}

func (s *nodeSelectors) admit(a *Attributes, merge bool) error {
	pod := a.newPod()
	if pod == nil {
		return nil
	}
	ns, err := s.lookup.existingNamespace(a)
	if apierrors.IsNotFound(err) {
		return apierrors.NewInternalError(fmt.Errorf("namespace %s does not exist", a.Namespace))
	} else if err != nil {
		return err
	}
	required := s.configured[clusterDefaultSelector]
	if selector, ok := ns.Annotations[nodeSelectorAnnotation]; ok {
		if required, err = labels.ConvertSelectorToLabelsMap(selector); err != nil {
			return failed("%v", err)
		}
	}
	reject := func(reason string) error {
		return apierrors.NewForbidden(corev1.Resource("pods"), pod.Name, errors.New(reason))
	}
	if labels.Conflicts(required, pod.Spec.NodeSelector) {
		return reject("pod node label selector conflicts with its namespace node label selector")
	}
	if merge && len(required) > 0 {
		pod.Spec.NodeSelector = labels.Merge(required, pod.Spec.NodeSelector)
	}
	allowed := s.configured[a.Namespace]
	if len(allowed) > 0 && !labels.SelectorFromValidatedSet(pod.Spec.NodeSelector).Matches(allowed) {
		return reject("pod node label selector labels conflict with its namespace whitelist")
	}
	return nil
}
