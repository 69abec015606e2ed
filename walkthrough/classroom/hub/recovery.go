package hub

import (
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/jmoiron/sqlx"
)

const (
	engineCheckInterval = 3 * time.Second

	// The values of recovery.SavedAt that are no times.
	neverSaved      = 0
	unknownSaveTime = -1
)

// A student's page keeps trying after these, because an exam's time may be running.
var (
	errNoEngine   = problem{http.StatusServiceUnavailable, "the container engine is unreachable"}
	errNotStarted = errors.New("the container could not be started; the teacher's terminal shows why")
)

// recovery is a row of the table work_recovery.
type recovery struct {
	pair
	At      int64 `json:"at"`
	SavedAt int64 `json:"savedAt" db:"saved_at"`
	Times   int   `json:"times"`
}

// abandon gives up a container whose work cannot be saved, and records that. It needs s.life.
func (h *hub) abandon(s *student, why ending, reason error) error {
	h.log.Printf("%s continues from the last save: %v", h.nameOf(s), reason)
	err := transact(h.db, func(tx *sqlx.Tx) error {
		_, err := tx.Exec(`INSERT INTO work_recovery VALUES (?1, ?2, ?3, coalesce((
				SELECT coalesce(saved_at, ?4) FROM work LEFT JOIN work_time USING (student, assignment)
				WHERE student = ?1 AND assignment = ?2), ?5), 1)
			ON CONFLICT DO UPDATE SET at = excluded.at, saved_at = excluded.saved_at, times = times + 1`,
			s.ID, s.Assignment, h.now(), unknownSaveTime, neverSaved)
		if err == nil { // so that the next hub does not count it again
			_, err = tx.Exec(`UPDATE student SET container = '' WHERE id = ?`, s.ID)
		}
		return err
	})
	return errors.Join(err, h.discard(s, why))
}

// saveOrAbandon removes the student's container even if its work cannot be saved. It needs s.life.
func (h *hub) saveOrAbandon(s *student, why ending) error {
	if err := h.saveAttached(s); err != nil {
		return h.abandon(s, why, err)
	}
	return h.discard(s, why)
}

// saveAttached does not wait for a new connection. It needs s.life.
func (h *hub) saveAttached(s *student) error {
	switch {
	case s.run != nil:
		return h.save(h.ctx, s, s.run)
	case s.Container != "":
		return errors.New("the hub is not connected to the container")
	}
	return nil
}

func (h *hub) recoveries(where string, args ...any) (map[pair]*recovery, error) {
	var rows []*recovery
	err := h.db.Select(&rows, `SELECT * FROM work_recovery WHERE `+where, args...)
	all := map[pair]*recovery{}
	for _, r := range rows {
		all[r.pair] = r
	}
	return all, err
}

// describe returns a cell of an export. r may be nil.
func (r *recovery) describe(a *assignment) string {
	if r == nil {
		return ""
	}
	from := "the save of " + a.formatTime(r.SavedAt)
	switch r.SavedAt {
	case neverSaved:
		from = "the beginning"
	case unknownSaveTime:
		from = "the last save"
	}
	text := a.formatTime(r.At) + " from " + from
	if r.Times > 1 {
		text += fmt.Sprintf(" (the last of %d times)", r.Times)
	}
	return text
}

// watchEngines keeps h.outage current until the hub shuts down.
func (h *hub) watchEngines() {
	for tick := time.Tick(engineCheckInterval); ; {
		select {
		case <-tick:
			h.checkEngines()
		case <-h.ctx.Done():
			return
		}
	}
}

// checkEngines reports whether any engine responds.
func (h *hub) checkEngines() (usable bool) {
	ctx, cancel := operation()
	defer cancel()
	usable, err := h.pool.Ping(ctx)
	var before, now string
	if err != nil {
		now = err.Error()
	}
	h.locked(func() {
		before = h.outage
		h.outage = now
	})
	switch now {
	case before:
	case "":
		h.log.Print("the container engine is reachable again")
	default:
		h.log.Print(now)
	}
	return usable
}
