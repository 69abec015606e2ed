package diagnose

// The kubelet puts the address of each Service in a container's variables when it starts the container. A Service
// that is deleted and created again usually gets another address, and the variables keep the old one.
//
// This rule is not in object_problems, because it compares two revisions.

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"kuberow/internal/base/lazyregexp"
)

const staleAddressRule = "stale-address"

// addressVariable matches a variable with a Service's address. NAME_PORT has one too, but usually means something else.
var addressVariable = lazyregexp.New(`([A-Z][A-Z0-9_]*?)_(?:SERVICE_HOST|PORT_\d+_(?:TCP|UDP|SCTP)(?:_ADDR)?)\b`)

// An addressReader is a pod that may name such a variable, and its workload.
type addressReader struct {
	Symptom
	PodKey string `db:"pod_key"`
	Pod    []byte
}

const selectAddressReaders = `SELECT * FROM (
	SELECT printf('%s', w.json ->> '$.kind') AS kind, w.namespace, substr(workload, instr(workload, '/') + 1) AS name,
		w.key, pod_key, CAST(pod.value AS BLOB) AS pod
	FROM top_workloads AS w
		CROSS JOIN workload_pods AS own
			ON own.key = iif(instr(w.json, '_SERVICE_HOST') OR w.json GLOB '*_PORT_[0-9]*', w.key, NULL)
		CROSS JOIN live AS l ON l.key = pod_key CROSS JOIN kv AS pod ON pod.id = l.id
	WHERE workload IS NOT NULL)`

// staleAddresses returns a problem for each workload and Service whose former address a running container has.
func (r *reader) staleAddresses(ctx context.Context, objects selection) (problems []problem, err error) {
	var deleted []string
	err = r.query(ctx, &deleted, `SELECT key FROM kv WHERE key GLOB '/registry/services/specs/*' AND version = 0 LIMIT 1`)
	if err != nil || len(deleted) == 0 {
		return nil, err
	}
	var readers []addressReader
	if err := r.queryFor(ctx, &readers, selectAddressReaders, objects); err != nil {
		return nil, err
	}
	isReported := map[[2]string]bool{}
	for _, a := range readers {
		for _, use := range a.uses() {
			pair := [2]string{a.Key, use.service}
			if isReported[pair] {
				continue
			}
			found, err := r.staleAddress(ctx, a, use)
			if err != nil {
				return nil, err
			}
			isReported[pair] = found != nil
			problems = append(problems, found...)
		}
	}
	return problems, nil
}

// An addressUse is a running container whose spec names a variable of a Service.
type addressUse struct{ container, containerID, variable, service string }

func (a addressReader) uses() (uses []addressUse) {
	var pod corev1.Pod
	_ = json.Unmarshal(a.Pod, &pod) // of a damaged pod, the fields that can be read are enough
	if pod.DeletionTimestamp != nil || !ptr.Deref(pod.Spec.EnableServiceLinks, true) {
		return nil
	}
	running := map[string]string{}
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if status.State.Running != nil {
			running[status.Name] = status.ContainerID
		}
	}
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		spec, _ := json.Marshal(c) // it was decoded from JSON
		for _, match := range addressVariable().FindAllStringSubmatch(string(spec), -1) {
			isOwn := slices.ContainsFunc(c.Env, func(v corev1.EnvVar) bool { return v.Name == match[0] })
			if running[c.Name] != "" && !isOwn {
				service := strings.ToLower(strings.ReplaceAll(match[1], "_", "-"))
				uses = append(uses, addressUse{c.Name, running[c.Name], match[0], service})
			}
		}
	}
	return uses
}

// staleAddress returns one problem, or none if the Service has kept the address or the history does not tell.
func (r *reader) staleAddress(ctx context.Context, a addressReader, use addressUse) ([]problem, error) {
	var started []int64
	err := r.query(ctx, &started, `SELECT mod_revision FROM kv WHERE key = ? AND instr(value, json_quote(?))
		ORDER BY mod_revision LIMIT 1`, a.PodKey, use.containerID)
	if err != nil || len(started) == 0 {
		return nil, err
	}
	key := "/registry/services/specs/" + a.Namespace + "/" + use.service
	versions, err := r.versionsOf(ctx, key)
	var read, current string
	var deletion *version
	for _, v := range versions {
		current = clusterIP(v.After)
		switch {
		case v.Revision <= started[0]:
			read = current
		case v.Change == "deleted" && clusterIP(v.Before) == read:
			deletion = v
		}
	}
	if err != nil || read == "" || read == current || deletion == nil {
		return nil, err
	}
	service := "service/" + use.service
	p := problem{Symptom: a.Symptom, Rule: staleAddressRule, Suspects: encodeSuspects([]suspect{{key, "$.kind"}})}
	p.Symptom.Symptom = "has an outdated address"
	p.Command = withNamespace("kuberow history "+service, a.Namespace)
	p.origin = origin{write: &candidate{version: deletion}, isProven: true}
	const cause = "%s was %s after container %s started. Its variable %s still has the address %s, " +
		"so connections to it likely fail."
	if versions[len(versions)-1].Change == "deleted" {
		p.Cause = fmt.Sprintf(cause, service, "deleted", use.container, use.variable, read)
		p.facts.Missing = service
		return []problem{p}, nil
	}
	p.Cause = fmt.Sprintf(cause, service, "deleted and created again", use.container, use.variable, read)
	if current != "" {
		p.Cause += " A new container gets " + current + "."
	}
	return []problem{p}, nil
}

// clusterIP returns "" for a Service that has none, and for a deletion.
func clusterIP(value []byte) string {
	var service corev1.Service
	_ = json.Unmarshal(value, &service)
	if service.Spec.ClusterIP == corev1.ClusterIPNone {
		return ""
	}
	return service.Spec.ClusterIP
}
