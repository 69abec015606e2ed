package tables

// Macros: {{name}} or {{name argument; argument}} in a view's text, expanded
// when the file is loaded. Each stands for one SQL expression over the row o of
// the view object. They exist because SQLite has no functions of one's own
// that a stock sqlite3 would also know.
//
// Where an expression is needed more than once, it is named by a subquery
// without FROM: that is the one form that SQLite does not merge into the outer
// query (and so evaluate again at every use).

import (
	"fmt"
	"strings"
)

// macro is an expression with %1 and %2 for its arguments. An argument may
// hold macros itself, and so may the text.
type macro struct {
	args int
	text string
}

// elapsedClock is spelled differently from other reads of the clock, so that Table.lasting can ignore it.
const elapsedClock = "(SELECT clock.now FROM clock)"

// macros is never written.
var macros = map[string]macro{
	// {{since TIMESTAMP}}: how long ago that was.
	"since": {1, "{{duration (SELECT now FROM clock) - {{seconds %1}}}}"},

	// {{elapsed TIMESTAMP}}: how many seconds ago that was, for columns that kubectl does not print.
	"elapsed": {1, "(" + elapsedClock + " - {{seconds %1}})"},

	// {{integer PATH}}: the field if it is an integer, otherwise NULL, because SQLite sorts any text above all
	// numbers. The CAST gives the column integer affinity, so that it also equals a quoted number.
	"integer": {1, "CAST(iif(json_type(o.value, '%1') = 'integer', o.value ->> '%1', NULL) AS INTEGER)"},

	// {{intorpercent PATH}}: like integer, but a percentage stays text. The second SELECT supplies only the
	// affinity: a CAST of the value itself would drop the percent sign.
	"intorpercent": {1, "(SELECT o.value ->> '%1' UNION ALL SELECT CAST(NULL AS INTEGER))"},

	// {{lastseen}}: the timestamp of an event's latest occurrence.
	"lastseen": {0, `coalesce(o.value ->> '$.series.lastObservedTime', iif(o.value -> '$.series' IS NULL,
    coalesce(o.value ->> '$.lastTimestamp', o.value ->> '$.firstTimestamp', o.value ->> '$.eventTime'), NULL))`},

	// {{seconds TIMESTAMP}}: unix seconds; NULL for what is no timestamp.
	"seconds": {1, "CAST(strftime('%s', %1) AS INTEGER)"},

	// {{rfc3339 TEXT}}: whether the text is such a timestamp. SQLite also reads 12, now and February 30 as times.
	"rfc3339": {1, "(date(substr(%1, 1, 10), '+0 days') IS substr(%1, 1, 10) AND {{seconds %1}} IS NOT NULL" +
		" AND %1 GLOB '*T??:??:??*[Z:]*' AND %1 NOT GLOB '*T24*' AND NOT instr(%1, ' '))"},

	// {{duration SECONDS}}: two or three figures of a duration. One second into
	// the future is a clock that is a little off; more is invalid.
	"duration": {1, `(SELECT CASE
    WHEN d IS NULL THEN '<unknown>'
    WHEN d < -1 THEN '<invalid>'
    WHEN d < 0 THEN '0s'
    WHEN d < 120 THEN d || 's'
    WHEN d < 600 THEN (d / 60) || 'm' || iif(d % 60, (d % 60) || 's', '')
    WHEN d < 10800 THEN (d / 60) || 'm'
    WHEN d < 28800 THEN (d / 3600) || 'h' || iif(d / 60 % 60, (d / 60 % 60) || 'm', '')
    WHEN d < 172800 THEN (d / 3600) || 'h'
    WHEN d < 691200 THEN (d / 86400) || 'd' || iif(d / 3600 % 24, (d / 3600 % 24) || 'h', '')
    WHEN d < 63072000 THEN (d / 86400) || 'd'
    WHEN d < 252288000 THEN (d / 31536000) || 'y' || iif(d / 86400 % 365, (d / 86400 % 365) || 'd', '')
    ELSE (d / 31536000) || 'y'
  END FROM (SELECT %1 AS d))`},

	// {{join ARRAY}}: the texts of an array, with commas.
	"join": {1, "coalesce((SELECT group_concat(value, ',') FROM json_each(%1)), '')"},

	// {{containers PATH; FIELD}}: one field of each container of the pod template at PATH.
	"containers": {2, "coalesce((SELECT group_concat(coalesce(value ->> '%2', ''), ',') FROM json_each(o.value -> '%1.spec.containers')), '')"},

	// {{labels OBJECT}}: a map as k=v,k=v in the order of these texts, so that k2=v comes before k=v.
	"labels": {1, "coalesce((SELECT group_concat(pair, ',') FROM (SELECT key || '=' || value AS pair FROM json_each(%1) ORDER BY pair)), '<none>')"},

	// {{selector OBJECT}}: a label selector as kubectl -l takes it, NULL when it is empty or there is none.
	"selector": {1, `(SELECT group_concat(term, ',') FROM (
    SELECT key, key || '=' || value AS term FROM json_each(%1, '$.matchLabels')
    UNION ALL
    SELECT value ->> '$.key', CASE value ->> '$.operator'
      WHEN 'Exists' THEN value ->> '$.key'
      WHEN 'DoesNotExist' THEN '!' || (value ->> '$.key')
      ELSE (value ->> '$.key') || iif(value ->> '$.operator' = 'In', ' in (', ' notin (')
        || (SELECT group_concat(v, ',') FROM (SELECT v.value AS v FROM json_each(e.value, '$.values') AS v ORDER BY 1)) || ')'
    END
    FROM json_each(%1, '$.matchExpressions') AS e
    ORDER BY 1))`},

	// {{condition TYPE}}: the status of the first condition of that type, NULL when there is none.
	"condition": {1, "(SELECT value ->> '$.status' FROM json_each(o.value -> '$.status.conditions') WHERE value ->> '$.type' = '%1' ORDER BY key LIMIT 1)"},

	// {{conditions TYPE}}: the statuses of all conditions of that type.
	"conditions": {1, "(SELECT value ->> '$.status' FROM json_each(o.value -> '$.status.conditions') WHERE value ->> '$.type' = '%1')"},

	// {{bool EXPRESSION}}: true or false, false when it is not there.
	"bool": {1, "iif(%1, 'true', 'false')"},

	// {{modes ARRAY}}: the access modes of a volume, in upstream's short forms and order.
	"modes": {1, `coalesce((SELECT group_concat(mode, ',') FROM (
    SELECT DISTINCT CASE value WHEN 'ReadWriteOnce' THEN 'RWO' WHEN 'ReadOnlyMany' THEN 'ROX' WHEN 'ReadWriteMany' THEN 'RWX' WHEN 'ReadWriteOncePod' THEN 'RWOP' END AS mode
    FROM json_each(%1) ORDER BY instr('RWO,ROX,RWX,RWOP', mode))), '')`},

	// {{subjects KIND; EXPRESSION}}: the subjects of one kind of a role binding.
	"subjects": {2, "coalesce((SELECT group_concat(%2, ', ') FROM json_each(o.value -> '$.subjects') WHERE value ->> '$.kind' = '%1'), '')"},

	// {{more QUERY}}: the first three items of a query that numbers them from 0, and how many more there are.
	"more": {1, `(SELECT coalesce(nullif(group_concat(item, ',') FILTER (WHERE n < 3), ''), '<unset>') || iif(count(*) > 3, ' + ' || (count(*) - 3) || ' more...', '')
    FROM (%1))`},

	// {{time NANOSECONDS}}: a moment as RFC 3339, to the millisecond.
	"time": {1, "strftime('%Y-%m-%dT%H:%M:%fZ', %1 / 1e9, 'unixepoch')"},

	// {{named KEY}}: the object of a key, also of one that lives no more: pods/default/web-1. The
	// table resource says which prefix the key has; a key of no resource stays as it is.
	"named": {1, `(SELECT coalesce((SELECT resource || '/' || substr(k, length(prefix) + 1) FROM resource
    WHERE prefix < k AND prefix = substr(k, 1, length(prefix)) ORDER BY prefix DESC LIMIT 1), k)
  FROM (SELECT %1 AS k))`},

	// {{field FULLKEY}}: a path of json_tree as people write it: spec.containers[0].image. Some versions of SQLite quote names with dots.
	"field": {1, "replace(substr(%1, 3), '\"', '')"},

	// {{leaf TYPE; VALUE}}: a JSON value if it has no parts, including {}, [] and null; otherwise NULL. The
	// concatenation makes text of the JSON, so that json_array quotes it.
	"leaf": {2, "CASE WHEN %1 = 'null' THEN %1 WHEN %1 NOT IN ('object', 'array') THEN %2 WHEN %2 IN ('{}', '[]') THEN %2 || '' END"},

	// {{itemchange}}: a child in the view changes, for the list item that was x at index i and is y at index j.
	"itemchange": {0, `json_array('[' || coalesce(j, i) || ']', 2 * j + 1,
    x ->> '$[0]', x ->> '$[1]', y ->> '$[0]', y ->> '$[1]')`},

	// {{mergekey}}: what identifies an item of the list p in the view changes, or NULL. See fielddiff.Key.
	"mergekey": {0, `iif(item.type = 'object',
    (SELECT atom FROM json_each(item.value) WHERE key IN ('name', 'type', 'uid', 'ip', 'key') AND type = 'text'
      AND atom <> '' ORDER BY instr('name type uid ip key', key)),
    iif(item.type = 'text' AND p.field GLOB '*.finalizers', nullif(item.atom, ''), NULL))`},

	// {{code TAPE; INDEX}} and {{twin TAPE; INDEX}}: the two numbers in a cell of a tape in the view changes.
	"code": {2, "substr(%1, 14 * %2 + 1, 7)"},
	"twin": {2, "(0 + substr(%1, 14 * %2 + 8, 7))"},

	// {{tree VALUE}}: a value as json_tree takes it: text that is no JSON as a string, and nothing for bytes.
	"tree": {1, "iif(json_valid(%1), %1, iif(typeof(%1) = 'text', json_quote(%1), NULL))"},

	// {{causekey REQUEST}}: the key of the change that a request reacted to, NULL for none.
	"causekey": {1, `coalesce((SELECT key FROM kv WHERE kv.id = %1.cause_id AND %1.cause_id <> 0),
    (SELECT key FROM request WHERE revision = %1.cause_revision AND %1.cause_revision <> 0))`},

	// {{reason REQUEST}}: what prompted a controller's write if no change did, else NULL.
	"reason": {1, "iif(%1.session GLOB 'reason:*', substr(%1.session, 8), NULL)"},

	// {{paramref}}: what the binding of an admission policy gives it as parameters. A
	// selector is printed as Go prints the struct, because upstream does.
	"paramref": {0, `CASE
    WHEN o.value ->> '$.spec.paramRef.name' <> '' THEN
      coalesce(nullif(o.value ->> '$.spec.paramRef.namespace', ''), '*') || '/' || (o.value ->> '$.spec.paramRef.name')
    WHEN o.value -> '$.spec.paramRef.selector' IS NOT NULL THEN
      '&LabelSelector{MatchLabels:map[string]string{'
      || coalesce((SELECT group_concat(pair, '') FROM (SELECT key || ': ' || value || ',' AS pair
        FROM json_each(o.value -> '$.spec.paramRef.selector.matchLabels') ORDER BY key)), '')
      || '},MatchExpressions:[]LabelSelectorRequirement{'
      || coalesce((SELECT group_concat('LabelSelectorRequirement{Key:' || (value ->> '$.key') || ',Operator:' || (value ->> '$.operator') || ',Values:['
        || coalesce((SELECT group_concat(v.value, ' ') FROM json_each(e.value -> '$.values') AS v), '') || '],},', '')
        FROM json_each(o.value -> '$.spec.paramRef.selector.matchExpressions') AS e), '')
      || '},}'
    ELSE '<unset>'
  END`},

	// {{known KIND; NAMESPACE}}: 1 if the database has all objects of a kind in a namespace, otherwise 0. Only an import
	// can lack any. KIND is like Pod or Deployment.apps. NAMESPACE is '*' for all, and is ignored for a cluster-scoped
	// kind. The subqueries are not correlated, so a statement runs each at most once.
	"known": {2, "(('*' IN known_scopes OR (%1) || '/*' IN known_scopes OR (%1) || '/' || (%2) IN known_scopes) IS 1)"},

	// {{knownowner REFERENCE; NAMESPACE}}: like known, for a JSON object that has a kind and an apiVersion.
	"knownowner": {2, `{{known rtrim((%1 ->> '$.kind') || '.'
    || substr(%1 ->> '$.apiVersion', 1, max(instr(%1 ->> '$.apiVersion', '/') - 1, 0)), '.'); %2}}`},

	// The rest serve the views that build on all_objects. In them, o is a row of that view.

	// {{quantity EXPONENT; TEXT}}: a quantity such as 1Gi or 250m, times 10^EXPONENT and rounded up as Kubernetes does.
	// A decimal suffix joins the exponent in a number's text, because multiplying would turn 1.1k into 1100.0000000002.
	"quantity": {2, `(SELECT CAST(x AS INTEGER) + (x > CAST(x AS INTEGER)) FROM (SELECT (
    SELECT ((q + 0) || 'e' || (%1 + 3 * (instr('kMGTPE', substr(q, -1)) - instr('mun', substr(q, -1)))))
      * (1 << 5 * instr(' KiMiGiTiPiEi', substr(q, -2))) FROM (SELECT %2 AS q)) AS x))`},

	// {{amount RESOURCE; TEXT}}: a quantity in the usual unit of its resource: millicores for CPU, otherwise 1.
	"amount": {2, "{{quantity 3 * ('.' || %1 GLOB '*.cpu'); %2}}"},

	// {{unfinished}}: whether the pod o still holds its address and its share of a node.
	"unfinished": {0, "coalesce(o.json ->> '$.status.phase', '') NOT IN ('Succeeded', 'Failed')"},

	// {{containertype}}: the role of the container c, which is an item of the pod spec's field list.
	"containertype": {0, `CASE list.key
    WHEN 'containers' THEN 'app'
    WHEN 'ephemeralContainers' THEN 'ephemeral'
    ELSE iif(c.value ->> '$.restartPolicy' = 'Always', 'sidecar', 'init')
  END`},

	// {{within KEY; PREFIX; NAMESPACE}}: whether a key is below /registry/PREFIX/NAMESPACE/, as a range that an index
	// can search. The character after / is 0.
	"within": {3, "%1 BETWEEN '/registry/%2/' || %3 || '/' AND '/registry/%2/' || %3 || '0'"},

	// {{labelled}}: the rows of the pods in the namespace of s that have the label m.
	"labelled": {0, "label WHERE name = m.key AND value = m.value AND {{within key; pods; s.namespace}}"},

	// {{candidates SELECTOR}}: a table whose values are the keys of the pods in the namespace of s that have the
	// selector's rarest label, or without matchLabels of all its pods. Counting stops at 100, so that a label that every
	// pod has is not read to its end for each selector.
	"candidates": {1, `json_each((
  SELECT iif(min((SELECT count(*) FROM (SELECT 1 FROM {{labelled}} LIMIT 100))) IS NULL,
    (SELECT json_group_array(key) FROM live WHERE {{within key; pods; s.namespace}}),
    (SELECT json_group_array(key) FROM {{labelled}}))
  FROM json_each(%1, '$.matchLabels') AS m))`},

	// {{isolated DIRECTION}}: the keys of the pods that a NetworkPolicy selects for Ingress or for Egress.
	// selector_matches would add more tables to a statement, and SQLite limits them.
	"isolated": {1, `(SELECT p.value FROM all_objects AS s, {{candidates s.json -> '$.spec.podSelector'}} AS p
      WHERE s.key GLOB '/registry/networkpolicies/*' AND s.json -> '$.spec.policyTypes' LIKE '%%1%'
        AND {{matches p.value; s.json -> '$.spec.podSelector'}})`},

	// {{probe KIND}}: the handler of a probe of the container c, which is its only field that is an object.
	"probe": {1, "(SELECT key FROM json_each(c.value -> '$.%1Probe') WHERE type = 'object')"},

	// {{inherited FIELD}}: a security setting of the container c, or else of its pod s.
	"inherited": {1, "coalesce(c.value ->> '$.securityContext.%1', s.json ->> (spec_path || '.securityContext.%1'))"},

	// {{strategy FIELD}}: a field of a workload's update strategy, which only Deployments call strategy.
	"strategy": {1, "coalesce(json ->> '$.spec.strategy.%1', json ->> '$.spec.updateStrategy.%1')"},

	// {{matches KEY; SELECTOR}}: whether an object's labels satisfy a label selector. NULL matches everything.
	"matches": {2, `NOT EXISTS (SELECT * FROM json_each(%2, '$.matchLabels') AS m
      WHERE NOT EXISTS (SELECT * FROM label AS l WHERE (l.name, l.value, l.key) = (m.key, m.value, %1)))
    AND NOT EXISTS (SELECT * FROM json_each(%2, '$.matchExpressions') AS m
      WHERE (m.value ->> '$.operator' IN ('In', 'Exists')) <> EXISTS (SELECT * FROM label AS l
        WHERE l.key = %1 AND l.name = m.value ->> '$.key' AND (m.value ->> '$.operator' LIKE '%Exist%'
          OR l.value IN (SELECT value FROM json_each(m.value -> '$.values')))))`},

	// {{split TEXT}}: a list with commas as a JSON array. NULL becomes [null].
	"split": {1, `replace(json_array(%1), ',', '","')`},

	// {{after TEXT; SEPARATOR}}: what follows the first separator, or the whole text if it has none.
	"after": {2, "substr(%1, instr(%1, '%2') + 1)"},

	// {{ipv4 TEXT}}: an IPv4 address as a number. A prefix length after it is ignored.
	"ipv4": {1, `(SELECT sum(value << 24 - 8 * key) FROM json_each(replace(json_array(%1), '.', '","')))`},
}

