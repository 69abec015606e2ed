package lab_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// A class of a hundred who have worked for an hour: go test -run '^$' -bench Class -benchtime 1x ./walkthrough/classroom/lab
func BenchmarkClass(b *testing.B) {
	l := sameForAll(b)
	hour := strings.Split(strings.Repeat("kubectl rollout restart deployment search\nkubectl scale deployment stock --replicas=2\n"+
		"kubectl scale deployment stock --replicas=1\nkuberow clock +3m\n", 10), "\n")
	ada := handedInByAda(b, l, hour[:len(hour)-1]...)
	dir := b.TempDir()
	for i := range 100 {
		student := fmt.Sprint("student-", i)
		write(b, filepath.Join(dir, student+".handin"), ada.of(student).packed(), nil)
	}
	var before, after unix.Rusage
	b.ResetTimer()
	_ = unix.Getrusage(unix.RUSAGE_CHILDREN, &before)
	for b.Loop() {
		class, err := l.Grade(b.Context(), dir, 10*time.Second)
		if err != nil {
			b.Fatal(err)
		}
		for _, h := range class.Handins {
			if h.Points != 3 {
				b.Errorf("%s has %d points: %s", h.Student, h.Points, h.Refused)
			}
		}
	}
	_ = unix.Getrusage(unix.RUSAGE_CHILDREN, &after)
	cpu := time.Duration(after.Utime.Nano() + after.Stime.Nano() - before.Utime.Nano() - before.Stime.Nano())
	b.ReportMetric(float64(len(ada.packed())>>10), "KB/hand-in")
	b.ReportMetric(cpu.Seconds()/float64(b.N), "cpu-s/op")
}
