package logging

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"time"
)

// What fails is tried again, by everybody who has something to write: on a full disk that made ten equal lines a second. So a
// warning or an error that was logged within the last minute is counted, and the count comes with the next one.

// repeatAfter is how long an equal line is kept back.
const repeatAfter = time.Minute

// repeats is a handler that keeps equal warnings and errors back.
type repeats struct {
	slog.Handler
	with string // the attributes of WithAttrs, as part of what is equal
	seen *seenLines
}

// seenLines is shared by all handlers that come from one.
type seenLines struct {
	mu    sync.Mutex
	lines map[string]*seenLine
}

type seenLine struct {
	at   time.Time // when it was logged last
	more int       // since then
}

// WithoutRepeats logs equal warnings and errors once a minute.
func WithoutRepeats(h slog.Handler) slog.Handler {
	return repeats{Handler: h, seen: &seenLines{lines: map[string]*seenLine{}}}
}

// Handle implements slog.Handler.
func (h repeats) Handle(ctx context.Context, r slog.Record) error {
	if r.Level < slog.LevelWarn {
		return h.Handler.Handle(ctx, r)
	}
	var line strings.Builder
	line.WriteString(h.with + r.Message)
	r.Attrs(func(a slog.Attr) bool { line.WriteString(" " + a.String()); return true })
	more, again := h.seen.again(line.String(), r.Time)
	if again {
		return nil
	}
	if more > 0 {
		r = r.Clone()
		r.AddAttrs(slog.Int("repeated", more))
	}
	return h.Handler.Handle(ctx, r)
}

// again says whether the line was logged a short while ago, else how often it was kept back since.
func (s *seenLines) again(line string, now time.Time) (more int, again bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if known := s.lines[line]; known != nil && now.Sub(known.at) < repeatAfter {
		known.more++
		return 0, true
	} else if known != nil {
		more = known.more
	}
	if len(s.lines) >= 1000 { // lines that differ each time: a new start costs a repetition
		clear(s.lines)
	}
	s.lines[line] = &seenLine{at: now}
	return more, false
}

// WithAttrs implements slog.Handler.
func (h repeats) WithAttrs(attrs []slog.Attr) slog.Handler {
	with := h.with + slog.GroupValue(attrs...).String()
	return repeats{h.Handler.WithAttrs(attrs), with, h.seen}
}

// WithGroup implements slog.Handler.
func (h repeats) WithGroup(name string) slog.Handler {
	return repeats{h.Handler.WithGroup(name), h.with + name, h.seen}
}
