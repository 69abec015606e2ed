// Package dump reads Kubernetes objects from the output of kubectl get, of kubectl cluster-info dump and of list
// requests. It decodes one object at a time, so a list may be larger than memory.
package dump

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/internal/base/textfile"
	"kuberow/internal/base/yamllimit"
)

// maxSkipped is how many damaged parts of a file are skipped before the rest is given up.
const maxSkipped = 100

// Options say what to do with the contents of a file. Only Visit is required.
type Options struct {
	Visit func(Object) error
	// EndList follows the items of each complete list, even an empty one.
	EndList func(List)
	// Skip is told of a damaged part, after which reading continues. Without it, the damage is Read's error.
	Skip func(error)
	// Log receives each container log of a cluster-info dump. Old dumps do not name the container.
	Log func(namespace, pod, container string, text io.Reader) error

	ItemType       schema.GroupVersionKind // of list items, if neither they nor their list have a kind
	MaxObjectBytes int64                   // 0 for no limit
	Aliases        *yamllimit.Budget       // to share one limit among files
}

// StrayLine is damage that cannot have cost an object, such as a warning between two documents.
type StrayLine struct{ error }

// file is the state that all documents of a file share.
type file struct {
	Options
	name    string
	in      io.Reader
	pending int64 // bytes read since the last complete object
	skipped int
}

// Read visits each object in a JSON or YAML file. The name appears in errors.
func Read(name string, r io.Reader, o Options) error {
	f := &file{Options: o, name: name}
	if f.Aliases == nil {
		f.Aliases = &yamllimit.Budget{}
	}
	// Logs may be binary, so they are removed before decoding. In UTF-16 they can be found only afterwards.
	f.in = f.filter(textfile.NewReader(name, f.filter(r)))
	in := bufio.NewReader(f)
	head, _ := in.Peek(512) // the filter repeats an error after the text that precedes it
	if bytes.IndexAny(bytes.TrimSpace(head), "{[") == 0 {
		return f.named(f.readJSON(in, 0))
	}
	return f.named(f.readYAML(in))
}

func (f *file) named(err error) error {
	if err != nil && !strings.HasPrefix(err.Error(), f.name+": ") {
		return fmt.Errorf("%s: %w", f.name, err)
	}
	return err
}

// Read enforces MaxObjectBytes.
func (f *file) Read(p []byte) (int, error) {
	if f.MaxObjectBytes > 0 && f.pending > f.MaxObjectBytes {
		return 0, fmt.Errorf("found no complete object in %d MiB of text", f.MaxObjectBytes>>20)
	}
	n, err := f.in.Read(p[:min(len(p), 64<<10)])
	f.pending += int64(n)
	return n, err
}

// skip returns nil if reading may continue after a problem.
func (f *file) skip(problem error) error {
	if f.skipped++; f.Skip == nil || f.skipped > maxSkipped {
		return problem
	}
	f.Skip(f.named(problem))
	return nil
}
