package simulator

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"kuberow/api/simulate"
	"kuberow/controllers/kubelet"
	"kuberow/internal/model/imagemodel"
)

const timestampFormat = "2006-01-02T15:04:05.000000000Z07:00"

// Logs writes a container's log.
func (r *Runtime) Logs(ctx context.Context, id string, o kubelet.LogOptions, stdout, stderr io.Writer) error {
	view, err := r.openLog(ctx, id)
	if err != nil {
		return err
	}
	if o.TailLines != nil && *o.TailLines >= 0 {
		view.chunks = tail(view.chunks, *o.TailLines)
	}
	w := &logWriter{options: o, stdout: stdout, stderr: stderr}
	if err = w.write(view.chunks); err == nil && o.Follow && view.live != nil {
		if view.annotated {
			w = &logWriter{}
		}
		r.kernel.Do(func() { view.live.followers++ })
		err = r.follow(ctx, view.live, view.offset, w)
	}
	if errors.Is(err, errLimitBytes) {
		return nil
	}
	return err
}

// logView is a log at one moment.
type logView struct {
	chunks    []chunk
	live      *containerLog // nil for a stored log
	offset    int           // in live, after chunks
	annotated bool          // an annotation replaces the output
}

func (r *Runtime) openLog(ctx context.Context, id string) (view logView, err error) {
	var uid string
	var status kubelet.Container
	if !r.withContainer(id, func(c *container) {
		c.guessed(imagemodel.Guess{Kind: imagemodel.ReadLog}, "")
		view = c.viewLog()
		uid = string(c.pod.spec.UID)
		status = c.Container
	}) {
		return view, fmt.Errorf("no logs for container %s", id)
	}
	return r.withStoredLog(ctx, view, uid, status)
}

// withStoredLog completes the view of a container whose log has moved to the store.
func (r *Runtime) withStoredLog(
	ctx context.Context, view logView, uid string, status kubelet.Container,
) (logView, error) {
	if view.live != nil || view.annotated || r.config.Store == nil {
		return view, nil
	}
	stored, _, err := r.config.Store.Log(ctx, uid, status.Name, status.Attempt)
	for line := range bytes.Lines(stored) {
		stamp, text, _ := bytes.Cut(line, []byte(" "))
		at, _ := time.Parse(timestampFormat, string(stamp)) // written by logWriter
		view.chunks = append(view.chunks, chunk{at: at, text: text})
	}
	return view, err
}

func (c *container) viewLog() (view logView) {
	if c.log != nil {
		view = logView{chunks: c.log.from(0), live: c.log, offset: c.log.end()}
	}
	if text, ok := script(c.pod.spec, c.Name, simulate.Log); ok {
		view.chunks = nil
		view.annotated = true
		for line := range strings.Lines(text) {
			view.chunks = append(view.chunks, chunk{at: c.Started, text: []byte(strings.TrimSuffix(line, "\n") + "\n")})
		}
	}
	return view
}

// follow copies a log from an offset until it is closed or ctx is done. The caller has incremented its followers.
func (r *Runtime) follow(ctx context.Context, log *containerLog, offset int, w *logWriter) error {
	ctx, cancel := r.untilClosed(ctx)
	defer cancel()
	defer r.kernel.Do(func() { log.followers-- })
	for closed := false; !closed; {
		var chunks []chunk
		canceled := ctx.Err() != nil                        // one more round delivers what preceded the cancellation
		_ = r.kernel.Await(ctx, &log.changed, func() bool { // fails only when ctx is done
			chunks = log.from(offset)
			offset = log.end()
			closed = log.closed || canceled
			return len(chunks) > 0 || closed
		})
		if err := w.write(chunks); err != nil {
			return err
		}
	}
	return nil
}

var errLimitBytes = errors.New("the log has reached limitBytes")

// logWriter formats chunks. A nil stream is discarded.
type logWriter struct {
	options        kubelet.LogOptions
	stdout, stderr io.Writer
	written        int64
	midLine        bool
}

func (w *logWriter) write(chunks []chunk) error {
	var text []byte
	for i, c := range chunks {
		if !c.at.Before(w.options.Since) {
			if w.options.Timestamps && !w.midLine {
				text = append(c.at.UTC().AppendFormat(text, timestampFormat), ' ')
			}
			text = append(text, c.text...)
			w.midLine = !c.endsLine()
		}
		if i == len(chunks)-1 || chunks[i+1].stderr != c.stderr {
			if err := w.flush(text, c.stderr); err != nil {
				return err
			}
			text = text[:0]
		}
	}
	return nil
}

func (w *logWriter) flush(text []byte, stderr bool) (limitErr error) {
	out := w.stdout
	if stderr {
		out = w.stderr
	}
	if out == nil || len(text) == 0 {
		return nil
	}
	if limit := w.options.LimitBytes; limit != nil && int64(len(text)) >= *limit-w.written {
		text = text[:max(0, *limit-w.written)]
		limitErr = errLimitBytes
	}
	w.written += int64(len(text))
	if _, err := out.Write(text); err != nil {
		return err
	}
	return limitErr
}
