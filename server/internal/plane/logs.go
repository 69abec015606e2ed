package plane

import (
	"bytes"
	"log/slog"
	"net/http"
	"regexp"
	"slices"

	"kuberow/api"
	"kuberow/internal/model/nodeos"
)

// maxLogBytes bounds the lines of one component that the simulator has not yet moved to its container's log.
// Audit events are larger, and go to a file that keeps less than maxAuditBytes.
const maxLogBytes, maxAuditBytes = 32 << 10, 1 << 20

// Logger returns a logger that also writes to a component's log. With no component, each line goes to that of the
// controller that it names.
func (p *Components) Logger(component string, base *slog.Logger) *slog.Logger {
	if p == nil {
		return base
	}
	level := slog.LevelDebug
	if component == "" {
		level-- // includes the controllers' events
	}
	return slog.New(slog.NewMultiHandler(base.Handler(), p.handler(component, level)))
}

func (p *Components) handler(component string, level slog.Level) slog.Handler {
	replace := func(_ []string, a slog.Attr) slog.Attr {
		if l, ok := a.Value.Any().(slog.Level); ok {
			a.Value = slog.AnyValue(max(l, slog.LevelInfo))
		} else if a.Key == slog.TimeKey {
			a.Value = slog.TimeValue(p.config.Now().UTC())
		}
		return a
	}
	return slog.NewTextHandler(logWriter{p, component}, &slog.HandlerOptions{Level: level, ReplaceAttr: replace})
}

// logWriter receives one line per call, unless it has a component.
type logWriter struct {
	plane     *Components
	component string
}

var controllerField = regexp.MustCompile(` controller=(\S+)`)

func (w logWriter) Write(line []byte) (int, error) {
	p := w.plane
	name := w.component
	if name == "" {
		if match := controllerField.FindSubmatch(line); match != nil {
			name = p.componentOf(string(match[1]))
		}
	}
	if name == "" {
		return len(line), nil
	}
	p.logMu.Lock()
	text := append(p.logs[name], line...)
	first := len(text) == len(line)
	limit := maxLogBytes
	if name == nodeos.AuditLog {
		limit = maxAuditBytes
	}
	if len(text) > limit {
		_, text, _ = bytes.Cut(text[len(text)-limit/2:], []byte("\n"))
	}
	p.logs[name] = text
	p.logMu.Unlock()
	if first {
		p.config.Wake()
	}
	return len(line), nil
}

func (logWriter) Close() error { return nil }

// TakeLog implements nodeos.Components.
func (p *Components) TakeLog(name string) []byte {
	p.logMu.Lock()
	defer p.logMu.Unlock()
	defer delete(p.logs, name)
	return p.logs[name]
}

// Served returns next, extended to log the requests that write or are denied. next may be nil.
func (p *Components) Served(next func(api.Served)) func(api.Served) {
	if p == nil {
		return next
	}
	log := slog.New(p.handler(nodeos.APIServer, slog.LevelInfo))
	return func(r api.Served) {
		denied := r.Code == http.StatusUnauthorized || r.Code == http.StatusForbidden
		if denied || r.Resource && !slices.Contains([]string{"get", "list", "watch"}, r.Verb) {
			log.Info("request", "user", r.User, "verb", r.Verb, "object", r.Object, "code", r.Code)
		}
		if next != nil {
			next(r)
		}
	}
}
