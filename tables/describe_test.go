package tables

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

type described struct{ Table, Column, Text string }

func (s *store) descriptions(t *testing.T) (rows []described) {
	t.Helper()
	err := s.Select(&rows, `SELECT table_name AS "table", coalesce(column_name, '') AS "column", description AS text
		FROM schema_descriptions`)
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

func TestEverythingIsDescribed(t *testing.T) {
	s := openStore(t)
	s.install(t, cronTab, backups("a.io"), backups("b.io"))
	s.storeAll(t)
	texts := map[described]string{}
	for _, d := range s.descriptions(t) {
		key := described{Table: d.Table, Column: d.Column}
		if _, repeated := texts[key]; repeated {
			t.Errorf("%s.%s is described twice", d.Table, d.Column)
		}
		texts[key] = d.Text
	}
	var all []described
	err := s.Select(&all, `WITH t AS (SELECT name FROM sqlite_schema WHERE type IN ('table', 'view') AND name NOT GLOB 'sqlite_*')
		SELECT name AS "table", '' AS "column" FROM t
		UNION ALL SELECT t.name, c.name FROM t, pragma_table_xinfo(t.name) AS c`)
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range all {
		switch {
		case texts[d] != "":
		case d.Column == "":
			t.Errorf("%[1]s has no description. Begin the comment above its CREATE, or its file, with:\n"+
				"-- %[1]s: one row per THING, with WHAT IT SHOWS.", d.Table)
		default:
			t.Errorf("%s.%s has no description. Give it a line in the table, or in the view's outermost SELECT:\n"+
				"  ... %[2]s, -- what it holds, its unit, and what NULL means\n"+
				"If that is too long, put the comment on the next line, indented by four spaces.", d.Table, d.Column)
		}
		delete(texts, d)
	}
	for d := range texts {
		t.Errorf("%s has no column %q; name each column of its outermost SELECT with AS", d.Table, d.Column)
	}
}

func TestDescriptionsInStockSQLite(t *testing.T) {
	s := openStore(t)
	d := cronTab
	d.Columns = []CustomColumn{
		{Name: "Spec", Type: "string", JSONPath: ".spec.cronSpec", Description: "Like \"*/5\": a\\n\x00\n\n--| x: y"},
		{Name: "Seen", Type: "date", JSONPath: ".status.seen"},
	}
	s.install(t, d)
	s.storeAll(t)
	s.MustExec("CREATE VIEW broken AS\n--| pods: \t\"\n\nSELECT 1; CREATE VIEW copy AS\n--| pods: mine\n\nSELECT 1")
	for _, want := range []described{
		{"kv", "", "one row per change to a key, with the object as it was written"},
		{"kv", "prev_id", "kv.id of the row it replaced; 0 when the key did not exist before"},
		{"pods", "", "one row per pod, a group of containers that run together on a node"},
		{"pods", "ready", "ready containers and all containers, as text: 1/2"},
		{"pods_row", "age_seconds", "seconds since it was created"},
		{"crontabs", "spec", `Like "*/5": a\n --| x: y`},
		{"crontabs.stable.example.com_row", "seen", "the field .status.seen"},
	} {
		s.expect(t, fmt.Sprintf(`SELECT description FROM schema_descriptions
			WHERE table_name = '%s' AND coalesce(column_name, '') = '%s'`, want.Table, want.Column), want.Text)
	}
}

func TestParseSelect(t *testing.T) {
	q := parseSelect(`WITH w AS (SELECT 1 AS no) -- kept
SELECT a, w.b, -- it's b,
    -- continued
  -- a note
  CASE WHEN x THEN ', --' -- inside
    ELSE (SELECT 1 FROM y -- nested
    ) END AS "c", -- third
  (1) AS d
    -- last
FROM w -- after`)
	want := []description{{"a", ""}, {"b", "it's b, continued"}, {"c", "third"}, {"d", "last"}}
	if !slices.Equal(q.columns, want) {
		t.Errorf("got %q, want %q", q.columns, want)
	}
	if diff := cmp.Diff(`WITH w AS (SELECT 1 AS no) -- kept
SELECT a, w.b,
  -- a note
  CASE WHEN x THEN ', --' -- inside
    ELSE (SELECT 1 FROM y -- nested
    ) END AS "c",
  (1) AS d
FROM w -- after`, q.rest); diff != "" {
		t.Error(diff)
	}
	outer := parseSelect("SELECT c, w.*, b -- mine\nFROM live JOIN w")
	want = slices.Concat(want[2:3], want, []description{{"b", "mine"}})
	if got := outer.inherit(map[string]*selection{"w": q}); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestStartHere(t *testing.T) {
	s := openStore(t)
	var steps []struct{ Name, Query string }
	if err := s.Select(&steps, "SELECT name, query FROM start_here"); err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, step := range steps {
		names = append(names, step.Name)
		if _, err := s.Exec(step.Query); err != nil || !strings.Contains(step.Query, "FROM "+step.Name) {
			t.Errorf("%s: %s: %v", step.Name, step.Query, err)
		}
	}
	if len(names) < 10 || names[0] != "kv" {
		t.Errorf("start_here lists %q", names)
	}
	s.expect(t, "SELECT name FROM start_here", names...)
	// The README's query must fit a terminal, with the seven columns of sqlite3's box.
	s.expect(t, "SELECT max(length(name)) + max(length(purpose)) + 7 <= 80 AND count(purpose) = count(*) FROM start_here", "1")
}

func TestStartHereFollowsADeploymentToItsPods(t *testing.T) {
	s, _ := openRelations(t)
	var steps []struct{ Name, Query string }
	if err := s.Select(&steps, "SELECT name, query FROM start_here WHERE step <= 8 AND name <> 'request'"); err != nil {
		t.Fatal(err)
	}
	for i, step := range steps {
		want := "web"
		if i >= 3 {
			want = "web-1-a"
		}
		if _, rows := s.cells(t, step.Query); !strings.Contains(fmt.Sprint(rows), want) {
			t.Errorf("%s: %s returns %q, without %s", step.Name, step.Query, rows, want)
		}
	}
}

func TestRowViewsKeepToTheirKind(t *testing.T) {
	s := openStore(t)
	s.install(t, cronTab)
	s.storeAll(t)
	putCustom(t, s, cronTab, "nightly", `{"metadata":{"name":"nightly"}}`)
	s.put(t, write{key: "/registry/podtemplates/default/t", value: `{"metadata":{"name":"t"}}`})
	s.put(t, write{key: "/registry/pods/default/p", value: `{"metadata":{"name":"p"}}`})
	s.put(t, write{key: "/registry/pods/default/p"})
	s.expect(t, "SELECT name FROM pods_row", "p", "p")
	s.expect(t, `SELECT name FROM "crontabs.stable.example.com_row"`, "nightly")
	for _, table := range All() {
		var n int
		err := s.Get(&n, "SELECT count(*) FROM "+table.Name+"_row")
		if want := map[string]int{"pods": 2, "podtemplates": 1}[table.Name]; err != nil || n != want {
			t.Errorf("%s_row has %d rows, want %d: %v", table.Name, n, want, err)
		}
	}
}

func TestSchemaReference(t *testing.T) {
	const path, command = "../docs/schema.md", "go test ./tables -run TestSchemaReference -update"
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	prose, got, found := strings.Cut(string(page), command+" -->\n")
	if !found {
		t.Fatalf("%s has no generated section", path)
	}
	want := reference(t, openStore(t))
	if *update {
		if err := os.WriteFile(path, []byte(prose+command+" -->\n"+want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if got != want {
		t.Errorf("%s is out of date; run: %s", path, command)
	}
}

// selfEvident matches a description that says no more than a column name such as namespace or pod.
var selfEvident = regexp.MustCompile(`^((its|the \w+'s) name(space)?|the name(space)? of the pod or workload)$`)

// sharedColumns returns the most frequent description of each column name, if at least three views have it.
func sharedColumns(rows []described) map[string]string {
	shared := map[string]string{}
	uses := map[description]int{}
	for _, d := range rows {
		this := description{d.Column, d.Text}
		uses[this]++
		if uses[this] >= 3 && uses[this] > uses[description{d.Column, shared[d.Column]}] {
			shared[d.Column] = d.Text
		}
	}
	return shared
}

var escapeMarkdown = strings.NewReplacer("<", `\<`, "|", `\|`, "*", `\*`, "[", `\[`).Replace

// entries describes some tables or views, and only names the columns for which isShared is true.
func entries(rows []described, isShared func(described) bool) (text string) {
	var named []string
	for i, d := range rows {
		switch {
		case d.Column == "":
			text += fmt.Sprintf("\n**`%s`**: %s.\n\n", d.Table, escapeMarkdown(d.Text))
		case isShared(d):
			named = append(named, d.Column)
		default:
			text += fmt.Sprintf("- `%s`: %s\n", d.Column, escapeMarkdown(d.Text))
		}
		isLast := i+1 == len(rows) || rows[i+1].Table != d.Table
		if isLast && named != nil {
			text += "- Shared: `" + strings.Join(named, "`, `") + "`\n"
			named = nil
		}
	}
	return text
}

// viewEntries describes the columns that some views share, and then the views.
func viewEntries(rows []described) string {
	shared := sharedColumns(rows)
	text := "\nWhere a view lists a column as shared, it has this meaning:\n\n"
	for _, column := range slices.Sorted(maps.Keys(shared)) {
		text += fmt.Sprintf("- `%s`: %s\n", column, escapeMarkdown(shared[column]))
	}
	return text + entries(rows, func(d described) bool {
		usual := shared[d.Column]
		return d.Text == usual || selfEvident.MatchString(d.Text) && selfEvident.MatchString(usual)
	})
}

// reference formats the descriptions as Markdown.
func reference(t *testing.T, s *store) string {
	t.Helper()
	s.storeAll(t)
	var isTable []string
	if err := s.Select(&isTable, "SELECT name FROM sqlite_schema WHERE type = 'table'"); err != nil {
		t.Fatal(err)
	}
	rows := s.descriptions(t)
	slices.SortStableFunc(rows, func(a, b described) int { return strings.Compare(a.Table, b.Table) })
	ruleViews := slices.DeleteFunc(DiagnosisViews(), func(name string) bool {
		return name == "object_problems" || name == "problem_origins"
	})
	var tables, views []described
	var resources, rules string
	for _, d := range rows {
		switch {
		case strings.HasSuffix(d.Table, "_row"):
		case slices.Contains(isTable, d.Table):
			tables = append(tables, d)
		case slices.Contains(ruleViews, d.Table):
			if d.Column == "" && strings.HasSuffix(d.Table, "_problems") {
				rules += fmt.Sprintf("- `%s`: %s\n", d.Table, escapeMarkdown(d.Text))
			}
		case !slices.ContainsFunc(All(), func(t Table) bool { return t.Name == d.Table }):
			views = append(views, d)
		case d.Column == "":
			resources += fmt.Sprintf("\n- **`%s`**", d.Table)
		case slices.Contains([]string{"namespace", "name", "age", "age_seconds"}, d.Column):
		case strings.HasSuffix(resources, "**"):
			resources += fmt.Sprintf(": `%s`", d.Column)
		default:
			resources += fmt.Sprintf(", `%s`", d.Column)
		}
	}
	return fmt.Sprintf(referenceLayout,
		entries(tables, func(described) bool { return false }), viewEntries(views), resources, rules)
}

const referenceLayout = "\n### Tables\n%s\n### Views\n%s\n### Resource views\n\n" +
	"These have the columns of `kubectl get -o wide`, and [more for sorting](sql.md#sorting-and-filtering).\n" +
	"In `kuberow sql`, `.describe NAME` explains each. The list omits `namespace`, `name`, `age` and `age_seconds`.\n" +
	"Cluster-scoped resources have no `namespace`, and a few views have no `age`.\n%s\n" +
	"\n### Views behind diagnose\n\n`object_problems` combines these views, and describes their columns.\n" +
	"All are [temporary](sql.md#temporary-views). `.tables diagnose` also lists their helper views.\n\n%s"
