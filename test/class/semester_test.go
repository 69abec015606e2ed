//go:build linux

package class

import (
	"encoding/json"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

var (
	firstSeed = flag.Uint64("seed", 1, "first seed of TestScoresHaveCauses")
	seeds     = flag.Uint64("seeds", 1, "number of its seeds")
)

// TestScoresHaveCauses applies every kind of event to a homework and an exam, in a seeded order. After each one, every
// score and its recorded history must equal those of a model, in which restarts and crashes change nothing.
func TestScoresHaveCauses(t *testing.T) {
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			s := newSemester(t, seed)
			events := []struct {
				name  string
				apply func(*candidate)
			}{
				{"crash", s.crash}, {"crash", s.crash}, {"restart", s.workAndRestart}, {"deadline", s.deadline},
				{"upload", s.upload}, {"broken upload", s.uploadBroken}, {"edit", s.editFolder}, {"override", s.override},
			}
			for _, i := range s.random.Perm(len(events)) {
				c := s.candidates[(i+int(seed))%len(s.candidates)]
				t.Logf("%s: %s", c.lab, events[i].name)
				s.tick()
				events[i].apply(c)
				s.verify()
			}
		})
	}
}

const quizTasks = 8

// writeQuiz writes a lab in which each ConfigMap from answer-1 to answer-8 earns the points.
func (h *hub) writeQuiz(name, points string) (dir string) {
	return h.writeLab(name, fmt.Sprintf(`WITH task(n) AS (SELECT 1 UNION SELECT n + 1 FROM task WHERE n < %d)
		SELECT 'task ' || n AS criterion, %s AS points, 'answer-' || n IN (SELECT name FROM configmaps) AS passed
		FROM task`, quizTasks, points))
}

func (h *hub) writeLab(name, query string) (dir string) {
	dir = filepath.Join(h.dir, name)
	check(h.t, os.MkdirAll(dir, 0o700))
	for file, text := range map[string]string{
		"task.md":   "# The " + strings.Fields(filepath.Base(name))[0] + "\n\nDo the tasks.\n",
		"lab.yaml":  "podSimulation: full\n",
		"setup.txt": examBinding + "\n",
		"grade.sql": query,
	} {
		check(h.t, os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600))
	}
	return dir
}

// change is an entry in the history of a score.
type change struct {
	Points, Maximum int
	Cause           string
}

// candidate is a student with one assignment, and the model of their grade.
type candidate struct {
	*student
	id, assignment int
	lab            string

	answered, graded int // tasks in the cluster, and in the last submission
	worth            int // of a task
	crashes          int
	uploaded         bool // a correction that the folder lacks
	history          []change
}

func (c *candidate) expectChange(cause string) {
	c.history = append(c.history, change{c.graded * c.worth, quizTasks * c.worth, cause})
}

func (c *candidate) route(name string) string {
	return fmt.Sprintf("teacher/assignments/%d/students/%d/%s", c.assignment, c.id, name)
}

func (c *candidate) answer() {
	c.answered++
	c.connect().expect(fmt.Sprint("kubectl create configmap answer-", c.answered), "created")
	check(c.t, c.socket.Close())
}

func (c *candidate) countAnswers() int {
	count := strings.Count(c.connect().run("kubectl get configmaps -o name"), "answer-")
	check(c.t, c.socket.Close())
	return count
}

type semester struct {
	*hub
	random     *rand.Rand
	now        time.Time
	candidates []*candidate
}

func newSemester(t *testing.T, seed uint64) *semester {
	s := &semester{
		hub:    newHub(t, "--clock-file", "clock", "./homework", "--exam", "./exam"),
		random: rand.New(rand.NewPCG(seed, 0)),
		now:    time.Date(2030, 3, 1, 9, 0, 0, 0, time.UTC),
	}
	s.writeQuiz("homework", "1")
	s.writeQuiz("exam", "1")
	s.tick()
	s.start()
	for i, lab := range []string{"homework", "exam"} {
		c := &candidate{student: &student{client: s.newClient()}, id: i + 1, assignment: i + 2, lab: lab, worth: 1}
		c.must("join", map[string]string{"code": s.code, "name": fmt.Sprint("Student ", c.id)})
		if lab == "exam" {
			c.must("start", map[string]int{"assignment": c.assignment})
		}
		s.candidates = append(s.candidates, c)
		s.submit(c)
	}
	s.verify()
	return s
}

func (s *semester) tick() {
	s.now = s.now.Add(time.Hour)
	s.setClock(s.now.Format(time.RFC3339))
}

// halt kills the hub, or stops it cleanly.
func (s *semester) halt() {
	s.stop([]syscall.Signal{syscall.SIGKILL, syscall.SIGTERM}[s.random.IntN(2)])
}

// submit returns as soon as the page says Submitted.
func (s *semester) submit(c *candidate) {
	c.answer()
	c.connect().must("action", map[string]string{"action": "submit"})
	c.awaitView(fmt.Sprintf(`"submitted":{"%d":%d}`, c.assignment, s.now.Unix()))
	c.graded = c.answered
	c.expectChange("submission")
}

