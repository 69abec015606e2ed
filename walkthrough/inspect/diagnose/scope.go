package diagnose

import (
	"context"
	"path"
	"slices"
	"strings"
)

// A key's folder is its last part but one: the object's namespace, or the resource of a cluster-scoped object.
func folderOf(key string) string { return path.Base(path.Dir(key)) }

// clusterFolders have the cluster-scoped objects that rules read, and what an import knows of its coverage.
var clusterFolders = strings.Fields(`minions namespaces storageclasses persistentvolumes ingressclasses gatewayclasses
	servicecidrs import`)

// scopeOf returns the keys of the objects, existing or not, that the rule of a problem may read.
func (r *reader) scopeOf(ctx context.Context, q *inquiry) (keys []string, err error) {
	if err := r.listKeys(ctx); err != nil {
		return nil, err
	}
	// An adopted pod need not have its workload's name.
	err = r.query(ctx, &keys, `SELECT ?1 UNION SELECT ?2
		UNION SELECT parent.key FROM owner CROSS JOIN live AS parent USING (uid)
			WHERE owner.key = ?1 AND parent.uid <> ''
		UNION SELECT key FROM live WHERE ?3 = 'service-name' AND key GLOB '/registry/services/specs/*'`,
		q.Key, q.subject, q.Rule)
	folders := append([]string{q.Namespace}, clusterFolders...)
	for _, s := range q.fields {
		folders = append(folders, folderOf(s.Key))
	}
	switch q.area {
	case "request_problems", "access_problems":
		folders = append(folders, "clusterroles", "clusterrolebindings")
	case networkArea:
		folders = append(folders, "kube-system")
	}
	slices.Sort(folders)
	for _, folder := range slices.Compact(folders) {
		for _, key := range r.keysByFolder[folder] {
			if q.needs(key) {
				keys = append(keys, key)
			}
		}
	}
	return keys, err
}

// needs leaves out the most numerous objects, unless they may be the subject's.
func (q *inquiry) needs(key string) bool {
	resource, _, _ := strings.Cut(strings.TrimPrefix(key, "/registry/"), "/")
	isOwn := strings.HasPrefix(path.Base(key), q.namePrefix())
	switch resource {
	case "leases", "controllerrevisions":
		return false
	case "endpointslices":
		return q.area == networkArea
	case "events":
		return isOwn && q.area != networkArea
	case "pods", "replicasets", "jobs":
		return isOwn || q.stage() == nil
	}
	return true
}

// namePrefix is how the names of the subject's pods and Events begin. Controllers shorten long names.
func (q *inquiry) namePrefix() string {
	name := path.Base(q.subject)
	return name[:min(len(name), 45)]
}

func (r *reader) listKeys(ctx context.Context) error {
	if r.keysByFolder != nil {
		return nil
	}
	var keys []string
	err := r.query(ctx, &keys, `SELECT DISTINCT key FROM kv`)
	r.keysByFolder = map[string][]string{}
	for _, key := range keys {
		r.keysByFolder[folderOf(key)] = append(r.keysByFolder[folderOf(key)], key)
	}
	return err
}
