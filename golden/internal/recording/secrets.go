package recording

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/textmask"
	"kuberow/internal/base/yamllimit"
)

// A secretValue stands in a decoded body for a Secret's value, which is not in base64, or for a token.
type secretValue struct{ plain string }

// secrets holds the values that must not appear in a file. Each is replaced by its hash wherever it occurs, so that
// it is compared like any other value.
type secrets struct {
	keys map[string]string // by value
	// A word that is also in a name, image or key, such as the user "postgres", is hidden only in its Secret.
	public map[string]time.Time
	// nestedOnly is like keys, for the passwords that only their setting's name reveals.
	nestedOnly map[string]string
	decoded    map[string]bool // the passwords of URLs, without their escapes
	// released is like keys, for the values of Helm releases. Only output hides those; see secrets_packed.go.
	released map[string]string
	// credentials is like keys, for the passwords outside Secrets; see secrets_credentials.go.
	credentials map[string]string

	// inWords is like keys, for the values that a file has masked even inside a word; see secrets_stored.go.
	inWords map[string]string

	readPacked bool // see secrets_packed.go
	readable   bool // see secrets_readable.go
}

func newSecrets() secrets {
	return secrets{
		keys: map[string]string{}, public: map[string]time.Time{},
		nestedOnly: map[string]string{}, decoded: map[string]bool{}, released: map[string]string{},
		credentials: map[string]string{},
	}
}

const (
	lastApplied  = "kubectl.kubernetes.io/last-applied-configuration"
	base64Prefix = "base64:"
)

func hash(text string) string { return fmt.Sprintf("%.6x", sha256.Sum256([]byte(text))) }

func hashedSecret(value string) string {
	if value == "" {
		return ""
	}
	return "<secret " + hash(value) + ">"
}

var secretPlaceholder = lazyregexp.New(`<secret [0-9a-f]+>`)

// WithoutHashes removes the hashes of secrets from a report, because a weak password can be guessed from its hash.
func WithoutHashes(text string) string { return secretPlaceholder().ReplaceAllString(text, "<secret>") }

// markBody learns the secrets in a body, and returns a copy in which each is a secretValue.
func (s *secrets) markBody(body any, ofSecret bool) any {
	if text, unparsed := body.(string); unparsed && ofSecret {
		return secretValue{text}
	}
	return s.mark(body, ofSecret)
}

func (s *secrets) mark(v any, inSecret bool) any {
	switch v := v.(type) {
	case []any:
		marked := make([]any, len(v))
		for i, item := range v {
			marked[i] = s.mark(item, inSecret)
		}
		return marked
	case object:
		return s.markObject(v, inSecret)
	}
	return v
}

func (s *secrets) markObject(o object, inSecret bool) object {
	kind := stringAt(o, "kind")
	inSecret = inSecret || kind == "Secret" || kind == "SecretList"
	marked := make(object, len(o))
	for key, value := range o {
		field := key
		if key == "value" && o["op"] != nil { // of a JSON patch
			field, _, _ = strings.Cut(strings.TrimPrefix(stringAt(o, "path"), "/"), "/")
		}
		switch {
		case inSecret && (field == "data" || field == "stringData" || isMisspelledData(field, value)):
			marked[key] = s.markAll(key, value, strings.EqualFold(field, "data"))
		case inSecret && key == lastApplied:
			s.learnOutput(stringAt(o, key))
			marked[key] = value
		default:
			marked[key] = s.mark(value, inSecret)
		}
		if kind == "TokenRequest" || kind == "TokenReview" {
			s.learn("token", stringAt(value, "token"))
		}
	}
	return marked
}

func (s *secrets) markAll(key string, v any, encoded bool) any {
	switch v := v.(type) {
	case nil:
		return nil
	case object:
		marked := object{}
		for key, value := range v {
			marked[key] = s.markAll(key, value, encoded)
		}
		return marked
	}
	text := fmt.Sprint(v)
	if plain, err := base64.StdEncoding.DecodeString(text); encoded && err == nil {
		text = string(plain)
	}
	if _, known := s.keys[text]; !known {
		maps.Copy(s.released, textmask.ReleaseValues(text))
	}
	s.learn(key, text)
	s.learnNested(key, text)
	return secretValue{text}
}

func (s *secrets) learn(key, value string) {
	if known, found := s.keys[value]; value != "" && (!found || key < known) {
		s.keys[value] = key
	}
}

// learnOutput finds the Secrets that a command printed and may never have sent.
func (s *secrets) learnOutput(output string) {
	for document := range strings.SplitSeq(output, "\n---\n") {
		if !strings.Contains(document, "Secret") {
			continue
		}
		var printed any
		if yamllimit.Unmarshal([]byte(document), &printed) != nil { // other text may follow the last document
			start, _, _ := strings.Cut(document, "\n\n")
			_ = yamllimit.Unmarshal([]byte(start), &printed) // most output is not YAML
		}
		s.mark(printed, false)
	}
}

