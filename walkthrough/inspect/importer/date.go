package importer

import (
	"bytes"
	"slices"
	"time"
)

// Few dumps state their date, and copying a file changes its time. But a cluster writes heartbeats and Events all the
// time, so its newest timestamp is close to the moment of the dump. That does not hold for a node whose clock is
// wrong, or for an object that was added to the files later, so timestamps far beyond the others are ignored.
var (
	heartbeatFields = []string{"renewTime", "lastHeartbeatTime", "lastTimestamp", "eventTime"}
	pastFields      = []string{
		"creationTimestamp", "lastTransitionTime", "lastUpdateTime", "lastScheduleTime", "startedAt", "finishedAt",
	}
)

// outlierGap is the number of seconds by which an outlier follows nine tenths of the heartbeats, and of the objects.
const outlierGap = 24 * 60 * 60

// dateFinder estimates when files were exported. Its times are in Unix seconds.
type dateFinder struct {
	now                 int64   // later times are ignored
	modified            int64   // of the newest file
	objects, heartbeats []int64 // the newest timestamp and heartbeat of each object that has one
}

func (d *dateFinder) see(text []byte, modified time.Time) {
	d.modified = d.later(d.modified, modified)
	heartbeat := d.newest(text, heartbeatFields)
	if heartbeat > 0 {
		d.heartbeats = append(d.heartbeats, heartbeat)
	}
	if at := max(heartbeat, d.newest(text, pastFields)); at > 0 {
		d.objects = append(d.objects, at)
	}
}

// newest searches an object's JSON without decoding it. It returns 0 if none of the fields has a time.
func (d *dateFinder) newest(text []byte, fields []string) (newest int64) {
	for _, field := range fields {
		key := []byte(field + `":`)
		for _, rest, found := bytes.Cut(text, key); found; _, rest, found = bytes.Cut(rest, key) {
			value, _, _ := bytes.Cut(bytes.TrimLeft(rest, ` "`), []byte(`"`))
			if at, err := time.Parse(time.RFC3339, string(value)); err == nil {
				newest = d.later(newest, at)
			}
		}
	}
	return newest
}

func (d *dateFinder) later(known int64, at time.Time) int64 {
	if at.Unix() > d.now+60 {
		return known
	}
	return max(known, at.Unix())
}

// date also returns how many objects have a later timestamp. Without heartbeats it falls back on the files' times,
// because the newest of a few Deployments may be months old.
func (d *dateFinder) date() (_ time.Time, outliers int) {
	date := d.modified
	limit := d.now + 60
	if len(d.heartbeats) > 0 {
		date = max(ninthDecile(d.heartbeats), ninthDecile(d.objects))
		limit = date + outlierGap
	}
	for _, at := range d.objects {
		if at > limit {
			outliers++
		} else {
			date = max(date, at)
		}
	}
	if date == 0 {
		date = d.now
	}
	return time.Unix(date, 0).UTC(), outliers
}

func ninthDecile(times []int64) int64 {
	slices.Sort(times)
	return times[(len(times)*9-1)/10]
}
