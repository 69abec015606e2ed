package diagnose

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"kuberow/tables"
)

// neededKinds are the kinds without which some rules say nothing.
var neededKinds = strings.Fields(`Pod Deployment.apps ReplicaSet.apps StatefulSet.apps DaemonSet.apps Job.batch Event
	ConfigMap Secret Service Ingress.networking.k8s.io NetworkPolicy.networking.k8s.io PersistentVolumeClaim
	PersistentVolume StorageClass.storage.k8s.io Node ServiceAccount RoleBinding.rbac.authorization.k8s.io
	HorizontalPodAutoscaler.autoscaling PodDisruptionBudget.policy`)

// unchecked lists what the database cannot tell.
func (r *reader) unchecked(ctx context.Context, o Options, asked object) ([]string, error) {
	notes := []string{}
	_, isBuiltIn := tables.For(asked.Group, asked.Resource)
	if o.Key != "" && !isBuiltIn && asked.Group != "gateway.networking.k8s.io" {
		notes = append(notes, "a custom resource, except for its finalizers and its conditions Ready and Available")
	}
	namespace := cmp.Or(asked.Namespace, o.Namespace, "*")
	kinds, err := r.uncheckedKinds(ctx, namespace)
	if err != nil {
		return nil, err
	}
	undumped, err := r.notInDump(ctx, namespace, o.Key, asked.Workload)
	if err != nil {
		return nil, err
	}
	programs, err := r.uncheckedPrograms(ctx, namespace, o.Key)
	if err != nil {
		return nil, err
	}
	assumed, err := r.uncheckedInReadyMode(ctx, namespace)
	if err != nil {
		return nil, err
	}
	addresses, err := r.uncheckedAddresses(ctx, namespace, asked.Workload)
	if err != nil {
		return nil, err
	}
	notes = append(notes, slices.Concat(undumped, kinds, programs, assumed, addresses)...)
	if r.networkError != nil {
		notes = append(notes, "some connections, because the network model failed to "+r.networkError.Error())
	}
	var state struct {
		Unreadable                      int
		Interrupted, Recorded, Cordoned bool
	}
	err = r.tx.GetContext(ctx, &state, `SELECT
		(SELECT count(*) FROM live CROSS JOIN kv USING (id)
			WHERE live.key BETWEEN ?1 AND ?2 AND typeof(value) <> 'text') AS unreadable,
		EXISTS (SELECT * FROM all_objects WHERE key = ?1 AND json ->> '$.spec.unschedulable') AS cordoned,
		EXISTS (SELECT * FROM import_gaps WHERE ended IS NULL) AS interrupted,
		EXISTS (SELECT * FROM sqlite_schema WHERE name = 'api_request') AS recorded`,
		cmp.Or(o.Key, "/registry/"), cmp.Or(o.Key, "/registry0"))
	if state.Cordoned {
		notes = append(notes, "what blocks a drain; for that, run kuberow diagnose without an object")
	}
	if err == nil && state.Recorded { // a copy of the past lacks the table
		err = r.tx.GetContext(ctx, &state.Recorded, `SELECT EXISTS (SELECT * FROM api_request)`)
	}
	if state.Unreadable > 0 {
		notes = append(notes, fmt.Sprintf("objects that are not stored as JSON (%d)", state.Unreadable))
	}
	if state.Interrupted {
		notes = append(notes, "changes since the recording was interrupted (see the view import_gaps)")
	}
	if !state.Recorded {
		notes = append(notes, unrecorded)
	}
	return notes, err
}

const unrecorded = "denied API reads, which only kuberow serve --record-requests stores"

// noteForbidden extends the note about unrecorded requests if a failing pod's log suggests a denial. Unlike the plain
// note, that one is printed with findings.
func (r *reader) noteForbidden(ctx context.Context, report *Report) error {
	i := slices.Index(report.Unchecked, unrecorded)
	if i < 0 || !r.logs || len(report.Findings) == 0 {
		return nil
	}
	var keys, pods []string
	for _, f := range report.Findings {
		keys = append(keys, f.Key)
		for _, affected := range f.Affects {
			keys = append(keys, affected.Key)
		}
	}
	err := r.query(ctx, &pods, `SELECT pod FROM live CROSS JOIN container_log ON pod_uid = uid
		WHERE key IN `+listed+` AND CAST(log AS TEXT) LIKE '%forbidden%' LIMIT 1`, jsonList(keys))
	for _, pod := range pods {
		report.Unchecked[i] += `; the log of pod/` + pod + ` says "forbidden"`
	}
	return err
}

