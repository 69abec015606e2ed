// Package logging keeps libraries' messages and repeated warnings out of the server's log.
package logging

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"
)

// Libraries of Kubernetes log with klog, to stderr unless told otherwise, and
// call a client that hung up an error. What they say becomes debug lines here;
// what is an error of kuberow's, kuberow says itself.

// QuietLibraries sends klog to the log, at level debug. A process has one klog, so the latest call decides.
func QuietLibraries(log *slog.Logger) {
	libraryLog.target.Store(log)
	// SetLogger is not safe while another cluster in this process logs.
	libraryLog.install.Do(func() { klog.SetLogger(logr.FromSlogHandler(debugOnly{&libraryLog})) })
}

var libraryLog switchedLog

// switchedLog is a handler whose target can be replaced while it is in use.
type switchedLog struct {
	install sync.Once
	target  atomic.Pointer[slog.Logger]
}

// Enabled implements slog.Handler.
func (s *switchedLog) Enabled(ctx context.Context, level slog.Level) bool {
	return s.target.Load().Enabled(ctx, level)
}

// Handle implements slog.Handler.
func (s *switchedLog) Handle(ctx context.Context, r slog.Record) error {
	return s.target.Load().Handler().Handle(ctx, r)
}

// WithAttrs implements slog.Handler.
func (s *switchedLog) WithAttrs(a []slog.Attr) slog.Handler {
	return s.target.Load().Handler().WithAttrs(a)
}

// WithGroup implements slog.Handler.
func (s *switchedLog) WithGroup(name string) slog.Handler {
	return s.target.Load().Handler().WithGroup(name)
}

// debugOnly makes every record a debug record.
type debugOnly struct{ slog.Handler }

// Enabled implements slog.Handler.
func (d debugOnly) Enabled(ctx context.Context, _ slog.Level) bool {
	return d.Handler.Enabled(ctx, slog.LevelDebug)
}

// Handle implements slog.Handler.
func (d debugOnly) Handle(ctx context.Context, r slog.Record) error {
	if !d.Enabled(ctx, r.Level) { // logr does not check this for errors
		return nil
	}
	r.Level = slog.LevelDebug
	return d.Handler.Handle(ctx, r)
}

// WithAttrs implements slog.Handler.
func (d debugOnly) WithAttrs(a []slog.Attr) slog.Handler { return debugOnly{d.Handler.WithAttrs(a)} }

// WithGroup implements slog.Handler.
func (d debugOnly) WithGroup(name string) slog.Handler { return debugOnly{d.Handler.WithGroup(name)} }
