package importer

import (
	"fmt"
	"io"
	"strings"
	"testing"
)

func TestCopiesOfSecretsInADump(t *testing.T) {
	const dump = `---
{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {copy: Quince7, host: "orders:5432", password: Quince7}}
---
{apiVersion: v1, kind: Pod, metadata: {name: b}, spec: {containers: [{name: c, image: redis, args: [redis, Quince7],
  env: [{name: COPY, value: Medlar7}, {name: HOST, value: orders}]}]}}
---
{apiVersion: v1, kind: Secret, metadata: {name: s}, data: {a: UXVpbmNlNw==},
  stringData: {b: Medlar7, host: orders, address: "orders:5432", kind: redis}}
---
{apiVersion: v1, kind: Service, metadata: {name: orders}, spec: {ports: [{port: 5432}]}}
`
	imported, report := runImport(t, Options{Files: []string{"-"}, Stdin: strings.NewReader(dump)})
	stored := serve(t, imported.options.DataDir).query(`SELECT value FROM kv`)
	if strings.Contains(stored, "Quince") || strings.Contains(stored, "Medlar") {
		t.Error("the copy has a Secret's value")
	}
	contains(t, stored, `{"copy":"hidden-1","host":"orders:5432","password":"hidden-1"}`, `["redis","hidden-1"]`,
		`{"name":"HOST","value":"orders"}`)
	contains(t, report, "Pod b")
}

func TestCopiesOfSecretsInMessagesAndLogs(t *testing.T) {
	dir := tree{
		"all.yaml": `---
{apiVersion: v1, kind: Pod, metadata: {name: b, namespace: shop}, spec: {containers: [{name: c, image: shop}]},
  status: {containerStatuses: [{name: c, state: {terminated: {exitCode: 1, message: "bad key Quince7"}}}]}}
---
{apiVersion: v1, kind: Event, metadata: {name: e, namespace: shop}, message: "probe failed: UXVpbmNlNw==",
  involvedObject: {kind: Pod, name: b, namespace: shop}}
---
{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: shop}, stringData: {a: Quince7, b: "2024"}}
`,
		"namespaces/shop/pods/b/c/c/logs/current.log": "2024-01-02T03:00:00Z using Quince7\n",
	}.dir(t)
	imported, _ := runImport(t, Options{Files: []string{dir}, Logs: true})
	stored := rows(t, imported, `SELECT value FROM kv UNION ALL SELECT log FROM container_log`)
	contains(t, stored, "bad key (hidden)", "probe failed: (hidden)", "2024-01-02T03:00:00Z using (hidden)\n")
	if strings.Contains(stored, "Quince") {
		t.Error("the copy has a Secret's value")
	}
}

func TestCopiesOfSecretsAcrossAStop(t *testing.T) {
	const (
		values = `SELECT concat_ws(' ', value ->> '$.data.a', value ->> '$.data.host', value ->> '$.data.password')
			FROM kv WHERE key GLOB '/registry/configmaps/default/?' ORDER BY id`
		first = "hidden-2 kubernetes hidden-1"
	)
	source := serve(t, t.TempDir())
	put := func(kind, name, fields string) {
		source.do("PATCH", "/api/v1/namespaces/default/"+strings.ToLower(kind)+"s/"+name,
			fmt.Sprintf(`{apiVersion: v1, kind: %s, metadata: {name: %s}, %s}`, kind, name, fields))
	}
	put("Secret", "s", `stringData: {a: Quince7, b: Damson7, host: kubernetes}`)
	put("ConfigMap", "m", `data: {a: Quince7, host: kubernetes, password: medlar}`)
	imported, _ := runImport(t, Options{Source: source.source()})
	c := serve(t, imported.options.DataDir)
	if got := c.query(values); got != first {
		t.Fatalf("got %q", got)
	}
	resumed, err := Reopen(t.Context(), Options{Source: source.source(), DataDir: c.DataDir(), Log: io.Discard})
	must(t, err)
	defer record(t, resumed, c)()
	c.await(`SELECT ended IS NULL FROM import_gaps WHERE resource = '*'`, "0")
	put("ConfigMap", "p", `data: {a: Damson7}`)
	c.await(values, first+",hidden-3")
}

// No Secret has the password any more, so only the URL tells what it is.
func TestCopiesOfARotatedPassword(t *testing.T) {
	const values = `SELECT concat_ws(' ', value ->> '$.data.copy', value ->> '$.data.url', value ->> '$.data.user')
		FROM kv WHERE key GLOB '/registry/configmaps/default/?' OR key GLOB '/registry/pods/*' ORDER BY key, id`
	source := serve(t, t.TempDir())
	put := func(name, data string) {
		source.do("PATCH", "/api/v1/namespaces/default/configmaps/"+name,
			fmt.Sprintf(`{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}, data: {%s}}`, name, data))
	}
	put("a", `copy: Quince7, user: admin`)
	put("b", `copy: Quince7, url: "db://u:Quince7@h"`)
	imported, _ := runImport(t, Options{Source: source.source()})
	c := serve(t, imported.options.DataDir)
	const first = "hidden-1 admin,hidden-1 db://u:hidden-1@h"
	if got := c.query(values); got != first {
		t.Fatalf("got %q, want %q", got, first)
	}
	resumed, err := Reopen(t.Context(), Options{Source: source.source(), DataDir: c.DataDir(), Log: io.Discard})
	must(t, err)
	defer record(t, resumed, c)()
	c.await(`SELECT ended IS NULL FROM import_gaps WHERE resource = '*'`, "0")
	put("c", `copy: Quince7, url: "db://u:admin@h", user: admin`)
	c.await(values, first+",hidden-1 db://u:hidden-2@h admin")
}

// The source no longer shows why these values were hidden.
func TestAResumedRecordingKeepsHidingWhatItHid(t *testing.T) {
	const versions = `SELECT value ->> '$.data' FROM kv WHERE key GLOB '/registry/configmaps/default/[az]' ORDER BY id`
	source := serve(t, t.TempDir())
	put := func(kind, name, fields string) {
		source.do("PATCH", "/api/v1/namespaces/default/"+strings.ToLower(kind)+"s/"+name,
			fmt.Sprintf(`{apiVersion: v1, kind: %s, metadata: {name: %s}, %s}`, kind, name, fields))
	}
	put("Secret", "s", `stringData: {a: Quince7}`)
	put("ConfigMap", "u", `data: {url: "db://u:Med%40lar7@h", TOKEN_ISSUER: "https://example.com"}`)
	put("ConfigMap", "a", `data: {a: login Quince7, b: Med@lar7, c: "https://example.com", password: Damson7}`)
	imported, _ := runImport(t, Options{Source: source.source()})
	c := serve(t, imported.options.DataDir)
	first := c.query(versions)
	if strings.Contains(first, "7") || !strings.Contains(first, "https://example.com") {
		t.Fatalf("want only the passwords hidden: %s", first)
	}
	put("Secret", "s", `stringData: {a: Sloe1234}`)
	put("ConfigMap", "u", `data: {}`)
	resumed, err := Reopen(t.Context(), Options{Source: source.source(), DataDir: c.DataDir(), Log: io.Discard})
	must(t, err)
	defer record(t, resumed, c)()
	c.await(`SELECT ended IS NULL FROM import_gaps WHERE resource = '*'`, "0")
	put("ConfigMap", "z", `data: {a: login Quince7}`)
	c.await(versions, first+","+first[:strings.Index(first, ",")]+"}")
}