// expand replaces every macro of a view's text, and the operators that not every SQLite has.
func expand(text string) (string, error) {
	sql, err := expandMacros(text)
	return extract(sql), err
}

func expandMacros(text string) (string, error) {
	var out strings.Builder
	for {
		before, rest, ok := strings.Cut(text, "{{")
		out.WriteString(before)
		if !ok {
			return out.String(), nil
		}
		call, after, ok := cutCall(rest)
		if !ok {
			return "", fmt.Errorf("macro is not closed: %.40s", rest)
		}
		sql, err := expandCall(call)
		if err != nil {
			return "", err
		}
		out.WriteString(sql)
		text = after
	}
}

// cutCall cuts text at the braces that close the call it begins with.
func cutCall(text string) (call, after string, ok bool) {
	depth := 1
	for i := 0; i+1 < len(text); i++ {
		switch text[i : i+2] {
		case "{{":
			depth++
			i++
		case "}}":
			depth--
			if depth == 0 {
				return text[:i], text[i+2:], true
			}
			i++
		}
	}
	return "", "", false
}

// expandCall expands one call: the text between the braces.
func expandCall(call string) (string, error) {
	name, rest, _ := strings.Cut(call, " ")
	var args []string
	if rest = strings.TrimSpace(rest); rest != "" {
		args = splitArguments(rest)
	}
	m, ok := macros[name]
	if !ok {
		m, ok = ruleMacros[name]
	}
	if !ok || len(args) != m.args {
		return "", fmt.Errorf("no macro %s with %d arguments", name, len(args))
	}
	text := m.text
	for i, arg := range args {
		text = strings.ReplaceAll(text, fmt.Sprintf("%%%d", i+1), arg)
	}
	return expandMacros(text)
}

// splitArguments splits at each "; " that is not inside another call.
func splitArguments(text string) (args []string) {
	for part := range strings.SplitSeq(text, "; ") {
		last := len(args) - 1
		if last >= 0 && strings.Count(args[last], "{{") > strings.Count(args[last], "}}") {
			args[last] += "; " + part
		} else {
			args = append(args, part)
		}
	}
	return args
}
