package drill

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/walkthrough/inspect/ripple"
)

// A snapshot holds every object at one revision. It is a copy, because the student can compact the history.
type snapshot struct {
	revision int64
	objects  map[string][]byte // by key
	nodes    map[string]nodeFiles
}

// A write is a row of kv that a client, not a controller, wrote.
type write struct {
	Revision int64
	Key      string
	Value    []byte // nil for a deletion
	Command  string // such as "kubectl edit"; for other clients, the API verb
}

// A change is the net effect of writes on one field. With an empty path, it is the object's creation or deletion.
type change struct {
	ripple.Field
	object ref
	by     write // the last write that contributed
}

// The values of change.Now for a whole object.
const (
	created = "created"
	deleted = "deleted"
)

func (d *drill) snapshot(ctx context.Context) (snapshot, error) {
	s := snapshot{revision: d.desk.Cluster().Store().Revision(), objects: map[string][]byte{}}
	var rows []write
	err := d.desk.Database().SelectContext(ctx, &rows,
		`SELECT kv.key, CAST(value AS BLOB) AS value FROM live JOIN kv USING (id)`)
	if err != nil {
		return s, fmt.Errorf("read the cluster's objects: %w", err)
	}
	for _, row := range rows {
		s.objects[row.Key] = row.Value
	}
	s.nodes, err = d.readNodes(ctx)
	return s, err
}

// changesSince returns what clients have changed: nodes' files, and then objects, oldest first. An experiment that was
// undone leaves no change.
func (d *drill) changesSince(ctx context.Context, s snapshot) (changes []change, err error) {
	var writes []write
	err = d.desk.Database().SelectContext(ctx, &writes, `
		SELECT r.revision, r.key, iif(r.verb LIKE 'delete%', NULL, CAST(kv.value AS BLOB)) AS value,
			iif(r.command = '', r.verb, r.command) AS command
		FROM request AS r JOIN kv ON kv.mod_revision = r.revision AND kv.key = r.key
		WHERE r.revision > ? AND r.step = 0 AND r.agent <> 'node-fleet'
			AND (r.user NOT LIKE 'system:%' OR r.user = 'system:admin')
		ORDER BY r.revision`, s.revision)
	if err != nil {
		return nil, fmt.Errorf("read the cluster's history: %w", err)
	}
	nodes, err := d.readNodes(ctx)
	if err != nil {
		return nil, err
	}
	changes = fileChanges(s.nodes, nodes)
	byKey := map[string][]write{}
	for _, w := range writes {
		byKey[w.Key] = append(byKey[w.Key], w)
	}
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		changes = append(changes, netChanges(s.objects[key], byKey[key])...)
	}
	slices.SortStableFunc(changes, func(a, b change) int {
		parentA, _ := splitPath(a.Path)
		parentB, _ := splitPath(b.Path)
		return cmp.Or(cmp.Compare(a.by.Revision, b.by.Revision), cmp.Compare(parentA, parentB))
	})
	return changes, nil
}

// netChanges compares an object, which is nil if it did not exist, with the result of the writes to it.
func netChanges(original []byte, writes []write) (changes []change) {
	last := writes[len(writes)-1]
	object := refOf(last.Value)
	switch {
	case original == nil && last.Value == nil:
		return nil
	case last.Value == nil:
		return []change{{ripple.Field{Now: deleted}, refOf(original), last}}
	case original == nil:
		changes = []change{{ripple.Field{Now: created}, object, writes[0]}}
		if ref("Pod").includes(object) { // its dozens of default values would bury the fix
			return changes
		}
	}
	author := map[string]write{}
	previous := original
	for _, w := range writes {
		for _, f := range ripple.Compare(previous, w.Value) {
			author[f.Path] = w
		}
		previous = w.Value
	}
	for _, f := range ripple.Compare(original, last.Value) {
		if isWorthShowing(f) {
			by, ok := author[f.Path]
			if !ok { // a later write has shifted the item's position
				by = last
			}
			changes = append(changes, change{f, object, by})
		}
	}
	return changes
}

