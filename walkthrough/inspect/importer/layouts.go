package importer

import (
	"cmp"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Support bundles, must-gathers and Velero backups are trees of JSON and YAML files. These patterns cover what only a
// file's path tells.
var (
	bundleList   = regexp.MustCompile(`(?:^|/)cluster-resources/([a-z-]+)(?:/[^/]+)?\.json$`)
	bundleEvents = regexp.MustCompile(`-events\.json$`) // of a collector's pod
	bundleLog    = regexp.MustCompile(`(?:^|/)cluster-resources/pods/logs/([^/]+)/([^/]+)/([^/]+?)(-previous)?\.log$`)

	mustGatherLog = regexp.MustCompile(
		`(?:^|/)namespaces/([^/]+)/pods/([^/]+)/[^/]+/([^/]+)/logs/(?:current|(previous))(?:\.insecure)?\.log$`)

	// These files hold the list of one namespace, in a support bundle, a must-gather and a cluster-info dump.
	namespaceLists = []*regexp.Regexp{
		regexp.MustCompile(`(?:^|/)cluster-resources/(?:custom-resources/[^/]+|[a-z-]+)/([a-z0-9-]+)\.(?:json|yaml)$`),
		regexp.MustCompile(`(?:^|/)namespaces/([a-z0-9-]+)/[^/]+/[a-z]+\.yaml$`),
		regexp.MustCompile(`(?:^|/)([a-z0-9-]+)/` +
			`(?:events|replication-controllers|services|daemonsets|deployments|replicasets|pods)\.(?:json|yaml)$`),
	}

	veleroNamespaced = regexp.MustCompile(`(?:^|/)resources/[^/]+/(?:[^/]+/)?namespaces/[^/]+/[^/]+\.json$`)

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

// namespaceAt returns the namespace whose list a file holds, or "" if its path does not tell.
func namespaceAt(path string) string {
	for _, pattern := range namespaceLists {
		if match := pattern.FindStringSubmatch(path); match != nil {
			return match[1]
		}
	}
	return ""
}

// hasAllOfItsKind recognizes the directories that have one file for each object of a kind. Of cluster-scoped objects,
// a Velero backup has only those that belong to the application.
func hasAllOfItsKind(path string) bool {
	return strings.Contains("/"+path, "/cluster-scoped-resources/") || veleroNamespaced.MatchString(path)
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
