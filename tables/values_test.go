package tables

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// checkNumbers fails if a column holds a number as text or mixes numbers with text: both compare wrongly.
func checkNumbers(t *testing.T, s *store, view string) {
	t.Helper()
	var columns []string
	if err := s.Select(&columns, "SELECT name FROM pragma_table_info(?)", view); err != nil {
		t.Fatal(err)
	}
	for _, column := range columns {
		if strings.HasSuffix(column, "_display") || column == "ports" || column == "capacity" {
			continue // not counts
		}
		var values []any
		if err := s.Select(&values, "SELECT "+quote(column)+" FROM "+view); err != nil {
			t.Fatal(err)
		}
		isText := func(v any) bool { text, ok := v.(string); return ok && !strings.HasSuffix(text, "%") }
		isNumber := func(v any) bool { _, err := strconv.Atoi(fmt.Sprint(v)); return err == nil }
		if slices.ContainsFunc(values, isText) && slices.ContainsFunc(values, isNumber) {
			t.Errorf("%s.%s does not compare as a number: %#v", view, column, values)
		}
	}
}

// expect checks the first column of a query in the driver and in the other SQLite versions.
func (s *store) expect(t *testing.T, query string, want ...string) {
	t.Helper()
	var got []string
	if err := s.Select(&got, query); err != nil || !slices.Equal(got, want) {
		t.Errorf("%s: got %q, %v; want %q", query, got, err, want)
	}
	if stock := s.stock(t, query); stock != nil && !slices.Equal(slices.Concat(stock...), want) {
		t.Errorf("%s: sqlite3 returns %q, want %q", query, stock, want)
	}
}

func TestCountsAndAgesCompareAsNumbers(t *testing.T) {
	s := openStore(t)
	if _, err := InstallCustom(t.Context(), s, []Definition{cronTab}); err != nil {
		t.Fatal(err)
	}
	for n, at := range map[int]string{0: "23:59:51", 2: "23:50:00", 10: "19:00:00"} {
		value := fmt.Sprintf(`{"metadata":{"creationTimestamp":"2026-01-09T%sZ"},
			"spec":{"replicas":%d,"containers":[{}]},"status":{"seen":"2026-01-09T%[1]sZ","containerStatuses":[
			{"restartCount":%[2]d,"lastState":{"terminated":{"finishedAt":"2026-01-09T23:59:59Z"}}}]}}`, at, n)
		s.put(t, write{key: fmt.Sprint("/registry/pods/default/n", n), value: value})
		s.put(t, write{key: fmt.Sprint("/registry/deployments/default/n", n), value: value})
		putCustom(t, s, cronTab, fmt.Sprint("n", n), value)
	}
	s.expect(t, "SELECT restarts_display FROM pods WHERE restarts > 5", "10 (1s ago)")
	s.expect(t, "SELECT name FROM pods WHERE restarts = 0 AND restarts = '0'", "n0")
	s.expect(t, "SELECT age FROM pods WHERE ready_count < container_count ORDER BY age_seconds", "9s", "10m", "5h")
	s.expect(t, "SELECT ready FROM deployments WHERE desired_count - ready_count > 5", "0/10")
	s.expect(t, "SELECT name FROM crontabs WHERE replicas > 5", "n10")
	s.expect(t, "SELECT name FROM crontabs WHERE age_seconds = 600 AND seen_seconds = 600", "n2")
	if events, _ := For("", "events"); !events.Lasting() {
		t.Error("columns in seconds prevent cells from being cached")
	}
}

func TestBudgetsKeepPercentages(t *testing.T) {
	s := openStore(t)
	for name, value := range map[string]string{"two": "2", "ten": "10", "half": `"50%"`, "unset": "null"} {
		key := "/registry/poddisruptionbudgets/default/" + name
		s.put(t, write{key: key, value: `{"spec":{"minAvailable":` + value + `}}`})
	}
	for condition, want := range map[string]string{
		"= '50%'": "half", "= '2'": "two", "= 2": "two", "BETWEEN 5 AND 100": "ten", "IS NULL": "unset",
	} {
		s.expect(t, "SELECT name FROM poddisruptionbudgets WHERE min_available "+condition, want)
	}
}

func TestViewsTolerateUnparsableValues(t *testing.T) {
	s := openStore(t)
	deep := `{"metadata":{"name":"lab"},"a":` + strings.Repeat("[", 2500) + strings.Repeat("]", 2500) + "}"
	for _, value := range []string{"hello", "k8s\x00\xff", deep} {
		for _, table := range All() {
			key := table.Prefix + "lab"
			if table.Namespaced {
				key = table.Prefix + "kube-public/lab"
			}
			id := s.put(t, write{key: key, value: value})
			s.MustExec("UPDATE kv SET value = CAST(value AS BLOB) WHERE id = ? AND value GLOB 'k8s*'", id)
			if cells, err := Cells(t.Context(), s, table, []int64{id}); !slices.Contains(cells[id], any("lab")) {
				t.Errorf("%s: cells %v, %v", table.Name, cells, err)
			}
		}
	}
	for _, table := range all() {
		for _, view := range table.Views {
			if _, err := s.try(t, "SELECT * FROM "+view.Name); err != nil {
				t.Errorf("%s: %v", view.Name, err)
			}
		}
	}
	s.expect(t, "SELECT name || ' ' || age FROM pods", "lab <unknown>")
	if cells, err := CellsOf(t.Context(), s, Custom(cronTab), deep); err != nil || cells[0] != "lab" {
		t.Errorf("CellsOf: %v, %v", cells, err)
	}
}
