package scenarios

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"
)

var (
	// omitted has the fields that differ between any two clusters, and bulky ones that controllers only copy.
	omitted = sets.New(strings.Fields(`
		uid resourceVersion generation managedFields creationTimestamp lastTransitionTime lastUpdateTime lastProbeTime
		lastPhaseTransitionTime lastHeartbeatTime endpoints.kubernetes.io/last-change-trigger-time
		clusterIP clusterIPs podIP podIPs ip node.alpha.kubernetes.io/ttl

		apiVersion namespace generateName scenario template jobTemplate volumeClaimTemplates data
		projected volumeMounts terminationMessagePath terminationMessagePolicy imagePullPolicy dnsPolicy schedulerName
		serviceAccount serviceAccountName enableServiceLinks preemptionPolicy terminationGracePeriodSeconds qosClass
		containerStatuses nodeInfo daemonEndpoints ephemeral`)...)

	// random matches UIDs, the times of this run, and pod IPs.
	random = regexp.MustCompile(`\w{8}(-\w{4}){3}-\w{12}|20[2-9]\d-[\d-]+T[\d:]+Z|192\.0\.2\.\d+`)
	suffix = regexp.MustCompile(`-[bcdfghj-np-tv-xz24-9]{5}\b`)

	// defaultToleration matches the two that admission adds to almost every pod.
	defaultToleration = regexp.MustCompile(
		`^\{effect=NoExecute key=node.kubernetes.io/(not-ready|unreachable) operator=Exists tolerationSeconds=300\}$`)

	lifecycle = regexp.MustCompile(`(?m)^(metadata.deletionTimestamp|spec.nodeName|status).*`)
)

// describe returns an object as lines that do not depend on the cluster or the run. Each has one field, except for
// a pod's lifecycle: several pods may have the same masked name, and it matters which of them is deleted.
func describe(o *object, namespace string, hashes []string) (lines []string) {
	aliases := []string{namespace, "$NS"}
	for i, hash := range hashes {
		aliases = append(aliases, hash, fmt.Sprint("H", i+1))
	}
	d := describer{o, strings.NewReplacer(aliases...)}
	for key, value := range o.Object {
		fields, nested := value.(map[string]any)
		if !nested || omitted.Has(key) {
			lines = append(lines, d.fields("", map[string]any{key: value})...)
		} else {
			lines = append(lines, d.fields(key+".", fields)...)
		}
	}
	lines = slices.DeleteFunc(lines, func(line string) bool { return strings.HasPrefix(line, "metadata.name=") })
	slices.Sort(lines)
	if o.resource == "pods" {
		together := lifecycle.FindAllString(strings.Join(lines, "\n"), -1)
		lines = append([]string{strings.Join(together, " ")}, slices.DeleteFunc(lines, lifecycle.MatchString)...)
	}
	name := o.resource + "/" + d.value(o.GetName())
	for i := range lines {
		lines[i] = name + " " + lines[i]
	}
	return lines
}

type describer struct {
	*object
	aliases *strings.Replacer
}

func (d describer) fields(prefix string, fields map[string]any) (texts []string) {
	for key, value := range fields {
		switch {
		case omitted.Has(key):
			continue
		case key == "message" && fields["type"] == "PodScheduled": // it counts the nodes of other worlds
			continue
		case key == "conditions" && d.resource == "persistentvolumeclaims" && d.GetDeletionTimestamp() != nil:
			continue // on both sides, the last update of Unused races with the deletion
		case key == "observedGeneration" && d.resource == "pods":
			continue
		case key == "observedGeneration": // the number of writes depends on timing
			value = value == d.GetGeneration()
		}
		if text := d.value(value); text != "" {
			texts = append(texts, prefix+d.value(key)+"="+text)
		}
	}
	return texts
}

// value formats maps and lists alike, as sorted sets. An empty one counts as absent.
func (d describer) value(value any) string {
	var parts []string
	switch value := value.(type) {
	case nil:
	case map[string]any:
		parts = d.fields("", value)
	case []any:
		for _, item := range value {
			if text := d.value(item); !defaultToleration.MatchString(text) {
				parts = append(parts, text)
			}
		}
	case string:
		if value == "" {
			return `""`
		}
		return suffix.ReplaceAllString(random.ReplaceAllString(d.aliases.Replace(value), "*"), "-*")
	default:
		return fmt.Sprint(value)
	}
	if len(parts) == 0 {
		return ""
	}
	slices.Sort(parts)
	return "{" + strings.Join(parts, " ") + "}"
}
