package class

import "kuberow/internal/class/workspace"

// view is what a student's page shows.
type view struct {
	Assignments []*assignment    `json:"assignments"`
	Assignment  int64            `json:"assignment"`
	Submitted   map[int64]int64  `json:"submitted"` // when the latest submission arrived, by assignment
	Status      workspace.Status `json:"status"`
	Size        workspace.Size   `json:"size"`
	Waiting     bool             `json:"waiting"` // for help
	Watched     bool             `json:"watched"`
	Warning     string           `json:"warning"`
}

func (h *hub) viewOf(s *student) (v view, changed <-chan struct{}) {
	h.locked(func() {
		v = view{h.assignments, s.Assignment, map[int64]int64{}, s.status, s.size, s.HelpAt > 0, s.watchers > 0, s.warning}
		changed = s.changed
	})
	all, _ := h.submissions(`student = ?`, s.ID)
	for _, one := range all {
		v.Submitted[one.Assignment] = one.ReceivedAt
	}
	return v, changed
}
