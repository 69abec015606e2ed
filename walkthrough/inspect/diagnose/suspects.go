package diagnose

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// A suspect is a field that a problem depends on. A key that ends in a slash stands for all objects below it.
type suspect struct{ Key, Path string }

// An inquiry is the search for the write that introduced one problem.
type inquiry struct {
	problem
	subject  string // the key of the failing object; for a pod, that of its workload, which outlasts rollouts
	template string // for a pod, the path of its template in the subject

	pod        corev1.Pod // the failing one, if any
	podCreated int64      // a revision

	hasAlibi   bool    // what the rule blames has worked
	goodStarts []int64 // the revisions that created the pods in which it did; see addAlibi

	fields    []suspect
	only      []string // if set, the only fields that count within a pod spec or a list of containers
	isPartial bool     // the problem also depends on something that fields leaves out
}

// isOfProgram reports whether a program fails, so that the rule cannot tell which of its inputs matter.
func (q *inquiry) isOfProgram() bool { return q.Suspects == "" }

func (q *inquiry) limitRanges() string { return "/registry/limitranges/" + q.Namespace + "/" }

func (r *reader) newInquiry(ctx context.Context, p problem) (*inquiry, error) {
	q := &inquiry{problem: p, subject: p.Key}
	if p.Kind == "Pod" {
		if err := r.addPod(ctx, q); err != nil {
			return nil, err
		}
	}
	if p.Rule == "unschedulable" || p.Rule == "out-of-memory" { // admission adds resources that no template shows
		q.fields = append(q.fields, suspect{q.limitRanges(), "$.spec"})
	}
	if q.isOfProgram() {
		return q, r.addInputs(ctx, q)
	}
	var entries []suspect // a key can occur several times, so Go's decoder would lose some
	err := r.query(ctx, &entries, `SELECT printf('%s', key) AS key, printf('%s', value) AS path
		FROM json_each(iif(json_valid(?1), ?1, '{}'))`, p.Suspects)
	if err != nil {
		return nil, err
	}
	for _, entry := range entries {
		switch {
		case entry.Key == "webhook":
			err = r.addWebhook(ctx, q, entry.Path)
		case entry.Key == "selected":
			err = r.addSelected(ctx, q, entry.Path)
		case entry.Key == "only":
			q.only = strings.Fields(entry.Path)
		case entry.Key == "partial":
			q.isPartial = entry.Path == "1"
		case strings.HasPrefix(entry.Key, "/") && entry.Path != "":
			q.fields = append(q.fields, entry)
		}
	}
	return q, err
}

func (r *reader) addPod(ctx context.Context, q *inquiry) error {
	var found []struct {
		Workload, Template string
		Created            int64
		Value              []byte
	}
	err := r.query(ctx, &found, `SELECT workload_key AS workload, template, create_revision AS created, value
		FROM pod_workloads AS w CROSS JOIN live USING (key) CROSS JOIN kv USING (id) WHERE w.key = ?`, q.Key)
	for _, row := range found {
		q.subject = row.Workload
		q.template = row.Template
		q.podCreated = row.Created
		_ = json.Unmarshal(row.Value, &q.pod) // of a damaged pod, the fields that can be read are enough
	}
	return err
}

// addInputs adds a pod's template, and the parts of ConfigMaps and Secrets that the pod reads.
func (r *reader) addInputs(ctx context.Context, q *inquiry) error {
	if q.template == "" {
		return nil
	}
	var sources []suspect
	err := r.query(ctx, &sources, `
		SELECT printf('/registry/%ss/%s/%s', lower(target_kind), target_namespace, target_name) AS key,
			'$.data' || coalesce('."' || coalesce(source.value ->> 'key', item.value ->> 'key') || '"', '') AS path
		FROM object_references AS r CROSS JOIN all_objects AS pod USING (key)
			-- The reference is a name. The object around it can select keys.
			CROSS JOIN json_each(json_array(
				pod.json -> ('$.' || replace(replace(field, '.secretName', ''), '.name', '')))) AS source
			LEFT JOIN json_each(source.value, '$.items') AS item
		WHERE r.key = ? AND target_kind IN ('ConfigMap', 'Secret') AND target_name <> 'kube-root-ca.crt'
			AND field NOT GLOB '*imagePullSecrets*'`, q.Key)
	q.fields = append(q.fields, sources...)
	q.fields = append(q.fields, suspect{q.subject, q.template + ".spec"})
	return err
}

// addSelected adds the labels of a pod, unless its workload is a suspect already.
func (r *reader) addSelected(ctx context.Context, q *inquiry, pod string) error {
	var workloads []string
	err := r.query(ctx, &workloads, `SELECT workload_key FROM pod_workloads WHERE key = ?`, pod)
	isOwner := func(s suspect) bool { return slices.Contains(workloads, s.Key) }
	if len(workloads) > 0 && !slices.ContainsFunc(q.fields, isOwner) {
		q.fields = append(q.fields, suspect{pod, "$.metadata.labels"})
	}
	return err
}

// addWebhook adds the configuration of an admission webhook, its Service, and the workloads that fail to back that.
func (r *reader) addWebhook(ctx context.Context, q *inquiry, name string) error {
	var found []suspect
	err := r.query(ctx, &found, `WITH hook AS (
			SELECT o.key, h.fullkey AS path, printf('/registry/services/specs/%s/%s',
				h.value ->> '$.clientConfig.service.namespace', h.value ->> '$.clientConfig.service.name') AS service
			FROM all_objects AS o, json_each(o.json, '$.webhooks') AS h
			WHERE resource GLOB '*webhookconfigurations' AND h.value ->> 'name' = ?)
		SELECT key, path FROM hook
		UNION ALL SELECT service, '$.spec' FROM hook
		UNION ALL SELECT workload_key, '$.spec' FROM hook CROSS JOIN service_workloads AS s ON s.key = hook.service
		WHERE workload_key IS NOT NULL`, name)
	q.fields = append(q.fields, found...)
	return err
}

// encodeSuspects returns a value for the column suspects.
func encodeSuspects(suspects []suspect) string {
	var entries []string
	for _, s := range suspects {
		entries = append(entries, fmt.Sprintf("%q:%q", s.Key, s.Path))
	}
	return "{" + strings.Join(entries, ",") + "}"
}
