package replay

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"kuberow/golden/internal/recording"
	"kuberow/internal/base/screen"
	"kuberow/internal/model/imagemodel"
	"kuberow/simulator"
)

// An update lets every init container and hook succeed that the simulator cannot run, and writes their images into the
// file. A replay assumes only what the file says.

// assumeSuccess is the cluster's AssumeSuccess.
func (p *Replay) assumeSuccess(d *document, image string) bool {
	name := imagemodel.WithoutTag(image)
	if !p.Update && !d.file.Assumes(image) {
		d.unassumed.add(name)
		return false
	}
	d.assumed.add(name)
	return true
}

// stateAssumptions sets the lines that an update writes, and reports whether they have changed.
func (s *session) stateAssumptions(f *recording.File) (changed bool) {
	before := slices.Sorted(slices.Values(f.Assumed))
	if s.cluster.disposable {
		f.Assumed = s.document.assumed.list()
	} else {
		f.AssumeWritten(simulator.IsHelmTest)
	}
	return !slices.Equal(before, slices.Sorted(slices.Values(f.Assumed)))
}

func (d *document) printAssumed(out io.Writer) {
	if images := d.assumed.list(); images != nil {
		fmt.Fprintf(out, "Assumed to succeed: the init containers and hooks that cannot run in %s.\n",
			screen.Plain(strings.Join(images, ", ")))
	}
	if images := d.unassumed.list(); images != nil {
		fmt.Fprintf(out, "Note: init containers or hooks waited, because the file has no line assume-success for %s. "+
			"--update writes it.\n", screen.Plain(strings.Join(images, ", ")))
	}
}
