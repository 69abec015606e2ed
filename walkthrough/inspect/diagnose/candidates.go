package diagnose

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"kuberow/internal/base/fielddiff"
)

// A version is a row of kv that may have changed more than an object's status.
type version struct {
	ID, Revision  int64
	Command       int64 // the first revision of the command that led to it
	Key, Change   string
	IsLost        bool `db:"is_lost"` // what came before it was compacted, or never imported
	ByController  bool `db:"by_controller"`
	ByPerson      bool `db:"by_person"`
	Before, After []byte

	object      any
	differences []difference

	isRecreation bool
	novel        []difference // of a recreation: how it differs from the object that was deleted
}

// versionsOf returns the versions of the objects that a suspect's key stands for, oldest first.
func (r *reader) versionsOf(ctx context.Context, key string) ([]*version, error) {
	versions, isKnown := r.versions[key]
	if isKnown {
		return versions, nil
	}
	err := r.query(ctx, &versions, `
		SELECT kv.id, h.revision, coalesce(q.origin, 0) AS command, kv.key, change,
			change = 'imported' OR kv.prev_id > 0 AND prev.id IS NULL AS is_lost,
			printf('%s', q.user) GLOB 'system:*controller*' AS by_controller, printf('%s', q.command) <> '' AS by_person,
			CAST(prev.value AS BLOB) AS "before", CAST(kv.value AS BLOB) AS "after"
		FROM kv CROSS JOIN history AS h USING (id) LEFT JOIN kv AS prev ON prev.id = kv.prev_id
			LEFT JOIN request AS q ON q.id = kv.request_id
		WHERE kv.key BETWEEN ?1 AND ?1 || iif(?1 GLOB '*/', '~', '')
			AND (is_lost OR coalesce(q.path, '') NOT GLOB '*/' || ?2 || '/status')
		ORDER BY kv.id`, key, cmp.Or(key[strings.LastIndex(key, "/")+1:], "*"))
	deleted := map[string][]byte{}
	for _, v := range versions {
		v.object = fielddiff.Decode(v.After)
		v.differences = slices.DeleteFunc(differences(fielddiff.Decode(v.Before), v.object, innermost), shortensGrace)
		if v.Change == "updated" && !v.IsLost && slices.ContainsFunc(v.differences, isBinding) {
			v.differences = slices.DeleteFunc(v.differences, func(d difference) bool { return !v.ByPerson || !isBinding(d) })
		}
		switch {
		case v.Change == "deleted":
			deleted[v.Key] = v.Before
		case v.Change == "created" && deleted[v.Key] != nil:
			v.isRecreation = true
			v.novel = differences(fielddiff.Decode(deleted[v.Key]), v.object, innermost)
		}
	}
	r.versions[key] = versions
	return versions, err
}

// isBinding recognizes the scheduler's write, which is a step of every pod's start and not an edit. A person's
// binding is one only for a problem that suspects the field itself.
func isBinding(d difference) bool { return d.field == "spec.nodeName" && d.was == nil }

// shortensGrace recognizes a repeated deletion, such as the kubelet's. Only the first one is the request.
func shortensGrace(d difference) bool {
	return d.field == "metadata.deletionTimestamp" && d.was != nil && d.now != nil
}

// isAssigned recognizes what differs between two pods from one manifest: the node, and the token's volume.
func isAssigned(d difference) bool {
	isToken := func(name string) bool { return strings.HasPrefix(name, "kube-api-access-") }
	return d.field == "spec.nodeName" && d.now == nil || slices.ContainsFunc(d.path, isToken)
}

// A candidate is a write that changed a suspect, or created the failing object.
type candidate struct {
	*version
	paths  []fieldPath // what it changed within the suspects
	weight weight
}

// candidatesOf returns the candidates of a problem, oldest first.
func (r *reader) candidatesOf(ctx context.Context, q *inquiry) ([]*candidate, error) {
	byID := map[int64]*candidate{}
	own, err := r.versionsOf(ctx, q.subject)
	if err != nil {
		return nil, err
	}
	for _, v := range own {
		if v.Change == "created" || v.IsLost {
			byID[v.ID] = &candidate{version: v}
		}
	}
	for _, s := range q.fields {
		versions, err := r.versionsOf(ctx, s.Key)
		if err != nil {
			return nil, err
		}
		q.addCandidates(byID, s, versions)
	}
	return slices.SortedFunc(maps.Values(byID), func(a, b *candidate) int { return cmp.Compare(a.ID, b.ID) }), nil
}

func (q *inquiry) addCandidates(byID map[int64]*candidate, s suspect, versions []*version) {
	// A template that is newer than the failing pod is not the pod's.
	isTemplate := q.template != "$" && q.podCreated > 0 && strings.HasPrefix(s.Path, q.template)
	versions = slices.DeleteFunc(slices.Clone(versions), func(v *version) bool {
		return v.Key == q.subject && (v.Change == "deleted" || isTemplate && v.Revision > q.podCreated)
	})
	if len(versions) == 0 {
		return
	}
	path := resolvePath(s.Path, versions[len(versions)-1].object)
	for _, v := range versions {
		c := cmp.Or(byID[v.ID], &candidate{version: v})
		before := c.weight
		for _, d := range v.differences {
			isStep := v.Change == "updated" && isBinding(d) && !strings.HasSuffix(s.Path, ".nodeName")
			if path.overlaps(d.path) && !isStep && q.matters(s, v, d) {
				c.paths = append(c.paths, d.path)
				c.weight = max(c.weight, q.weigh(d))
			}
		}
		isNovel := func(d difference) bool { return path.overlaps(d.path) && !isAssigned(d) }
		if v.Key == q.subject && v.isRecreation && !slices.ContainsFunc(v.novel, isNovel) {
			c.weight = before // it only restarts what was there, which can reveal another write
		}
		if q.isOfProgram() && v.Change == "created" && s.Key != q.limitRanges() { // it sets every field, which singles out none
			c.weight = min(c.weight, setting)
		}
		if len(c.paths) > 0 || v.IsLost {
			byID[v.ID] = c
		}
	}
}

// replaces reports whether a write has set all that an earlier one did, or repeats it on another object for the same
// command, as kubectl taint nodes --all does.
func (c *candidate) replaces(earlier *candidate) bool {
	isSameCommand := c.Command == earlier.Command && c.Change == "updated" && earlier.Change == "updated"
	if c.ID <= earlier.ID || earlier.IsLost || c.Key != earlier.Key && !isSameCommand {
		return false
	}
	isKept := func(p fieldPath) bool { return !slices.ContainsFunc(c.paths, p.overlaps) }
	return !slices.ContainsFunc(earlier.paths, isKept)
}
