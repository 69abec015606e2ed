package peer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"kuberow/raftlog"
)

// excerptBytes bounds what a member may answer: 200 entries with keys of 200 characters, each escaped at worst.
const excerptBytes = 1 << 20

// Excerpt asks another member for the end of its log.
func (t *Transport) Excerpt(ctx context.Context, member uint64) (*raftlog.Excerpt, error) {
	to := t.URL(member)
	if to == "" {
		return nil, errors.New("the member's peer URL is unknown")
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, to+"/raft/log", nil)
	if err != nil {
		return nil, err
	}
	resp, err := answer(t.client.Do(req))
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	e := &raftlog.Excerpt{}
	if err := json.NewDecoder(io.LimitReader(resp.Body, excerptBytes)).Decode(e); err != nil {
		return nil, fmt.Errorf("read the log of member %d: %w", member, err)
	}
	return e, nil
}

// excerpt answers it.
func (t *Transport) excerpt(_ uint64, w http.ResponseWriter, r *http.Request) error {
	e, err := t.served().Excerpt(r.Context())
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/json")
	return json.NewEncoder(w).Encode(e)
}
