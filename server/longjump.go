package server

import (
	"context"
	"fmt"
	"time"

	"kuberow/controllers"
	"kuberow/sqlstore"
)

// Most of a long move of the clock is heartbeats, which change nothing. So once only those have been written for a
// while, such a move leaps to shortly before the next timer. The nodes then report again before anything else happens.
const (
	longestShortMove = 10 * time.Minute
	// quietPeriod exceeds the time after which a silent node is noticed.
	quietPeriod = time.Minute
	// landing is the part before a timer, and before the end, that has every heartbeat.
	landing = 30 * time.Second
)

// A longJump is the state of one move.
type longJump struct {
	move       int64 // identifies it
	isLong     bool
	revision   int64     // up to which the writes are known
	quietSince time.Time // of the last write that was no heartbeat, or else of the move's start
}

// leap returns how many of the remaining seconds the clock can skip, which may be 0. The cluster must have settled.
func (j *longJump) leap(
	ctx context.Context, store *sqlstore.Store, runner *controllers.Runner, move int64, now time.Time, left int64,
) (int64, error) {
	remaining := time.Duration(left) * time.Second
	if j.move != move {
		*j = longJump{move: move, isLong: remaining > longestShortMove, revision: store.Revision(), quietSince: now}
	}
	if !j.isLong {
		return 0, nil
	}
	newest := store.Revision()
	isQuiet, err := store.OnlyHeartbeatsAfter(ctx, j.revision)
	if err != nil {
		return 0, err
	}
	j.revision = newest
	if !isQuiet {
		j.quietSince = now
	}
	if now.Sub(j.quietSince) < quietPeriod {
		return 0, nil
	}
	var end int64 // or the expiry of an etcd lease, such as that of Events, which is no controller's timer
	const expirySQL = `SELECT min(?1, coalesce(min(expires_at), ?1)) FROM lease`
	if err := store.TableReader().GetContext(ctx, &end, expirySQL, now.Add(remaining).UnixNano()); err != nil {
		return 0, fmt.Errorf("find the next expiry: %w", err)
	}
	length := runner.NextTimer(j.quietSince, time.Unix(0, end)).Sub(now) - landing
	if length < landing {
		return 0, nil
	}
	runner.KeepPhases()
	return int64(length / time.Second), nil
}
