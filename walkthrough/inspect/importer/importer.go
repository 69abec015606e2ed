// Package importer copies another cluster, or files exported from one, into a new data directory.
//
// Objects are first collected in a spool (files.go, etcd.go, kine.go, source.go), then written with their
// dependencies first (load.go). They go through Raft but bypass validation and admission, which would reset UIDs,
// timestamps and status (writer.go). A ledger records which kinds and namespaces are complete (ledger.go, evidence.go).
// Follow then applies the source's watch events, also after a stop (resume.go). Package server keeps the copy inert.
package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"strings"
	"time"

	"github.com/jmoiron/sqlx"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/lru"

	"kuberow/internal/base/archive"
	"kuberow/internal/model/importgaps"
	"kuberow/raftlog"
	"kuberow/server/datadir"
	"kuberow/sqlstore"
	"kuberow/tables"
)

// Options describe an import. Either Source or Files is set.
type Options struct {
	DataDir string
	Source  *Source
	Files   []string  // files, archives and directories; "-" is Stdin
	Stdin   io.Reader // needed only for "-"
	Secrets bool      // keep the values of Secrets
	Logs    bool      // keep the container logs in Files
	Log     io.Writer // for progress, and what was skipped
	Filter  Filter

	// RetainFor is the age at which Follow discards history. 0 keeps that of a reopened copy, and otherwise is no limit.
	RetainFor time.Duration

	discoveryInterval time.Duration  // of Follow; only tests set it
	limits            archive.Limits // likewise
}

// Copy is an imported cluster.
type Copy struct {
	Objects  int       // imported, not counting placeholders
	Revision int64     // at which the copy was complete
	Logs     int       // container logs that were stored
	Date     time.Time // to which the clock is pinned; zero for a live source
	Stopped  time.Time // when the recording that Reopen continues had stopped; zero after Import

	options Options
	report  *report
	ledger  *ledger
	known   importgaps.Record // as last stored
	source  identity
	since   time.Time // an object that is older was not created during this recording
	plurals map[schema.GroupKind]string
	feeds   []*feed // what Follow watches
	logs    []*spooledLog
	causes  *lru.Cache // by UID, the object's latest change that its dependents may react to

	standIns standIns
	secrets  secretValues
}

const maxCauses = 200_000

var quiet = slog.New(slog.DiscardHandler)

func newCopy(o Options) *Copy {
	return &Copy{
		options: o, report: newReport(o.Log), ledger: newLedger(), since: time.Now(),
		plurals: map[schema.GroupKind]string{}, causes: lru.New(maxCauses),
	}
}

// Import creates the cluster. If it fails or is interrupted, it leaves nothing behind.
func Import(ctx context.Context, o Options) (*Copy, error) {
	c := newCopy(o)
	defer c.report.flush()
	err := datadir.Create(o.DataDir, func(path string) error {
		objects, err := newSpool(filepath.Dir(path))
		if err != nil {
			return err
		}
		defer func() { _ = objects.file.Close() }()
		read := c.readFiles
		if o.Source != nil {
			read = c.readSource
		}
		if err := read(ctx, objects); err != nil {
			return err
		}
		if err := objects.buffer.Flush(); err != nil {
			return err
		}
		return c.createDatabase(ctx, path, objects)
	})
	if err == nil {
		c.report.abridge(filepath.Join(o.DataDir, reportFile))
		c.report.flush()
		_, _ = io.WriteString(o.Log, unknownText(&c.known))
	}
	return c, err
}

func (c *Copy) createDatabase(ctx context.Context, path string, objects *spool) (err error) {
	// datadir.Create syncs the file once it is complete, and no other member will ever need the Raft log.
	store, err := sqlstore.Open(ctx, sqlstore.Options{
		Path: path, Logger: quiet, Fields: datadir.FieldsOf, NoSync: true, WALPages: 8000,
		CacheBytes: 16 << 20, // few rows are read back
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	node, err := raftlog.Start(context.WithoutCancel(ctx), store, raftlog.Options{
		Logger: quiet, RetainRevisions: -1, RetainLog: parallelWrites,
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, node.Stop()) }()
	w, err := c.newWriter(ctx, store, node)
	if err != nil {
		return err
	}
	err = store.Load(ctx, func() (err error) {
		c.Objects, err = w.load(ctx, objects)
		return err
	})
	if err != nil {
		return err
	}
	if c.Objects == 0 && !c.options.Filter.isEmpty() && len(objects.entries) > 0 {
		return fmt.Errorf("found no Kubernetes objects to import in %s with %s", c.origin(), c.options.Filter)
	}
	if c.Objects == 0 {
		if cause := cmp.Or(c.report.firstOf(damaged), c.report.firstOf(notUnderstood)); cause != "" {
			return fmt.Errorf("found no Kubernetes objects to import: %s", cause)
		}
		return fmt.Errorf("found no Kubernetes objects to import in %s", c.origin())
	}
	if err := w.storeLogs(ctx, objects); err != nil {
		return err
	}
	return w.finish(ctx)
}

// finish marks the cluster as imported. History starts here, because the source never was in the earlier states.
func (w *writer) finish(ctx context.Context) error {
	settings := []sqlstore.Pair{{Name: datadir.ImportedSetting, Value: w.origin()}}
	if err := w.saveCoverage(ctx); err != nil {
		return err
	}
	for _, command := range []*sqlstore.Command{
		{PodData: &sqlstore.PodData{Settings: settings}},
		{Compact: &sqlstore.Compact{Revision: w.store.Revision()}},
	} {
		if _, err := w.raft.Propose(ctx, command); err != nil {
			return err
		}
	}
	// The web UI needs at least one revision after the compaction.
	completed := summary{Objects: w.Objects, Source: w.source, Filter: w.options.Filter, Secrets: &w.options.Secrets}
	if err := w.putOwn(ctx, summaryKey, completed); err != nil {
		return err
	}
	w.Revision = w.store.Revision()
	if !w.Date.IsZero() {
		if err := w.store.PinClock(ctx, w.Date.Unix()); err != nil {
			return err
		}
	}
	return w.installViews(ctx)
}

func (w *writer) installViews(ctx context.Context) error {
	var custom []tables.Definition
	for _, r := range w.registry.All() {
		if r.Custom {
			custom = append(custom, *r.Versions[0].Printer)
		}
	}
	return w.store.WithWriter(ctx, func(ctx context.Context, db *sqlx.Conn) error {
		if err := tables.Install(ctx, db); err != nil {
			return err
		}
		if _, err := tables.InstallCustom(ctx, db, custom); err != nil {
			w.report.add("Some custom resources have no SQL view", err.Error())
		}
		return ctx.Err()
	})
}

// now returns the time of the copy's writes.
func (c *Copy) now() time.Time {
	if c.Date.IsZero() {
		return time.Now()
	}
	return c.Date
}

func (c *Copy) origin() string {
	if c.options.Source != nil {
		return c.options.Source.name
	}
	return strings.Join(c.options.Files, ", ")
}
