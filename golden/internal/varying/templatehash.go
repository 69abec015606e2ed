package varying

// The names of ReplicaSets, ControllerRevisions and their pods contain the hash of a pod template. It is the same in
// every run, but changes whenever Kubernetes adds a field to pods, so it must never decide a verdict.

import (
	"slices"
	"strings"
	"unicode"

	"kuberow/internal/base/lazyregexp"
)

// TemplateHash is the placeholder for such a hash.
const TemplateHash = "<hash>"

// TemplateHashLabels are the labels in which a ReplicaSet or ControllerRevision has its hash.
var TemplateHashLabels = []string{"pod-template-hash", "controller.kubernetes.io/hash", "controller-revision-hash"}

// templateHash matches a number of 32 bits, with the letters that Kubernetes uses for its digits, and the name before
// it. One hash in 40,000 is shorter.
var templateHash = lazyregexp.New(`([a-z0-9][a-z0-9.-]*-)?\b([4-9bcdf]{6,10})\b`)

// HashAtEnd returns the hash in which a name ends, or "".
func HashAtEnd(name string) string {
	if m := templateHash().FindStringSubmatch(name); m != nil && m[0] == name {
		return m[2]
	}
	return ""
}

// MaskStoredHashes returns a stored text with placeholders for the hashes that an earlier build left in it. The shape
// of a word is not enough: the current text must lack the word, and have a placeholder after the same name.
func MaskStoredHashes(stored, current string) string {
	if !strings.Contains(current, TemplateHash) {
		return stored
	}
	return templateHash().ReplaceAllStringFunc(stored, func(found string) string {
		masked := templateHash().FindStringSubmatch(found)[1] + TemplateHash
		if strings.Contains(current, found) || !strings.Contains(current, masked) {
			return found
		}
		return masked
	})
}

// MaskHashesOf is MaskStoredHashes for a current text that has no placeholders, but hashes of its own.
func MaskHashesOf(stored, current string) string {
	kept := strings.FieldsFunc(stored, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return MaskStoredHashes(stored, templateHash().ReplaceAllStringFunc(current, func(found string) string {
		m := templateHash().FindStringSubmatch(found)
		if isNumber := m[1] == "" && !strings.ContainsFunc(found, unicode.IsLetter); isNumber || slices.Contains(kept, m[2]) {
			return found
		}
		return m[1] + TemplateHash
	}))
}
