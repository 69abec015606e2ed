package ssh

import (
	"context"
	"sync"
	"sync/atomic"
)

// clientCommands sends kuberow commands to the client. Several can be pending, as in a pipeline.
type clientCommands struct {
	out     *sender
	lastID  atomic.Int64
	pending sync.Map // a chan frame for each ID
}

func (c *clientCommands) run(ctx context.Context, args []string) (output []byte, status int) {
	id := c.lastID.Add(1)
	response := make(chan frame, 1)
	c.pending.Store(id, response)
	defer c.pending.Delete(id)
	_ = c.out.send(frame{Type: kuberow, ID: id, Args: args}) // a lost connection cancels ctx
	select {
	case f := <-response:
		return f.Data, f.Status
	case <-ctx.Done():
		return nil, 1
	}
}

// finish drops the response to a command that was interrupted.
func (c *clientCommands) finish(f frame) {
	if response, ok := c.pending.LoadAndDelete(f.ID); ok {
		response.(chan frame) <- f
	}
}
