package sqlstore

import (
	"context"
	"database/sql"
	"fmt"
)

// The cluster's clock as rows of clock_step. The store looks at no clock: it keeps how far the cluster's is
// ahead of this machine's, so that the view clock, which has only this machine's, shows the cluster's.

// ClockStep is a row of the table clock_step: a move of the clock.
type ClockStep struct {
	ID      int64
	Seconds int64 // how far the clock shall go
	Gone    int64 // how far of it the clock has gone
	Began   int64 // unix seconds by this machine's clock; 0 until the move begins
	Ahead   int64 // seconds that the cluster's clock is ahead since then
}

// ClockSteps reads the moves that have begun, in their order.
func (s *Store) ClockSteps(ctx context.Context) ([]ClockStep, error) {
	return s.clockSteps(ctx, `SELECT id, seconds, gone, began, ahead FROM clock_step WHERE began IS NOT NULL ORDER BY id`)
}

// NextClockStep reads the first move that is not at its end.
func (s *Store) NextClockStep(ctx context.Context) (step ClockStep, ok bool, err error) {
	steps, err := s.clockSteps(ctx, `SELECT id, seconds, gone, coalesce(began, 0),
		coalesce(ahead, (SELECT ahead FROM clock_step WHERE ahead IS NOT NULL ORDER BY id DESC LIMIT 1), 0)
		FROM clock_step WHERE gone < seconds ORDER BY id LIMIT 1`)
	if err != nil || len(steps) == 0 {
		return step, false, err
	}
	return steps[0], true, nil
}

// PinnedClock is the time at which the views' clock stands still; 0 when it does not.
func (s *Store) PinnedClock(ctx context.Context) (now int64, err error) {
	err = s.query(ctx, "read the pinned clock", func(c *conn) error {
		return c.get(`SELECT coalesce(max(now), 0) FROM clock_pin`, nil, &now)
	})
	return now, err
}

// PinClock has the views' clock stand still.
func (s *Store) PinClock(ctx context.Context, now int64) error {
	return s.Write(ctx, func(db Execer) error {
		_, err := db.ExecContext(ctx, `DELETE FROM clock_pin; INSERT INTO clock_pin (now) VALUES (?)`, now)
		return err
	})
}

func (s *Store) clockSteps(ctx context.Context, query string) (steps []ClockStep, err error) {
	err = s.query(ctx, "read clock steps", func(c *conn) error {
		return c.each(query, nil, func(rows *sql.Rows) error {
			var m ClockStep
			err := rows.Scan(&m.ID, &m.Seconds, &m.Gone, &m.Began, &m.Ahead)
			steps = append(steps, m)
			return err
		})
	})
	return steps, err
}

// PutClockStep writes how far a move is; ID 0 makes a new one.
func (s *Store) PutClockStep(ctx context.Context, m ClockStep) error {
	err := s.Write(ctx, func(db Execer) error {
		_, err := db.ExecContext(ctx, `INSERT INTO clock_step (id, seconds, gone, began, ahead) VALUES (nullif(?, 0), ?, ?, ?, ?)
			ON CONFLICT (id) DO UPDATE SET gone = excluded.gone, began = excluded.began, ahead = excluded.ahead`, m.ID, m.Seconds, m.Gone, m.Began, m.Ahead)
		return err
	})
	if err != nil {
		return fmt.Errorf("write clock step: %w", err)
	}
	return nil
}
