package recording

import (
	"encoding/base64"
	"net/url"
	"strings"
	"time"
	"unicode/utf8"

	"kuberow/internal/base/lazyregexp"
)

// A secret may be a part of a Secret's value, of a text in base64, or of a command.

// labeledPassword matches a password in a configuration file or a URL. Exactly one group has it.
var labeledPassword = lazyregexp.New(`(?i)(?:password|passwd|token|client.?secret|(?:api|access|secret).?key)` +
	`["']?[ \t]*[:=][ \t]*(?:"([^"\n]+)"|'([^'\n]+)'|(\S+))|://[^\s:/@]*:([^\s"]+)@`)

// otherPassword adds a shorter label, and a value in a YAML block. Files of format 3 have those in plain text.
var otherPassword = lazyregexp.New(`(?i)(?:\b|_)(?:pass|pwd)["']?[ \t]*[:=][ \t]*["']?([^\s"']{8,})|` +
	`(?:pass|password|passwd|token|secret|(?:api|access|secret).?key):[ \t]+[>|][-+]?\s+(\w\S{7,})`)

// learnNested finds the passwords within a Secret's value.
func (s *secrets) learnNested(key, value string) {
	const shortest = 8 // leaves out settings such as "false"
	if !strings.ContainsAny(strings.TrimRight(value, "="), ":=") {
		return
	}
	for _, m := range labeledPassword().FindAllStringSubmatch(value, -1) {
		if password := strings.Join(m[1:], ""); len(password) >= shortest {
			s.learn(key, password)
			plain, _ := url.PathUnescape(password) // empty if it is not escaped in that way
			if plain != password && len(plain) >= shortest {
				s.decoded[plain] = true
			}
		}
	}
	for _, m := range otherPassword().FindAllStringSubmatch(value, -1) {
		s.nestedOnly[m[1]+m[2]] = key
	}
}

// isMisspelledData recognizes a field such as "stringdata". The server drops it, but its values are still secret.
func isMisspelledData(key string, v any) bool {
	_, isObject := v.(object)
	key = strings.ToLower(key)
	return isObject && strings.Contains(key, "data") && !strings.HasPrefix(key, "meta")
}

// hideEncoded hashes each text in base64 that contains a known secret, as that of basic authentication does.
func hideEncoded(text string, known *replacer, next stage) string {
	var out strings.Builder
	done := 0
	for start := 0; start < len(text); {
		end := start
		for end < len(text) && (isAlphanumeric(text[end]) || text[end] == '+' || text[end] == '/') {
			end++
		}
		if encodesSecret(text[start:end], known) {
			end = len(text) - len(strings.TrimLeft(text[end:], "="))
			out.WriteString(next(text[done:start]) + hashedSecret(text[start:end]))
			done = end
		}
		start = max(end, start+1)
	}
	return out.String() + next(text[done:])
}

func encodesSecret(word string, known *replacer) bool {
	if len(word) < shortestInWord {
		return false
	}
	plain, err := base64.RawStdEncoding.DecodeString(word)
	if err != nil || !utf8.Valid(plain) {
		return false
	}
	return known.find(string(plain)) != nil || hideEscaped(string(plain), known, unchanged) != string(plain)
}

// ExposingLines returns the lines of the commands that contain a secret of the run. An update cannot mask those.
func (f *File) ExposingLines(run *Run) (lines []int) {
	run.mu.Lock()
	defer run.mu.Unlock()
	known := run.secrets.replacer(time.Now(), false, f.Format)
	for _, s := range f.Steps {
		if hideSecrets(s.Command, known, unchanged) != s.Command {
			lines = append(lines, s.Line)
		}
	}
	return lines
}
