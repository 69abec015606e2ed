package coursework

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"kuberow/internal/base/archive"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// Teachers repeat their command to resume a class. So an argument is compared with what it held the last time, and not
// with the stored assignment, which the teacher may have corrected or deleted on their page since.
// An edited argument replaces the assignment only if it has every change made to that since the two were last equal.

// Command is what the command line assigns.
type Command struct {
	Assign      []string // see Parse
	Exams       []string // labs to assign as exams
	ExamMinutes *int64   // the time limit of those that are not exams yet; may be nil

	Schedule        string // the name of a built-in one, or a path; may be empty
	Start, TimeZone string // of the Schedule
}

// Arguments are the prepared assignments and schedule of a Command.
type Arguments struct {
	requests  []assignRequest
	exams     []assignRequest // they wait for an engine, which tries them
	timetable *Timetable      // likewise, because it can have exams; nil if there is nothing to load
}

// Read validates the arguments. It needs no class, so that a mistake creates no file.
func (c Command) Read(ctx context.Context, classDir string) (*Arguments, error) {
	requests, err := c.assignRequests(ctx, classDir)
	if err != nil {
		return nil, err
	}
	t, err := c.readSchedule(ctx, classDir)
	if err != nil {
		return nil, err
	}
	return &Arguments{requests: requests, timetable: t}, nil
}

func (c Command) assignRequests(ctx context.Context, classDir string) (requests []assignRequest, err error) {
	for i, text := range slices.Concat(c.Assign, c.Exams) {
		a, err := Parse(ctx, text)
		if err != nil {
			return nil, err
		}
		for _, other := range requests {
			if a.hasNameOf(other.assignment) && a.checksum != other.assignment.checksum {
				return nil, fmt.Errorf("%s and %s would both be the %s %s; rename one of them",
					other.argument, archive.Redact(text), a.Kind, a.Name)
			}
		}
		request := assignRequest{assignment: a, argument: archive.Redact(text)}
		request.origin = classdb.Origin{Place: placeOf(text, classDir), Checksum: a.checksum, Base: a.files}
		request.origin.Exam = i >= len(c.Assign)
		if request.origin.Exam {
			request.form = classdb.SettingsForm{Exam: new(true)}
			request.firstMinutes = c.ExamMinutes
		}
		requests = append(requests, request)
	}
	return requests, nil
}

// placeOf stays the same for a path inside the class's directory when that is moved.
func placeOf(argument, classDir string) string {
	_, missing := os.Stat(argument)
	if absolute, err := filepath.Abs(argument); err == nil && missing == nil {
		argument = strings.TrimPrefix(absolute, classDir+string(filepath.Separator))
	}
	return fmt.Sprintf("%x", sha256.Sum256([]byte(argument)))
}

// AssignArguments changes nothing if a name clashes. It leaves exams and the schedule for AssignWaiting.
func (c *Course) AssignArguments(ctx context.Context, args *Arguments) error {
	requests := slices.Concat(args.requests, c.scheduledSources(args.timetable))
	for i := range requests {
		if err := c.omitRepeated(&requests[i]); err != nil {
			return err
		}
	}
	for _, request := range requests {
		if old := c.ReplacedBy(request.assignment); request.form.Exam != nil || old != nil && old.Exam {
			args.exams = append(args.exams, request)
		} else if _, err := c.assign(ctx, request); err != nil {
			return err
		}
	}
	return nil
}

// AssignWaiting assigns the arguments that need an engine.
func (c *Course) AssignWaiting(ctx context.Context, args *Arguments) error {
	for _, request := range args.exams {
		if _, err := c.assign(ctx, request); err != nil {
			return err
		}
	}
	return c.assignScheduleArgument(ctx, args.timetable)
}

// omitRepeated reduces a request to what the teacher has changed since they last gave its argument.
func (c *Course) omitRepeated(request *assignRequest) error {
	a := request.assignment
	old := c.ReplacedBy(a)
	if old == nil {
		return nil
	}
	earlier, err := c.db.Assignments.Origins(old.ID)
	if err != nil {
		return err
	}
	if !old.Exam && slices.ContainsFunc(earlier, func(o classdb.Origin) bool { return o.Exam }) { // undone on the page
		request.form = classdb.SettingsForm{}
		request.firstMinutes = nil
	}
	last, known := originAmong(request.origin, earlier)
	if a.checksum != old.checksum {
		request.origin.Base = last.Base
	}
	lacking := a.files.lacks(last.Base, old.files)
	switch {
	case old.Deleted:
		c.log.Printf("%s is ignored, because %q was deleted; assign it on the teacher's page to restore it",
			request.argument, old.Title)
	case a.checksum == old.checksum:
	case !known && len(earlier) > 0 && !a.hasTitleOf(old):
		return fmt.Errorf("%s would replace %q, which is also named %s; rename it, or upload it as a correction",
			request.argument, old.Title, old.Name)
	case last.Base == nil: // another lab, or an earlier hub did not record which of the two is newer
		c.log.Printf("%s does not replace %q, from which it differs in %s; "+
			"upload it on the teacher's page if it is a correction, or rename it if it is another assignment",
			request.argument, old.Title, strings.Join(a.files.differences(old.files), ", "))
	case len(lacking) > 0:
		c.log.Printf("the later correction of %q stays, because %s lacks its changes to %s; "+
			"copy them there, or upload it on the teacher's page to discard them",
			old.Title, request.argument, strings.Join(lacking, ", "))
	case a.checksum == last.Checksum:
		c.log.Printf("the later correction of %q stays, because %s has not changed; "+
			"to use it, upload it on the teacher's page", old.Title, request.argument)
	default:
		request.origin.Base = a.files
		return nil
	}
	request.assignment = new(*old)
	return nil
}

// originAmong returns the record of the same place, or else of the place that the files were moved from.
func originAmong(o classdb.Origin, earlier []classdb.Origin) (last classdb.Origin, found bool) {
	i := slices.IndexFunc(earlier, func(other classdb.Origin) bool { return other.Place == o.Place })
	if i < 0 {
		i = slices.IndexFunc(earlier, func(other classdb.Origin) bool { return other.Checksum == o.Checksum })
	}
	if i < 0 {
		return classdb.Origin{}, false
	}
	return earlier[i], true
}