// uncheckedKinds tells the kinds that an import has in part from those that it lacks.
func (r *reader) uncheckedKinds(ctx context.Context, namespace string) (notes []string, err error) {
	var scopes, present, partial, absent []string
	if err := r.query(ctx, &scopes, `SELECT scope FROM known_scopes`); err != nil || slices.Contains(scopes, "*") {
		return nil, err
	}
	err = r.query(ctx, &present, `SELECT printf('%s', kind) FROM all_objects
		WHERE key IN (SELECT min(key) FROM live WHERE ?1 IN ('*', namespace) OR namespace = '' GROUP BY resource)
		UNION SELECT kind FROM import_coverage WHERE state = 'read' AND ?1 = '*'`, namespace)
	for _, kind := range neededKinds {
		name, _, _ := strings.Cut(kind, ".")
		switch {
		case slices.Contains(scopes, kind+"/*"), slices.Contains(scopes, kind+"/"+namespace):
		case slices.Contains(present, name):
			partial = append(partial, name)
		default:
			absent = append(absent, name)
		}
	}
	if len(absent) > 0 {
		notes = append(notes, "kinds that the import lacks: "+strings.Join(absent, ", "))
	}
	if len(partial) > 0 {
		notes = append(notes, "kinds that the import may have only in part: "+strings.Join(partial, ", "))
	}
	return notes, err
}

// uncheckedPrograms names the containers for which the simulator has assumed a result. It also reads the Events that
// have expired, as far as the history has them.
func (r *reader) uncheckedPrograms(ctx context.Context, namespace, key string) ([]string, error) {
	var names []string
	err := r.query(ctx, &names, `
		SELECT DISTINCT printf('%s/%s', lower(o.kind), o.name)
			|| iif(o.namespace = 'default', '', ' in ' || o.namespace)
			|| coalesce(' (' || rtrim(substr(part.value, instr(part.value, '{') + 1), '}') || ')', '')
		FROM kv CROSS JOIN live AS pod ON pod.uid = kv.value ->> '$.involvedObject.uid' AND pod.uid <> ''
			CROSS JOIN pod_workloads AS w ON w.key = pod.key CROSS JOIN all_objects AS o ON o.key = workload_key
			CROSS JOIN json_each(json_array(kv.value ->> '$.involvedObject.fieldPath')) AS part
		WHERE kv.key > ?1 AND kv.key < ?1 || '~' AND instr(kv.value, '"reason":"NotSimulated"') AND json_valid(kv.value)
			AND (?2 IN ('', pod.key, workload_key) OR pod.key IN (SELECT pod_key FROM selector_matches WHERE key = ?2))
			AND NOT instr((SELECT json FROM all_objects WHERE key = pod.key), '"containerID":"docker://')
		ORDER BY 1`, "/registry/events/"+strings.TrimPrefix(namespace+"/", "*/"), key)
	return noteOn("what the simulator did not run (see the NotSimulated Events) in ", names), err
}

// uncheckedInReadyMode covers --pod-simulation=ready, which assumes results without an Event.
func (r *reader) uncheckedInReadyMode(ctx context.Context, namespace string) (notes []string, err error) {
	err = r.query(ctx, &notes, `
		SELECT 'the commands and probes of pods, which --pod-simulation=ready assumes to work'
		FROM setting WHERE name = 'pod-simulation' AND CASE value WHEN 'ready' THEN EXISTS (
			SELECT * FROM live CROSS JOIN kv USING (id)
			WHERE live.key > ?1 AND live.key < ?1 || '~' AND instr(kv.value, '"imageID":"simulated://')) END`,
		"/registry/pods/"+strings.TrimPrefix(namespace+"/", "*/"))
	return notes, err
}

// uncheckedAddresses names the ConfigMaps that a workload mounts, and the Secrets that it uses. workload_strings reads
// neither. Without a workload's key, it covers the namespace.
func (r *reader) uncheckedAddresses(ctx context.Context, namespace, workload string) ([]string, error) {
	var names []string
	err := r.query(ctx, &names, `
		SELECT DISTINCT printf('%s/%s', lower(target_kind), target_name)
			|| iif(w.namespace = 'default', '', ' in ' || w.namespace)
		FROM top_workloads AS w CROSS JOIN object_references AS r
			ON r.key = iif(instr(w.json, '"configMap"') OR instr(w.json, '"secret'), w.key, NULL)
		WHERE w.key BETWEEN ?2 AND ?2 || iif(?2 = '', '~', '') AND ?1 IN ('*', w.namespace) AND target_exists IS NOT 0
			AND (target_kind = 'Secret' AND field NOT GLOB '*imagePullSecrets*'
				OR target_kind = 'ConfigMap' AND field GLOB '*volumes*' AND target_name <> 'kube-root-ca.crt')
		ORDER BY 1`, namespace, workload)
	return noteOn("mounted configuration files and the values of Secrets, such as the addresses in ", names), err
}

// noteOn returns a note that ends in a list, or none if the list is empty.
func noteOn(subject string, names []string) []string {
	if len(names) == 0 {
		return nil
	}
	if more := len(names) - maxDetailLines; more > 0 {
		names = append(names[:maxDetailLines], fmt.Sprintf("and %d more", more))
	}
	return []string{subject + strings.Join(names, ", ")}
}
