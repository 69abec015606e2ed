package coursework

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"kuberow/internal/base/archive"
	"kuberow/walkthrough/classroom/exercise"
)

// ReadTimetable validates a schedule from the teacher's page. It reads no file of this machine.
func (c *Course) ReadTimetable(ctx context.Context, raw []byte, start, zone string) (*Timetable, error) {
	return readTimetable("the schedule", raw, start, zone, func(text string) (assignRequest, error) {
		if name, err := exercise.Parse(text); err == nil {
			return requestBuiltIn(ctx, name)
		}
		return c.findUploaded(text)
	})
}

// Remarks returns what the teacher should check in a preview.
func (t *Timetable) Remarks() (remarks []string) {
	for _, warning := range t.warnings {
		remarks = append(remarks, "warning: "+warning)
	}
	return append(remarks, t.describeBreaks()...)
}

// findUploaded returns the teacher's own assignment that has the name of a path or URL.
func (c *Course) findUploaded(source string) (assignRequest, error) {
	base := strings.TrimSuffix(path.Base(strings.ReplaceAll(source, `\`, "/")), ".git")
	name := withoutSpaces(archive.TrimExtension(base))
	found := slices.DeleteFunc(c.All(), func(a *Assignment) bool { return a.Source == nil || a.Name != name })
	switch len(found) {
	case 0:
		return assignRequest{}, fmt.Errorf("%q is no built-in exercise; if it is your own, upload it first",
			archive.Redact(source))
	case 1:
		return assignRequest{assignment: found[0]}, nil
	}
	return assignRequest{}, fmt.Errorf("both a %s and a %s are named %s", found[0].Kind, found[1].Kind, name)
}
