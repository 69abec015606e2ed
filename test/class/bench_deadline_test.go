//go:build linux

package class

import (
	"fmt"
	"syscall"
	"testing"
	"time"
)

// BenchmarkDeadline measures the time from closing a lab until every student has a score. Nobody has submitted.
// The students' containers still run, or were stopped earlier.
func BenchmarkDeadline(b *testing.B) {
	for _, containers := range []string{"running", "stopped"} {
		b.Run(containers, func(b *testing.B) {
			h := newHubOn(b, image, "rollout", "--max-students", fmt.Sprint(*students), "--idle-timeout", "2h").start()
			for i := range *students {
				s := h.join(fmt.Sprint("Student ", i))
				for _, line := range rolloutSolution {
					s.run(line)
				}
			}
			if containers == "stopped" {
				h.stop(syscall.SIGTERM)
				h.start()
			}
			began := time.Now()
			h.teacher.must("teacher/assignments/2/open", false)
			for tick := time.Tick(time.Second / 2); h.fullScores() < *students; <-tick {
				if time.Since(began) > 3*patience {
					b.Fatalf("the scores are %+v", h.overview().Scores)
				}
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(time.Since(began).Seconds(), "collect-s")
		})
	}
}

func (h *hub) fullScores() (n int) {
	for _, s := range h.overview().Scores {
		if s.Maximum > 0 && s.Points == s.Maximum && !s.Collecting && !s.Grading {
			n++
		}
	}
	return n
}
