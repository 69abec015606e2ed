package wire

import (
	"cmp"

	"kuberow/golden/internal/recording"
	"kuberow/internal/base/lazyregexp"
)

var olderAssertion = lazyregexp.New(`^ {1,4}([\w./\[\]-]+: [^→]+)$`)

// convert returns what the user wrote in a file of format 1 or 2, and each command's exit status. Only a new
// file gets a format above 4, because an older one may rely on its home directory.
func convert(d *document) (*recording.File, []recording.Assertion, error) {
	old := d.file
	var assertions []recording.Assertion
	bare := &File{Trailer: old.Trailer, simulation: old.simulation, seed: old.seed}
	for _, step := range old.Steps {
		was := cmp.Or(step.Recordings[old.versions()[0]], &Recording{})
		for _, e := range was.Requests {
			request := parseEntry(e, true)
			for _, text := range e.Text[responseStart(e.Text):] {
				if m := olderAssertion().FindStringSubmatch(text); m != nil && !request.isVersion() {
					a := recording.Assertion{Command: bare.Commands(), Route: request.about(), Text: m[1]}
					assertions = append(assertions, a)
				}
			}
		}
		kept := &Recording{Exit: was.Exit}
		if len(was.Requests)+len(was.Output) > 0 {
			kept.Output = []string{"(recorded)"} // so that a new failure is not taken for a new command's
		}
		copied := *step
		copied.Recordings = map[string]*Recording{anyVersion: kept}
		bare.Steps = append(bare.Steps, &copied)
	}
	f, err := recording.Parse(bare.String())
	if err != nil {
		return nil, nil, err
	}
	switch {
	case old.Commands() == 0: // kuberow wire --record is about to add the first
		f.Format = recording.TerminalFormat
	case d.isNew():
		f.Format = d.newFormat()
	}
	for i, step := range f.Steps {
		step.Line = old.Steps[i].Line
	}
	return f, assertions, nil
}
