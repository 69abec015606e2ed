package textmask

import (
	"encoding/base64"
	"encoding/json"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// Recordings hash what these rules find, so a change to a rule would fail the existing ones.

const (
	// ShortestSecret is the length below which a value is in too many texts to be hidden there.
	ShortestSecret = 4

	shortestPassword = 8  // leaves out settings such as "false"
	shortestLine     = 16 // of a value with several lines
)

// AddSecret adds a value that is hidden even inside a word. Hiding a text twice changes nothing more.
func (m *Matcher) AddSecret(value, with string) {
	trimmed := strings.TrimSpace(value)
	if len(trimmed) < ShortestSecret {
		return
	}
	encode := func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
	forms := []string{with, trimmed, encode(value)}
	if len(trimmed) < shortestEncoded { // FindEncoded may miss these
		forms = append(forms, encode(trimmed), encode(trimmed+"\n"))
	}
	for _, form := range forms {
		m.Add(Entry{Value: form, With: with, InWords: true})
	}
}

// Parts returns a Secret's value, and the parts of it that a program may print alone.
func Parts(value string) []string {
	parts := slices.Concat([]string{value}, LongLines(value), OtherPasswords(value))
	parts = append(parts, strings.Join(strings.Fields(value), " ")) // as echo prints an unquoted variable
	for _, password := range Passwords(value) {
		parts = append(parts, password, Unescaped(password))
	}
	return append(parts, slices.Sorted(maps.Keys(ReleaseValues(value)))...)
}

// LongLines returns the lines that are long enough to tell a value by, without the markers of PEM.
func LongLines(value string) (lines []string) {
	for line := range strings.Lines(value) {
		line = strings.TrimSpace(line)
		if len(line) >= shortestLine && !strings.HasPrefix(line, "-----") {
			lines = append(lines, line)
		}
	}
	return lines
}

// In each match of these, exactly one group has the password.
var (
	labeledPassword = lazyregexp.New(`(?i)(?:password|passwd|token|client.?secret|(?:api|access|secret).?key)` +
		`["']?[ \t]*[:=][ \t]*(?:"([^"\n]+)"|'([^'\n]+)'|(\S+))|://[^\s:/@]*:([^\s"]+)@`)
	otherPassword = lazyregexp.New(`(?i)(?:\b|_)(?:pass|pwd)["']?[ \t]*[:=][ \t]*["']?([^\s"']{8,})|` +
		`(?:pass|password|passwd|token|secret|(?:api|access|secret).?key):[ \t]+[>|][-+]?\s+(\w\S{7,})`)
)

// Passwords returns the passwords in a configuration file or a URL.
func Passwords(value string) []string { return passwords(value, labeledPassword) }

// OtherPasswords returns those that have a shorter label, or are in a YAML block.
func OtherPasswords(value string) []string { return passwords(value, otherPassword) }

func passwords(value string, pattern func() *regexp.Regexp) (found []string) {
	if !strings.ContainsAny(strings.TrimRight(value, "="), ":=") {
		return nil
	}
	for _, m := range pattern().FindAllStringSubmatch(value, -1) {
		if password := strings.Join(m[1:], ""); len(password) >= shortestPassword {
			found = append(found, password)
		}
	}
	return found
}

// Unescaped returns a URL's password without its escapes, or "" if it has none or is then too short.
func Unescaped(password string) string {
	plain, _ := url.PathUnescape(password) // empty if it is not escaped in that way
	if plain == password || len(plain) < shortestPassword {
		return ""
	}
	return plain
}

// Quoted returns a value in one and two layers of JSON's quotes, and then of Go's.
func Quoted(value string) (all []string) {
	inJSON := func(text string) string {
		quoted, _ := json.Marshal(text) // cannot fail for a string
		return string(quoted)
	}
	for _, quote := range []func(string) string{inJSON, strconv.Quote} {
		text := value
		for range 2 {
			text = quote(text)
			text = text[1 : len(text)-1]
			all = append(all, text)
		}
	}
	return all
}

var (
	ordinaryWord = lazyregexp.New(`^(?i:true|false|null|none|auto|always|never|(en|dis)abled?|required?|prefer|` +
		`trace|debug|info|warn|warning|error|https?|grpc|json|text|yaml|local|localhost|production|development|` +
		`0\.0\.0\.0|127\.0\.0\.1)$`)
	numericSetting = lazyregexp.New(`(?i)(port|timeout|interval|seconds|size|limit|ttl)(.?number)?=\d{1,5}$`)
)

// IsOrdinary reports whether a Secret's value is a common setting, which other objects contain by chance.
func IsOrdinary(key, value string) bool {
	const longest = 16
	return len(value) <= longest && (ordinaryWord().MatchString(value) || numericSetting().MatchString(key+"="+value))
}
