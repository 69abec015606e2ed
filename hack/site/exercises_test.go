package main

import (
	"fmt"
	"strings"

	"kuberow/walkthrough/manual"
	"kuberow/walkthrough/manual/book"
)

// attempts are queries that a reader might write for an exercise. None is the printed answer.
type attempts struct{ right, wrong [2]string }

const (
	ofShop    = " kv.key = '/registry/deployments/default/shop'"
	ofRelease = " kv.key LIKE '%/release'"
	writes    = " FROM kv JOIN request ON request.id = request_id WHERE"
	labels    = "SELECT value -> '$.metadata.labels'"
	tea       = "SELECT value -> '$.data.tea', mod_revision"
	grace     = "SELECT value ->> '$.metadata.deletionGracePeriodSeconds', revision"
	owner     = "SELECT DISTINCT o.value ->> 'name', o.value ->> 'kind' " +
		"FROM kv, json_each(kv.value, '$.metadata.ownerReferences') o WHERE"
)

var exercises = map[string][]attempts{
	"1-keys": {{
		[2]string{
			"SELECT * FROM live WHERE resource = 'nodes'",
			"SELECT DISTINCT key AS k FROM kv WHERE key LIKE '%/minions/%' ORDER BY k DESC",
		}, [2]string{
			"SELECT key FROM live WHERE key LIKE '/registry/nodes/%'",
			"SELECT key FROM live WHERE name LIKE 'node-%'",
		}}},
	"2-revisions": {{
		[2]string{
			"SELECT json_pretty(value -> '$.metadata.labels') FROM kv WHERE version = 4 AND" + ofShop,
			labels + ", max(id) FROM kv WHERE id < (SELECT id FROM live WHERE name = 'prices') AND" + ofShop,
		}, [2]string{
			labels + " FROM live JOIN kv USING (id) WHERE" + ofShop,
			labels + " FROM kv WHERE version <= 4 AND" + ofShop,
		}}},
	"3-controllers": {{
		[2]string{
			"SELECT count(DISTINCT key) FROM kv WHERE key LIKE '/registry/pods/%'",
			"SELECT total(version = 1) FROM kv WHERE key LIKE '/registry/pods/%'",
		}, [2]string{
			"SELECT count(*) FROM request WHERE key LIKE '/registry/pods/%'",
			"SELECT count(*) FROM request WHERE key LIKE '%/shop-%' AND verb = 'create'",
		}}},
	"4-watches": {{
		[2]string{
			"SELECT * FROM kv, store WHERE key LIKE '%/configmaps/default/%' AND compact_revision > mod_revision",
			"SELECT key FROM live WHERE resource = 'configmaps' AND namespace = 'default' AND name <> 'hours'",
		}, [2]string{
			"SELECT key FROM kv, store WHERE key LIKE '%/configmaps/default/%' AND mod_revision <= compact_revision",
			"SELECT key FROM kv WHERE key LIKE '%/prices'",
		}}},
	"5-conflicts": {{
		[2]string{
			tea + " FROM kv WHERE key LIKE '%/prices'",
			"SELECT *, CAST(value ->> '$.data.tea' AS INTEGER)" + writes + " kv.key LIKE '%/prices' ORDER BY 1 DESC",
		}, [2]string{
			tea + " FROM live JOIN kv USING (id) WHERE name = 'prices'",
			"SELECT value ->> '$.data.tea' FROM kv WHERE key LIKE '%/prices'",
		}}},
	"6-deletion": {{
		[2]string{
			grace + writes + " user LIKE '%garbage%' AND version > 0",
			grace + ", user" + writes + " verb = 'delete' AND kv.key LIKE '%/pods/%' AND user NOT LIKE 'system:node%'",
		}, [2]string{
			grace + writes + " user LIKE '%garbage%'",
			grace + writes + " kv.key LIKE '%/pods/%' AND version = 0",
		}}},
	"7-leases": {{
		[2]string{
			"SELECT ttl, resource, count(*) FROM live, lease WHERE lease.id = live.lease GROUP BY 1, 2",
			"SELECT DISTINCT resource, (SELECT ttl FROM lease WHERE id = live.lease) FROM live WHERE lease <> 0",
		}, [2]string{
			"SELECT resource, ttl FROM live JOIN lease ON lease.id = live.lease",
			"SELECT DISTINCT resource, ttl FROM live, lease WHERE resource = 'leases'",
		}}},
	"8-raft": {{
		[2]string{
			"SELECT * FROM live WHERE name LIKE 'sale%'",
			"SELECT key FROM kv WHERE key LIKE '%/sale-%'",
		}, [2]string{
			"SELECT key FROM raft_overwritten WHERE key LIKE '%/sale-%'",
			"SELECT key FROM live WHERE resource = 'configmaps' AND namespace = 'default'",
		}}},
	"9-controller": {{
		[2]string{
			"SELECT user, name FROM request, live WHERE request.key = live.key AND resource = 'pods' AND verb = 'create' " +
				"AND path NOT LIKE '%/binding'",
			"SELECT name, user FROM request JOIN live ON create_request_id = request.id WHERE live.key LIKE '/registry/pods/%'",
		}, [2]string{
			"SELECT name, user FROM live JOIN kv USING (id) JOIN request ON request.id = request_id WHERE resource = 'pods'",
			"SELECT name, user FROM live JOIN request ON request.id = create_request_id WHERE name LIKE 'shop-%-%'",
		}}},
	book.Mystery: {{
		[2]string{
			"SELECT * FROM request WHERE key LIKE '%/shop' AND verb = 'delete'",
			"SELECT user, max(revision)" + writes + ofShop,
		}, [2]string{
			"SELECT revision, user FROM request WHERE verb = 'delete'",
			"SELECT user, max(revision)" + writes + ofShop + " AND version > 0",
		}}, {
		[2]string{
			owner + ofShop,
			"SELECT value ->> 'kind', value ->> '$.metadata.name' FROM kv WHERE version = 1 AND" + ofRelease,
		}, [2]string{
			owner + " kv.key LIKE '%/shop%'",
			owner + ofShop + " AND version = 0",
		}}, {
		[2]string{
			"SELECT *" + writes + " kv.key LIKE '%/banner' AND version = 0",
			"SELECT user, revision FROM request WHERE revision = (SELECT origin" + writes + ofShop + " AND version = 0)",
		}, [2]string{
			"SELECT revision, user" + writes + ofRelease + " AND version = 0",
			"SELECT max(revision), user FROM request WHERE verb = 'delete' AND user NOT LIKE 'system:%'",
		}}, {
		[2]string{
			"SELECT user, min(revision)" + writes + ofRelease + " AND value LIKE '%banner%'",
			"SELECT *" + writes + ofRelease + " AND managed_fields LIKE '%f:ownerRef%' ORDER BY revision LIMIT 1",
		}, [2]string{
			"SELECT user, min(revision)" + writes + " value LIKE '%ownerReferences%banner%'",
			"SELECT user, max(revision)" + writes + ofRelease + " AND value LIKE '%banner%'",
		}}},
}

