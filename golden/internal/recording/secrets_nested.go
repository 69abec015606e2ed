package recording

import (
	"strings"
	"time"

	"kuberow/internal/base/textmask"
)

// A secret may be a part of a Secret's value, of a text in base64, or of a command.

// learnNested finds the passwords within a Secret's value.
func (s *secrets) learnNested(key, value string) {
	for _, password := range textmask.Passwords(value) {
		s.learn(key, password)
		if plain := textmask.Unescaped(password); plain != "" {
			s.decoded[plain] = true
		}
	}
	for _, password := range textmask.OtherPasswords(value) {
		s.nestedOnly[password] = key
	}
}

// isMisspelledData recognizes a field such as "stringdata". The server drops it, but its values are still secret.
func isMisspelledData(key string, v any) bool {
	_, isObject := v.(object)
	key = strings.ToLower(key)
	return isObject && strings.Contains(key, "data") && !strings.HasPrefix(key, "meta")
}

// hideEncoded hashes each text in base64 that contains a known secret.
func hideEncoded(text string, known *textmask.Matcher, next stage) string {
	found := known.FindEncoded(text)
	for i, f := range found {
		found[i].With = hashedSecret(text[f.Start:f.End])
	}
	return textmask.Replace(text, found, next)
}

// ExposingLines returns the lines of the commands that contain a secret of the run. An update cannot mask those.
func (f *File) ExposingLines(run *Run) (lines []int) {
	run.mu.Lock()
	defer run.mu.Unlock()
	known := run.secrets.replacer(time.Now(), false)
	for _, s := range f.Steps {
		if hideSecrets(s.Command, known, unchanged) != s.Command {
			lines = append(lines, s.Line)
		}
	}
	return lines
}
