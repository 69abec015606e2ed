package hub

import (
	"io"
	"net/http"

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

// receiveSchedule previews or loads the schedule in the body.
func (h *hub) receiveSchedule(_ http.ResponseWriter, r *http.Request) (any, error) {
	raw, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	query := r.URL.Query()
	t, err := h.course.ReadTimetable(r.Context(), raw, query.Get("start"), query.Get("timeZone"))
	if err != nil {
		return nil, err
	}
	changes, err := h.course.LoadTimetable(h.ctx, t, query.Has("preview"))
	return map[string]any{"changes": changes, "text": t.Text, "remarks": t.Remarks()}, err
}