func (s *secrets) learnPublic(e *Exchange) {
	s.publish(strings.TrimSuffix(e.Path, e.subresource), e.Began)
	s.publish(stringAt(e.Sent, "metadata", "name"), e.Began)
	walk("", e.Sent, func(key string, v any) {
		if image, ok := v.(string); ok && key == "image" {
			s.publish(image, e.Began)
		}
		if _, isSecret := v.(secretValue); isSecret && strings.ContainsAny(key, ".-") {
			s.publish(key, e.Began)
		}
	})
}

func (s *secrets) publish(name string, at time.Time) {
	for _, separators := range []string{"/:", "/:.-"} {
		for _, word := range strings.FieldsFunc(name, func(r rune) bool { return strings.ContainsRune(separators, r) }) {
			keepEarliest(s.public, word, at)
		}
	}
}

// shortestInWord is the length below which a request hides a value only as a whole word.
const shortestInWord = 10

// replacer finds the secrets that were not public at a time, in the encodings that clients use.
func (s *secrets) replacer(at time.Time, inOutput bool) *textmask.Matcher {
	return matcherOf(s.entries(at, inOutput))
}

func matcherOf(entries []textmask.Entry) *textmask.Matcher {
	var m textmask.Matcher
	for _, e := range entries {
		m.Add(e)
	}
	return &m
}

func (s *secrets) entries(at time.Time, inOutput bool) []textmask.Entry {
	if s.readable {
		return nil
	}
	keys := map[string]string{}
	if inOutput {
		maps.Copy(keys, s.released)
	}
	maps.Copy(keys, s.nestedOnly)
	maps.Copy(keys, s.keys)
	entries := s.entriesOf(keys, at, inOutput)
	if inOutput {
		entries = s.withReleasedWords(entries, at)
	}
	if len(s.credentials) == 0 {
		return entries
	}
	others := s.entriesOf(s.credentialsBeyond(entries), at, inOutput)
	return slices.Concat(s.attachedPasswords(s.credentials, at), others, entries) // a later entry wins
}

// entriesOf takes the key of each value.
func (s *secrets) entriesOf(keys map[string]string, at time.Time, inOutput bool) (entries []textmask.Entry) {
	forms := map[string]string{}
	for _, value := range slices.Sorted(maps.Keys(keys)) {
		if since, found := s.public[value]; found && !since.After(at) {
			continue
		}
		placeholder := hashedSecret(value)
		forms[base64.StdEncoding.EncodeToString([]byte(value))] = base64Prefix + placeholder
		if len(value) < textmask.ShortestSecret || textmask.IsOrdinary(keys[value], value) {
			for _, separator := range []string{"=", ":", ": ", `":"`, `": "`, `': '`, `\":\"`} {
				forms[keys[value]+separator+value] = keys[value] + separator + placeholder
			}
			continue
		}
		for _, form := range encodings(value) {
			forms[form] = placeholder
		}
		lines := textmask.LongLines(value)
		if !inOutput {
			lines = nil
		}
		if trimmed := strings.TrimSpace(value); !strings.Contains(trimmed, "\n") {
			lines = append(lines, trimmed)
		}
		for _, line := range lines {
			forms[line] = hashedSecret(line)
		}
	}
	for value := range s.decoded {
		if forms[value] == "" {
			forms[value] = hashedSecret(value)
		}
	}
	for form, placeholder := range forms {
		if len(form) >= textmask.ShortestSecret {
			inWords := inOutput || len(form) >= shortestInWord
			entries = append(entries, textmask.Entry{Value: form, With: placeholder, InWords: inWords})
		}
	}
	return entries
}

// encodingNames is in the order of the results of encodings.
var encodingNames = []string{
	"not escaped", "escaped for a URL", "escaped for JSON", "escaped twice for JSON", "quoted", "quoted twice",
}

// encodings returns a value as it is, in a URL, and in up to two layers of quotes. Traits name these spellings;
// hideEscaped finds all others.
func encodings(value string) []string {
	return append([]string{value, url.QueryEscape(value)}, textmask.Quoted(value)...)
}

// credential matches a JSON Web Token, a private key, and PEM in base64. Their hashes are still compared.
var credential = lazyregexp.New(`eyJ[\w-]+\.[\w-]+\.[\w-]+|LS0t[A-Za-z0-9+/=]{40,}|` +
	`-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?-----END [A-Z ]*PRIVATE KEY-----`)

func hideSecrets(text string, known *textmask.Matcher, next stage) string {
	escaped := func(rest string) string { return hideEscaped(rest, known, next) }
	encoded := func(rest string) string { return hideEncoded(rest, known, escaped) }
	return replaceKnown(known, text, func(rest string) string {
		if !strings.Contains(rest, "eyJ") && !strings.Contains(rest, "LS0t") && !strings.Contains(rest, "PRIVATE KEY") {
			return encoded(rest)
		}
		return replaceMatches(rest, credential(), hashedSecret, encoded)
	})
}
