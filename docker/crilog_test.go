package docker

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/docker/docker/pkg/stdcopy"

	"kuberow/docker/internal/agent"
)

func TestEngineLogsBecomeCRILines(t *testing.T) {
	const stamp = "2026-01-02T03:04:05.000000006Z "
	long := strings.Repeat("x", maxLogRecord)
	var framed bytes.Buffer
	for _, text := range []string{"a b\n", "\n", long, "end\n"} {
		_, _ = stdcopy.NewStdWriter(&framed, stdcopy.Stdout).Write([]byte(stamp + text))
	}
	_, _ = stdcopy.NewStdWriter(&framed, stdcopy.Stderr).Write([]byte(stamp + "last"))
	terminal := stamp + strings.Join([]string{"a b\r\n", "\r\n", long, "end\r\n", "last"}, stamp)
	for _, c := range []struct {
		log, lastStream string
		tty             bool
	}{{framed.String(), "stderr", false}, {terminal, "stdout", true}} {
		var got strings.Builder
		err := readRecords(strings.NewReader(c.log), c.tty, func(r logRecord) error {
			got.Write(r.line)
			return nil
		})
		want := stamp + strings.Join([]string{
			"stdout F a b\n", "stdout F \n", "stdout P " + long + "\n", "stdout F end\n", c.lastStream + " P last\n",
		}, stamp)
		if err != nil || got.String() != want {
			t.Errorf("tty %v: got %v and:\n%s", c.tty, err, strings.ReplaceAll(got.String(), long, "LONG"))
		}
	}
}

// A copy is interrupted at random, and resumes on a log whose start the engine may have rotated away.
func TestAResumedLogHasEachLineOnce(t *testing.T) {
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		var log []logRecord
		var want []byte
		newest := int64(10)
		var starts []int // of the records that are newer than all before
		for i := range 60 {
			at := newest + random.Int64N(5) - 3 // times repeat, and go back
			if at > newest || i == 0 {
				newest = at
				starts = append(starts, i)
			}
			log = append(log, logRecord{time: at, line: fmt.Appendln(nil, i)})
			want = append(want, log[i].line...)
		}
		var file []byte
		var position agent.LogPosition
		for end := 0; !bytes.Equal(file, want); {
			if !bytes.HasPrefix(want, file) {
				t.Fatalf("seed %d: got\n%s", seed, file)
			}
			first := 0
			if start := starts[random.IntN(len(starts))]; start <= bytes.Count(file, []byte("\n")) {
				first = start
			}
			end = min(max(end, first)+random.IntN(20), len(log))
			isNewest := func(r logRecord) bool { return r.time == position.Newest }
			read := func(tail string, emit func(logRecord) error) (err error) {
				from := first
				if tail != "all" {
					from += random.IntN(end - first + 1)
				}
				// Only a long line repeats a time, and a tail is unlikely to start at an older record between its parts.
				newest := slices.IndexFunc(log, isNewest)
				for from > max(first, newest) && from < end && log[from].time < position.Newest {
					from--
				}
				for i := from; i < end && err == nil; i++ {
					err = emit(log[i])
				}
				return err
			}
			fails := random.IntN(3) == 0
			err := appendRecords(read, agent.LogBatch{From: position}, func(b agent.LogBatch) error {
				if b.From != position {
					t.Fatalf("seed %d: a batch starts at %v, and the log is at %v", seed, b.From, position)
				}
				if fails {
					return errors.New("interrupted")
				}
				file = append(file, b.Data...)
				position = b.To
				return nil
			})
			if (err != nil) != fails || !fails && bytes.Count(file, []byte("\n")) != end {
				t.Fatalf("seed %d: want %d lines, got %v and\n%s", seed, end, err, file)
			}
		}
	}
}

