package hub

import (
	"fmt"
	"testing"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/internal/lms"
)

// BenchmarkRoster matches a file with a class that knows its students only by name, or under nicknames.
func BenchmarkRoster(b *testing.B) {
	for _, size := range []int{100, 1000} {
		file := []byte("Name,Email\n")
		var named, nicknamed []classdb.Member
		column := lms.Column{Names: []string{"Lab"}, Maximum: 1}
		for i := range int64(size) {
			p := lms.Person{Name: fmt.Sprint("Nick ", i), Email: fmt.Sprintf("s%d@example.edu", i)}
			file = fmt.Appendf(file, "Ada Lovelace%d,%s\n", i, p.Email)
			named = append(named, classdb.Member{ID: i + 1, Person: lms.Person{Name: fmt.Sprint("Ada Lovelace", i)}})
			nicknamed = append(nicknamed, classdb.Member{ID: i + 1, Person: p})
			column.Roster = append(column.Roster, p)
			column.Scores = append(column.Scores, lms.Score{Student: p.Name, Person: p, Points: 1})
		}
		for name, class := range map[string][]classdb.Member{"names": named, "nicknames": nicknamed} {
			b.Run(fmt.Sprint("import-", name, "/", size), func(b *testing.B) {
				for b.Loop() {
					roster, err := lms.OpenRoster(file, "", nil)
					check(b, err)
					people, err := roster.People()
					check(b, err)
					conflicts, _ := findConflicts(people, class)
					plan, err := planImport(people, make([]string, size), class)
					check(b, err)
					if conflicts != nil || len(plan.Updated)+len(plan.Unchanged) != size {
						b.Fatalf("conflicts %q, plan %+v", conflicts, plan)
					}
				}
			})
		}
		b.Run(fmt.Sprint("gradebook/", size), func(b *testing.B) {
			for b.Loop() {
				_, report, err := lms.FillColumns(file, []lms.Column{column})
				check(b, err)
				if report.Filled != size {
					b.Fatalf("%+v", report)
				}
			}
		})
	}
}
