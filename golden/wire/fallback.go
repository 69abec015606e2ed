package wire

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"kuberow/golden/internal/recording"
)

// A fallback describes the first run of a conversion in the file's older format too. Format 4 needs several runs, and
// if a command turns out not to be repeatable, it is too late to run it again for the older format.
type fallback struct {
	*Replay        // of the run's session
	version string // of kubectl
	before  string // the file's text
	current *outcome
	err     error // matters only if the fallback is needed
}

// needsFallback leaves out a new file, which has no format yet.
func (d *document) needsFallback() bool { return d.current == nil && !d.isNew() }

func (p *Replay) newFallback(ctx context.Context, d *document) *fallback {
	p.file = d.file
	f := &fallback{Replay: p, before: d.file.String()}
	f.version, f.err = p.version(ctx)
	p.beginOlder(f.version)
	return f
}

// begin returns the outcome to fill in. That of a "!" line only teaches the masks.
func (f *fallback) begin(step *recording.Step) *outcome {
	older := f.file.Steps[slices.IndexFunc(f.file.Steps, func(s *Step) bool { return s.Line == step.Line })]
	o := &outcome{step: older, screen: f.newScreen(step.Runnable())}
	if !step.Setup {
		f.current = o
	}
	return o
}

// end completes the current "$" line, once the background commands have reacted to it.
func (f *fallback) end() {
	screen := f.current.screen
	sent := screen.run(NewNames(""), f.matcherOf(f.current), "", 0).requests
	f.keepWrites(screen, f.finalWrites(sent))
	f.err = errors.Join(f.err, f.compareOutcome(f.current, f.version))
}

func (f *fallback) save(d *document, reason error) error {
	if f.err != nil {
		return errors.Join(reason, f.err)
	}
	fmt.Fprintf(f.Out, "%s is not converted to format 4: %v\n", d.path, reason)
	return f.write(d, f.version, f.before)
}
