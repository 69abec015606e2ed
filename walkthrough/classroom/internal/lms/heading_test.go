package lms

import (
	"strings"
	"testing"
)

func fillAda(t *testing.T, book string, names ...[]string) (filled string, report *CourseReport) {
	t.Helper()
	var columns []Column
	for _, own := range names {
		ada := Score{Student: "Ada", Person: Person{Name: "Ada"}, Points: 7}
		columns = append(columns, Column{Names: own, Scores: []Score{ada}})
	}
	file, report, err := FillColumns([]byte(book), columns)
	if err != nil {
		t.Fatal(err)
	}
	return string(file), report
}

func TestPointsColumnIsFound(t *testing.T) {
	for name, c := range map[string]struct{ headings, before, after string }{
		"no space":          {"Tarea:repair (Real)", "-", "7"},
		"no-break space":    {"Devoir\u00a0: repair (Brut)", "-", "7"},
		"full width":        {"作業：repair（實得的）", "-", "7"},
		"kind of two words": {"Externes Tool: repair (Punkte)", "-", "7"},
		"percentage":        {"Assignment: repair (Percentage),Assignment: repair (Real)", "-,-", "-,7"},
		"older feedback":    {"Feedback: repair,Assignment: repair", ",-", ",7"},
		"unknown words":     {"Úkol: repair (A),Úkol: repair (B),Úkol: repair (C)", "-,-,", "7,-,"},
		"manual item":       {"repair (A),repair (B)", "3,30.00 %", "7,30.00 %"},
		"only a percentage": {"Úkol: repair (B)", "30 %", "30 %,7"},
		"another item":      {"Reading quiz: repair", "", ",7"},
		"two items":         {"Quiz: repair (Real),Assignment: repair (Real)", "-,-", "-,-"},
		"not from Moodle":   {"repair (draft),repair (final)", ",", ","},
	} {
		t.Run(name, func(t *testing.T) {
			filled, _ := fillAda(t, "Name,"+c.headings+"\nAda,"+c.before+"\n", []string{"repair"})
			if !strings.HasSuffix(filled, "\nAda,"+c.after+"\n") {
				t.Errorf("got:\n%swant the row Ada,%s", filled, c.after)
			}
		})
	}
}

func TestSharedColumnStopsNoOther(t *testing.T) {
	filled, report := fillAda(t, "Name,Pods,c\nAda,,\n", []string{"a", "Pods"}, []string{"b", "Pods"}, []string{"c"})
	if filled != "Name,Pods,c\nAda,,7\n" || len(report.Unresolved) != 2 {
		t.Errorf("got:\n%s%q", filled, report.Unresolved)
	}
}
