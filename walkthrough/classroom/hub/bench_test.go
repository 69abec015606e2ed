package hub

import (
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/signin"
	"kuberow/walkthrough/manual"
)

// finishedSemester returns a class in which everyone has a graded submission for everything, and its gradebook.
func finishedSemester(b *testing.B, students int) (h *hub, gradebook string) {
	h, err := openWithoutEngine(b.Context(), Config{
		File: filepath.Join(b.TempDir(), "class.db"), Log: io.Discard, URL: &url.URL{Scheme: "https", Host: "a"},
		Schedule: "semester", Start: "2020-09-07", TimeZone: "Europe/Berlin",
	})
	check(b, err)
	b.Cleanup(func() { check(b, h.db.Close()) })
	check(b, h.course.AssignWaiting(h.ctx, h.arguments))
	h.db.SQLForTests().MustExec(`WITH n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < ?)
		INSERT INTO student (name, login, key, assignment, active_at) SELECT 'Student ' || i, 's' || i, i, 1, 1 FROM n;
		INSERT INTO record (student, assignment, started, started_at)
		SELECT s.id, a.id, 1, opens_at FROM assignment a CROSS JOIN student s WHERE a.id > 1;
		INSERT INTO submission (student, assignment, checksum, received_at, result, points, maximum, note, file)
		SELECT student, assignment, '', started_at, '{"results": [{"criterion": "solved", "points": 1, "passed": true}]}',
			1, 1, '', zeroblob(5000) FROM record;
		INSERT INTO submission_detail (id, marks) SELECT id, json_array(id) FROM submission`, students)
	check(b, h.loadStudents())
	gradebook = "Name,Login\n"
	for _, s := range h.students {
		gradebook += fmt.Sprintf("%s,%s\n", s.Name(), s.Person().Login)
	}
	return h, gradebook
}

// BenchmarkClassSize reports how many times as long a request takes for 300 students as for 30. The target is 12.
func BenchmarkClassSize(b *testing.B) {
	manual.Register(os.DirFS(repository))
	small, smallBook := finishedSemester(b, 30)
	large, largeBook := finishedSemester(b, 300)
	for _, line := range []string{"GET class", "GET grades.csv", "POST gradebook", "POST gradebook?by=week"} {
		b.Run(line, func(b *testing.B) {
			request := func(h *hub, body string) time.Duration {
				began := time.Now()
				w := h.send(strings.Replace(line, " ", " /api/teacher/", 1), body, h.cookie(signin.Teacher, h.key())...)
				if w.Code != 200 {
					b.Fatal(w.Body)
				}
				return time.Since(began)
			}
			const repeats = 10 // so that both sizes run for about as long, and share the machine's noise
			var forSmall, forLarge time.Duration
			for b.Loop() {
				for range repeats {
					forSmall += request(small, smallBook)
				}
				forLarge += request(large, largeBook)
			}
			b.ReportMetric(repeats*float64(forLarge)/float64(forSmall), "times")
			b.ReportMetric(float64(forLarge.Milliseconds())/float64(b.N), "ms/300")
		})
	}
}
