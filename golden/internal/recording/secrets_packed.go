package recording

import (
	"encoding/base64"
	"slices"
	"strings"

	"kuberow/golden/internal/varying"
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

// PassesUnmasked reports whether a file matches a run if the passwords outside Secrets are left readable, or the values
// of Helm releases too, as they are in the files of earlier versions.
func (f *File) PassesUnmasked(run *Run) bool {
	swap := func(values *map[string]string, with map[string]string) (was map[string]string) {
		run.mu.Lock()
		defer run.mu.Unlock()
		was = *values
		*values = with
		return was
	}
	credentials := swap(&run.secrets.credentials, map[string]string{})
	defer swap(&run.secrets.credentials, credentials)
	if len(credentials) > 0 && len(f.Compare(run)) == 0 {
		return true
	}
	released := swap(&run.secrets.released, map[string]string{})
	defer swap(&run.secrets.released, released)
	return len(released) > 0 && len(f.Compare(run)) == 0
}

// anyOutput matches whatever a command prints.
func anyOutput() []line {
	return []line{{text: varying.Optional, optional: true, comments: []string{"# " + WithheldNotice}}}
}