// generated matches fields that the server or kubectl fills in.
var generated = regexp.MustCompile(`^(apiVersion|kind|status|spec\.clusterIPs?)\b` +
	`|^spec\.taints\[node\.kubernetes\.io/|\.(terminationMessage\w+|successThreshold|serviceAccount)$`)

func isWorthShowing(f ripple.Field) bool {
	if strings.HasPrefix(f.Path, "metadata.") {
		return strings.HasPrefix(f.Path, "metadata.labels")
	}
	if generated.MatchString(f.Path) {
		return false
	}
	// The fields that follow show that a map or list was filled or emptied. An empty selector has a meaning of its own.
	isHeading := func(value string) bool { return value == "{...}" || value == "[...]" }
	return !isHeading(f.Was) && !isHeading(f.Now) || strings.HasSuffix(f.Path, "Selector")
}

func refOf(object []byte) ref {
	var header metav1.PartialObjectMetadata
	if json.Unmarshal(object, &header) != nil {
		return ""
	}
	return ref(header.Kind + "/" + header.Name)
}

// overwrites reports whether c changed something that the incident wrote.
func (c change) overwrites(i *incident) bool {
	return slices.ContainsFunc(i.changes, func(broke change) bool {
		pathsOverlap := c.Path == broke.Path || c.Path == "" || broke.Path == ""
		return c.by.Key == broke.by.Key && pathsOverlap
	})
}

// isRestart reports whether c only replaced pods, or started one for debugging.
func (c change) isRestart() bool {
	return ref("Pod").includes(c.object) || strings.HasSuffix(c.Path, "/restartedAt]")
}

// closeness rates how likely it is that c works around an incident; 0 means that nothing connects them.
func (c change) closeness(i *incident) (score int) {
	if slices.ContainsFunc(i.Related, func(r ref) bool { return r.includes(c.object) }) {
		score = len("spec.template.spec.containers") // beats a field that shares little more than the pod template
	}
	if c.isOnNode() && strings.HasPrefix(c.by.Key, i.Node+":") {
		score = 1
	}
	for _, broke := range i.changes {
		if c.by.Key == broke.by.Key {
			score = max(score, 1+commonPrefix(c.Path, broke.Path))
		}
	}
	return score
}

func commonPrefix(a, b string) (n int) {
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return n
}

// attribute groups the student's changes by the incident that they address, and the rest under nil. An incident whose
// own fields were not touched gets the changes that are closest to it.
func attribute(incidents []*incident, changes []change) map[*incident][]change {
	untouched := slices.DeleteFunc(slices.Clone(incidents), func(i *incident) bool { return i.overwrittenBy(changes) })
	fixes := map[*incident][]change{}
	for _, c := range changes {
		var owner *incident
		if n := slices.IndexFunc(incidents, c.overwrites); n >= 0 {
			owner = incidents[n]
		} else if len(untouched) > 0 && !c.isRestart() {
			owner = slices.MaxFunc(untouched, func(a, b *incident) int { return c.closeness(a) - c.closeness(b) })
			if c.closeness(owner) == 0 {
				owner = nil
			}
		}
		fixes[owner] = append(fixes[owner], c)
	}
	return fixes
}

func (i *incident) overwrittenBy(changes []change) bool {
	return slices.ContainsFunc(changes, func(c change) bool { return c.overwrites(i) })
}

// undoneBy reports whether the changes restore everything that the incident wrote.
func (i *incident) undoneBy(changes []change) bool {
	for _, broke := range i.changes {
		undoes := func(c change) bool {
			if broke.isOnNode() && broke.Path == "" { // the file was created or deleted
				return c.by.Key == broke.by.Key && c.Path == ""
			}
			if i.Create != nil {
				return c.by.Key == broke.by.Key && c.by.Value == nil
			}
			return c.by.Key == broke.by.Key && c.Path == broke.Path && c.Now == broke.Was
		}
		if !slices.ContainsFunc(changes, undoes) {
			return false
		}
	}
	return true
}
