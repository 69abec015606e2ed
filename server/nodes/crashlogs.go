package nodes

// Docker keeps the logs of its containers, but kuberow diagnose reads only the database. So the end of a crashed
// container's log is copied to the table container_log.

import (
	"bytes"
	"context"
	"errors"

	"k8s.io/utils/ptr"

	"kuberow/controllers/kubelet"
	"kuberow/simulator/podstore"
)

const (
	crashLogLines = 20
	crashLogBytes = podstore.MaxLogBytes
)

// selectCrashes finds the failed runs that have no log yet, in the pods that were written after a revision. A program
// may print its Secrets, so the logs of pods that use any stay out of the database.
const selectCrashes = `
	SELECT namespace, name AS pod, uid AS poduid, s.value ->> 'name' AS container, run.value ->> 'containerID' AS id,
		s.value ->> 'restartCount' - (s.value -> '$.state.running' IS NOT NULL) AS attempt
	FROM kv INDEXED BY kv_revision CROSS JOIN live ON live.key = kv.key AND live.id = kv.id AND resource = 'pods'
		CROSS JOIN json_each('["$.status.initContainerStatuses", "$.status.containerStatuses"]') AS list
		CROSS JOIN json_each(kv.value, list.value) AS s
		CROSS JOIN json_each(json_array(
			coalesce(s.value -> '$.state.terminated', s.value -> '$.lastState.terminated'))) AS run
	WHERE mod_revision > ? AND iif(kv.key GLOB '/registry/pods/*' AND instr(kv.value, '"terminated"')
			AND json_valid(kv.value), kv.value -> '$.spec' NOT GLOB '*"secret*', 0)
		AND run.value ->> 'containerID' GLOB 'docker://*'
		AND (run.value ->> 'exitCode' <> 0 OR list.key = 1 AND kv.value ->> '$.spec.restartPolicy' = 'Always')
		AND NOT instr(kv.value, '"deletionTimestamp"')`

const selectUnsaved = `SELECT * FROM (` + selectCrashes + `) AS c WHERE container IS NOT NULL AND attempt >= 0
	AND NOT EXISTS (SELECT * FROM container_log
		WHERE pod_uid = poduid AND container = c.container AND attempt >= c.attempt)`

// keepCrashLogs runs until ctx is done. A log that cannot be read is tried again at the next change of its pod.
func (t *Term) keepCrashLogs(ctx context.Context, runtime kubelet.Runtime) {
	for done := int64(0); t.Store.Wait(ctx, done) == nil && ctx.Err() == nil; {
		newest := t.Store.Revision()
		saveErr := t.saveCrashLogs(ctx, runtime, done)
		if err := errors.Join(saveErr, t.deleteOrphanedLogs(ctx)); err != nil && ctx.Err() == nil {
			t.Log.Debug("failed to store the logs of crashed containers", "error", err)
		}
		done = newest
	}
}

func (t *Term) saveCrashLogs(ctx context.Context, runtime kubelet.Runtime, after int64) error {
	var crashes []struct {
		podstore.Log
		ID string
	}
	if err := t.Store.TableReader().SelectContext(ctx, &crashes, selectUnsaved, after); err != nil {
		return err
	}
	options := kubelet.LogOptions{
		Timestamps: true, TailLines: ptr.To[int64](crashLogLines), LimitBytes: ptr.To[int64](crashLogBytes),
	}
	var failures []error
	for _, crash := range crashes {
		var text bytes.Buffer
		limited, cancel := context.WithTimeout(ctx, engineTimeout)
		err := runtime.Logs(limited, crash.ID, options, &text, &text)
		cancel()
		if err == nil {
			crash.Log.Log = text.Bytes()
			err = t.Pods.SaveLogs(ctx, []podstore.Log{crash.Log})
		}
		failures = append(failures, err)
	}
	return errors.Join(failures...)
}

func (t *Term) deleteOrphanedLogs(ctx context.Context) error {
	var uids []string
	err := t.Store.TableReader().SelectContext(ctx, &uids, `SELECT DISTINCT pod_uid FROM container_log
		WHERE NOT EXISTS (SELECT * FROM live WHERE uid = pod_uid AND uid <> '')`)
	if err != nil {
		return err
	}
	return t.Pods.DeleteLogs(ctx, uids)
}
