package recording

import (
	"fmt"
	"strings"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
)

// A file keeps the salt that it has, so that an update changes only the hashes of changed values. Earlier releases
// wrote none, and a new salt could not take their hashes out of a repository's history.

const saltHeader = "# salt: "

var (
	saltSyntax = lazyregexp.New(`^` + saltHeader + `[0-9a-f]{12}$`)
	anyHash    = lazyregexp.New(`<(secret|hashed \d+) [0-9a-f]+>`)
)

// HasHashes reports whether the file has the hash of a secret.
func (f *File) HasHashes() bool { return anyHash().MatchString(f.String()) }

// saltForUpdate derives a new salt from the commands, so that recording a draft twice writes the same file.
func (f *File) saltForUpdate() string {
	if f.salt != "" || f.HasHashes() {
		return f.salt
	}
	return hash(strings.Join(each(f.Steps, func(s *Step) string { return s.Command }), "\n"))
}

// salted replaces the hashes in a masked text with the file's. A nil masker, that of a recorded line, has no salt.
func (m *masker) salted(text string) string {
	if m.saltText() == "" || !strings.Contains(text, "<secret ") {
		return text
	}
	return secretPlaceholder().ReplaceAllStringFunc(text, func(plain string) string {
		done, found := m.run.salted.Load(m.salt + plain)
		if !found {
			done = varying.SaltedSecret(m.salt, plain)
			m.run.salted.Store(m.salt+plain, done)
		}
		return fmt.Sprint(done)
	})
}

func (m *masker) saltText() string {
	if m == nil {
		return ""
	}
	return m.salt
}

// secret returns the placeholder that the file has for a value.
func (m *masker) secret(value string) string { return m.salted(hashedSecret(value)) }

// partHash is not slow, because a replay computes it at each position of a secret.
func (m *masker) partHash(text string) string { return hash(m.saltText() + text) }
