package coursework

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"kuberow/internal/base/archive"
	"kuberow/walkthrough/classroom/exercise"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/syllabus"
)

// readSchedule returns nil if the command line has no schedule.
func (c Command) readSchedule(ctx context.Context, classDir string) (t *Timetable, err error) {
	if c.Schedule == "" {
		return nil, nil
	}
	raw, isBuiltIn := syllabus.BuiltIn(c.Schedule)
	if !isBuiltIn {
		if raw, err = os.ReadFile(c.Schedule); err != nil {
			return nil, fmt.Errorf("--schedule must be semester, workshop or a file: %w", err)
		}
	}
	t, err = readTimetable(c.Schedule, raw, c.Start, c.TimeZone, func(name string) (assignRequest, error) {
		return findBeside(ctx, c.Schedule, name, classDir)
	})
	if err != nil {
		return nil, err
	}
	if isBuiltIn { // an upgrade must not rearrange a running course
		t.checksum = c.Schedule
	}
	t.Command = strings.Join([]string{t.checksum, c.Start, c.TimeZone}, " ")
	return t, nil
}

// findBeside reads an exercise of a schedule's file. A relative path starts at that file's directory.
func findBeside(ctx context.Context, file, text, classDir string) (assignRequest, error) {
	if name, err := exercise.Parse(text); err == nil {
		return requestBuiltIn(ctx, name)
	}
	path, err := filepath.Abs(filepath.Join(filepath.Dir(file), text))
	if err != nil {
		return assignRequest{}, err
	}
	if _, err := os.Stat(path); err != nil && !strings.HasPrefix(text, ".") { // a URL, or an absolute path
		path = text
	}
	a, err := Parse(ctx, path)
	if err != nil {
		return assignRequest{}, err
	}
	from := classdb.Origin{Place: placeOf(path, classDir), Checksum: a.checksum, Base: a.files}
	return assignRequest{assignment: a, argument: archive.Redact(text), origin: from}, nil
}

func requestBuiltIn(ctx context.Context, name exercise.Name) (assignRequest, error) {
	a, err := BuiltIn(ctx, name)
	return assignRequest{assignment: a}, err
}

// scheduledSources returns the schedule's own exercises that are already assigned. They count as arguments, so that
// editing a folder corrects its assignment by the same rules.
func (c *Course) scheduledSources(t *Timetable) (requests []assignRequest) {
	if t == nil {
		return nil
	}
	for _, s := range t.slots {
		if old := c.ReplacedBy(s.request.assignment); old != nil && !old.Deleted && s.request.argument != "" {
			requests = append(requests, s.request)
		}
	}
	return requests
}

// assignScheduleArgument loads the command line's schedule, unless that is the same as the last time.
func (c *Course) assignScheduleArgument(ctx context.Context, t *Timetable) error {
	last, err := c.db.Assignments.Schedule()
	if err != nil || t == nil {
		return err
	}
	for _, warning := range t.warnings {
		c.log.Print(warning)
	}
	if t.Command == last.Command {
		return nil
	}
	// An upgrade must not move deadlines. Earlier releases read "break: 2 weeks" as one week.
	unedited := t.Text == last.Text && strings.HasSuffix(last.Command, " "+t.Start+" "+t.TimeZone)
	if unedited && !t.hasDatesOf(c.scheduledWeeks()) {
		c.log.Printf("%s would now give other dates, so the class keeps those that it has; "+
			"to preview and load them, choose Load a schedule on the teacher's page", t.name)
		return nil
	}
	if last.FromPage && last.Command != "" && t.Text != last.Text {
		c.log.Printf("%s was not loaded, because that would undo the schedule from the teacher's page; "+
			"to preview and load it, choose Load a schedule there", t.name)
		return nil
	}
	changes, err := c.LoadTimetable(ctx, t, false)
	if err != nil {
		return err
	}
	c.log.Printf("loaded the schedule %s, which starts on %s", t.name, t.first.Format("Monday, January 2, 2006"))
	c.logChanges(changes)
	for _, remark := range t.describeBreaks() {
		c.log.Print(remark)
	}
	return nil
}

func (t *Timetable) hasDatesOf(weeks []week) bool {
	sameSlot := func(a, b *Slot) bool { return a.OpensAt == b.OpensAt && a.DueAt == b.DueAt }
	return slices.EqualFunc(t.weeks, weeks, func(a, b week) bool { return slices.EqualFunc(a.Slots, b.Slots, sameSlot) })
}

// logChanges prints one line for neighbors that change alike.
func (c *Course) logChanges(changes []Change) {
	var names []string
	for i, change := range changes {
		names = append(names, change.After.Name)
		if i+1 < len(changes) && changes[i+1].Week == change.Week && changes[i+1].outcome() == change.outcome() {
			continue
		}
		if change.Effect != Unaffected {
			c.log.Printf("%s (%s): %s", change.Week, strings.Join(names, ", "), change.outcome())
		}
		names = nil
	}
}

func (c *Change) outcome() string {
	if c.After.Deleted {
		return string(c.Effect)
	}
	return fmt.Sprintf("%s; due %s", c.Effect, cmp.Or(c.After.FormatTime(c.After.DueAt), "when you close it"))
}
