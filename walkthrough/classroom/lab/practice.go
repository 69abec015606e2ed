package lab

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"time"

	"kuberow/internal/base/atomicfile"
	"kuberow/walkthrough/classroom/play"
)

// A practice exam is a lab with practiceMinutes that a student takes alone. It shows the time left, and a review after
// each submission. In a class, or once packed, it is an ordinary lab.

// practiceFile is in the data directory, so a reset archives it with the cluster, and the time starts again.
const practiceFile = "practice.json"

// reminderInterval is the least time between two reminders of the time left.
const reminderInterval = 5 * time.Minute

// Practice is a student's attempt at a practice exam.
type Practice struct {
	dir string
	practiceRecord
}

// practiceRecord includes the lab, because a student can submit without the lab's shell or its source.
type practiceRecord struct {
	Deadline time.Time         `json:"deadline"` // on the host's clock, so kuberow clock costs no time
	Lab      string            `json:"lab"`
	Files    map[string][]byte `json:"files"`
	Solution string            `json:"solution"` // solution.md with the student's names
}

// OpenPractice returns the practice exam in a data directory, or nil if it has none.
func OpenPractice(dir string) (*Practice, error) {
	path := filepath.Join(dir, practiceFile)
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	p := &Practice{dir: dir}
	err = json.Unmarshal(text, &p.practiceRecord)
	if err == nil && (p.Deadline.IsZero() || p.Files == nil) {
		err = errors.New("it lacks the deadline or the lab")
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w; delete it and start the lab again, which keeps your work", path, err)
	}
	return p, nil
}

func (l *Lab) isPractice(ctx context.Context) bool { return l.PracticeMinutes > 0 && !play.Hosted(ctx) }

func (l *Lab) checkPracticeFormat() error {
	const day = 24 * 60
	switch {
	case l.PracticeMinutes == 0:
		return nil
	case l.PracticeMinutes < 0 || l.PracticeMinutes > day:
		return fmt.Errorf("practiceMinutes must be from 1 to %d, not %d", day, l.PracticeMinutes)
	case l.files["grade.sql"] == nil && l.Criteria == nil || l.files["solution.md"] == nil:
		return errors.New("practiceMinutes needs the files grade.sql and solution.md; criteria can replace grade.sql")
	}
	return nil
}

// savePractice starts the time, unless it is already running.
func (a *attempt) savePractice(ctx context.Context, d *play.Desk) error {
	if !a.isPractice(ctx) {
		return nil
	}
	dir := filepath.Join(d.Dir(), ".kuberow")
	earlier, err := OpenPractice(dir)
	if err != nil {
		return err
	}
	record := practiceRecord{
		Deadline: time.Now().Add(time.Duration(a.PracticeMinutes) * time.Minute),
		Lab:      a.Name,
		Files:    a.files,
		Solution: a.names.ReplaceMarkdown(ctx, string(a.files["solution.md"])),
	}
	if earlier != nil {
		record.Deadline = earlier.Deadline
	}
	text, err := json.Marshal(record)
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(dir, practiceFile), text, atomicfile.Options{})
}

// OffersCheck reports whether the student can also check their work before they submit it.
func (p *Practice) OffersCheck() bool { return exists(filepath.Join(p.dir, checkFile)) }

// TimeLeft returns a sentence about the deadline.
func (p *Practice) TimeLeft(now time.Time) string {
	left := p.Deadline.Sub(now)
	minutes := plural(math.Ceil(left.Abs().Minutes()), "minute")
	if left < 0 {
		return "The time ran out " + minutes + " ago."
	}
	return "You have " + minutes + " left."
}

// reminder reports the time left after a command, at intervals and as soon as the time has run out.
type reminder struct{ last time.Time }

func (r *reminder) text(dir string, now time.Time) string {
	p, err := OpenPractice(dir)
	if err != nil {
		return fmt.Sprintf("kuberow: %v\n", err)
	}
	if p == nil {
		return ""
	}
	justExpired := now.After(p.Deadline) && !r.last.After(p.Deadline)
	if !justExpired && now.Sub(r.last) < reminderInterval {
		return ""
	}
	r.last = now
	return p.TimeLeft(now) + "\n"
}
