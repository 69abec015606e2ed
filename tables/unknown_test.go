package tables

import (
	"fmt"
	"testing"
)

// importWithout turns a store into an import that read every kind except one. An empty kind leaves nothing out.
func (s *store) importWithout(t *testing.T, kind string) {
	t.Helper()
	var coverage string
	err := s.Get(&coverage, `SELECT json_group_array(json_object('kind', kind, 'group', api_group, 'resource', resource,
			'state', iif(kind = ?, 'missing', 'read'), 'namespaces', json_array('*')))
		FROM (SELECT DISTINCT kind, api_group, resource FROM all_objects WHERE kind IS NOT NULL)`, kind)
	if err != nil {
		t.Fatal(err)
	}
	s.MustExec(`INSERT INTO setting VALUES ('imported-from', 'dump.yaml');
		DELETE FROM label WHERE key IN (SELECT key FROM all_objects WHERE kind = ?1);
		DELETE FROM live WHERE key IN (SELECT key FROM all_objects WHERE kind = ?1)`, kind)
	s.putKey("/kuberow/import/coverage", coverage)
}

func TestUnknownIsNull(t *testing.T) {
	const (
		owner = "SELECT quote(owner_exists) FROM object_owners WHERE name = 'orphan'"
		tls   = "SELECT quote(target_exists) FROM object_references WHERE field = 'spec.tls[0].secretName'"
		route = "SELECT quote(target_exists) FROM object_references WHERE field = 'spec.parentRefs[1].name'"
		env   = "SELECT quote(source_exists) FROM container_env WHERE variable = 'A'"
		free  = "SELECT quote(cpu_free_millicores) || quote(pods_assigned) FROM node_allocation WHERE node = 'n2'"
		ready = "SELECT quote(ready) FROM service_backends WHERE service = 'typo'"
		pair  = `SELECT printf('%s %s %s', quote(allowed), quote(ports), quote(blocked_by)) FROM policy_connections
			WHERE from_pod = 'web-1-a' AND to_pod = 'client'`
	)
	for _, c := range []struct{ without, query, complete, partial string }{
		{"Deployment", owner, "0", "NULL"},
		{"Secret", tls, "0", "NULL"},
		{"Gateway", route, "0", "NULL"},
		{"ConfigMap", env, "0", "NULL"},
		{"Pod", free, "40000", "NULLNULL"},
		{"Service", ready, "0", "NULL"},
		{"NetworkPolicy", pair, "1 'all' NULL", "NULL NULL NULL"},
	} {
		t.Run(c.without, func(t *testing.T) {
			s, _ := openRelations(t)
			s.put(t, write{key: "/registry/replicasets/shop/orphan", value: `{"kind":"ReplicaSet","metadata":
				{"ownerReferences":[{"apiVersion":"apps/v1","kind":"Deployment","uid":"deleted"}]}}`})
			s.MustExec("SAVEPOINT complete")
			s.importWithout(t, "")
			s.expectHere(t, c.query, c.complete)
			s.MustExec("ROLLBACK TO complete; RELEASE complete")
			s.importWithout(t, c.without)
			s.expect(t, c.query, c.partial)
		})
	}
}

// expectHere checks a value in the store's own connection, which sees an open transaction.
func (s *store) expectHere(t *testing.T, query, want string) {
	t.Helper()
	var got string
	if err := s.Get(&got, query); err != nil || got != want {
		t.Errorf("%s: got %q, %v; want %q", query, got, err, want)
	}
}

// A side whose policies are known can block a connection, whatever the other side's policies are.
func TestConnectionsWithPoliciesOfOneNamespace(t *testing.T) {
	s, _ := openRelations(t)
	s.MustExec("INSERT INTO setting VALUES ('imported-from', 'dump.yaml')")
	s.putKey("/kuberow/import/coverage",
		`[{"kind":"NetworkPolicy","group":"networking.k8s.io","state":"read","namespaces":["shop"]}]`)
	s.expect(t, `SELECT printf('%s %s %s', from_pod, to_pod, quote(allowed)) FROM policy_connections ORDER BY 1`,
		"client db-0 0", "client web-1-a 0", "db-0 client NULL", "db-0 web-1-a 0", "web-1-a client NULL",
		"web-1-a db-0 1")
}

// A placeholder for a Namespace that the dump lacks has only the label with its name.
func TestConnectionsFromAPlaceholderNamespace(t *testing.T) {
	const name, team = "kubernetes.io/metadata.name", "team"
	s, _ := openRelations(t)
	s.put(t, write{key: "/registry/namespaces/default", value: `{"kind":"Namespace"}`})
	s.MustExec(`INSERT INTO label VALUES (?1, 'default', ?2), ('kuberow.dev/placeholder', 'true', ?2)`,
		name, "/registry/namespaces/default")
	for selector, want := range map[string]string{
		`{}`: "1",
		`{"matchLabels":{"` + name + `":"default"}}`:                              "1",
		`{"matchLabels":{"` + name + `":"other"}}`:                                "0",
		`{"matchLabels":{"` + team + `":"a"}}`:                                    "NULL",
		`{"matchExpressions":[{"key":"` + team + `","operator":"DoesNotExist"}]}`: "NULL",
	} {
		s.put(t, write{key: "/registry/networkpolicies/shop/open", value: `{"spec":{"podSelector":{},
			"policyTypes":["Ingress"],"ingress":[{"from":[{"namespaceSelector":` + selector + `}]}]}}`})
		s.expect(t, "SELECT quote(allowed) FROM policy_connections WHERE from_pod = 'client' AND to_pod = 'db-0'", want)
	}
}

// Support bundles replace addresses with a text.
func TestConnectionsFromARedactedAddress(t *testing.T) {
	s, _ := openRelations(t)
	s.put(t, write{key: "/registry/networkpolicies/shop/open", value: `{"spec":{"podSelector":{},
		"policyTypes":["Ingress"],"ingress":[{"from":[{"ipBlock":{"cidr":"10.0.0.0/8"}}]}]}}`})
	for i, c := range []struct{ address, want string }{{"10.1.2.3", "1"}, {"192.0.2.1", "0"}, {"***HIDDEN***", "NULL"}} {
		name := fmt.Sprint("from-", i)
		s.put(t, write{key: "/registry/pods/default/" + name,
			value: `{"kind":"Pod","status":{"phase":"Running","podIP":"` + c.address + `"}}`})
		s.expect(t, "SELECT quote(allowed) FROM policy_connections WHERE to_pod = 'db-0' AND from_pod = '"+name+"'", c.want)
	}
}

// SQLite limits the tables of a statement, and labs use policy_connections several times in one query.
func TestEightConnectionsFitOneQuery(t *testing.T) {
	query := "SELECT 1"
	for range 8 {
		query += " + EXISTS (SELECT * FROM policy_ports WHERE to_pod = 'db')"
	}
	openStore(t).expectHere(t, query, "1")
}
