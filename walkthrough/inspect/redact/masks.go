package redact

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/textmask"
)

// Masks hide what lets somebody in: the data of Secrets, issued tokens, private keys. A value that was in a Secret is
// remembered, and hidden wherever else it stands. What was in none, such as a password in env, is not recognised.
type Masks struct {
	number map[string]int // by the value as it is, not in base64
	words  *textmask.Matcher
	beside []*regexp.Regexp // values too short to be hidden everywhere, beside their names
}

// Learn remembers what a Secret holds, and hides it there. secret: v is a part of one, such as a patch.
func (m *Masks) Learn(v any, secret bool) any {
	switch v := v.(type) {
	case map[string]any:
		kind, _ := v["kind"].(string)
		secret = secret || kind == "Secret" || kind == "SecretList"
		for _, name := range slices.Sorted(maps.Keys(v)) { // so that numbers do not depend on chance
			value := v[name]
			switch {
			case secret && (name == "data" || name == "stringData" || name == "value"):
				v[name] = m.hideAll(name, value, name != "stringData")
			case secret && name == lastApplied:
				var applied any
				_ = json.Unmarshal([]byte(fmt.Sprint(value)), &applied) // invalid JSON is dropped
				whole, _ := json.Marshal(m.Learn(applied, true))        // it came from JSON
				v[name] = string(whole)
			case name == "token" && (kind == "" || strings.HasPrefix(kind, "Token")):
				v[name] = m.hideAll(name, value, false)
			default:
				v[name] = m.Learn(value, secret)
			}
		}
	case []any:
		for i := range v {
			v[i] = m.Learn(v[i], secret)
		}
	}
	return v
}

func (m *Masks) hideAll(name string, v any, coded bool) any {
	switch v := v.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			v[name] = m.hideAll(name, v[name], coded)
		}
	case []any:
		for i := range v {
			v[i] = m.hideAll(name, v[i], coded)
		}
	case string:
		if plain, err := base64.StdEncoding.DecodeString(v); coded && err == nil {
			return m.hide(name, string(plain))
		}
		return m.hide(name, v)
	}
	return v
}

// LearnCommand remembers what a command line says that is secret: it reaches the server in another form, or not at all.
func (m *Masks) LearnCommand(words []string) {
	for i, word := range words {
		name, value, given := strings.Cut(strings.Trim(word, `'"`), "=")
		if !given && i+1 < len(words) {
			value = words[i+1]
		}
		switch {
		case name == "--from-literal" && slices.Contains(words, "secret"):
			name, value, _ = strings.Cut(value, "=")
		case name == "--docker-password" || name == "--password" || name == "--token":
		default:
			if inner := strings.Fields(word); len(inner) > 1 { // sh -c "..."
				m.LearnCommand(inner)
			}
			continue
		}
		if value = strings.Trim(value, `'"`); !strings.HasPrefix(value, "$") {
			m.hide(name, value)
		}
	}
}

// hide gives the name of a value that stands under a name.
func (m *Masks) hide(under, value string) string {
	if value == "" {
		return ""
	}
	if m.number == nil {
		m.number = map[string]int{}
	}
	n, known := m.number[value]
	if !known {
		n = len(m.number) + 1
		m.number[value], m.words = n, nil
	}
	if len(value) < textmask.ShortestSecret {
		m.beside = append(m.beside, regexp.MustCompile(fmt.Sprintf(`(%s\\*["']?\s*[:=]\s*\\*["']?)(?:%s|%s)(\W|$)`, regexp.QuoteMeta(under), regexp.QuoteMeta(coded(value)), regexp.QuoteMeta(value))))
	}
	return secretName(n)
}

// replacer puts names for values; it is made when it is needed, after all that a body taught.
func (m *Masks) replacer() *textmask.Matcher {
	if m.words != nil {
		return m.words
	}
	m.words = &textmask.Matcher{}
	for _, value := range slices.SortedFunc(maps.Keys(m.number), func(a, b string) int { return len(a) - len(b) }) {
		for _, form := range forms(value) {
			m.words.Add(textmask.Entry{Value: form, With: secretName(m.number[value]), InWords: true})
		}
	}
	return m.words
}

func secretName(n int) string { return fmt.Sprintf("<secret:%d>", n) }

func coded(value string) string { return base64.StdEncoding.EncodeToString([]byte(value)) }

// forms are the ways in which a value stands in texts: as it is, in base64, in JSON, in JSON that is a string in JSON, and line by line.
func forms(value string) (all []string) {
	if len(value) < textmask.ShortestSecret {
		return nil
	}
	all = append(textmask.Quoted(value), value, coded(value))
	for line := range strings.Lines(value) {
		if line = strings.TrimSpace(line); len(line) >= 4*textmask.ShortestSecret {
			all = append(all, line)
		}
	}
	return all
}

var (
	bearer     = lazyregexp.New(`eyJ[\w-]+\.[\w-]+\.[\w-]+`)
	privateKey = lazyregexp.New(`-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?-----END [A-Z ]*PRIVATE KEY-----`)
	codedPEM   = lazyregexp.New(`LS0t[A-Za-z0-9+/=]{40,}`)
)

// Text hides in a text what it knows, and what cannot be anything else.
func (m *Masks) Text(s string) string {
	s = m.replacer().Replace(s)
	for _, short := range m.beside {
		s = short.ReplaceAllString(s, "$1<secret>$2")
	}
	s = bearer().ReplaceAllString(s, "<token>")
	s = privateKey().ReplaceAllString(s, "<private key>")
	return codedPEM().ReplaceAllStringFunc(s, func(coded string) string {
		if plain, _ := base64.StdEncoding.DecodeString(coded); privateKey().Match(plain) {
			return "<private key>"
		}
		return coded
	})
}

// All hides in every string of an object.
func (m *Masks) All(v any) any {
	switch v := v.(type) {
	case map[string]any:
		for name := range v {
			v[name] = m.All(v[name])
		}
	case []any:
		for i := range v {
			v[i] = m.All(v[i])
		}
	case string:
		return m.Text(v)
	}
	return v
}
