package dockerhost

import (
	"context"
	"errors"

	"github.com/docker/docker/client"
)

// Pause pauses as many of the containers as it can.
func Pause(ctx context.Context, engine *client.Client, ids []string) (err error) {
	for _, id := range ids {
		err = errors.Join(err, ignoreMissing(engine.ContainerPause(ctx, id)))
	}
	return err
}

// Resume resumes those of the containers that are paused. Another process may be doing the same.
func Resume(ctx context.Context, engine *client.Client, ids []string) (err error) {
	for _, id := range ids {
		if unpause(ctx, engine, id) != nil {
			err = errors.Join(err, unpause(ctx, engine, id))
		}
	}
	return err
}
