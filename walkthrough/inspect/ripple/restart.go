package ripple

// A container that restarts at once leaves its pod's status as it was, except for a counter.

// restartColumn is Row.Restart. The status says only how the last run ended, so an Event from the time of that run
// tells whether a probe ended it. Without one, the exit code is all that is known.
const restartColumn = `coalesce(CASE WHEN r.resource = 'pods' AND q.user LIKE 'system:node:%'
		AND kv.value GLOB '*"restartCount":[1-9]*' AND json_valid(kv.value) AND json_valid(p.value) THEN (
	SELECT group_concat('restart ' || (now.value ->> 'restartCount')
		|| iif(kv.value -> '$.spec.containers[1]' IS NULL AND list.key, '', ' of ' || (now.value ->> 'name'))
		|| coalesce(' after ' || coalesce(` + failedProbe + `,
			nullif(nullif(run.value ->> 'reason', 'Error'), 'Completed'),
			'exit code ' || (run.value ->> 'exitCode')), ''), ', ')
	FROM json_each('["$.status.initContainerStatuses", "$.status.containerStatuses"]') AS list,
		json_each(kv.value, list.value) AS now, json_each(p.value, list.value) AS was,
		json_each(json_array(now.value -> '$.lastState.terminated')) AS run
	WHERE now.value ->> 'name' = was.value ->> 'name' AND now.value ->> 'restartCount' > was.value ->> 'restartCount')
	END, '') AS restart`

const failedProbe = `(SELECT 'a failed ' || probe.value
	FROM kv AS e, json_each('["liveness probe", "startup probe"]') AS probe
	WHERE e.key BETWEEN '/registry/events/' || substr(kv.key, 16) || '.'
			AND '/registry/events/' || substr(kv.key, 16) || '/'
		AND iif(instr(e.value, 'Container ' || (now.value ->> 'name') || ' failed ' || probe.value)
				AND json_valid(e.value),
			e.value ->> '$.involvedObject.uid' = kv.value ->> '$.metadata.uid'
			AND e.value ->> 'lastTimestamp' > run.value ->> 'startedAt'
			AND e.value ->> 'lastTimestamp' <= run.value ->> 'finishedAt', 0))`

// podNews is what a kubelet's write says of a pod: its state, after any restart.
func (r *Row) podNews() string {
	if r.Restart == "" {
		return r.state()
	}
	return r.Restart + ": " + r.state()
}

// markLastRestarts marks each pod's newest restart, which a later status of the same reaction would hide.
func markLastRestarts(rows []Row, marked []bool) {
	last := map[string]int{}
	for i := range rows {
		if rows[i].Restart != "" {
			last[rows[i].Key] = i
		}
	}
	for _, i := range last {
		marked[i] = true
	}
}
