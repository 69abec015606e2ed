package importer

import (
	"bytes"
	"slices"
	"time"
)

// Few dumps state their date, and copying a file changes its time. But a cluster writes heartbeats and Events all the
// time, so its newest timestamp is close to the moment of the dump.
var (
	heartbeatFields = []string{"renewTime", "lastHeartbeatTime", "lastTimestamp", "eventTime"}
	pastFields      = slices.Concat(heartbeatFields, []string{
		"creationTimestamp", "lastTransitionTime", "lastUpdateTime", "lastScheduleTime", "startedAt", "finishedAt",
	})
)

// dateFinder estimates when files were exported.
type dateFinder struct {
	now              time.Time // later times are ignored
	newest, modified time.Time // of the objects, and of their files
	hasHeartbeat     bool
}

// see looks at an object's JSON without decoding it.
func (d *dateFinder) see(text []byte, modified time.Time) {
	d.raise(&d.modified, modified)
	for i, field := range pastFields {
		key := []byte(field + `":`)
		for _, rest, found := bytes.Cut(text, key); found; _, rest, found = bytes.Cut(rest, key) {
			value, _, _ := bytes.Cut(bytes.TrimLeft(rest, ` "`), []byte(`"`))
			if at, err := time.Parse(time.RFC3339, string(value)); err == nil {
				d.raise(&d.newest, at)
				d.hasHeartbeat = d.hasHeartbeat || i < len(heartbeatFields)
			}
		}
	}
}

func (d *dateFinder) raise(latest *time.Time, at time.Time) {
	if at.After(*latest) && at.Unix() > 0 && at.Before(d.now.Add(time.Minute)) {
		*latest = at
	}
}

// date falls back on the files' times, because the newest of a few Deployments may be months old.
func (d *dateFinder) date() time.Time {
	if !d.hasHeartbeat {
		d.raise(&d.newest, d.modified)
	}
	if d.newest.IsZero() {
		d.newest = d.now
	}
	return d.newest.UTC().Truncate(time.Second)
}
