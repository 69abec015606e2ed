package recording

import (
	"net/http"
	"slices"
	"strings"
)

// Helm's bookkeeping says nothing about a chart, but would take a quarter of its file. An update folds each write of
// a release to one line, and leaves out the reads that Helm sends for every chart. A replay folds what the file has
// folded, and requires a read only if the file has it.

const (
	releaseKey    = "(helm-release)"
	releasePrefix = "sh.helm.release.v1."
)

var releaseFields = []string{
	"apiVersion", "kind", "type", "data.release", "metadata.name", "metadata.namespace", "metadata.labels.name",
	"metadata.labels.owner", "metadata.labels.version", "metadata.labels.status", "metadata.labels.createdAt",
	"metadata.labels.modifiedAt",
}

// foldRelease returns any other body of a run as it is.
func foldRelease(fields []line) []line {
	body := &request{sent: fields}
	release, isRelease := strings.CutPrefix(body.field("metadata.name"), releasePrefix)
	if !isRelease || body.field("type") != "helm.sh/release.v1" {
		return fields
	}
	folded := line{key: releaseKey, text: strings.TrimSpace(release + " " + body.field("metadata.labels.status"))}
	others := withoutLines(fields, func(l line) bool { return slices.Contains(releaseFields, l.key) })
	return append([]line{folded}, others...)
}

// name returns that of the object in a request's path or body, or "".
func (r *request) name() string {
	if name := r.target().name; name != "" {
		return name
	}
	return r.nameInBody()
}

func (r *request) nameInBody() string {
	if release := r.field(releaseKey); release != "" {
		return releasePrefix + release[:max(0, strings.LastIndex(release, " "))]
	}
	return r.field("metadata.name")
}

// markHelmsReads takes the requests of one command. Helm reads its releases, and each object that it writes.
func markHelmsReads(requests []*request) {
	written := map[target]bool{}
	for _, r := range requests {
		written[r.exchange.object()] = written[r.exchange.object()] || r.isWrite()
	}
	for _, r := range requests {
		e := r.exchange
		if r.isWrite() || !strings.HasPrefix(e.Header.Get("User-Agent"), "Helm/") || e.subresource != "" {
			continue
		}
		selectsReleases := slices.Contains(strings.Split(e.Query.Get("labelSelector"), ","), "owner=helm")
		isRelease := e.isSecret() && (selectsReleases || strings.HasPrefix(e.name, releasePrefix))
		r.routine = (isRelease || e.name != "" && written[e.object()]) && (e.succeeded() || e.Status == http.StatusNotFound)
	}
}

// isRoutine reports whether a merged request is such a read, to which the user has added nothing.
func (m *merger) isRoutine(r *request) bool {
	was := m.recorded[r.samples[0]]
	isEdited := was != nil && len(was.assertions)+len(was.head.comments) > 0
	return !isEdited && !slices.ContainsFunc(r.present(), func(sample *request) bool { return !sample.routine })
}
