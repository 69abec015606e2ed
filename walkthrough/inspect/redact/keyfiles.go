package redact

import (
	"encoding/csv"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/textfile"
	"kuberow/internal/base/yamllimit"
)

// The server's flags name files that hold keys, but no Secret. These patterns need a value that looks like a key, so
// that a handout with a placeholder is shared.

var (
	pemKey    = lazyregexp.New(`PRIVATE KEY-----[ \t]*(\r|\n|\\+[rn])`)
	clientKey = lazyregexp.New(`client-key-data` + colon + `([|>]-?\s+)?[A-Za-z0-9+/]{16}`)

	// The decoder of an EncryptionConfiguration ignores the case of field names.
	encryptionProvider = lazyregexp.New(`(?i)(aescbc|aesgcm|secretbox)` + colon)
	encryptionKey      = lazyregexp.New(`(?i)secret` + colon + `([|>]-?\s+)?[a-z0-9+/]{22}`)

	kubeconfigContexts = lazyregexp.New(`current-context` + colon)
	kubeconfigToken    = lazyregexp.New(`token` + colon + `[\w.+/-]{16}`)

	tokenWord   = lazyregexp.New(`(?i)token|secret|passw`)
	randomToken = lazyregexp.New(`^[\w.+/=-]{16,}$`)
)

// keyIn describes the key in one layer of a file, or returns "".
func keyIn(text string) string {
	switch {
	case pemKey().MatchString(text), clientKey().MatchString(text):
		return PrivateKey
	case encryptionProvider().MatchString(text) && encryptionKey().MatchString(text):
		return "an encryption key"
	case kubeconfigContexts().MatchString(text) && kubeconfigToken().MatchString(text):
		return "a token"
	}
	return ""
}

// keyFile reads a file as the server would, and describes the keys that it would find, or returns "".
func keyFile(name, raw string) string {
	if len(raw) > maxYAMLBytes {
		return ""
	}
	text, err := textfile.Decode(name, []byte(raw))
	if err != nil {
		return ""
	}
	if isTokenFile(name, string(textfile.TrimLines(text))) {
		return "a token"
	}
	// JSON has no aliases, tags or folded lines to hide a key from the patterns. Base64 ignores line breaks.
	normalized, err := yamllimit.ToJSON(text)
	if err != nil {
		return ""
	}
	return keyIn(strings.NewReplacer(`\n`, "", `\r`, "").Replace(string(normalized)))
}

// isTokenFile recognizes a --token-auth-file. Any table with three columns is a valid one, such as a class list, so
// the name of the file or one of its lines must also suggest tokens.
func isTokenFile(name, text string) bool {
	reader := csv.NewReader(strings.NewReader(text))
	reader.FieldsPerRecord = -1
	lines, err := reader.ReadAll()
	if err != nil || slices.ContainsFunc(lines, func(fields []string) bool { return len(fields) < 3 }) {
		return false
	}
	return slices.ContainsFunc(lines, func(fields []string) bool {
		token := fields[0]
		user := fields[1]
		if token == "" || strings.ContainsAny(token, ` {["`) { // prose or JSON
			return false
		}
		isRandom := randomToken().MatchString(token) && strings.ContainsAny(token, "0123456789")
		isKubernetes := strings.HasPrefix(user, "system:") || len(fields) > 3 && strings.Contains(fields[3], "system:")
		return isRandom || isKubernetes || tokenWord().MatchString(token) || tokenWord().MatchString(name)
	})
}
