package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"time"
)

const watchers = 50

// A change is a patch that every watcher must see.
type change struct {
	request  request
	marker   []byte // occurs only in this change's event
	sent     time.Time
	received [watchers]time.Time
	count    atomic.Int32
	done     chan struct{} // closed when every watcher has received the event
}

func newChange(e endpoint, number, pod int) *change {
	marker := fmt.Sprintf("#%d#", number)
	return &change{request: e.annotatePod(pod, marker), marker: []byte(marker), done: make(chan struct{})}
}

// watch measures the time from sending a patch until each watcher has read its event.
func (t *trial) watch() test {
	n := t.settings.Changes
	changes := make([]*change, n)
	for i := range changes {
		changes[i] = newChange(t.cluster.endpoint, i, spread(i, n, t.size))
	}
	cpu := &cpuMeter{pids: t.cluster.pids()}
	var batches []step
	for batch := range slices.Chunk(changes, batchSize(n)) {
		warmUp := newChange(t.cluster.endpoint, n+len(batches), 0) // may wait for the watches to start
		batches = append(batches, cpu.measure(func(ctx context.Context) error {
			if err := t.cluster.deliver(ctx, append([]*change{warmUp}, batch...)); err != nil {
				return fmt.Errorf("watch: %w", err)
			}
			return nil
		}))
	}
	record := func() {
		var latencies []time.Duration
		for _, c := range changes {
			for _, received := range c.received {
				latencies = append(latencies, received.Sub(c.sent))
			}
		}
		t.record(watchP50, percentile(latencies, 50), cpu.perOperation(n))
		t.record(watchP99, percentile(latencies, 99))
	}
	return test{batches, record}
}

// deliver sends each change after the previous one has reached every watcher. Otherwise, a server with faster writes
// would be measured under a higher load.
func (e endpoint) deliver(ctx context.Context, changes []*change) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	writer, err := e.dial(ctx)
	if err != nil {
		return err
	}
	streams, err := e.openWatches(ctx)
	if err != nil {
		return err
	}
	for watcher, stream := range streams {
		go func() {
			if err := receive(stream, watcher, changes); err != nil {
				cancel(err)
			}
		}()
	}
	for _, c := range changes {
		c.sent = time.Now()
		if err := writer.do(c.request, io.Discard); err != nil {
			cancel(err) // a watcher's earlier error remains the cause
		}
		select {
		case <-c.done:
		case <-time.After(timeout):
			return fmt.Errorf("only %d of %d watchers received change %s", c.count.Load(), watchers, c.marker)
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return context.Cause(ctx)
}

// openWatches watches all pods from the current resource version.
func (e endpoint) openWatches(ctx context.Context) ([]io.Reader, error) {
	var body bytes.Buffer
	if err := e.once(ctx, e.get(podsPath+"?limit=1", jsonType), &body); err != nil {
		return nil, err
	}
	var list struct {
		Metadata struct{ ResourceVersion string }
	}
	if err := json.Unmarshal(body.Bytes(), &list); err != nil {
		return nil, err
	}
	r := e.get(podsPath+"?watch=true&resourceVersion="+list.Metadata.ResourceVersion, jsonType)
	streams := make([]io.Reader, watchers)
	for i := range streams {
		c, err := e.dial(ctx)
		if err != nil {
			return nil, err
		}
		if streams[i], err = c.send(r); err != nil {
			return nil, err
		}
		if err := c.conn.SetDeadline(time.Time{}); err != nil { // deliver bounds each change instead
			return nil, err
		}
	}
	return streams, nil
}

// receive reads one event per change, and fails if one is missing, repeated or out of order.
func receive(stream io.Reader, watcher int, changes []*change) error {
	events := bufio.NewReaderSize(stream, bufferSize)
	for i, c := range changes {
		event, err := events.ReadSlice('\n')
		if err != nil {
			return fmt.Errorf("watcher %d did not receive change %d: %w", watcher, i, err)
		}
		c.received[watcher] = time.Now()
		if !bytes.Contains(event, c.marker) {
			return fmt.Errorf("watcher %d expected change %d, but received %.300s", watcher, i, event)
		}
		if c.count.Add(1) == watchers {
			close(c.done)
		}
	}
	return nil
}
