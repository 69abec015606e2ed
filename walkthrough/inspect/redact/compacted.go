package redact

// Compaction erases a Secret's earlier values, but not the messages that quote them. Nothing that could recognize such
// a value may stay in the database. So a message that could quote one cannot be checked, and is hidden as a whole.

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"
	corev1 "k8s.io/api/core/v1"

	"kuberow/api/auth"
	"kuberow/internal/base/dbfile"
	"kuberow/internal/base/textmask"
)

// Unchecked replaces a message that may quote a value which compaction has erased.
const Unchecked = "(hidden: may quote a compacted Secret)"

// withCompaction names the revision up to which rows may have been deleted, apart from heartbeats.
const withCompaction = `WITH compaction (revision) AS (SELECT ` + dbfile.OldestRevision + ` FROM store)`

// mayHaveLostSecretSQL is false if no Secret was ever stored, if an import left out the values, or if every deleted row
// was an earlier version of another object. Rows are numbered without gaps, and so are the versions of an object.
const mayHaveLostSecretSQL = withCompaction + `
	SELECT CASE
		WHEN revision = 0 THEN false
		WHEN NOT EXISTS (SELECT * FROM resource WHERE prefix = '/registry/secrets/') THEN false
		WHEN forked_from = 0 AND EXISTS (SELECT * FROM kv WHERE key = '/kuberow/import/completed'
			AND json_extract(iif(json_valid(value), value, '{}'), '$.secretValues') = false) THEN false
		ELSE coalesce((SELECT id - 1 FROM kv WHERE mod_revision > revision ORDER BY mod_revision, sub LIMIT 1), last_id)
			> (SELECT total(explained) FROM (
				SELECT iif(key GLOB '/registry/secrets/*', count(*), max(version) + total(version = 0)) AS explained
				FROM kv WHERE id IN (SELECT id FROM kv WHERE mod_revision <= (SELECT revision FROM compaction))
				GROUP BY key, create_revision))
	END FROM store, compaction`

// suspectRowsSQL returns the rows from before the compaction, and the later ones that may be about a pod from before
// it. Its parameter selects either the pods or the other objects.
const suspectRowsSQL = withCompaction + `
	SELECT kv.key, kv.create_revision, kv.mod_revision, kv.mod_revision <= compaction.revision AS is_old,
		CAST(kv.value AS BLOB) AS value,
		coalesce(q.user GLOB 'system:node:*'
			OR q.user IN ('system:kube-scheduler', 'system:serviceaccount:kube-system:node-controller')
			OR q.user = 'system:serviceaccount:kube-system:' || q.agent, false) AS by_controller
	FROM kv CROSS JOIN compaction LEFT JOIN request AS q ON q.id = kv.request_id
	WHERE kv.version > 0 AND (kv.key GLOB '/registry/pods/*') = ? AND kv.id IN (
		SELECT id FROM kv WHERE mod_revision <= (SELECT revision FROM compaction)
		UNION ALL SELECT id FROM kv WHERE key GLOB '/registry/events/*'
		UNION ALL SELECT id FROM kv
			WHERE key GLOB '/registry/pods/*' AND create_revision <= (SELECT revision FROM compaction))
	ORDER BY kv.id`

// fixedReasons are those for which the built-in controllers write only their own words, names and numbers.
// Others, such as FailedCreate and Unhealthy, quote an error or a program's output.
var fixedReasons = strings.Fields(`
	Scheduled FailedScheduling Unschedulable
	Pulling Pulled Created Started Killing BackOff CrashLoopBackOff ContainersNotReady ContainersNotInitialized
	PodSandboxNotReady PodFailed PodCompleted
	Starting KubeletReady KubeletHasSufficientMemory KubeletHasNoDiskPressure KubeletHasSufficientPID
	RegisteredNode NodeStatusUnknown
	SuccessfulCreate SuccessfulDelete ScalingReplicaSet MinimumReplicasAvailable MinimumReplicasUnavailable
	NewReplicaSetCreated FoundNewReplicaSet ReplicaSetUpdated NewReplicaSetAvailable ProgressDeadlineExceeded
	CompletionsReached BackoffLimitExceeded DeadlineExceeded
	NoConflicts InitialNamesAccepted Local Found`)

// unchecked holds the messages that cannot be checked. The zero value has none.
type unchecked struct {
	texts textmask.Matcher // finds them in later messages too
	// published has the messages that the file being continued shows anyway.
	published map[string]bool
}

type suspectRow struct {
	Key          string `db:"key"`
	Created      int64
	Revision     int64 `db:"mod_revision"`
	IsOld        bool
	Value        []byte
	ByController bool
}

// A suspectReader finds the messages that were written while a value that is now erased could still be read.
type suspectReader struct {
	secretsSince map[string]int64 // the oldest stored revision, by the Secret's key
	// stalePods may run with an erased value in a variable, and so may print it at any time. It has their keys.
	stalePods map[string]bool
	visit     func(text string, revision int64)
}

