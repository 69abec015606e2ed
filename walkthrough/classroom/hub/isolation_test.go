package hub

import (
	"encoding/csv"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
)

// In the class of dc085d83, Ada has a submission for the lab and is excused from the lesson, and Zoë has an override.
func TestOneStudentsGradeIsTheirs(t *testing.T) {
	packed, err := os.ReadFile("testdata/class-dc085d83.db.gz")
	check(t, err)
	for seed := range *seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Chdir(t.TempDir())
			check(t, os.WriteFile("class.db", gunzip(t, packed), 0o600))
			c := openQuietly(t, Config{}, "2030-03-26T00:00")
			c.must(loadLine, "weeks: [{title: A, exercises: [web, 1, rollout]}, {title: B, exercises: [2, 3, repair]}]")
			check(t, c.student(1).MarkCollected(2)) // without an engine
			c.addStudent("Grace")
			// Grace has a score in each week, which another student's maximum would scale.
			c.must("POST assignments/4/students/3/override", `{"points": 1, "maximum": 1}`)
			c.must("POST assignments/3/students/3/override", `{"points": 1, "maximum": 1}`)
			c.changeOneStudentAtATime(rand.New(rand.NewPCG(seed, 0)))
		})
	}
}

func (c *course) changeOneStudentAtATime(random *rand.Rand) {
	before := c.exportedCells()
	effects := 0
	const steps = 60
	for range steps {
		s := c.student(1 + random.Int64N(3))
		line, body := randomException(random, s.ID, c.course.Graded()[random.IntN(6)].ID)
		// An extension that ends before the student's general one is refused.
		if w := c.asStaff(c.key(), line, body); w.Code != 200 {
			expect(c.t, w, 400, "shorten that first")
		}
		after := c.exportedCells()
		for _, other := range c.everyone() {
			changed := !maps.Equal(before[other.Name()], after[other.Name()])
			if changed && other != s {
				c.t.Fatalf("%s %s changed %s from\n%v\nto\n%v",
					line, body, other.Name(), before[other.Name()], after[other.Name()])
			}
			if changed {
				effects++
			}
		}
		before = after
	}
	if effects < steps/2 {
		c.t.Errorf("only %d of %d steps changed an export", effects, steps)
	}
}

func randomException(random *rand.Rand, student, assignment int64) (line, body string) {
	own := fmt.Sprintf("POST assignments/%d/students/%d/", assignment, student)
	all := fmt.Sprintf("POST students/%d/extension", student)
	until := fmt.Sprintf(`{"until": "2030-04-%02dT12:00", "timeZone": "UTC"}`, 2+random.IntN(20))
	maximum := []int{1, 3, 20, 100, 1000}[random.IntN(5)]
	score := fmt.Sprintf(`{"points": %d, "maximum": %d}`, random.IntN(maximum+2), maximum)
	choices := [][2]string{
		{own + "override", score}, {own + "override", score}, {own + "override", score},
		{own + "override", `{"excused": true}`}, {own + "override", "{}"},
		{own + "extension", until}, {own + "extension", "{}"}, {all, until}, {all, "{}"},
	}
	choice := choices[random.IntN(len(choices))]
	return choice[0], choice[1]
}

// exportedCells returns the cells that are not empty in any export, by student and then by export, row and heading.
func (c *course) exportedCells() map[string]map[string]string {
	const scaled = "Name,Week 1,Week 2,web,lesson-1,rollout,lesson-2,lesson-3,repair\n" +
		"Points Possible,100,100,100,100,100,100,100,100\n"
	cells := map[string]map[string]string{}
	names := ""
	for _, s := range c.everyone() {
		cells[s.Name()] = map[string]string{}
		names += s.Name() + "\n"
	}
	files := map[string]string{"all": c.must("GET grades.csv", "")}
	for _, route := range []string{"gradebook?by=week", "gradebook?by=week&zeros", "gradebook?zeros"} {
		files[route], _ = c.fill(route, "Name\n"+names)
		files[route+" scaled"], _ = c.fill(route, scaled+strings.ReplaceAll(names, "\n", ",,,,,,,,\n"))
	}
	for name, file := range files {
		rows, err := csv.NewReader(strings.NewReader(file)).ReadAll()
		check(c.t, err)
		seen := map[string]int{}
		for _, row := range rows[1:] {
			seen[row[0]]++
			for i, cell := range row {
				if own := cells[row[0]]; own != nil && cell != "" {
					own[fmt.Sprintf("%s/%d/%s", name, seen[row[0]], rows[0][i])] = cell
				}
			}
		}
	}
	return cells
}
