package traffic

import (
	"context"
	"encoding/json"
	"strings"
	"time"

	"kuberow/sqlstore"
)

// Requests are queued and inserted in batches, so that a read never waits for the database's writer.

const (
	flushInterval = 25 * time.Millisecond
	maxPending    = 10_000
	maxText       = 256 // bytes of each text that a client chooses
	maxGroups     = 16

	keptRequests    = 50_000
	keptPermissions = 5_000
)

func (m *Monitor) enqueue(r *Request) {
	row := *r
	for _, text := range []*string{
		&row.User, &row.agent, &row.Verb, &row.Group, &row.Resource, &row.Namespace, &row.Name, &row.path,
	} {
		*text = clip(*text)
	}
	row.Version = ""
	row.groups = []string{}
	for _, group := range r.groups[:min(len(r.groups), maxGroups)] {
		row.groups = append(row.groups, clip(group))
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	rows := append(m.checkRows(&row), row)
	if len(m.pending)+len(rows) > maxPending {
		m.dropped++
		m.passed = nil
		return
	}
	rows[len(rows)-1].checks = nil
	if len(m.pending) == 0 && m.flushTimer != nil {
		m.flushTimer.Reset(flushInterval)
	}
	m.pending = append(m.pending, rows...)
}

// clip returns a copy, so that a queued row does not keep a long URL in memory.
func clip(text string) string {
	return strings.Clone(strings.ToValidUTF8(text[:min(len(text), maxText)], ""))
}

// Run inserts the queued requests until ctx is done, and once more then.
func (m *Monitor) Run(ctx context.Context) {
	timer := time.NewTimer(flushInterval)
	defer timer.Stop()
	m.mu.Lock()
	m.flushTimer = timer
	m.mu.Unlock()
	for ctx.Err() == nil {
		select {
		case <-timer.C:
		case <-ctx.Done():
		}
		if err := m.flush(context.WithoutCancel(ctx)); err != nil {
			m.Log.Warn("failed to record requests", "error", err)
			m.forgetPassed()
		}
	}
}

// forgetPassed is called when api_request may have lost the row of a check, so that it is recorded again.
func (m *Monitor) forgetPassed() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.passed = nil
}

func (m *Monitor) flush(ctx context.Context) error {
	m.mu.Lock()
	batch := m.pending
	dropped := m.dropped
	m.pending = nil
	m.dropped = 0
	m.mu.Unlock()
	if dropped > 0 {
		m.Log.Warn("requests arrive faster than they can be recorded", "missing", dropped)
	}
	if len(batch) == 0 {
		return nil
	}
	return m.Store.Write(ctx, func(db sqlstore.Execer) error {
		var last int64
		for _, r := range batch {
			groups, _ := json.Marshal(r.groups) // strings cannot fail
			result, err := db.ExecContext(ctx, `INSERT INTO api_request (at, user, user_groups, agent, verb, api_group,
				resource, namespace, name, path, code, denied, revision, fault)
				VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
				r.at.UnixNano(), r.User, string(groups), r.agent, r.Verb, r.Group,
				r.Resource, r.Namespace, r.Name, r.path, r.code, r.denied, r.Revision, r.Fault)
			if err == nil {
				last, err = result.LastInsertId()
			}
			if err != nil {
				return err
			}
		}
		const step = keptRequests / 10 // trimming reads the whole table
		if last <= keptRequests || last/step == (last-int64(len(batch)))/step {
			return nil
		}
		m.forgetPassed()
		// An informer lists and watches once, at start-up. A Role without those requests would be wrong.
		_, err := db.ExecContext(ctx, `DELETE FROM api_request WHERE id <= ? AND id NOT IN (
			SELECT max(id) FROM api_request
			GROUP BY user, verb, api_group, resource, namespace, iif(resource = '', path, ''), denied, code = 201,
				iif(code = ?, name, '')
			ORDER BY 1 DESC LIMIT ?)`, last-keptRequests, checkCode, keptPermissions)
		return err
	})
}
