package importer

import (
	"cmp"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/walkthrough/inspect/importer/dump"
)

// Support bundles, must-gathers and Velero backups are trees of JSON and YAML files. These patterns cover what only a
// file's path tells.
var (
	bundleList   = regexp.MustCompile(`(?:^|/)cluster-resources/([a-z-]+)(?:/[^/]+)?\.json$`)
	bundleEvents = regexp.MustCompile(`-events\.json$`) // of a collector's pod
	bundleLog    = regexp.MustCompile(`(?:^|/)cluster-resources/pods/logs/([^/]+)/([^/]+)/([^/]+?)(-previous)?\.log$`)

	mustGatherLog = regexp.MustCompile(
		`(?:^|/)namespaces/([^/]+)/pods/([^/]+)/[^/]+/([^/]+)/logs/(?:current|(previous))(?:\.insecure)?\.log$`)

	// These files hold the list of one namespace, or of a cluster-scoped kind.
	bundleScope = regexp.MustCompile(
		`(?:^|/)cluster-resources/(?:custom-resources/[^/]+?|[a-z-]+)(?:/([a-z0-9-]+))?\.(?:json|yaml)$`)
	mustGatherScope = regexp.MustCompile(`(?:^|/)(?:namespaces/([a-z0-9-]+)|cluster-scoped-resources)/[^/]+/[a-z]+\.yaml$`)

	// Velero marks the directory of the preferred version with a suffix.
	veleroOtherVersion = regexp.MustCompile(
		`(?:^|/)resources/[^/]+/v\d+(?:(?:alpha|beta)\d+)?/(?:cluster|namespaces/[^/]+)/[^/]+\.json$`)
)

// bundleNames are the resources whose name in a support bundle is neither their plural nor their singular.
var bundleNames = map[string]string{"pvs": "persistentvolumes", "pvcs": "persistentvolumeclaims"}

// itemTypeAt returns the kind of the objects in a list of a support bundle, which older ones do not state.
func itemTypeAt(path string) schema.GroupVersionKind {
	name := "events"
	if match := bundleList.FindStringSubmatch(path); match != nil {
		name = cmp.Or(bundleNames[match[1]], strings.ReplaceAll(match[1], "-", ""))
	} else if !bundleEvents.MatchString(path) {
		return schema.GroupVersionKind{}
	}
	for _, r := range builtInKinds().All() {
		if r.Prefix != "" && (r.Name == name || r.Singular == name) {
			return r.Hub.GVK.GroupKind().WithVersion(unstatedVersion)
		}
	}
	return schema.GroupVersionKind{}
}

// collectedAt reports whether the collector of a bundle wrote a list, and for which namespace.
func collectedAt(path string, l dump.List) (namespace string, ok bool) {
	match := bundleScope.FindStringSubmatch(path)
	if match == nil && l.ItemType.Kind != "" { // a user's folders can have these names, but kubectl get states no type
		match = mustGatherScope.FindStringSubmatch(path)
	}
	// Troubleshoot writes an array of the namespaces to which it was limited.
	if match == nil || l.Bare && l.ItemType.Kind == "Namespace" {
		return "", false
	}
	return match[1], true
}

// logAt reports whether a file is a container's log, and whose.
func logAt(path string) (log spooledLog, ok bool) {
	match := mustGatherLog.FindStringSubmatch(path)
	log.hasTimes = match != nil
	if match == nil {
		match = bundleLog.FindStringSubmatch(path)
	}
	if match != nil {
		log.namespace = match[1]
		log.pod = match[2]
		log.container = match[3]
		log.previous = match[4] != ""
	}
	return log, match != nil
}

func isOtherVersion(path string) bool { return veleroOtherVersion.MatchString(path) }
