// Package simulate has the annotations by which a person scripts what kuberow plays: simulated pods, and the nodes of its fleet.
//
// Purpose: one list, which the players read (simulator, controllers/internal/node), the API warns from when a
// key or a value is misspelt, and kuberow fail --help prints. Why here: all of these may import it, and it imports none of them.
// The hard part is to warn of all that would be passed over in silence, and of nothing else. Nothing can be lost.
package simulate

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
)

// Own is what the keys of all annotations begin with that are meant for kuberow, and Prefix what those of this package do.
const (
	Own    = "kuberow.dev/"
	Prefix = Own + "simulate-"
)

// The annotations of a pod.
const (
	StartDelay      = Prefix + "start-delay"
	ReadyDelay      = Prefix + "ready-delay"
	ExitAfter       = Prefix + "exit-after"
	ExitCode        = Prefix + "exit-code"
	ExitReason      = Prefix + "exit-reason"
	ExitTimes       = Prefix + "exit-times"
	ProbeFailsAfter = Prefix + "probe-fails-after"
	StopDelay       = Prefix + "stop-delay"
	CrashAt         = Prefix + "crash-at"
	MissingImage    = Prefix + "missing-image"
	Log             = Prefix + "log"
	CPU             = Prefix + "cpu"
	Memory          = Prefix + "memory"
)

// NodeFailure is the annotation of a node.
const NodeFailure = Prefix + "failure"

// What can be wrong with a node. A silent one was cut off: it says nothing, and others must notice.
const (
	Silent         = "silent"
	NotReady       = "not-ready"
	MemoryPressure = "memory-pressure"
	DiskPressure   = "disk-pressure"
	PIDPressure    = "pid-pressure"
)

// Annotation is one of a pod.
type Annotation struct {
	Key, Example, Does string
	OfPod              bool // and not of one of its containers
	wants              string
	reads              func(string) error
}

// PodAnnotations are all of them, in the order in which they are explained.
func PodAnnotations() []Annotation {
	duration := func(v string) error { _, err := time.ParseDuration(v); return err }
	number := func(v string) error { _, err := strconv.ParseUint(v, 10, 31); return err }
	moment := func(v string) error { _, err := time.Parse(time.RFC3339Nano, v); return err }
	quantity := func(v string) error { _, err := ParseUsage(v); return err }
	text := func(string) error { return nil }
	const span, count = "a duration such as 30s", `a number, such as "1"`
	return []Annotation{
		{StartDelay, "5s", "stay in ContainerCreating for this long", true, span, duration},
		{ReadyDelay, "10s", "stay unready for this long", false, span, duration},
		{ExitAfter, "30s", "containers exit after this long", false, span, duration},
		{ExitCode, `"1"`, "exit code (exit-after defaults to 1s)", false, count, number},
		{ExitReason, "OOMKilled", "termination reason to report", false, "", text},
		{ExitTimes, `"2"`, "exit only this many times", false, count, number},
		{ProbeFailsAfter, "20s", "probes start failing after this long", false, span, duration},
		{StopDelay, "20s", "take this long to stop, unless killed", false, span, duration},
		{MissingImage, "busybox:1.38", "fail to pull this image; * matches any", true, "", text},
		{Log, "hello", "kubectl logs shows this text", false, "", text},
		{CPU, "250m", "report this CPU usage", false, "a quantity such as 250m", quantity},
		{Memory, "64Mi", "report this memory usage", false, "a quantity such as 64Mi", quantity},
		{CrashAt, "2026-12-17T10:00:00Z", "running containers crash once at this time", false, "a time such as 2026-12-17T10:00:00Z", moment},
	}
}

// usageSyntax excludes signs, and exponents, which can take minutes to parse.
var usageSyntax = regexp.MustCompile(`^\d{1,15}(\.\d{1,9})?([numkMGT]|[KMGT]i)?$`)

// ParseUsage returns the value of a CPU or Memory annotation, in cores or bytes.
func ParseUsage(value string) (float64, error) {
	if !usageSyntax.MatchString(value) {
		return 0, fmt.Errorf("invalid quantity %q", value)
	}
	q, err := resource.ParseQuantity(value)
	return q.AsApproximateFloat64(), err
}

// CheckPod says what is wrong with the annotations of a pod that has these containers: keys that nobody reads and values that
// nobody understands. The keys of the result are theirs.
func CheckPod(annotations map[string]string, containers []string) map[string]string {
	var wrong map[string]string
	for key, value := range annotations {
		if !strings.HasPrefix(key, Own) {
			continue
		}
		if text := checkPodKey(key, value, containers); text != "" {
			if wrong == nil {
				wrong = map[string]string{}
			}
			wrong[key] = text
		}
	}
	return wrong
}

func checkPodKey(key, value string, containers []string) string {
	all := PodAnnotations()
	name, container, one := strings.Cut(strings.TrimPrefix(key, Prefix), ".")
	i := slices.IndexFunc(all, func(a Annotation) bool { return a.Key == Prefix+name })
	switch {
	case i < 0 || !strings.HasPrefix(key, Prefix):
		return "unknown annotation; pods support " + names(all)
	case one && all[i].OfPod:
		return "this annotation applies to the whole pod; remove the suffix ." + container
	case one && !slices.Contains(containers, container):
		return fmt.Sprintf("the pod has no container %q; it has %s", container, strings.Join(containers, ", "))
	case all[i].reads(value) != nil:
		return fmt.Sprintf("invalid value %q: expected %s", value, all[i].wants)
	}
	return ""
}

func names(all []Annotation) string {
	out := make([]string, len(all))
	for i, a := range all {
		out[i] = strings.TrimPrefix(a.Key, Own)
	}
	slices.Sort(out)
	return strings.Join(out, ", ")
}

// CheckNode is the same for a node.
func CheckNode(annotations map[string]string) map[string]string {
	wrong := map[string]string{}
	for key, value := range annotations {
		if key == NodeFailure {
			if err := CheckFailure(value); err != nil {
				wrong[key] = err.Error()
			}
		} else if strings.HasPrefix(key, Prefix) {
			wrong[key] = "unknown annotation; nodes support " + strings.TrimPrefix(NodeFailure, Own)
		}
	}
	return wrong
}

// CheckFailure refuses a failure that no node can have.
func CheckFailure(how string) error {
	can := []string{DiskPressure, MemoryPressure, NotReady, PIDPressure, Silent}
	if slices.Contains(can, how) {
		return nil
	}
	return fmt.Errorf("unknown node failure %q; valid values: %s", how, strings.Join(can, ", "))
}
