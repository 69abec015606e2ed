package optest

import (
	"fmt"
	"slices"
	"strings"

	"kuberow/internal/base/screen"
)

func (t *template) addStandIn(description string) { t.standIns.Store(description, true) }

// printStandIns names what became ready or succeeded only by assumption, which a passing test does not vouch for.
func (t *test) printStandIns() {
	if t.template == nil {
		return
	}
	var all []string
	for key := range t.standIns.Range {
		description, _ := key.(string)
		isOperator := t.deployment.hasContainer(description) || t.old != nil && t.old.deployment.hasContainer(description)
		if !isOperator {
			all = append(all, screen.Plain(description))
		}
	}
	if len(all) == 0 {
		return
	}
	slices.Sort(all)
	fmt.Fprintln(t.Out, "Note: pods are simulated, so these were assumed to work:")
	fmt.Fprintln(t.Out, indent(all, maxDetails))
}

// hasContainer reports whether a stand-in is a part of the operator's own pod, which has had its note.
func (d *deployment) hasContainer(standIn string) bool {
	if d == nil {
		return false
	}
	pod := d.spec.Template.Spec
	for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
		if strings.HasSuffix(standIn, fmt.Sprintf("container %s (%s)", c.Name, c.Image)) {
			return true
		}
	}
	return false
}
