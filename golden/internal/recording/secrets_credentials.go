package recording

import (
	"maps"
	"slices"
	"strings"
	"time"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/textmask"
	"kuberow/walkthrough/inspect/redact"
)

// learnCredentials finds the passwords that a marked body has outside Secrets, as in a variable or a URL.
func (s *secrets) learnCredentials(body any) {
	redact.Credentials(body, nil, func(name, value string) string {
		if name == redact.PrivateKey && credential().FindString(value) == value {
			return value // hideSecrets masks it by its form
		}
		if known, found := s.credentials[value]; !found || name < known {
			s.credentials[value] = name
		}
		return value
	})
}

// credentialsBeyond leaves out those that other masks cover, such as a Secret's value that is escaped for a URL.
func (s *secrets) credentialsBeyond(entries []textmask.Entry) map[string]string {
	known := matcherOf(entries)
	others := maps.Clone(s.credentials)
	maps.DeleteFunc(others, func(value, name string) bool {
		// Another mask may cover only the first line of a key.
		return name != redact.PrivateKey && hideSecrets(value, known, unchanged) != value
	})
	return others
}

// attachedPasswords covers mysql's -pPASSWORD, where a short value is not a whole word.
func (s *secrets) attachedPasswords(values map[string]string, at time.Time) (entries []textmask.Entry) {
	for value := range values {
		since, isPublic := s.public[value]
		if len(value) < shortestInWord && (!isPublic || since.After(at)) {
			entries = append(entries, textmask.Entry{Value: "-p" + value, With: "-p" + hashedSecret(value)})
		}
	}
	return entries
}

// withCredentials restores the passwords in a random value, so that traits can describe its shape.
func (m *masker) withCredentials(text string) string {
	if m == nil || !strings.Contains(text, "<secret ") {
		return text
	}
	for _, value := range m.credentials {
		text = strings.ReplaceAll(text, m.secret(value), value)
	}
	return text
}

// spellsSecret reports whether a recorded line fits a merged one only where a secret is left readable.
func spellsSecret(was, merged line) bool {
	return slices.ContainsFunc(merged.samples, func(got line) bool {
		got.raw = ""
		return was.parts == "" && secretPlaceholder().MatchString(got.text) && !fits(was, got)
	})
}

var anyPlaceholder = lazyregexp.New(`<[^<>]*>`)

// ShowsCredential reports whether the recorded results have a password of the run, as those of earlier releases can.
func (f *File) ShowsCredential(run *Run) bool {
	run.mu.Lock()
	defer run.mu.Unlock()
	return !run.secrets.readable &&
		(f.showsSecretData() || f.shows(run.secrets.entriesOf(run.secrets.credentials, time.Now(), false)))
}

// shows reports whether the recorded results have one of the values.
func (f *File) shows(values []textmask.Entry) bool {
	known := matcherOf(values)
	shows := func(l line) bool {
		return !l.typed && len(known.Find(anyPlaceholder().ReplaceAllString(l.text, " "))) > 0
	}
	return len(values) > 0 && slices.ContainsFunc(f.Steps, func(s *Step) bool {
		sends := func(r *request) bool { return slices.ContainsFunc(r.sent, shows) }
		return slices.ContainsFunc(s.output, shows) || slices.ContainsFunc(s.requests, sends)
	})
}

// PublicPasswords returns the keys of the Secrets' passwords that are not masked, because a name or image has them too.
func (r *Run) PublicPasswords() (keys []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for value, key := range r.secrets.keys {
		if _, isPublic := r.secrets.public[value]; isPublic && !r.secrets.readable && redact.IsCredentialName(key) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}
