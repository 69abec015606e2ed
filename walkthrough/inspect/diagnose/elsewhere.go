package diagnose

// A manifest without a namespace lands in the default one, so an object that seems to be missing often exists.

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
)

// misplaceable maps the key prefixes of the objects that others name to their kinds, as known_scopes has them.
var misplaceable = map[string]string{
	"/registry/persistentvolumeclaims": "PersistentVolumeClaim",
	"/registry/configmaps":             "ConfigMap",
	"/registry/secrets":                "Secret",
	"/registry/services/specs":         "Service",
	"/registry/deployments":            "Deployment.apps",
	"/registry/statefulsets":           "StatefulSet.apps",
	"/registry/replicasets":            "ReplicaSet.apps",
	"/registry/controllers":            "ReplicationController",
}

// selectOtherNamespaces returns nothing unless the object is known to be missing: the rule says so, or no import has
// left out its kind.
const selectOtherNamespaces = `SELECT namespace FROM live
	WHERE key BETWEEN ?1 || '/' AND ?1 || '0' AND name = ?3
		AND NOT EXISTS (SELECT * FROM live WHERE key = printf('%s/%s/%s', ?1, ?2, ?3))
		AND (?5 OR EXISTS (SELECT * FROM known_scopes WHERE scope IN ('*', ?4 || '/*', ?4 || '/' || ?2)))
	ORDER BY namespace`

// elsewhere returns a sentence for each missing object that a problem depends on, and that another namespace has.
func (r *reader) elsewhere(ctx context.Context, p problem) (sentences []string, err error) {
	q, err := r.newInquiry(ctx, p)
	if err != nil {
		return nil, err
	}
	for _, s := range slices.Concat(q.fields, q.pullSecrets()) {
		prefix := path.Dir(path.Dir(s.Key))
		kind := misplaceable[prefix]
		if kind == "" {
			continue
		}
		name := path.Base(s.Key)
		var others []string
		err := r.query(ctx, &others, selectOtherNamespaces, prefix, folderOf(s.Key), name, kind, s.Path == "$.kind")
		if err != nil {
			return nil, err
		}
		where := "another namespace"
		if len(others) > 1 {
			where = "other namespaces"
		}
		kind, _, _ = strings.Cut(kind, ".")
		subject := fmt.Sprintf("However, %s/%s exists in %s: ", strings.ToLower(kind), name, where)
		for _, list := range noteOn(subject, others) {
			if !slices.Contains(sentences, list+".") {
				sentences = append(sentences, list+".")
			}
		}
	}
	return sentences, nil
}

// pullSecrets returns a pod's imagePullSecrets, if the problem depends on that list.
func (q *inquiry) pullSecrets() (secrets []suspect) {
	if !slices.ContainsFunc(q.fields, func(s suspect) bool { return strings.HasSuffix(s.Path, ".imagePullSecrets") }) {
		return nil
	}
	for _, secret := range q.pod.Spec.ImagePullSecrets {
		secrets = append(secrets, suspect{"/registry/secrets/" + q.Namespace + "/" + secret.Name, "$.data"})
	}
	return secrets
}
