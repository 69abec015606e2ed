package importgaps

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jmoiron/sqlx"
)

const (
	gapPrefix = "/kuberow/import/gaps/"

	// RecordingSetting names the row of the setting table that holds a Recording.
	RecordingSetting = "import-recording"
	// silenceLimit is how long after Recording.Until a recording counts as killed. The view import_gaps repeats it.
	silenceLimit = time.Minute
	// StoppedReason is the reason of a gap in which no recording ran.
	StoppedReason = "the recording was stopped"
)

// Gap is a period in which a resource was not watched.
type Gap struct {
	Resource  string    `json:"resource"` // as Name returns it, or All
	Namespace string    `json:"namespace,omitempty"`
	From      time.Time `json:"from"`
	To        time.Time `json:"to,omitzero"` // zero while it lasts
	Reason    string    `json:"reason"`
	Lost      bool      `json:"lost"` // changes may be missing; otherwise all changes arrived, but late
}

// Key returns the key of a gap, which does not change when it ends.
func (g Gap) Key() string {
	key := gapPrefix + g.Resource + "/" + g.From.UTC().Format("20060102T150405.000Z")
	return strings.TrimSuffix(key+"/"+g.Namespace, "/")
}

// Recording is what a recording renews while it runs. A setting has no history, so this creates no revisions.
type Recording struct {
	Until     time.Time     `json:"until"` // changes up to here are recorded, except in gaps
	Stopped   bool          `json:"stopped"`
	RetainFor time.Duration `json:"retainFor,omitempty"`
}

// LoadRecording returns the zero value if the cluster has never been followed, or only by an older release.
func LoadRecording(ctx context.Context, db sqlx.QueryerContext) (Recording, error) {
	const query = `SELECT coalesce(max(value), '{}') FROM setting WHERE name = ?`
	var text []byte
	var recording Recording
	err := sqlx.GetContext(ctx, db, &text, query, RecordingSetting)
	if err == nil {
		err = json.Unmarshal(text, &recording)
	}
	return recording, err
}

func (r *Record) loadGaps(ctx context.Context, db sqlx.QueryerContext) error {
	const query = `SELECT json_group_array(json(value)) FROM live JOIN kv USING (id)
		WHERE live.key > ?1 AND live.key < ?1 || '~'`
	var text []byte
	if err := sqlx.GetContext(ctx, db, &text, query, gapPrefix); err != nil {
		return err
	}
	if err := json.Unmarshal(text, &r.Gaps); err != nil {
		return err
	}
	recording, err := LoadRecording(ctx, db)
	killed := !recording.Until.IsZero() && time.Since(recording.Until) > silenceLimit
	if recording.Stopped || killed {
		r.Gaps = append(r.Gaps, Gap{Resource: All, From: recording.Until, Reason: StoppedReason, Lost: true})
	}
	slices.SortStableFunc(r.Gaps, func(a, b Gap) int { return a.From.Compare(b.From) })
	return err
}

// Period selects gaps.
type Period struct {
	From, To  time.Time // inclusive
	Resource  string    // as Name returns it; empty for all
	Namespace string    // empty or All for all
}

func (p Period) overlaps(g Gap) bool {
	resource := p.Resource == "" || g.Resource == All || g.Resource == p.Resource
	namespace := p.Namespace == "" || p.Namespace == All || g.Namespace == "" || g.Namespace == p.Namespace
	return resource && namespace && !g.From.After(p.To) && (g.To.IsZero() || g.To.After(p.From))
}

// outage is a series of overlapping gaps. When a source goes down, each of its resources gets one.
type outage struct {
	Gap
	resources []string
}

// shownOutages keeps the notices of an unreliable connection short.
const shownOutages = 3

// GapNotices returns a sentence for each of the latest outages that overlap one of the periods.
func (r *Record) GapNotices(periods ...Period) []string {
	var outages []*outage
	for _, g := range r.Gaps {
		if !slices.ContainsFunc(periods, func(p Period) bool { return p.overlaps(g) }) {
			continue
		}
		if len(outages) == 0 || outages[len(outages)-1].endsBefore(g) {
			outages = append(outages, &outage{Gap: g})
		}
		outages[len(outages)-1].add(g)
	}
	var notices []string
	if earlier := len(outages) - shownOutages; earlier > 0 {
		notices = append(notices, fmt.Sprintf("the view import_gaps lists earlier gaps in the recording (%d)", earlier))
		outages = outages[earlier:]
	}
	for _, o := range outages {
		notices = append(notices, o.String())
	}
	return notices
}

func (o *outage) endsBefore(g Gap) bool { return !o.To.IsZero() && o.To.Before(g.From) }

func (o *outage) add(g Gap) {
	o.Lost = o.Lost || g.Lost
	if !o.To.IsZero() && (g.To.IsZero() || g.To.After(o.To)) {
		o.To = g.To
	}
	if !slices.Contains(o.resources, g.Resource) {
		o.resources = append(o.resources, g.Resource)
	}
}

func (o *outage) String() string {
	what := "the recording did not watch " + abridged(slices.Sorted(slices.Values(o.resources)))
	if slices.Contains(o.resources, All) {
		what = "the recording has a gap"
	}
	period := "since " + o.From.UTC().Format(time.RFC3339)
	if !o.To.IsZero() {
		period = "from " + o.From.UTC().Format(time.RFC3339) + " to " + o.To.UTC().Format(time.RFC3339)
	}
	if o.Lost {
		return what + " " + period + "; changes in that time may be missing or recorded late"
	}
	return what + " " + period + "; changes in that time were recorded late"
}
