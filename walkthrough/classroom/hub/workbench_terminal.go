package hub

import (
	"context"
	"net/http"

	"github.com/gorilla/websocket"

	"kuberow/walkthrough/classroom/hub/internal/workspaces"
	"kuberow/walkthrough/classroom/hub/workspace"
)

// serveSecondSocket connects to the second terminal of a running container. Its only view is the reason for a failure.
func (h *hub) serveSecondSocket(w http.ResponseWriter, r *http.Request, s *student) (any, error) {
	running, err := s.container()
	if err != nil {
		return nil, err
	}
	c := h.upgrade(w, r)
	if c == nil {
		return nil, nil
	}
	ctx, cancel := context.WithCancel(h.ctx)
	defer cancel()
	go func() {
		defer cancel()
		c.receive(ctx, s, func(ctx context.Context, kind int, data []byte) {
			if kind == websocket.BinaryMessage {
				s.workspace.Touch()
				_, _ = running.Call(ctx, http.MethodPost, workspace.Second+"/input", data, 0)
			} else if size, ok := parseSize(data); ok {
				_ = running.Post(ctx, workspace.Second+"/size", size)
			}
		})
	}()
	if err := c.showTerminal(ctx, running, workspace.Second); err != nil {
		_ = c.sendView(view{Warning: containerProblem(err).Text})
	}
	c.end(workspaces.Interrupted)
	return nil, nil
}
