package diagnose

// A token names its ServiceAccount by UID, so it is invalid once that account is deleted, even if another takes the name.
//
// This rule is not in object_problems. SQLite limits the tables that one statement refers to, and a larger view would
// break the queries that are close to that limit.

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

const staleTokenRule = "stale-token"

// A tokenHolder is a pod with a token, and its workload.
type tokenHolder struct {
	Symptom
	Account        string
	AccountKey     string `db:"account_key"`
	AccountCreated int64  `db:"account_created"` // in Unix seconds; 0 if the account does not exist
	Deletion       int64  // the revision of the account's last deletion; 0 if the history has none
	PodCreated     int64  `db:"pod_created"` // a revision
	Pod            []byte
	IsBound        bool `db:"is_bound"`
	Now            int64
}

// selectTokenHolders reads a workload's pods only if its account is missing, was once deleted, or is newer than it.
const selectTokenHolders = `SELECT * FROM (
	SELECT printf('%s', w.json ->> '$.kind') AS kind, w.namespace, substr(workload, instr(workload, '/') + 1) AS name,
		w.key, account.value AS account, account_key.value AS account_key, coalesce(created.value, 0) AS account_created,
		coalesce(deletion.value, 0) AS deletion, pod.create_revision AS pod_created, CAST(pod.value AS BLOB) AS pod,
		printf('system:serviceaccount:%s:%s', w.namespace, account.value) IN (SELECT printf('%s', subject) FROM role_subjects)
			AS is_bound,
		(SELECT now FROM observed_clock) AS now
	FROM top_workloads AS w
		CROSS JOIN json_each(json_array(coalesce(w.json ->> (template || '.spec.serviceAccountName'), 'default'))) AS account
		CROSS JOIN json_each(json_array(printf('/registry/serviceaccounts/%s/%s', w.namespace, account.value))) AS account_key
		CROSS JOIN json_each(json_array((SELECT coalesce(unixepoch(o.created), 1) FROM all_objects AS o
			WHERE o.key = account_key.value))) AS created
		CROSS JOIN json_each(json_array((SELECT max(mod_revision) FROM kv WHERE key = account_key.value AND version = 0)))
			AS deletion
		CROSS JOIN workload_pods AS own ON own.key = iif(created.value IS NULL OR deletion.value
			OR created.value > unixepoch(w.json ->> '$.metadata.creationTimestamp'), w.key, NULL)
		CROSS JOIN live AS l ON l.key = pod_key CROSS JOIN kv AS pod ON pod.id = l.id
	WHERE workload IS NOT NULL AND instr(pod.value, '"serviceAccountToken"') AND EXISTS (SELECT * FROM known_scopes
		WHERE scope IN ('*', 'ServiceAccount/*', 'ServiceAccount/' || w.namespace)))`

// staleTokens returns a problem for each workload that has a pod with the token of a deleted account.
func (r *reader) staleTokens(ctx context.Context, objects selection) (problems []problem, err error) {
	var holders []tokenHolder
	if err := r.queryFor(ctx, &holders, selectTokenHolders, objects); err != nil {
		return nil, err
	}
	isReported := map[string]bool{}
	for _, h := range holders {
		var pod corev1.Pod
		_ = json.Unmarshal(h.Pod, &pod) // of a damaged pod, the fields that can be read are enough
		// Most pods never use their token.
		mayNeedIt := h.IsBound || readyCondition(&pod).Status != corev1.ConditionTrue || hasRestarted(&pod)
		if isReported[h.Key] || !mayNeedIt || !h.isStale(&pod) {
			continue
		}
		isReported[h.Key] = true
		p := h.problem()
		if p.origin, err = r.accountDeletion(ctx, h); err != nil {
			return nil, err
		}
		problems = append(problems, p)
	}
	return problems, nil
}

func hasRestarted(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool { return c.RestartCount > 0 })
}

// isStale reports whether a pod got its token from an earlier account, and the kubelet has not renewed it since.
func (h tokenHolder) isStale(pod *corev1.Pod) bool {
	isRunning := pod.Status.Phase == corev1.PodRunning && pod.DeletionTimestamp == nil && pod.Status.StartTime != nil
	if !isRunning || pod.Spec.ServiceAccountName != h.Account {
		return false
	}
	if h.AccountCreated == 0 {
		return true
	}
	recreated := time.Unix(h.AccountCreated, 0)
	issued := pod.Status.StartTime.Time
	// A start time comes from the node's clock, so the API server's record must agree.
	isOlder := pod.CreationTimestamp.Time.Before(recreated) || h.PodCreated < h.Deletion
	if !isOlder || issued.After(recreated) {
		return false
	}
	renewal := tokenRenewal(pod)
	if recreated.Sub(issued) >= renewal { // only the first token's age is known; a later one may be as new as the account
		issued = recreated
	}
	return time.Unix(h.Now, 0).Sub(issued) < renewal
}

// tokenRenewal returns how long the kubelet keeps a pod's tokens: 80% of their lifetime, and at most a day.
func tokenRenewal(pod *corev1.Pod) (longest time.Duration) {
	for _, volume := range pod.Spec.Volumes {
		for _, source := range ptr.Deref(volume.Projected, corev1.ProjectedVolumeSource{}).Sources {
			if token := source.ServiceAccountToken; token != nil {
				lifetime := time.Duration(ptr.Deref(token.ExpirationSeconds, 3600)) * time.Second
				longest = max(longest, lifetime/10*8)
			}
		}
	}
	return min(longest, 24*time.Hour)
}

func (h tokenHolder) problem() problem {
	account := "serviceaccount/" + h.Account
	p := problem{Symptom: h.Symptom, Rule: staleTokenRule, Suspects: encodeSuspects([]suspect{{h.AccountKey, "$.kind"}})}
	p.Symptom.Symptom = "has an outdated token"
	p.Command = withNamespace("kuberow history "+account, h.Namespace)
	const cause = "%s was %s after the pods started, so the API server likely rejects their tokens."
	if h.AccountCreated == 0 {
		p.Cause = fmt.Sprintf(cause, account, "deleted")
		p.facts.Missing = account
	} else {
		p.Cause = fmt.Sprintf(cause, account, "deleted and created again") +
			" A new pod gets a valid token, but a restarted container does not."
	}
	return p
}

// accountDeletion returns the origin of a stale token. It needs no search, because the rule has found the write.
func (r *reader) accountDeletion(ctx context.Context, h tokenHolder) (origin, error) {
	versions, err := r.versionsOf(ctx, h.AccountKey)
	var o origin
	for _, v := range versions {
		if v.Change != "deleted" || v.Revision < h.PodCreated {
			continue
		}
		if o.write != nil {
			o.rivals = append(o.rivals, o.write.Revision)
		}
		o.write = &candidate{version: v}
	}
	o.isProven = o.write != nil && o.rivals == nil
	if o.write == nil {
		o.whyNone = "the history does not have the account's deletion"
	}
	return o, err
}
