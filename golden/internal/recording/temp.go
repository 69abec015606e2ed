package recording

import (
	"slices"
	"strings"

	"kuberow/internal/base/textmask"
)

// SurroundTemp notes the spellings of TMPDIR for MaskTemp.
func (r *Run) SurroundTemp(paths []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.temp = paths
}

// MaskTemp describes TMPDIR as /tmp. A placeholder would have to replace /tmp too, which many manifests mention.
// If the file already has the path, it is still compared, so that the file keeps passing.
func (r *Run) MaskTemp(f *File) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var others textmask.Matcher // TMPDIR may be recorded as <home>/tmp
	for value, c := range r.chosen.words {
		others.Add(textmask.Entry{Value: value, With: c.placeholder})
	}
	for _, path := range r.temp {
		inManifests := strings.LastIndex(path, "/") == 0 || path == "/var/tmp" || path == "/dev/shm"
		if inManifests || others.Has(path) || f.mentions(hard(others.Replace(path))) {
			continue
		}
		r.chosen.words[path] = choice{placeholder: "/tmp"}
		r.chosen.words[path+"//"] = choice{placeholder: "/tmp/"} // on macOS, TMPDIR ends in a slash
	}
}

// mentions reports whether a recorded request or output has a word.
func (f *File) mentions(word string) bool {
	var finder textmask.Matcher
	finder.Add(textmask.Entry{Value: word})
	inLine := func(l line) bool { return len(finder.Find(hard(l.key+" "+l.text))) > 0 }
	inRequest := func(r *request) bool {
		return inLine(r.head) || slices.ContainsFunc(slices.Concat(r.sent, r.answer, r.assertions), inLine)
	}
	return slices.ContainsFunc(f.Steps, func(s *Step) bool {
		return slices.ContainsFunc(s.output, inLine) || slices.ContainsFunc(s.requests, inRequest)
	})
}
