package diagnose

// A controller that creates a Job or a claim only copies a template. If the copy was wrong from the start, the origin
// is the write to that template. Pods need no such step, because their subject is already the workload.

import (
	"cmp"
	"context"
	"slices"
	"strings"
)

// A template is where an object was copied from.
type template struct {
	Key, Path string
	Worked    int64 // the revision that created the last earlier copy that succeeded, or 0
}

// selectTemplate finds that of a CronJob's Job, a StatefulSet's claim, which has no owner, or an ephemeral volume.
const selectTemplate = `
	SELECT cron.key, '$.spec.jobTemplate' AS path, (SELECT coalesce(max(create_revision), 0) FROM kv
			WHERE kv.key BETWEEN rtrim(?1, '0123456789') AND ?1 AND create_revision < ?2
				AND instr(value, cron.uid) AND instr(value, '"completionTime"')) AS worked
	FROM owner CROSS JOIN live AS cron USING (uid)
	WHERE owner.key = ?1 AND cron.resource = 'cronjobs'
	UNION ALL
	SELECT s.key, t.fullkey, 0 FROM all_objects AS s, json_each(s.json, '$.spec.volumeClaimTemplates') AS t
	WHERE s.key GLOB '/registry/statefulsets/*' AND rtrim(?1, '0123456789')
		= printf('/registry/persistentvolumeclaims/%s/%s-%s-', s.namespace, t.value ->> '$.metadata.name', s.name)
	UNION ALL
	SELECT o.key, v.fullkey || '.ephemeral.volumeClaimTemplate', 0
	FROM owner CROSS JOIN live AS pod USING (uid) CROSS JOIN pod_workloads AS w ON w.key = pod.key
		CROSS JOIN all_objects AS o ON o.key = workload_key
		CROSS JOIN json_each(o.json, template || '.spec.volumes') AS v
	WHERE owner.key = ?1
		AND ?1 = printf('/registry/persistentvolumeclaims/%s/%s-%s', pod.namespace, pod.name, v.value ->> 'name')`

// followTemplate replaces an origin that is a controller's creation of the failing object.
func (r *reader) followTemplate(ctx context.Context, s *search, o origin) (origin, error) {
	copied := o.write
	if copied == nil || copied.Key != s.Key || copied.Change != "created" || !copied.ByController {
		return o, nil
	}
	var found []template
	if err := r.query(ctx, &found, selectTemplate, copied.Key, copied.Revision); err != nil || len(found) == 0 {
		return o, err
	}
	versions, err := r.versionsOf(ctx, found[0].Key)
	if err != nil {
		return o, err
	}
	// A write to another suspect, such as the deletion of a StorageClass, can also have waited for the next copy.
	writes := slices.DeleteFunc(append(s.writesTo(found[0], versions), s.candidates...), func(c *candidate) bool {
		return c.Revision >= copied.Revision || c.Revision <= found[0].Worked || c.Key == copied.Key
	})
	if len(writes) == 0 {
		return origin{period: o.period, whyNone: s.whyNone(nil)}, nil
	}
	o.write = slices.MaxFunc(writes, func(a, b *candidate) int {
		return cmp.Or(cmp.Compare(a.weight, b.weight), cmp.Compare(a.ID, b.ID))
	})
	if o.write.IsLost {
		return origin{period: o.period, whyNone: s.whyNone(writes)}, nil
	}
	o.isProven = o.isProven && o.write.Command == copied.Command
	for _, c := range writes {
		if !o.isProven && c != o.write && !c.IsLost && !o.write.replaces(c) {
			o.rivals = append(o.rivals, c.Revision)
		}
	}
	slices.Sort(o.rivals)
	return o, nil
}

// writesTo returns the versions that changed the template's counterpart of a suspect. The rule's first suspect
// outweighs the others.
func (q *inquiry) writesTo(t template, versions []*version) (writes []*candidate) {
	var paths []fieldPath
	for _, s := range q.fields {
		if s.Key == q.Key {
			field := strings.TrimPrefix(strings.TrimSuffix(s.Path, ".kind"), "$")
			paths = append(paths, resolvePath(t.Path+field, versions[len(versions)-1].object))
		}
	}
	for _, v := range versions {
		c := &candidate{version: v}
		for _, d := range v.differences {
			i := slices.IndexFunc(paths, d.path.overlaps)
			if i >= 0 {
				c.paths = append(c.paths, d.path)
			}
			if i == 0 {
				c.weight = direct
			}
		}
		if len(c.paths) > 0 {
			writes = append(writes, c)
		}
	}
	return writes
}
