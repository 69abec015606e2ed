package datadir

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/jmoiron/sqlx"
)

// kuberow clock: the other side of clockmoves.go. It knows the server only by the file.

// unheard is how long nobody has to take up a move before there is no server.
const unheard = 10 * time.Second

// Clock prints the cluster's time, after moving it forward by so much.
func Clock(ctx context.Context, dir string, by time.Duration, out io.Writer) error {
	return ClockWithProgress(ctx, dir, by, out, nil)
}

// ClockWithProgress is [Clock], and calls progress with the time that has passed. If that is not nil, the move also
// ends when this process is killed.
func ClockWithProgress(ctx context.Context, dir string, by time.Duration, out io.Writer, progress func(time.Duration)) error {
	open := OpenToRead
	if by > 0 {
		open = openToWrite
	}
	db, err := open(dir)
	if err != nil {
		return err
	}
	defer db.Close()
	if by > 0 {
		if err := moveForward(ctx, dir, db, int64(by/time.Second), progress); err != nil {
			return err
		}
	}
	var now, ahead int64
	var still bool
	if err := db.QueryRowxContext(ctx, `SELECT now, now - unixepoch(), EXISTS (SELECT 1 FROM clock_pin) FROM clock`).Scan(&now, &ahead, &still); err != nil {
		return fmt.Errorf("read the clock: %w", err)
	}
	if still {
		fmt.Fprintf(out, "%s, frozen\n", time.Unix(now, 0).UTC().Format(time.RFC3339))
		return nil
	}
	fmt.Fprintf(out, "%s, %s ahead of this machine\n", time.Unix(now, 0).UTC().Format(time.RFC3339), time.Duration(ahead)*time.Second)
	return nil
}

// ClockAhead returns how far the cluster's clock is ahead of this machine's.
func ClockAhead(ctx context.Context, dir string) (time.Duration, error) {
	db, err := OpenToRead(dir)
	if err != nil {
		return 0, err
	}
	defer db.Close()
	var seconds int64
	err = db.GetContext(ctx, &seconds, `SELECT now - unixepoch() FROM clock`)
	return time.Duration(seconds) * time.Second, err
}

// moveForward asks the server for a move, and returns when it is made. Who gives up waiting stops the clock where it is.
func moveForward(ctx context.Context, dir string, db *sqlx.DB, seconds int64, progress func(time.Duration)) error {
	if err := rejectImported(ctx, db); err != nil {
		return err
	}
	if HasRealNodes(ctx, db) {
		return errors.New("real nodes keep their own time; to advance the clock, use a copy from kuberow fork")
	}
	var id int64
	if err := db.GetContext(ctx, &id, `INSERT INTO clock_step (seconds) VALUES (?) RETURNING id`, seconds); err != nil {
		return fmt.Errorf("request a clock step: %w", err)
	}
	if progress != nil {
		defer ownMove(FirstDir(dir), id)()
	}
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	var gone int64 // an interrupted query leaves the last value
	stop := func(cause error) error {
		_, err := db.Exec(`UPDATE clock_step SET seconds = gone WHERE id = ?`, id)
		stopped := fmt.Errorf("interrupted after advancing the clock by %s of %s",
			time.Duration(gone)*time.Second, time.Duration(seconds)*time.Second)
		return errors.Join(stopped, cause, err)
	}
	server := watchdog{dir: dir}
	for asked := time.Now(); ; {
		var began bool
		if err := db.QueryRowxContext(ctx, `SELECT gone, began IS NOT NULL FROM clock_step WHERE id = ?`, id).Scan(&gone, &began); err != nil && ctx.Err() == nil {
			return fmt.Errorf("read the clock's progress: %w", err)
		}
		if progress != nil {
			progress(time.Duration(gone) * time.Second)
		}
		switch {
		case gone >= seconds:
			return nil
		case ctx.Err() != nil:
			return stop(nil)
		case !began && time.Since(asked) > unheard:
			if _, err := db.Exec(`DELETE FROM clock_step WHERE id = ? AND began IS NULL`, id); err != nil {
				return fmt.Errorf("cancel the clock step: %w", err)
			}
			return fmt.Errorf("no server responded; start one with %s (--clock sets its initial time)", StartCommand(dir))
		case began:
			if err := server.check(gone); err != nil {
				return stop(err)
			}
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
		}
	}
}

// Now is the cluster's time.
func Now(ctx context.Context, dir string) (time.Time, error) {
	db, err := OpenToRead(dir)
	if err != nil {
		return time.Time{}, err
	}
	defer db.Close()
	var now int64
	if err := db.GetContext(ctx, &now, `SELECT now FROM clock`); err != nil {
		return time.Time{}, fmt.Errorf("read the clock: %w", err)
	}
	return time.Unix(now, 0), nil
}
