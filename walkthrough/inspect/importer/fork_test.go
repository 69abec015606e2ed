package importer

import "testing"

func TestForkDeletesOnlyAfterAChange(t *testing.T) {
	imported, _ := runImport(t, Options{Files: []string{"testdata/stale.yaml"}})
	fork := serve(t, imported.options.DataDir).fork()
	const names = `SELECT name FROM live
		WHERE resource IN ('pods', 'secrets', 'jobs', 'controllerrevisions') ORDER BY 1`
	const updated = `SELECT coalesce(value ->> '$.status.updatedNumberScheduled', value ->> '$.status.updatedReplicas',
		0) FROM live JOIN kv USING (id) WHERE resource IN ('daemonsets', 'statefulsets')`
	fork.await(updated, "1,1")
	must(t, fork.Settled(t.Context(), fork.Store().Revision()))
	if got, want := fork.query(names), "agent-a,agent-old,db-0,db-old,expired,leaving,token"; got != want {
		t.Errorf("the untouched fork has %s, want %s", got, want)
	}

	fork.do("PATCH", "/api/v1/namespaces/default/configmaps/c",
		"{apiVersion: v1, kind: ConfigMap, metadata: {name: c}}")
	fork.await(names, "agent-a,agent-old,db-0,db-old,token")
	fork.do("DELETE", "/api/v1/namespaces/default/pods/agent-a", "")
	fork.await(`SELECT status FROM pods WHERE name LIKE 'agent-_____'`, "Running")
}
