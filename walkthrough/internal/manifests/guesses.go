package manifests

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
)

// Where the simulator cannot run a program, a placeholder listens on the container's declared ports, or on all if it
// declares none. To learn whether that guess decided a criterion, the submission is graded again with the opposite one.

// A Guess is a container for which the simulator assumed a result.
type Guess struct{ Container, Image, Message string }

// Finding describes the guess.
func (g Guess) Finding() Finding {
	return newFinding(NotRun, g.Image, strings.Replace(g.Message, "image "+g.Image, "image", 1))
}

// Guesses reads the simulator's events since the lab's setup, including those of pods that no longer exist.
func Guesses(ctx context.Context, db *sqlx.DB) (guesses []Guess, err error) {
	var events []struct{ Field, Message, Pod string }
	err = db.SelectContext(ctx, &events, `
		SELECT coalesce(e.value ->> '$.involvedObject.fieldPath', '') AS field,
			coalesce(e.value ->> 'message', '') AS message,
			coalesce((SELECT value FROM kv WHERE value IS NOT NULL AND mod_revision < e.mod_revision
				AND key = printf('/registry/pods/%s/%s',
					e.value ->> '$.involvedObject.namespace', e.value ->> '$.involvedObject.name')
				ORDER BY mod_revision DESC), '{}') AS pod
		FROM kv AS e
		WHERE e.key GLOB '/registry/events/*' AND e.value ->> 'reason' = 'NotSimulated'
			AND e.mod_revision > (SELECT revision FROM lab)`)
	if err != nil {
		return nil, fmt.Errorf("read the simulator's events: %w", err)
	}
	for _, event := range events {
		var pod corev1.Pod
		if err := json.Unmarshal([]byte(event.Pod), &pod); err != nil {
			return nil, err
		}
		for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
			guess := Guess{c.Name, c.Image, event.Message}
			if strings.HasSuffix(event.Field, "{"+c.Name+"}") && !slices.Contains(guesses, guess) {
				guesses = append(guesses, guess)
			}
		}
	}
	return guesses, nil
}

// unusedPort is declared to keep a placeholder from listening on all ports.
const unusedPort int64 = 1

// OtherPorts returns plans in which the placeholders listen elsewhere. dialed has the ports in the lab's steps, which
// may connect without a Service.
func (p Plan) OtherPorts(guesses []Guess, dialed []int64) (all []Alternative) {
	for _, stricter := range []bool{false, true} {
		var images []string
		plan, changed := p.edited(func(o Object) {
			for _, container := range o.containers("containers") {
				image := field[string](container, "image")
				guessed := slices.ContainsFunc(guesses, func(g Guess) bool {
					return g.Image == image && g.Container == field[string](container, "name")
				})
				if guessed && reverseGuess(container, undeclared(o, append(p.targetPorts(o), dialed...)), stricter) {
					images = append(images, image)
				}
			}
		})
		if !changed {
			continue
		}
		slices.Sort(images)
		reason := "a guessed port decided this: it passes only if " + strings.Join(slices.Compact(images), " or ") +
			" listens on a port that its container does not declare"
		all = append(all, Alternative{plan, reason, stricter})
	}
	return all
}

// reverseGuess closes the ports of a container that declares none if stricter is set. Otherwise, it opens the given
// ports in a container that declares others. It reports whether it changed the container.
func reverseGuess(container map[string]any, ports []int64, stricter bool) bool {
	declared := field[[]any](container, "ports")
	listensOnAll := len(declared) == 0
	if len(ports) == 0 || listensOnAll != stricter {
		return false
	}
	if stricter {
		ports = []int64{unusedPort}
	}
	for _, port := range ports {
		declared = append(declared, map[string]any{"containerPort": port})
	}
	container["ports"] = declared
	return true
}

// undeclared returns those of the ports that no container of the object declares.
func undeclared(o Object, ports []int64) []int64 {
	for _, container := range o.containers("containers") {
		for _, item := range field[[]any](container, "ports") {
			declared, _ := item.(map[string]any)
			ports = slices.DeleteFunc(ports, func(port int64) bool { return port == declared["containerPort"] })
		}
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}

// targetPorts returns the port numbers to which the plan's Services send traffic for a workload.
func (p Plan) targetPorts(workload Object) (ports []int64) {
	podLabels := labels.Set((&unstructured.Unstructured{Object: workload.pod()}).GetLabels())
	for _, o := range slices.Concat(p...) {
		if o.GetKind() != "Service" || o.GetNamespace() != workload.GetNamespace() {
			continue
		}
		var service corev1.Service
		valid := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &service) == nil
		if !valid || !labels.SelectorFromValidatedSet(service.Spec.Selector).Matches(podLabels) {
			continue
		}
		for _, port := range service.Spec.Ports {
			if port.TargetPort.IntVal != 0 {
				ports = append(ports, int64(port.TargetPort.IntVal))
			} else if port.TargetPort.StrVal == "" {
				ports = append(ports, int64(port.Port))
			}
		}
	}
	return ports
}