func (s *semester) crash(c *candidate) {
	s.submit(c)
	withHub := s.random.IntN(2) == 0 // as in a power cut
	if withHub {
		s.stop(syscall.SIGKILL)
	}
	docker(s.t, "kill", slices.Min(strings.Fields(s.containerOf(c.id)))) // of an exam's two, the cluster's
	c.awaitClose()
	if withHub {
		s.start()
	}
	c.crashes++
	if got := c.countAnswers(); got != c.answered {
		s.t.Fatalf("%d answers were submitted, but the cluster has %d", c.answered, got)
	}
	if view := c.must("view", nil); !strings.Contains(view, fmt.Sprintf(`"savedAt":%d`, s.now.Unix())) {
		s.t.Fatalf("the student is not told which save was restored: %s", view)
	}
	eventually(s.t, "the reason in the log", func() (bool, any) {
		return strings.Contains(s.log.String(), "from the last save: the container is gone"), s.log
	})
}

func (s *semester) workAndRestart(c *candidate) {
	c.answer()
	s.halt()
	s.start()
	if got := c.countAnswers(); got != c.answered {
		s.t.Fatalf("the restart left %d of %d answers", got, c.answered)
	}
}

func (s *semester) deadline(c *candidate) {
	c.answer()
	settings := fmt.Sprintf("teacher/assignments/%d/settings", c.assignment)
	due := s.now.Add(time.Minute).Format("2006-01-02T15:04")
	s.teacher.must(settings, map[string]string{"due": due, "timeZone": "UTC"})
	s.tick()
	if s.random.IntN(2) == 0 { // before or during the collection
		s.halt()
		s.start()
	}
	c.graded = c.answered
	c.expectChange("collection")
	s.verify()
	s.teacher.must(settings, map[string]string{"due": ""})
}

func uploadRoute(lab string) string { return "teacher/assignments?settings={}&name=" + lab + ".zip" }

// upload repeats the hub's command while the submissions are being graded again.
func (s *semester) upload(c *candidate) {
	c.worth++
	s.teacher.must(uploadRoute(c.lab), zipFolder(s.t, s.writeQuiz("laptop/"+c.lab, strconv.Itoa(c.worth))))
	c.expectChange("correction")
	c.uploaded = true
	s.halt()
	check(s.t, os.WriteFile(filepath.Join(s.dir, c.lab, "grades.csv"), nil, 0o600))
	s.start()
}

func (s *semester) uploadBroken(c *candidate) {
	s.teacher.refused(uploadRoute(c.lab), zipFolder(s.t, s.writeQuiz("laptop/"+c.lab, "wroth")), "no such column: wroth")
	s.teacher.refused(uploadRoute(c.lab), zipFolder(s.t, s.writeQuiz("laptop/"+c.lab, "'two'")), "must be a number")
}

func (s *semester) editFolder(c *candidate) {
	if c.uploaded {
		s.halt()
		s.writeQuiz(c.lab, strconv.Itoa(c.worth))
		s.start()
		s.verify()
	}
	c.worth++
	s.halt()
	s.writeQuiz(c.lab, strconv.Itoa(c.worth))
	s.start()
	c.expectChange("correction")
	eventually(s.t, "the report of the correction", func() (bool, any) {
		return strings.Contains(s.log.String(), "replacing "+c.lab+" changed 1 score\n"), s.log
	})
}

func (s *semester) override(c *candidate) {
	points := s.random.IntN(100)
	s.teacher.must(c.route("override"), map[string]int{"points": points, "maximum": 100})
	c.history = append(c.history, change{points, 100, "override"})
	s.verify()
	s.teacher.must(c.route("override"), struct{}{})
	c.expectChange("override")
}

func (s *semester) verify() {
	s.t.Helper()
	for _, c := range s.candidates {
		var got struct {
			Points, Maximum     float64
			Collecting, Grading bool
			Changes             []change
			Recovery            struct{ Times int }
		}
		eventually(s.t, "the grade to settle", func() (bool, any) {
			check(s.t, json.Unmarshal([]byte(s.teacher.must(c.route("grade"), nil)), &got))
			converted := got.Maximum != 100 // an override is, once the hub has graded the lab's setup
			return !got.Collecting && !got.Grading && converted, got
		})
		want := c.history[len(c.history)-1]
		maximum := float64(want.Maximum)
		if want.Maximum == 100 {
			maximum = float64(quizTasks * c.worth)
		}
		sameProportion := math.Abs(got.Points*float64(want.Maximum)-float64(want.Points)*maximum) < 0.01
		sameScore := sameProportion && got.Maximum == maximum
		if !sameScore || !slices.Equal(got.Changes, c.history) || got.Recovery.Times != c.crashes {
			s.t.Fatalf("%s: got %+v\nwant the changes %+v and %d crashes", c.lab, got, c.history, c.crashes)
		}
	}
}