// readUnchecked must follow the reading of the Secrets, so that it notices a compaction in between.
func (k *Known) readUnchecked(ctx context.Context, db sqlx.QueryerContext, placeholder Placeholder) error {
	var mayHaveLost bool
	if err := sqlx.GetContext(ctx, db, &mayHaveLost, mayHaveLostSecretSQL); err != nil || !mayHaveLost {
		return err
	}
	var secrets []suspectRow
	err := sqlx.SelectContext(ctx, db, &secrets, `SELECT key, min(mod_revision) AS mod_revision FROM kv
		WHERE key GLOB '/registry/secrets/*' AND version > 0 GROUP BY key`)
	if err != nil {
		return err
	}
	r := suspectReader{secretsSince: map[string]int64{}, stalePods: map[string]bool{}}
	for _, secret := range secrets {
		r.secretsSince[secret.Key] = secret.Revision
	}
	r.visit = func(text string, revision int64) {
		text = strings.TrimSpace(text)
		if len(text) < textmask.ShortestSecret || textmask.IsOrdinary("", text) || k.unchecked.texts.Has(text) {
			return
		}
		if with := placeholder(text, revision); with != "" {
			k.unchecked.texts.Add(textmask.Entry{Value: text, With: with})
		}
	}
	if err := r.read(ctx, db, true); err != nil {
		return err
	}
	return r.read(ctx, db, false)
}

func (r *suspectReader) read(ctx context.Context, db sqlx.QueryerContext, pods bool) error {
	rows, err := db.QueryContext(ctx, suspectRowsSQL, pods)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		var row suspectRow
		err := rows.Scan(&row.Key, &row.Created, &row.Revision, &row.IsOld, &row.Value, &row.ByController)
		if err != nil {
			return fmt.Errorf("read an object: %w", err)
		}
		if pods && row.IsOld && r.usesErasedValue(row) {
			r.stalePods[row.Key] = true
		}
		if row.IsOld || r.isAboutStalePod(row) {
			r.visitMessages(row)
		}
	}
	return rows.Err()
}

// usesErasedValue reports whether one of a pod's Secrets lacks a part of its history since the pod's creation.
func (r *suspectReader) usesErasedValue(row suspectRow) bool {
	var pod corev1.Pod
	if json.Unmarshal(row.Value, &pod) != nil {
		return true
	}
	return slices.ContainsFunc(auth.PodSecrets(&pod), func(name string) bool {
		since, found := r.secretsSince[path.Join("/registry/secrets", pod.Namespace, name)]
		return !found || since > row.Created
	})
}

func (r *suspectReader) isAboutStalePod(row suspectRow) bool {
	if len(r.stalePods) == 0 || !isEvent(row.Value) {
		return r.stalePods[row.Key]
	}
	var event struct{ InvolvedObject corev1.ObjectReference }
	_ = json.Unmarshal(row.Value, &event) // a damaged Event is about nothing
	about := event.InvolvedObject
	return about.Kind == "Pod" && r.stalePods[path.Join("/registry/pods", about.Namespace, about.Name)]
}

func (r *suspectReader) visitMessages(row suspectRow) {
	inEvent := isEvent(row.Value)
	var fixed []string
	// Any client can write an Event or a custom resource's status, with any reason.
	if inEvent && row.ByController || !inEvent && isBuiltIn(row.Key) && bytes.Contains(row.Value, []byte(`"reason"`)) {
		var object any
		_ = json.Unmarshal(row.Value, &object) // other text has no messages
		fixed = fixedMessages(object)
	}
	rewriteMessages(row.Value, inEvent, func(_, text string) string {
		if !slices.Contains(fixed, text) {
			r.visit(text, row.Revision)
		}
		return text
	})
}

// isBuiltIn relies on the key of a custom resource, which starts with its group.
func isBuiltIn(key string) bool {
	first, _, _ := strings.Cut(strings.TrimPrefix(key, "/registry/"), "/")
	return !strings.Contains(first, ".") || first == "apiextensions.k8s.io" || first == "apiregistration.k8s.io"
}

// fixedMessages returns the messages that are next to one of fixedReasons.
func fixedMessages(v any) (found []string) {
	switch v := v.(type) {
	case map[string]any:
		reason, _ := v["reason"].(string)
		if message, ok := v["message"].(string); ok && slices.Contains(fixedReasons, reason) {
			found = append(found, message)
		}
		for _, inner := range v {
			found = append(found, fixedMessages(inner)...)
		}
	case []any:
		for _, item := range v {
			found = append(found, fixedMessages(item)...)
		}
	}
	return found
}

// HasUnchecked reports whether Message may hide more than Text does.
func (k *Known) HasUnchecked() bool { return k != nil && !k.unchecked.texts.Empty() }

// Message is Text for the message of an Event or a status. It also hides what cannot be checked.
func (k *Known) Message(text string) string {
	hidden := k.Text(text)
	if !k.HasUnchecked() || k.unchecked.published[strings.TrimSpace(text)] {
		return hidden
	}
	isPublished := func(m textmask.Match) bool { return k.unchecked.published[m.Value] }
	found := slices.DeleteFunc(k.unchecked.texts.Find(text), isPublished)
	switch {
	case len(found) == 0:
		return hidden
	case hidden != text: // a match may split a known value, whose parts would then show
		return found[0].With
	}
	return textmask.Replace(text, found, strings.Clone)
}

// notePublished exempts a message that an earlier export has checked against the values of its time.
func (k *Known) notePublished(text string) {
	if !k.HasUnchecked() {
		return
	}
	if k.unchecked.published == nil {
		k.unchecked.published = map[string]bool{}
	}
	k.unchecked.published[strings.TrimSpace(text)] = true
}
