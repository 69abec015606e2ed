package hub

import (
	"encoding/csv"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/grading"
	"kuberow/walkthrough/classroom/lab"
)

var seeds = flag.Uint64("seeds", 2, "number of seeds of TestSemesterEqualsItsLedger and TestOneStudentsGradeIsTheirs")

// ledger is the test's own account of a semester. It counts in days, where the hub has times. Work opens at the start
// of a day in New York, and is due at the end of one. The clocks go forward on day 13.
type ledger struct {
	*course
	random   *rand.Rand
	today    int
	names    []string // of the students, whose IDs start at 1
	tasks    []*task
	breaks   [12]bool // before each week
	extended map[classdb.Pair]int
	points   map[classdb.Pair]int
	excused  map[classdb.Pair]bool
	happened map[string]int

	editedOnPage bool
}

type task struct {
	id               int64
	name, column     string
	week, opens, due int
	worth            int
	ownDates         bool
	removed          bool // from the schedule
}

func dateOf(day int) string {
	return time.Date(2030, 2, 25+day, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
}

// The test has no containers: it requests access as a student's page does, and then stores a graded submission.
// TestScheduledCourse in test/class covers real work and practice.
func TestSemesterEqualsItsLedger(t *testing.T) {
	for seed := range *seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Chdir(t.TempDir())
			newLedger(t, seed).play()
		})
	}
}

func newLedger(t *testing.T, seed uint64) *ledger {
	l := &ledger{
		random:   rand.New(rand.NewPCG(seed, 0)),
		extended: map[classdb.Pair]int{}, points: map[classdb.Pair]int{}, excused: map[classdb.Pair]bool{},
		happened: map[string]int{},
	}
	for i := range 24 {
		one := &task{id: int64(i + 2), name: fmt.Sprint(i + 1), column: fmt.Sprint("lesson-", i+1), week: i / 2, worth: 1}
		if name := map[int]string{1: "rollout", 9: "repair", 21: "split"}[i]; name != "" {
			one.name = name
			one.column = name
			one.worth = 20
		}
		l.tasks = append(l.tasks, one)
	}
	check(t, os.WriteFile("plan.yaml", []byte(l.reschedule("first")), 0o600))
	command := Config{Schedule: "plan.yaml", Start: dateOf(0), TimeZone: "America/New_York"}
	l.course = openQuietly(t, command, "2030-02-01T00:00")
	return l
}

func (l *ledger) reschedule(title string) (file string) {
	file = "weeks:\n"
	day := 0
	for week, free := range l.breaks {
		if free {
			file += "- break: Holidays\n"
			day += 7
		}
		var names []string
		for _, one := range listed(l.tasks[2*week:][:2]) {
			names = append(names, one.name)
			if !one.ownDates {
				one.opens = day
				one.due = day + 6
			}
		}
		file += fmt.Sprintf("- {title: %s, exercises: [%s]}\n", title, strings.Join(names, ", "))
		day += 7
	}
	return file
}

func listed(tasks []*task) []*task {
	return slices.DeleteFunc(slices.Clone(tasks), func(one *task) bool { return one.removed })
}

func (l *ledger) play() {
	for ; l.today < 120; l.today++ {
		l.setClock()
		if l.today < 3 || l.today%25 == 0 {
			l.names = append(l.names, fmt.Sprint("Student ", l.today))
			l.extendAll(l.addStudent(l.names[len(l.names)-1]).ID)
		}
		for range 4 {
			l.work()
		}
		l.staffActs()
		if l.today%7 == 0 {
			l.compare()
		}
	}
	l.t.Log(l.happened)
	for _, event := range []string{"submission", "late submission", "practice", "refusal", "removal", "excusal"} {
		if l.happened[event] == 0 {
			l.t.Errorf("the semester had no %s", event)
		}
	}
}

// setClock chooses a time near midnight, when a deadline that is an hour off would show.
func (l *ledger) setClock() {
	clock := []string{"T00:30:00", "T23:30:00"}[l.random.IntN(2)]
	offset := "-05:00"
	if dateOf(l.today)+clock > "2030-03-10T02" {
		offset = "-04:00"
	}
	now, err := time.Parse(time.RFC3339, dateOf(l.today)+clock+offset)
	check(l.t, err)
	l.clock.Store(now.Unix())
}

func (l *ledger) anyStudent() int64 { return 1 + l.random.Int64N(int64(len(l.names))) }

func (l *ledger) recentTask() *task {
	latest := 1
	for i, one := range l.tasks {
		if one.opens <= l.today+2 {
			latest = i
		}
	}
	return l.tasks[max(0, latest-l.random.IntN(5))]
}

func (l *ledger) isOver(student int64, one *task) bool {
	return l.today > max(one.due, l.extended[classdb.Pair{Student: student, Assignment: one.id}])
}

func (l *ledger) work() {
	s := l.student(l.anyStudent())
	one := l.recentTask()
	over := l.isOver(s.ID, one)
	mayWork := l.today >= one.opens && !over
	mayPractice := over && one.worth == 1
	for route, want := range map[string]bool{"open": mayWork, "practice": mayPractice} {
		if w := l.as(s, "POST /api/"+route, fmt.Sprintf(`{"assignment": %d}`, one.id)); want != (w.Code == 200) {
			l.t.Fatalf("day %d: student %d, %s %+v: got %d %s", l.today, s.ID, route, one, w.Code, w.Body)
		}
	}
	points := l.random.IntN(one.worth + 1)
	event := "practice"
	if mayWork {
		p := classdb.Pair{Student: s.ID, Assignment: one.id}
		l.points[p] = max(l.points[p], points)
		event = map[bool]string{false: "submission", true: "late submission"}[l.today > one.due]
	} else if !mayPractice {
		l.happened["refusal"]++
		return
	}
	l.happened[event]++
	l.submit(s, points, one.worth)
}

