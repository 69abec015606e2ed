package importer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jmoiron/sqlx"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/internal/model/importgaps"
	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/importer/dump"
)

// summaryKey holds a summary, and is the last write of the initial import.
const summaryKey = "/kuberow/import/completed"

// summary has what a later recording must keep the same. Older releases stored only Objects.
type summary struct {
	Objects int      `json:"objects"`
	Source  identity `json:"source,omitzero"`
	Filter  Filter   `json:"filter,omitzero"`
	Secrets *bool    `json:"secretValues,omitempty"`
}

// identity tells clusters apart by the UID of a namespace. Addresses and context names change, and get reused.
type identity struct {
	Namespace string `json:"namespace"`
	UID       string `json:"uid"`
}

// identify uses kube-system, which cannot be deleted, or else a namespace that the user may read.
func (c *Copy) identify(ctx context.Context) identity {
	source := c.options.Source
	names := slices.Concat([]string{"kube-system"}, c.options.Filter.Namespaces, []string{source.namespace})
	for _, name := range names {
		if uid, err := source.namespaceUID(ctx, name); err == nil && uid != "" {
			return identity{name, uid}
		}
	}
	return identity{}
}

func (s *Source) namespaceUID(ctx context.Context, name string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, pageTimeout)
	defer cancel()
	namespaces := &feed{gvr: schema.GroupVersionResource{Version: "v1", Resource: "namespaces"}}
	text, err := s.get(namespaces).Name(name).Do(ctx).Raw()
	return string(dump.Parse(text).Metadata.UID), err
}

// Reopen prepares Follow to continue an import of the same live cluster in o.DataDir. It changes nothing.
func Reopen(ctx context.Context, o Options) (*Copy, error) {
	db, err := datadir.OpenToRead(o.DataDir)
	if err != nil {
		return nil, err
	}
	defer func() { _ = db.Close() }()
	c := newCopy(o)
	defer c.report.flush()
	if err := c.reopen(ctx, db); err != nil {
		return nil, fmt.Errorf("cannot continue the recording in %s: %w", o.DataDir, err)
	}
	return c, nil
}

func (c *Copy) reopen(ctx context.Context, db *sqlx.DB) error {
	stored, err := readSummary(ctx, db)
	if err != nil {
		return err
	}
	if err := c.adoptOptions(stored); err != nil {
		return err
	}
	if err := c.checkSource(ctx, stored.Source); err != nil {
		return err
	}
	if err := c.recall(ctx, db); err != nil {
		return err
	}
	if err := c.standIns.recall(ctx, db); err != nil {
		return fmt.Errorf("read the hidden passwords: %w", err)
	}
	if c.feeds, _, err = c.discover(ctx); err != nil {
		return fmt.Errorf("read %s: %w", c.origin(), err)
	}
	c.feeds = c.filtered(c.feeds)
	return c.relearnSecrets(ctx, db)
}

func readSummary(ctx context.Context, db *sqlx.DB) (s summary, err error) {
	if !datadir.IsImport(ctx, db) {
		return s, errors.New("a cluster that is not an import already exists there; choose another directory")
	}
	const query = `SELECT (SELECT value FROM setting WHERE name = ?),
		(SELECT value FROM live JOIN kv USING (id) WHERE live.key = ?),
		coalesce((SELECT uid FROM live WHERE key = '/registry/namespaces/kube-system'
			AND key NOT IN (SELECT key FROM label WHERE name = ?)), '')`
	var origin, uid string
	var text []byte
	row := db.QueryRowContext(ctx, query, datadir.ImportedSetting, summaryKey, datadir.PlaceholderLabel)
	if err := row.Scan(&origin, &text, &uid); err != nil {
		return s, err
	}
	if err := json.Unmarshal(text, &s); err != nil {
		return s, fmt.Errorf("read %s: %w", summaryKey, err)
	}
	switch {
	case s.Source.UID != "":
	case !strings.HasPrefix(origin, contextPrefix):
		return s, errors.New("it was imported from files; choose another directory")
	case uid == "":
		return s, errors.New("no namespace could be read then, so its source cannot be recognized; " +
			"choose another directory")
	default: // an older release imported it
		s.Source = identity{"kube-system", uid}
	}
	return s, nil
}

