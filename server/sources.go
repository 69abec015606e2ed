package server

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/uuid"
	clocktesting "k8s.io/utils/clock/testing"

	"kuberow/controllers"
	"kuberow/server/clock"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// sources are where a cluster gets the time and random values from.
type sources struct {
	clock  controllers.Clock
	random func(n int) string
	uid    func() types.UID

	// Unset in deterministic mode.
	moving *clock.Stepped      // the same clock
	jump   *sqlstore.ClockStep // to the time of --clock, if given

	// Set only in deterministic mode.
	fake  *clocktesting.FakeClock // the same clock
	draws *draws
	fixed fixed
}

// newSources resumes the stored clock, or sets it to --clock.
func newSources(config *settings.Settings) (*sources, error) {
	if config.Mode == settings.Deterministic {
		return seededSources(config)
	}
	s := &sources{random: rand.String, uid: uuid.NewUUID}
	var moves []clock.Move
	for _, step := range config.Stored.ClockSteps {
		moves = append(moves, clock.Move{Began: time.Unix(step.Began, 0), Ahead: time.Duration(step.Ahead) * time.Second})
	}
	if !config.Clock.IsZero() {
		if err := checkNotBack(config.Clock, clock.New(moves...).Now()); err != nil {
			return nil, err
		}
		now := time.Now()
		ahead := config.Clock.Sub(now).Round(time.Second)
		s.jump = &sqlstore.ClockStep{Began: now.Unix(), Ahead: int64(ahead / time.Second)}
		moves = append(moves, clock.Move{Began: now, Ahead: ahead})
	}
	s.moving = clock.New(moves...)
	s.clock = s.moving
	return s, nil
}

// checkNotBack rejects a --clock before the cluster's time.
func checkNotBack(flag, now time.Time) error {
	if flag.Sub(now) >= -time.Second {
		return nil
	}
	return settings.WrongFlag("--clock=%s: the cluster's clock is at %s and cannot go back; use a later time",
		flag.Format(time.RFC3339), now.UTC().Format(time.RFC3339))
}

// saveClock stores the starting time. This cannot be undone, because the clock never goes back.
func (s *sources) saveClock(ctx context.Context, store *sqlstore.Store) error {
	switch {
	case s.fake != nil:
		return store.PinClock(ctx, s.clock.Now().Unix())
	case s.jump != nil:
		return store.PutClockStep(ctx, *s.jump)
	}
	return nil
}
