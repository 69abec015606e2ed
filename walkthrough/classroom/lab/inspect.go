package lab

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"kuberow/server"
	"kuberow/server/datadir"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
)

// Inspect serves a read-only copy of a submission while use runs. No controller, pod or webhook runs in it.
func Inspect(ctx context.Context, from string, use func(d *play.Desk, description string) error) (err error) {
	return inspect(ctx, use, func(data string) (string, error) { return restore(ctx, from, data) })
}

// inspect serves the data directory that fill writes and describes.
func inspect(
	ctx context.Context, use func(*play.Desk, string) error, fill func(data string) (string, error),
) (err error) {
	dir, err := os.MkdirTemp("", "kuberow-lab-")
	if err != nil {
		return err
	}
	data := filepath.Join(dir, ".kuberow")
	defer func() {
		err = errors.Join(err, os.RemoveAll(data))
		_ = os.Remove(dir) // it stays if the user saved files in it
	}()
	description, err := fill(data)
	if err != nil {
		return err
	}
	cluster, err := serveReadOnly(ctx, data)
	if err != nil {
		return err
	}
	d, err := play.Attach(dir, cluster)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	return use(d, description)
}

// restore validates the only submission in from, and turns it into a data directory.
func restore(ctx context.Context, from, data string) (description string, err error) {
	scratch := filepath.Join(data, "scratch")
	if err := os.MkdirAll(scratch, 0o700); err != nil {
		return "", err
	}
	defer os.RemoveAll(scratch)
	uploads, _, err := collect(ctx, from, scratch)
	if err != nil {
		return "", err
	}
	if len(uploads) > 1 {
		var list strings.Builder
		for _, u := range uploads {
			list.WriteString("\n  " + plain(u.source, 0))
		}
		return "", fmt.Errorf("%s has %d submissions; specify one of these paths:%s", from, len(uploads), &list)
	}
	t := &task{
		LoadOnly: true, Handin: uploads[0].path,
		Scratch: filepath.Join(scratch, "rows.db"), Empty: filepath.Join(scratch, "empty.db"),
	}
	if err := makeEmpty(ctx, t.Empty); err != nil {
		return "", err
	}
	v := judged(ctx, 2*time.Minute, t)
	if reason := v.Handin.Refused; reason != "" {
		return "", fmt.Errorf("open %s: %s", from, plain(reason, 0))
	}
	return v.Description, submission.CopyHistory(ctx, t.Scratch, filepath.Join(data, "cluster.db"))
}

func serveReadOnly(ctx context.Context, data string) (*server.Cluster, error) {
	db, err := datadir.OpenReadOnly(data)
	if err != nil {
		return nil, err
	}
	moment, err := datadir.MomentOf(ctx, db, "now")
	if err := errors.Join(err, db.Close()); err != nil {
		return nil, err
	}
	config := server.DefaultConfig()
	config.DataDir = data
	config.SecurePort = 0
	config.Logger = slog.New(slog.DiscardHandler)
	return server.StartPast(ctx, config, moment)
}
