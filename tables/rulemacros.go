package tables

import (
	"fmt"

	"kuberow/internal/model/imagemodel"
)

// ruleMacros serve the rules of object_problems. They are expanded like the other macros.
var ruleMacros = map[string]macro{
	// {{waited TIMESTAMP}}: the seconds from then until the cluster was last observed.
	"waited": {1, "((SELECT now FROM observed_clock) - {{seconds %1}})"},

	// {{applied TIMESTAMP}}: whether the command that created an object then has had time to create the others.
	// The clock of an imported dump stops at its newest object, which would otherwise never qualify.
	"applied": {1, `({{waited %1}} > 1
    OR EXISTS (SELECT * FROM clock_pin, live WHERE live.key = '/kuberow/import/completed'))`},

	// {{complete KIND; NAMESPACE}}: like known, but it expands known_scopes once instead of three times.
	"complete": {2, `EXISTS (SELECT * FROM json_each(json_array('*', %1 || '/*', %1 || '/' || %2)) AS s_
    WHERE s_.value IN known_scopes)`},

	// {{absent KIND; NAMESPACE; COMPONENT}}: ends a sentence about an object that a component reported as missing.
	// Unless the kind is complete, that report is all that is known.
	"absent": {3, `iif({{complete %1; %2}}, 'does not exist', 'the ' || %3 || ' did not find')`},

	// {{healthy POD}}: whether the pod's text shows that it runs, with no false condition and no restart. This takes a
	// fraction of the time that parsing the JSON would. It may be 0 for a healthy pod.
	"healthy": {1, `(%1 NOT GLOB '*False*' AND %1 GLOB '*Running","conditions*' AND %1 NOT GLOB '*State":{"terminated*')`},

	// {{ready POD}}: whether the pod's Ready condition is true.
	"ready": {1, `EXISTS (SELECT * FROM json_each(%1, '$.status.conditions') AS c_
    WHERE c_.value ->> '$.type' = 'Ready' AND c_.value ->> '$.status' = 'True')`},

	// {{lookup KEY}}: a table of one row, whose value is the object as JSON: NULL if there is none, and {} if it is
	// unreadable. For a LEFT JOIN of all_objects, SQLite would first copy all of them.
	"lookup": {1, "json_each(json_array((SELECT coalesce(o_.json, '{}') FROM all_objects AS o_ WHERE o_.key = %1)))"},

	// {{onset KEY; CONDITION}}: the revision since which every version of an object, v_.value, has met the condition.
	"onset": {2, `(SELECT min(k_.mod_revision) FROM kv AS k_ WHERE k_.key = %1 AND k_.mod_revision > (
      SELECT coalesce(max(v_.mod_revision), 0) FROM kv AS v_ WHERE v_.key = %1 AND NOT coalesce(%2, 0)))`},

	// {{outsidedns SPEC}}: the setting that keeps a pod from the cluster's DNS server; NULL for none. A name server with
	// a private address may forward to the cluster's.
	"outsidedns": {1, `CASE %1 ->> '$.dnsPolicy'
      WHEN 'Default' THEN 'dnsPolicy Default they use the node''s DNS server'
      WHEN 'ClusterFirst' THEN iif(%1 ->> '$.hostNetwork',
        'hostNetwork and without dnsPolicy ClusterFirstWithHostNet they use the node''s DNS server', NULL)
      WHEN 'None' THEN (SELECT 'dnsPolicy None they use the DNS server ' || n_.value
        FROM json_each(%1, '$.dnsConfig.nameservers') AS n_
        WHERE n_.key = 0 AND NOT EXISTS (SELECT * FROM live WHERE key = '/registry/ipaddresses/' || n_.value)
          AND NOT EXISTS (SELECT * FROM json_each('["10.*", "127.*", "169.254.*", "172.1[6-9].*", "172.2[0-9].*",
            "172.3[01].*", "192.168.*", "100.*", "f*", "::1"]') AS g_ WHERE n_.value GLOB g_.value))
    END`},

	// {{sharednode POD}}: whether the pod's node is the machine that runs Docker. A kubelet with an address of its own
	// has upstream's port.
	"sharednode": {1, `EXISTS (SELECT * FROM all_objects AS n_
      WHERE n_.key = '/registry/minions/' || (%1 ->> '$.spec.nodeName')
        AND n_.json ->> '$.status.nodeInfo.containerRuntimeVersion' GLOB 'docker:*'
        AND n_.json ->> '$.status.daemonEndpoints.kubeletEndpoint.Port' <> 10250)`},

	// {{workloads NAMESPACE}}: the keys of the namespace's workloads and pods.
	"workloads": {1, `(SELECT l_.key FROM json_each('["deployments", "statefulsets", "daemonsets", "replicasets",
      "controllers", "jobs", "cronjobs", "pods"]') AS r_ CROSS JOIN live AS l_
    WHERE l_.key BETWEEN printf('/registry/%s/%s/', r_.value, %1) AND printf('/registry/%s/%s0', r_.value, %1))`},

	// {{identity FIELDS}}: the last two arguments of a json_set that adds an identity to a rule's suspects.
	"identity": {1, "'$.identity', json_object(%1)"},

	// {{rest TEXT; MARK}}: what follows the first mark, or the whole text if it has none.
	"rest": {2, "substr(%1, coalesce(nullif(instr(%1, %2), 0) + length(%2), 1))"},

	// {{upto TEXT; MARK}}: what precedes the first mark, or the whole text if it has none.
	"upto": {2, "substr(%1, 1, instr(%1 || %2, %2) - 1)"},

	// {{servers}}: the images whose ports are known, as a JSON array of imagemodel.Server.
	"servers": {0, "'" + imagemodel.ServersJSON + "'"},

	// {{modelname IMAGE}}: the image without its registry and imagemodel.Namespaces, such as /nginx:1.28.
	"modelname": {1, withoutNamespaces(`'/' || iif({{upto %1; '/'}} GLOB '*[.:]*' OR %1 GLOB 'localhost/*',
      {{rest %1; '/'}}, %1)`)},

	// {{pairs OBJECT}}: labels as app=web, tier=front.
	"pairs": {1, "(SELECT group_concat(key || '=' || value, ', ') FROM json_each(%1))"},

	// {{selects LABELS; WORKLOAD; TEMPLATE}}: whether the pod template at that path has all of the labels.
	"selects": {3, `NOT EXISTS (SELECT key, value FROM json_each(%1)
      EXCEPT SELECT key, value FROM json_each(%2, %3 || '.metadata.labels'))`},

	// {{probeport PROBE}}: the number or name of the port that a probe connects to; NULL for a command.
	"probeport": {1, "coalesce(%1 ->> '$.httpGet.port', %1 ->> '$.tcpSocket.port', %1 ->> '$.grpc.port')"},

	// {{handler PROBE}}: what a probe does, such as GET /healthz on port 80.
	"handler": {1, `coalesce(printf('%s', 'GET ' || (%1 ->> '$.httpGet.path') || ' on ') || 'port ' || {{probeport %1}},
          'a command')`},

	// {{readable RESOURCE; AMOUNT}}: an amount of pod_requests as a quantity, such as 250m or 64Mi.
	"readable": {2, `CASE WHEN %1 = 'cpu' THEN iif(%2 % 1000, %2 || 'm', %2 / 1000)
        WHEN %2 >= 1 << 20 THEN (%2 >> 20) || 'Mi' ELSE %2 END`},

	// {{selfreported}}: whether c, a row of object_conditions for l of live, is the failure of a kind without rules.
	"selfreported": {0, `l.api_group NOT IN ('', 'apps', 'batch', 'rbac.authorization.k8s.io', 'discovery.k8s.io')
    AND c.type IN ('Ready', 'Available') AND c.status = 'False'
    AND printf('%s', c.reason) NOT IN ('Completed', 'Succeeded', 'Suspended', 'Paused')`},

	// {{variable}}: where a row of workload_connections was found, as the subject of a sentence.
	"variable": {0, "iif(variable GLOB 'its *', 'I' || substr(variable, 2), 'The variable ' || variable)"},
}

func withoutNamespaces(expression string) string {
	for _, namespace := range imagemodel.Namespaces {
		expression = fmt.Sprintf("replace(%s, '/%s', '/')", expression, namespace)
	}
	return expression
}
