package tables

import (
	"fmt"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

// populate fills a store with Deployments of ten pods, each with a ReplicaSet, a Service and its EndpointSlice, an
// Ingress, a disruption budget, a ConfigMap, a NetworkPolicy for both directions and a RoleBinding. A namespace has
// five Deployments and a Role with a wildcard, and a node has 50 pods. The first namespace has the cookbook's names.
func populate(t testing.TB, pods int) *store {
	s := openStore(t)
	archive, err := txtar.ParseFile("testdata/bench.txt")
	if err != nil {
		t.Fatal(err)
	}
	pod := object(t, "/registry/pods/NS/NAME", string(archive.Files[0].Data))
	s.MustExec("CREATE TEMP TABLE sample (value); INSERT INTO sample VALUES (?)", pod)
	s.MustExec(fmt.Sprintf(`BEGIN;
		CREATE TEMP TABLE made AS
		WITH RECURSIVE seq(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM seq LIMIT %d),
		n AS (SELECT i, iif(i < 50, 'shop', 'ns' || (i / 50)) AS ns, iif(i < 10, 'db', 'app' || (i / 10)) AS app,
			iif(i = 10, 'debug', 'pod' || i) AS pod, 'node' || (i / 50) AS node FROM seq),
		apps AS (SELECT *, json_object('matchLabels', json_object('app', app)) AS selector FROM n WHERE i %% 10 = 0)
		SELECT 'pods' AS resource, 'Pod' AS kind, ns, pod AS name, json_set(value, '$.spec.nodeName', node,
			'$.metadata.labels.app', app, '$.metadata.ownerReferences[0].uid', 'replicasets' || app,
			'$.status.podIP', printf('10.0.%%d.%%d', i / 256, i %% 256), '$.spec.containers[0].resources',
			json('{"requests":{"cpu":"100m","memory":"64Mi"},"limits":{"memory":"1Gi"}}'),
			'$.spec.containers[0].envFrom', json('[{"configMapRef":{"name":"missing"}}]'),
			'$.spec.volumes[#]', json('{"name":"scratch","emptyDir":{}}')) AS value FROM n, sample
		UNION ALL SELECT lower(r.value) || 's', r.value, ns, app, json_set('{}',
			'$.spec.template.spec', sample.value -> '$.spec', '$.spec.selector', json(selector),
			'$.metadata.ownerReferences', json(iif(r.key, json_array(json_object('uid', 'deployments' || app)), '[]')))
			FROM apps, sample, json_each('["Deployment", "ReplicaSet"]') AS r
		UNION ALL SELECT 'services', 'Service', ns, app, json_set('{"spec":{"type":"ClusterIP",
			"ports":[{"port":80,"protocol":"TCP"}]}}', '$.spec.selector.app', app) FROM apps
		UNION ALL SELECT 'endpointslices', 'EndpointSlice', ns, app, json_set('{"ports":[{"name":"","port":80}]}',
			'$.metadata.labels."kubernetes.io/service-name"', app, '$.endpoints', json_group_array(json_object(
			'addresses', json_array('10.0.0.1'), 'targetRef', json_object('kind', 'Pod', 'name', pod),
			'conditions', json_object('ready', json(iif(i %% 20 < 10, 'true', 'false'))))))
			FROM n GROUP BY app
		UNION ALL SELECT 'ingresses', 'Ingress', ns, app, json_set('{}', '$.spec.defaultBackend.service.name', app)
			FROM apps
		UNION ALL SELECT 'poddisruptionbudgets', 'PodDisruptionBudget', ns, app,
			json_set('{}', '$.spec.selector', json(selector)) FROM apps
		UNION ALL SELECT 'configmaps', 'ConfigMap', ns, app, '{}' FROM apps
		UNION ALL SELECT 'networkpolicies', 'NetworkPolicy', ns, app,
			json_set('{"spec":{"policyTypes":["Ingress","Egress"],
			"ingress":[{"from":[{"namespaceSelector":{}}],"ports":[{"port":80,"protocol":"TCP"}]}],
			"egress":[{"to":[{"ipBlock":{"cidr":"10.0.0.0/8"}}]},{"ports":[{"port":53,"protocol":"UDP"}]}]}}',
			'$.spec.podSelector', json(selector), '$.spec.ingress[0].from[0].podSelector', json(selector)) FROM apps
		UNION ALL SELECT 'rolebindings', 'RoleBinding', ns, app,
			json_set('{"roleRef":{"kind":"ClusterRole","name":"view"}}',
			'$.subjects', json_array(json_object('kind', 'User', 'name', app))) FROM apps
		UNION ALL SELECT 'roles', 'Role', ns, 'all', '{"rules":[{"apiGroups":[""],"verbs":["*"],"resources":["*"]}]}'
			FROM n WHERE i %% 50 = 0
		UNION ALL SELECT 'rolebindings', 'RoleBinding', ns, 'all', '{"roleRef":{"kind":"Role","name":"all"},
			"subjects":[{"kind":"ServiceAccount","name":"default"}]}' FROM n WHERE i %% 50 = 0
		UNION ALL SELECT 'clusterroles', 'ClusterRole', '', 'view',
			'{"rules":[{"apiGroups":[""],"verbs":["get","list","watch"],
			"resources":["pods","pods/log","services","configmaps","events","endpoints"]}]}'
		UNION ALL SELECT 'nodes', 'Node', '', node, '{"spec":{"taints":[{"key":"spot","effect":"PreferNoSchedule"}]},
			"status":{"allocatable":{"cpu":"32","memory":"256Gi","pods":"110"}}}' FROM n WHERE i %% 50 = 0;
		INSERT INTO kv SELECT made.rowid, made.rowid, 0, prefix || ltrim(ns || '/', '/') || name, 1, 1, 0,
			json_set(value, '$.kind', kind, '$.metadata.uid', resource || name, '$.metadata.name', name), NULL, 0, 0
			FROM made JOIN resource USING (resource);
		INSERT INTO live SELECT key, id, api_group, resource, ns, name, '', 0, 0
			FROM made JOIN resource USING (resource) JOIN kv ON id = made.rowid;
		%s COMMIT`, pods, derive))
	return s
}
