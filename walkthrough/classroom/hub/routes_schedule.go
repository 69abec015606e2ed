package hub

import (
	"fmt"
	"io"
	"net/http"
	"path"
	"slices"
	"strings"

	"kuberow/internal/base/archive"
	"kuberow/walkthrough/classroom/exercise"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/syllabus"
)

// serveSchedule returns the built-in schedule that the request names, or else the class's.
func (h *hub) serveSchedule(_ http.ResponseWriter, r *http.Request) (any, error) {
	if text, found := syllabus.BuiltIn(r.URL.Query().Get("name")); found {
		return classdb.Schedule{Text: string(text)}, nil
	}
	return h.db.Assignments.Schedule()
}

// receiveSchedule previews or loads the schedule in the body. It reads no file of this machine.
func (h *hub) receiveSchedule(_ http.ResponseWriter, r *http.Request) (any, error) {
	raw, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	find := func(text string) (assignRequest, error) {
		if name, err := exercise.Parse(text); err == nil {
			return requestBuiltIn(r.Context(), name)
		}
		return h.findUploaded(text)
	}
	query := r.URL.Query()
	t, err := readTimetable("the schedule", raw, query.Get("start"), query.Get("timeZone"), find)
	if err != nil {
		return nil, err
	}
	changes, err := h.loadTimetable(t, query.Has("preview"))
	remarks := t.describeBreaks()
	for i, warning := range t.warnings {
		remarks = slices.Insert(remarks, i, "warning: "+warning)
	}
	return map[string]any{"changes": changes, "text": t.Text, "remarks": remarks}, err
}

// findUploaded returns the teacher's own assignment that has the name of a path or URL.
func (h *hub) findUploaded(source string) (assignRequest, error) {
	base := strings.TrimSuffix(path.Base(strings.ReplaceAll(source, `\`, "/")), ".git")
	name := withoutSpaces(archive.TrimExtension(base))
	var found []*assignment
	h.locked(func() { found = slices.Clone(h.assignments) })
	found = slices.DeleteFunc(found, func(a *assignment) bool { return a.Source == nil || a.Name != name })
	switch len(found) {
	case 0:
		return assignRequest{}, fmt.Errorf("%q is no built-in exercise; if it is your own, upload it first",
			archive.Redact(source))
	case 1:
		return assignRequest{assignment: found[0]}, nil
	}
	return assignRequest{}, fmt.Errorf("both a %s and a %s are named %s", found[0].Kind, found[1].Kind, name)
}
