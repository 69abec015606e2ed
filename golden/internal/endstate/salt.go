package endstate

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"maps"
	"strings"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
)

// Runs are compared by unsalted hashes, which stay in memory. A golden file has a salted hash of each of those, so an
// older file can be salted without its values.

const (
	saltKey      = "salt"
	saltedPrefix = "<secret "
)

var (
	// In a file, YAML may have folded the line inside a hash.
	unsaltedHash = lazyregexp.New(`<sha256\s+[0-9a-f]{12}>`)
	// A report may have cut a hash short.
	reportedHash = lazyregexp.New(`<(sha256|secret) [0-9a-f]+>?`)
	wholeFormat  = lazyregexp.New(`(?m)^` + formatKey + `:.*`)
)

// A salt is empty for a file of format 3 or earlier, and for one without hashes.
type salt string

// apply leaves any text but an unsalted hash as it is.
func (s salt) apply(text string) string {
	if s == "" || !strings.HasPrefix(text, hashPrefix) {
		return text
	}
	return varying.SaltedSecret(string(s), text)
}

// header returns the first lines of a file, without the last line's end.
func (s salt) header() string {
	format := fmt.Sprintf("%s: %d", formatKey, currentFormat)
	if s == "" {
		return format
	}
	return fmt.Sprintf("%s\n%s: %q", format, saltKey, s)
}

// applyToFields returns a copy.
func (s salt) applyToFields(name string, f fields) fields {
	salted := maps.Clone(f)
	for field, value := range f {
		if text, isText := value.(string); isText && placeOf(name, field).isSecret() {
			salted[field] = s.apply(text)
		}
	}
	return salted
}

func (s salt) applyToObjects(all objects) objects {
	salted := objects{}
	for name, o := range all {
		salted[name] = o.withFields(s.applyToFields(name, o.fields()))
	}
	return salted
}

func isHash(text string) bool {
	return strings.HasPrefix(text, hashPrefix) || strings.HasPrefix(text, saltedPrefix)
}

// hasHashes reports whether a file of these fields needs a salt.
func hasHashes(file map[string]fields) bool {
	for name, object := range file {
		for field, value := range object {
			if text, _ := value.(string); isHash(text) && placeOf(name, field).isSecret() {
				return true
			}
		}
	}
	return false
}

// orNew is random, because a salt that follows from a file's names would be the same in many projects.
func (s salt) orNew() salt { return cmp.Or(s, salt(rand.Text())) }

// KeepSalt makes Marshal use the salt of the file that g replaces, so that only the hashes of changed values change.
func (g *Golden) KeepSalt(earlier *Golden) { g.salt = earlier.salt }

// SaltText salts the hashes in the text that g was parsed from, and keeps its comments and edits. It returns nil if
// there is nothing to salt.
func (g *Golden) SaltText(text []byte) []byte {
	if g.salt != "" || !unsaltedHash().Match(text) {
		return nil
	}
	s := g.salt.orNew()
	text = unsaltedHash().ReplaceAllFunc(text, func(found []byte) []byte {
		return []byte(s.apply(strings.Join(strings.Fields(string(found)), " ")))
	})
	return wholeFormat().ReplaceAllFunc(text, func(line []byte) []byte {
		if _, comment, found := strings.Cut(string(line), " #"); found {
			return []byte(s.header() + " #" + comment)
		}
		return []byte(s.header())
	})
}

// WithoutHashes removes the hashes from the text of a difference. Reports get published too, and have no salt.
func WithoutHashes(text string) string {
	text = reportedHash().ReplaceAllString(text, varying.Secret)
	return strings.Replace(text, `"<secret>" instead of "<secret>"`, "has another value", 1)
}