func (b *browser) chooseExercise(position int) {
	b.eval(fmt.Sprintf(`window.part = name => document.querySelectorAll('.exercise')[%d].querySelector(name)`, position))
}

func (b *browser) verdictOn(sql string) string {
	b.enter(sql)
	b.press()
	return b.eval(`part('.verdict').textContent`)
}

// solveExercises works on the chapter that is open.
func (b *browser) solveExercises(page *manual.Page) {
	afterEach := b.eval(`[...document.querySelectorAll('.exercise')]
		.map(box => box.nextElementSibling.firstChild.textContent).join('')`)
	if afterEach != strings.Repeat("Hint", len(exercises[page.Name])) {
		b.t.Fatalf("%s: want %d exercises with a hint, got %q", page.Name, len(exercises[page.Name]), afterEach)
	}
	for i, exercise := range exercises[page.Name] {
		b.chooseExercise(i)
		var rejections []string
		for j, right := range exercise.right {
			if verdict := b.verdictOn(right); !strings.HasPrefix(verdict, "Correct") {
				b.t.Errorf("%s: %s\nis right, but got %q", page.Name, right, verdict)
			}
			rejections = append(rejections, b.verdictOn(exercise.wrong[j]))
			if !strings.HasPrefix(rejections[j], "Not yet") {
				b.t.Errorf("%s: %s\nis wrong, but got %q", page.Name, exercise.wrong[j], rejections[j])
			}
		}
		// Only the mystery must not tell how close an attempt was.
		if (rejections[0] == rejections[1]) != (page.Name == book.Mystery) {
			b.t.Errorf("%s rejects with %q", page.Name, rejections)
		}
	}
}

func (b *browser) readVerdicts() {
	b.open("1-keys.html")
	b.chooseExercise(0)
	const nodes = "SELECT key FROM live WHERE resource = 'nodes'"
	for _, c := range []struct{ sql, ending string }{
		{nodes + " AND name <> 'node-2'", "(key).1 missing row/registry/minions/node-2"},
		{nodes + " UNION SELECT '<img src=x>'", "(key).1 extra row<img src=x>"},
		{endless + "SELECT i FROM n", "more than 500 rows."},
	} {
		if verdict := b.verdictOn(c.sql); !strings.HasSuffix(verdict, c.ending) {
			b.t.Errorf("%s: got %q, want the ending %q", c.sql, verdict, c.ending)
		}
	}
	if verdict := b.verdictOn("SELEC"); verdict != "" {
		b.t.Errorf("an invalid query has the verdict %q", verdict)
	}
	b.verdictOn(nodes)
	b.audit("dark")
}
