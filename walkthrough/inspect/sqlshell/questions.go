package sqlshell

// question is an everyday question with the query that answers it. Tests run all of them, and the README shows some.
type question struct{ Asks, SQL string }

// Questions are what .help lists.
func Questions() []question {
	return []question{
		{"Where do I start?", "SELECT name, purpose, query FROM start_here"},
		{"List pods", "SELECT namespace, name, ready, status, restarts, age, ip, node FROM pods"},
		{"Which pods restarted, newest first?", "SELECT name, restarts, age FROM pods WHERE restarts > 0 ORDER BY age_seconds"},
		{"Why does a pod exist?", "SELECT step, verb, object, user FROM why WHERE resource = 'pods' AND name LIKE 'web-%'"},
		{"Show the latest writes, without heartbeats", "SELECT revision, user, object, change, cause_object " +
			"FROM history WHERE key NOT GLOB '/registry/leases/*' ORDER BY revision DESC LIMIT 10"},
		{"Who deleted a pod?", "SELECT at, user, impersonator, command, object FROM history WHERE verb = 'delete' AND object LIKE 'pods/%'"},
		{"What changed, field by field?", "SELECT revision, field, was, now FROM changes WHERE object = 'deployments/default/web'"},
		{"Show earlier versions of an object", "SELECT mod_revision, value FROM kv WHERE key = '/registry/deployments/default/web' ORDER BY mod_revision"},
		{"Which clients write the most?", "SELECT agent, count(*) FROM request GROUP BY agent ORDER BY 2 DESC"},
		{"Which writes did the last command cause?", "SELECT revision, step, agent, verb, key FROM request WHERE origin = (SELECT max(origin) FROM request WHERE command <> '')"},
		{"Which pods match a label selector?", "SELECT name FROM labels WHERE resource = 'pods' AND label = 'app' AND value = 'web'"},
		{"Why was a pod scheduled to its node?", "SELECT node, verdict, score FROM verdicts WHERE pod = 'web-1'"},
		{"Count pods per node", "SELECT node, count(*) FROM pods GROUP BY node"},
		{"Show the latest Raft log entries, without heartbeats", "SELECT idx, term, op, key " +
			"FROM raft_log WHERE key NOT GLOB '/registry/leases/*' ORDER BY idx DESC LIMIT 10"},
		{"Change any field", "UPDATE all_objects SET json = json_set(json, '$.spec.paused', json('true')) " +
			"WHERE kind = 'Deployment' AND name = 'web'"},
		{"Delete a pod", "DELETE FROM pods WHERE name = 'web-1'"},
		{"Scale a Deployment", "UPDATE deployments SET replicas = 5 WHERE name = 'web'"},
		{"Change a label", "UPDATE labels SET value = 'shop' WHERE resource = 'pods' AND name = 'web-1' AND label = 'app'"},
	}
}
