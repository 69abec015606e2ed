package peer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"
)

// LeaseRemaining calls raftlog.Node.LeaseRemaining on another member, which must be the leader.
func (t *Transport) LeaseRemaining(ctx context.Context, member uint64, id int64) (time.Duration, error) {
	base := t.URL(member)
	if base == "" {
		return 0, fmt.Errorf("member %d is unreachable", member)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, fmt.Sprintf("%s/raft/leases/%d", base, id), nil)
	if err != nil {
		return 0, err
	}
	resp, err := answer(t.client.Do(req))
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	var remaining time.Duration
	if err := json.NewDecoder(io.LimitReader(resp.Body, 64)).Decode(&remaining); err != nil {
		return 0, fmt.Errorf("read lease %d from member %d: %w", id, member, err)
	}
	return remaining, nil
}

func (t *Transport) serveLease(_ uint64, w http.ResponseWriter, r *http.Request) error {
	id, err := strconv.ParseInt(r.PathValue("id"), 10, 64)
	if err != nil {
		return err
	}
	if t.served().Status().Leader != t.id.Member { // forwarding again could loop
		return errors.New("this member is not the leader")
	}
	remaining, err := t.served().LeaseRemaining(r.Context(), id)
	if err != nil {
		return err
	}
	return json.NewEncoder(w).Encode(remaining)
}