// submit does what the hub does if the student's current container announces a submission.
func (l *ledger) submit(s *student, points, worth int) {
	file := fmt.Append(nil, l.random.Uint64())
	current := s.workspace.State().Assignment
	if !l.hub.course.IsGraded(current) {
		return
	}
	check(l.t, l.store(s.ID, current, file, false))
	pending, err := l.db.Submissions.Pending()
	check(l.t, err)
	criteria := []lab.Result{{Points: points, Passed: true}, {Points: worth - points}}
	result, err := grading.Storable(lab.Handin{Results: criteria})
	check(l.t, err)
	check(l.t, l.db.Submissions.SetResults(pending, []classdb.Result{result}))
}

func (l *ledger) extendAll(student int64) {
	until := l.today + l.random.IntN(10)
	l.must(fmt.Sprintf("POST students/%d/extension", student),
		`{"timeZone": "America/New_York", "until": "`+dateOf(until)+`T23:58"}`)
	for _, one := range l.tasks {
		p := classdb.Pair{Student: student, Assignment: one.id}
		delete(l.extended, p)
		if one.due < until {
			l.extended[p] = until
		}
	}
}

func (l *ledger) staffActs() {
	switch action := l.random.IntN(24); action {
	case 0, 1:
		l.extendAll(l.anyStudent())
	case 2:
		one := l.recentTask()
		one.ownDates = true
		one.due += 3
		l.must(fmt.Sprintf("POST assignments/%d/settings", one.id), `{"due": "`+dateOf(one.due)+`T23:58"}`)
	case 6, 7, 8:
		p := classdb.Pair{Student: l.anyStudent(), Assignment: l.recentTask().id}
		l.excused[p] = !l.excused[p]
		l.happened["excusal"]++
		l.must(fmt.Sprintf("POST assignments/%d/students/%d/override", p.Assignment, p.Student),
			fmt.Sprintf(`{"excused": %t}`, l.excused[p]))
	case 9, 10:
		l.removeOrRestore(l.recentTask())
	case 3, 4:
		week := l.random.IntN(4) * 3
		l.breaks[week] = !l.breaks[week]
		file := l.reschedule(fmt.Sprint("day ", l.today))
		l.happened["edit"]++
		if action == 3 || l.editedOnPage { // a restart would not load a file over the page's edits
			l.must("POST schedule?timeZone=America/New_York&start="+dateOf(0), file)
		}
		l.editedOnPage = action == 3
		if l.editedOnPage {
			return
		}
		check(l.t, os.WriteFile("plan.yaml", []byte(file), 0o600))
		fallthrough
	case 5:
		l.happened["restart"]++
		l.reopen(l.Config)
	}
}

// removeOrRestore leaves alone an exercise without scores, which removing could delete.
func (l *ledger) removeOrRestore(one *task) {
	if !l.isScored(one) {
		return
	}
	one.removed = !one.removed
	if !one.removed { // it is scheduled like a new one
		one.ownDates = false
	}
	l.happened["removal"]++
	l.editedOnPage = true
	l.must("POST schedule?timeZone=America/New_York&start="+dateOf(0), l.reschedule(fmt.Sprint("day ", l.today)))
}

func (l *ledger) isScored(one *task) bool {
	for p := range l.points {
		if p.Assignment == one.id {
			return true
		}
	}
	return false
}

// cell returns what a gradebook with zeros has for a student's tasks.
func (l *ledger) cell(student int64, tasks []*task) string {
	var sum, whole, own int
	var submitted, open bool
	for _, one := range tasks {
		p := classdb.Pair{Student: student, Assignment: one.id}
		points, found := l.points[p]
		whole += one.worth
		if l.excused[p] || one.removed && points == 0 {
			continue
		}
		own += one.worth
		sum += points
		submitted = submitted || found
		open = open || !l.isOver(student, one)
	}
	if own == 0 || !submitted && open {
		return ""
	}
	return fmt.Sprint(math.Round(float64(sum*whole)/float64(own)*1e4) / 1e4)
}

// columns returns the tasks of each heading. A removed one is in no week.
func (l *ledger) columns(by string) map[string][]*task {
	all := map[string][]*task{}
	for _, one := range l.tasks {
		heading := one.column
		if by == "week" && !one.removed {
			heading = fmt.Sprint("Week ", one.week+1)
		}
		all[heading] = append(all[heading], one)
	}
	return all
}

func (l *ledger) compare() {
	if len(l.points) == 0 {
		return
	}
	for _, by := range []string{"assignment", "week"} {
		filled, _ := l.fill("gradebook?zeros&by="+by, "Name\n"+strings.Join(l.names, "\n"))
		rows, err := csv.NewReader(strings.NewReader(filled)).ReadAll()
		check(l.t, err)
		for heading, tasks := range l.columns(by) {
			for i, name := range l.names {
				got := ""
				if column := slices.Index(rows[0], heading); column >= 0 {
					got = rows[i+1][column]
				}
				if want := l.cell(int64(i+1), tasks); got != want {
					l.t.Fatalf("day %d: %s has %q for %s, want %q", l.today, name, got, heading, want)
				}
			}
		}
	}
}