// adoptOptions keeps what is copied the same, because a difference would be recorded as the source's changes.
func (c *Copy) adoptOptions(stored summary) error {
	if given := c.options.Filter; !given.isEmpty() && given.String() != stored.Filter.String() {
		return fmt.Errorf("it began with %s, which cannot change; omit --namespace and --exclude, "+
			"or choose another directory", stored.Filter)
	}
	c.options.Filter = stored.Filter
	switch {
	case stored.Secrets == nil || *stored.Secrets == c.options.Secrets:
		return nil
	case c.options.Secrets:
		return errors.New("it began without --include-secret-values; omit that flag, or choose another directory")
	}
	return errors.New("it stores the values of Secrets; add --include-secret-values")
}

func (c *Copy) checkSource(ctx context.Context, want identity) error {
	uid, err := c.options.Source.namespaceUID(ctx, want.Namespace)
	if err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("read the namespace %s in %s: %w", want.Namespace, c.origin(), err)
	}
	if uid != want.UID {
		return fmt.Errorf("%s is another cluster: its namespace %s does not have the UID %s; "+
			"check --context, or choose another directory", c.origin(), want.Namespace, want.UID)
	}
	return nil
}

// recall reads what the last recording knew, and when it ended.
func (c *Copy) recall(ctx context.Context, db *sqlx.DB) error {
	known, err := importgaps.Load(ctx, db, 0)
	if err != nil {
		return err
	}
	c.known = *known
	for _, e := range known.Entries {
		kind := schema.GroupKind{Group: e.Group, Kind: e.Kind}
		c.plurals[kind] = e.Resource
		for _, namespace := range e.Namespaces {
			c.ledger.listed[scope{kind, namespace}] = finding{e.State, e.Detail}
		}
	}
	recording, err := importgaps.LoadRecording(ctx, db)
	if err != nil {
		return err
	}
	c.Stopped = recording.Until
	if c.options.RetainFor == 0 {
		c.options.RetainFor = recording.RetainFor
	}
	if c.Stopped.IsZero() {
		var newest int64
		err = db.GetContext(ctx, &newest, `SELECT at FROM request ORDER BY id DESC LIMIT 1`)
		c.Stopped = time.Unix(0, newest).UTC()
	}
	c.since = c.Stopped
	return err
}

// catchUp starts the watchers of a reopened copy, each of which lists its resource first. The time since the last
// recording is one gap, which ends when all have tried.
func (f *follower) catchUp(ctx context.Context) {
	gap := importgaps.Gap{Resource: importgaps.All, From: f.Stopped, Reason: importgaps.StoppedReason, Lost: true}
	f.writeNow(ctx, f.endAbandonedGaps)
	f.writeNow(ctx, func(ctx context.Context) error { return f.putOwn(ctx, gap.Key(), gap) })
	f.writeNow(ctx, func(ctx context.Context) error { return f.saveRecording(ctx, time.Now(), false) })

	// The objects of a CRD that was deleted meanwhile can be removed only by a watcher that has seen the CRD.
	first := slices.DeleteFunc(f.customFeeds(), func(custom *feed) bool {
		return slices.ContainsFunc(f.feeds, func(served *feed) bool { return served.id() == custom.id() })
	})
	for _, feed := range f.feeds {
		if feed.groupKind() == namespaceKind || feed.groupKind() == crdKind { // so that no placeholders are needed
			first = append(first, feed)
		}
	}
	for _, stage := range [][]*feed{first, f.feeds} {
		var started []*watcher
		for _, feed := range stage {
			started = append(started, f.start(ctx, *feed, true))
		}
		for _, w := range started {
			if w != nil {
				<-w.tried
			}
		}
	}
	gap.To = time.Now().UTC()
	f.writeNow(ctx, f.saveCoverage)
	f.writeNow(ctx, func(ctx context.Context) error { return f.putOwn(ctx, gap.Key(), gap) })
	f.report.add("Changes may be missing", describe(gap))
}

// endAbandonedGaps ends the gaps that were open when a recording was killed. The gap of the stop continues them.
func (f *follower) endAbandonedGaps(ctx context.Context) error {
	for _, g := range f.known.Gaps {
		isTheStop := g.Resource == importgaps.All && g.From.Equal(f.Stopped)
		if !g.To.IsZero() || isTheStop {
			continue
		}
		g.To = slices.MaxFunc([]time.Time{g.From, f.Stopped}, time.Time.Compare)
		if err := f.putOwn(ctx, g.Key(), g); err != nil {
			return err
		}
	}
	return nil
}
