package podstore

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"kuberow/sqlstore"
)

const (
	pausesSetting = "pod-pauses"
	maxPauses     = 100
)

// A Pause is a span of the cluster's time in which simulated programs did not run.
type Pause struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
}

// Pauses are in order, and do not overlap.
type Pauses []Pause

// With returns a copy that also has the part of p after the last pause.
// At the size limit, the two oldest pauses become one of their total length.
func (all Pauses) With(p Pause) Pauses {
	if n := len(all); n > 0 && p.From.Before(all[n-1].To) {
		p.From = all[n-1].To
	}
	if !p.From.Before(p.To) {
		return all
	}
	all = append(slices.Clone(all), p)
	if len(all) <= maxPauses {
		return all
	}
	all[1].From = all[1].From.Add(-all[0].To.Sub(all[0].From))
	return all[1:]
}

// Since returns how much of the time after t was paused.
func (all Pauses) Since(t time.Time) (total time.Duration) {
	for _, p := range all {
		total += max(0, min(p.To.Sub(p.From), p.To.Sub(t)))
	}
	return total
}

// Pauses returns the stored pauses.
func (s *Store) Pauses(ctx context.Context) (all Pauses, err error) {
	var text []byte
	const query = `SELECT coalesce(max(value), '[]') FROM setting WHERE name = ?`
	if err := s.DB.GetContext(ctx, &text, query, pausesSetting); err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, &all); err != nil {
		return nil, fmt.Errorf("read the setting %s: %w", pausesSetting, err)
	}
	return all, nil
}

// SavePauses replaces the stored pauses.
func (s *Store) SavePauses(ctx context.Context, all Pauses) error {
	text, err := json.Marshal(all)
	if err != nil {
		return err
	}
	return s.Propose(ctx, &sqlstore.PodData{Settings: []sqlstore.Pair{{Name: pausesSetting, Value: string(text)}}})
}
