package recording

import (
	"slices"
	"strings"
)

// A file whose passwords are public examples can have them as plain text. Random values are still masked, because they
// vary, and so are private keys and tokens, which are recognized by their form.

// ShowSecrets is for a run of such a file on a cluster that was started for it.
func (r *Run) ShowSecrets() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.secrets.readable = true
}

// showsSecretData reports whether the file has a Secret's value as plain text, as it does after its line
// "# secrets: readable" was deleted.
func (f *File) showsSecretData() bool {
	isPlain := func(l line) bool {
		isData := isBelow(l.key, "data") || isBelow(l.key, "stringData")
		return isData && !l.typed && l.text != ignoredValue && strings.TrimSpace(anyPlaceholder().ReplaceAllString(l.text, "")) != ""
	}
	shows := func(r *request) bool { return r.target().isSecret() && slices.ContainsFunc(r.sent, isPlain) }
	return slices.ContainsFunc(f.Steps, func(s *Step) bool { return slices.ContainsFunc(s.requests, shows) })
}
