package sqlhelp

import (
	"fmt"
	"strings"

	"kuberow/tables"
)

// Topic is a name, with a summary that fits beside it on a terminal.
type Topic struct{ Name, Summary string }

// Core lists the tables and views to learn first, in that order.
var Core = []Topic{
	{"kv", "every version of every object, as JSON"},
	{"live", "which row of kv is current, for each key"},
	{"request", "who made each write, and what caused it"},
	{"raft_log", "the Raft log, through which every write passes"},
	{"history", "kv and request joined: who changed what, and when"},
	{"changes", "the fields that each write changed"},
	{"why", "the chain of causes behind each object"},
	{"all_objects", "the existing objects of all kinds"},
	{"pods", "what kubectl get pods -o wide prints"},
	{"start_here", "queries to try: SELECT * FROM start_here;"},
}

// Groups divides the other tables and views.
var Groups = []Topic{
	{"resources", "one view per kind: deployments, services, nodes, ..."},
	{"details", "parts and relations: labels, pod_containers, ..."},
	{"raft", "members and their progress: raft_status, ..."},
	{"server", "indexes, counters and controls: store, proposal, ..."},
	{"diagnose", "the rules of kuberow diagnose: object_problems, ..."},
	{"yours", "the tables and views that you added"},
}

// GroupedTables returns a query for the rows of Tables, with their group in a third column. Core comes first, as the
// group "core".
func GroupedTables() string {
	return fmt.Sprintf(`WITH core(place, name) AS (%s), topics(place, name) AS (%s),
		listed AS MATERIALIZED (
			SELECT name, description, place, CASE
				WHEN description = '' THEN 'yours'
				WHEN place IS NOT NULL THEN 'core'
				WHEN name || '_row' IN (SELECT name FROM kuberow_schema) OR instr(sql, '-- made for') THEN 'resources'
				WHEN name GLOB 'raft_*' THEN 'raft'
				WHEN name IN ('%s') THEN 'diagnose'
				WHEN type = 'table' THEN 'server'
				ELSE 'details'
			END AS topic
			FROM (%s) JOIN kuberow_schema USING (name) LEFT JOIN core USING (name) WHERE type <> 'trigger')
		SELECT listed.name, description, topic AS "group" FROM listed LEFT JOIN topics ON topics.name = topic
		ORDER BY topics.place NULLS FIRST, listed.place, listed.name`,
		numbered(Core), numbered(Groups), strings.Join(tables.DiagnosisViews(), "', '"), Tables)
}

// numbered returns a VALUES clause with each topic's position and name.
func numbered(topics []Topic) string {
	var rows []string
	for i, t := range topics {
		rows = append(rows, fmt.Sprintf("(%d, '%s')", i, t.Name))
	}
	return "VALUES " + strings.Join(rows, ", ")
}