// The engine gives many records one time, and empties its log at random. Each read must deliver exactly the records
// that the log has and no read has delivered.
func TestALogThatIsEmptiedWithinASecondLosesNoLineThatItKeeps(t *testing.T) {
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		var log []logRecord
		var unread []byte
		var position agent.LogPosition
		second := int64(1)
		for i := range 100 {
			if random.IntN(20) == 0 {
				second++
			}
			if random.IntN(10) == 0 {
				log = nil
				unread = nil
			}
			log = append(log, logRecord{time: second, line: fmt.Appendln(nil, i)})
			unread = fmt.Appendln(unread, i)
			if random.IntN(4) != 0 {
				continue
			}
			var got []byte
			got, position = copyOnce(t, log, position)
			if !bytes.Equal(got, unread) {
				t.Fatalf("seed %d: got %q, want %q", seed, got, unread)
			}
			unread = nil
		}
	}
}

func TestAnEmptiedLogIsNoticedByItsLength(t *testing.T) {
	same := logRecord{time: 1, line: []byte("y\n")}
	_, position := copyOnce(t, slices.Repeat([]logRecord{same}, 5), agent.LogPosition{})
	if got, _ := copyOnce(t, []logRecord{same, {time: 1, line: []byte("end\n")}}, position); string(got) != "y\nend\n" {
		t.Errorf("got %q", got)
	}
}

func TestAPositionWithoutAChecksumRepeatsNoLine(t *testing.T) {
	log := []logRecord{{time: 1, line: []byte("a\n")}, {time: 1, line: []byte("b\n")}}
	if got, _ := copyOnce(t, log, agent.LogPosition{Newest: 1, Records: 1}); string(got) != "b\n" {
		t.Errorf("got %q", got)
	}
}

// The log grows while the engine answers, as Podman does: with the tail, and then with the lines after a gap.
func TestATailWithAGapIsNotCopied(t *testing.T) {
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 0))
		var log []logRecord
		var want, got []byte
		grow := func(lines int) []logRecord {
			for range lines {
				log = append(log, logRecord{time: int64(1 + len(log)/50), line: fmt.Appendln(nil, len(log))})
				want = append(want, log[len(log)-1].line...)
			}
			return log[len(log)-lines:]
		}
		read := func(tail string, emit func(logRecord) error) (err error) {
			answer := log
			if lines, err := strconv.Atoi(tail); err == nil {
				answer = log[max(0, len(log)-lines):]
				grow(random.IntN(5))
				answer = slices.Concat(answer, grow(random.IntN(2)))
			}
			for i := 0; i < len(answer) && err == nil; i++ {
				err = emit(answer[i])
			}
			return err
		}
		var position agent.LogPosition
		for range 10 {
			grow(200 * random.IntN(2))
			before := len(want)
			err := appendRecords(withoutGaps(read), agent.LogBatch{From: position}, func(b agent.LogBatch) error {
				got = append(got, b.Data...)
				position = b.To
				return nil
			})
			if err != nil || len(got) < before || !bytes.HasPrefix(want, got) {
				t.Fatalf("seed %d: got %v and\n%s", seed, err, got)
			}
		}
	}
}

func copyOnce(t *testing.T, log []logRecord, from agent.LogPosition) (copied []byte, to agent.LogPosition) {
	t.Helper()
	read := func(_ string, emit func(logRecord) error) error {
		for _, record := range log {
			if err := emit(record); err != nil {
				return err
			}
		}
		return nil
	}
	to = from
	err := appendRecords(read, agent.LogBatch{From: from}, func(b agent.LogBatch) error {
		if b.From != to {
			t.Fatalf("a batch starts at %v, and the log is at %v", b.From, to)
		}
		copied = append(copied, b.Data...)
		to = b.To
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return copied, to
}

func TestOnlyPathsWithLogsStartTheCopying(t *testing.T) {
	for name, want := range map[string]bool{
		"/": true, "/var": true, "/var/log": true, "/var/log/pods/a": true, "/var/log/containers": true,
		"/var/lib": false, "/var/log/app": false, "/var/log/pods-old": false, "/va": false,
	} {
		if showsLogs(name) != want {
			t.Errorf("%s: want %v", name, want)
		}
	}
}
