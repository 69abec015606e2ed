package hub

import (
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/problem"
	"kuberow/walkthrough/classroom/hub/internal/tempfile"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/inspect/webui"
)

// The teacher never looks at a container's web UI. The container sends its history as a submission, which is validated
// and loaded into a read-only cluster in the hub, as by kuberow lab open.

const (
	historiesKept   = 3
	historyLifetime = time.Hour
)

type history struct {
	id    string
	page  http.Handler
	close context.CancelFunc
}

type histories struct {
	mu   sync.Mutex
	open []history
}

func (all *histories) add(one history) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.open = append(all.open, one); len(all.open) > historiesKept {
		all.open[0].close()
		all.open = all.open[1:]
	}
}

func (all *histories) remove(id string) {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.open = slices.DeleteFunc(all.open, func(one history) bool { return one.id == id })
}

func (all *histories) serve(w http.ResponseWriter, r *http.Request) (any, error) {
	all.mu.Lock()
	open := slices.Clone(all.open)
	all.mu.Unlock()
	for _, one := range open {
		if one.id == r.PathValue("id") {
			http.StripPrefix("/api/teacher/histories/"+one.id, one.page).ServeHTTP(w, r)
			return nil, nil
		}
	}
	return nil, problem.New(http.StatusNotFound, "this history was closed; open it again from the teacher's page")
}

// openHistory redirects to the web UI for a student's submission, or without an assignment, for their current cluster.
func (h *hub) openHistory(w http.ResponseWriter, r *http.Request, s *student) (any, error) {
	file, err := h.historyOf(r.Context(), s, number(r.FormValue("assignment")), number(r.FormValue("submission")))
	if err != nil {
		return nil, err
	}
	id := rand.Text()
	ready := make(chan error, 2)
	h.roster.Lock()
	h.workers.Go(func() {
		ctx, cancel := context.WithTimeout(h.ctx, historyLifetime)
		defer cancel()
		ready <- tempfile.With("history.handin", file, func(path string) error {
			return lab.Inspect(ctx, path, func(d *play.Desk, _ string) error {
				ui := webui.New(ctx, webui.Config{Store: d.Cluster().Store(), SQL: d.Database(), Copy: true})
				h.histories.add(history{id, ui.Handler(), cancel})
				defer h.histories.remove(id)
				ready <- nil
				<-ctx.Done()
				return nil
			})
		})
	})
	h.roster.Unlock()
	if err := <-ready; err != nil {
		return nil, err
	}
	w.Header().Set("Location", "../../histories/"+id+"/") // relative, because a proxy may add a prefix
	w.WriteHeader(http.StatusSeeOther)
	return nil, nil
}

// historyOf changes nothing for the student. Without an ID, it returns the submission that counts.
func (h *hub) historyOf(ctx context.Context, s *student, assignment, id int64) ([]byte, error) {
	if assignment == 0 {
		return s.workspace.History(ctx)
	}
	all, err := h.db.Submissions.Of(s.Pair(assignment))
	all = slices.DeleteFunc(all, func(one classdb.Submission) bool { return id != 0 && one.ID != id })
	if err != nil || len(all) == 0 {
		return nil, errors.Join(err, problem.ErrNotFound)
	}
	_, file, err := h.db.Submissions.File(h.course.Get(assignment).Counts.Choose(all))
	return file, err
}
