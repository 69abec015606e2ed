package recording

import (
	"encoding/base64"
	"slices"
	"strings"
	"time"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/textmask"
)

// A command may unpack a compressed Secret, as "helm get values" does with a release, and print any part of it.
// Masks know only a release's values. So once a run on the user's server has read one, its output is not recorded.

// WithheldNotice explains that to the user.
const WithheldNotice = "The output is not recorded: a command read a compressed Secret, such as a Helm release."

// packedPrefixes start data in gzip, zlib, zip, bzip2, xz and zstd.
var packedPrefixes = []string{
	"\x1f\x8b\x08", "\x78\x9c", "\x78\xda", "PK\x03\x04", "BZh9", "\xfd7zXZ", "\x28\xb5\x2f\xfd",
}

// isPacked looks through layers of base64.
func isPacked(value string) bool {
	const enough = 64 // for the longest prefix below several layers
	for value = value[:min(len(value), enough)]; value != ""; {
		if slices.ContainsFunc(packedPrefixes, func(prefix string) bool { return strings.HasPrefix(value, prefix) }) {
			return true
		}
		decoded, _ := base64.StdEncoding.DecodeString(value) // it returns what precedes an error
		value = string(decoded)
	}
	return false
}

// HasPacked reports whether a decoded Secret, or a list of them, has a compressed value.
func HasPacked(body any) (found bool) {
	walk("", body, func(key string, v any) {
		if data, ok := v.(object); ok && key == "data" {
			for name := range data {
				found = found || isPacked(stringAt(data, name))
			}
		}
	})
	return found
}

// notePacked takes a response before it is learned. A value that the run has sent itself does not count.
func (s *secrets) notePacked(answer any) {
	read := newSecrets()
	read.mark(answer, true)
	for value := range read.keys {
		if _, sent := s.keys[value]; !sent && isPacked(value) {
			s.readPacked = true
		}
	}
}

// ReadPacked reports whether the run has read a compressed Secret that it did not write.
func (r *Run) ReadPacked() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.secrets.readPacked
}

var shortWord = lazyregexp.New(`^[A-Za-z]{1,9}$`)

// withReleasedWords masks a release's value such as "Secret" only as a whole word, because other words contain it.
func (s *secrets) withReleasedWords(entries []textmask.Entry, at time.Time) []textmask.Entry {
	words := map[string]string{}
	for i, e := range entries {
		name, isReleased := s.released[e.Value]
		_, isKey := s.keys[e.Value]
		_, isNested := s.nestedOnly[e.Value]
		_, inWords := s.inWords[e.Value]
		if isReleased && !isKey && !isNested && !inWords && shortWord().MatchString(e.Value) {
			entries[i].InWords = false
			words[e.Value] = name
		}
	}
	return append(s.attachedPasswords(words, at), entries...)
}

// anyOutput matches whatever a command prints.
func anyOutput() []line {
	return []line{{text: varying.Optional, optional: true, comments: []string{"# " + WithheldNotice}}}
}
