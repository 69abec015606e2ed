package server

import (
	"io"
	"testing"
	"time"

	"kuberow/server/datadir"
)

func TestVirtualNodesDoNotShortenTheHistory(t *testing.T) {
	t.Parallel()
	const path = "/api/v1/namespaces/default/configmaps"
	dir := t.TempDir()
	c := startWith(t, dir, "--deterministic=7 --retain-revisions=20")
	api := rawAPIOf(t, c)
	api.create(path, `{metadata: {name: notes}, data: {a: first}}`)
	created := c.store.Revision()
	api.remove(path + "/notes")
	for range 2 { // one long move would skip the heartbeats
		must(t, datadir.Clock(t.Context(), dir, 10*time.Minute, io.Discard))
	}
	if c.store.CompactRevision() <= created {
		t.Fatal("the heartbeats caused no compaction")
	}
	var changes, renewals int
	must(t, c.Database().QueryRowContext(t.Context(), `SELECT count(*) FILTER (WHERE key GLOB '*/notes'),
		count(*) FILTER (WHERE key GLOB '/registry/leases/*') FROM kv`).Scan(&changes, &renewals))
	if changes != 2 || renewals > 80 {
		t.Errorf("kept %d changes and %d Lease renewals, want 2 and at most 80", changes, renewals)
	}
	must(t, c.Stop())
	must(t, datadir.Check(t.Context(), dir, io.Discard))
}
