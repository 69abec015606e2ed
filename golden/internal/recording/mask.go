package recording

import (
	"maps"
	"slices"
	"strings"
	"time"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/textmask"
)

const (
	anyTime    = "<time>"
	anyVersion = "<rv>"
	nodePortOf = "<node-port of "
	anyNumber  = "<number>"
	anyBoolean = "<boolean>"
	copied     = "<copy>" // of the object itself, or of its bookkeeping
)

// asNumber returns the form that a placeholder has for a JSON number.
func asNumber(placeholder string) string { return "<number " + placeholder[1:] }

// soft returns a placeholder for a value that may equally be a constant, such as today's date. It matches the same
// placeholder with any value, and also the value itself.
func soft(name, value string) string { return "<" + name + " " + value + ">" }

var (
	softPlaceholder = lazyregexp.New(`<(time|elapsed|node|build|dir|home|tmp) ([^<>\n]+)>`)
	reserved        = lazyregexp.New(`<(\\*(?:(?:time|elapsed|node|build|dir|home|tmp|server|rv|node-port|number|` +
		`boolean|copy|uid|ip|suffix|hash|hashed|continue|container|log)[ :>]|secret ))`)
)

// escape keeps literal text from being read as a placeholder.
func escape(text string) string {
	if !strings.Contains(text, "<") {
		return text
	}
	return reserved().ReplaceAllString(text, `<\$1`)
}

// hard drops the values of soft placeholders.
func hard(text string) string {
	if !strings.Contains(text, "<") {
		return text
	}
	return softPlaceholder().ReplaceAllString(text, "<$1>")
}

// A masker describes one command with what its run knows so far.
type masker struct {
	run            *Run
	pemFields      []pemField
	command        *command
	ended          time.Time
	clock          varying.Clock
	secrets, words *textmask.Matcher
	nodes          *textmask.Matcher
	longSecrets    *textmask.Matcher // for keys, where a word such as "admin" is a secret only by chance
	secretValues   []string
	credentials    []string
	salt           string
	versions       map[string]bool // a copy, because responses are described later, without the lock

	texts, names map[string]string // already masked; a response repeats its request, and objects repeat each other
}

func (r *Run) masker(c *command) *masker {
	m := &masker{run: r, command: c, ended: c.ended, words: &textmask.Matcher{}, nodes: &textmask.Matcher{}}
	m.texts = map[string]string{}
	m.names = map[string]string{}
	m.pemFields = r.pemFields
	if m.ended.IsZero() {
		m.ended = time.Now()
	}
	m.clock = varying.Clock{From: r.began, To: m.ended, Stamps: map[int64]bool{}}
	if n := len(c.exchanges); n > 0 && c.exchanges[n-1].Began.After(m.ended) { // in the background
		m.clock.To = c.exchanges[n-1].Began
	}
	m.versions = maps.Clone(r.chosen.versions)
	entries := r.secrets.entries(m.clock.To, false)
	m.secrets = matcherOf(entries)
	m.secretValues = slices.Sorted(maps.Keys(r.secrets.keys))
	m.credentials = slices.Collect(maps.Keys(r.secrets.credentials))
	m.longSecrets = matcherOf(slices.DeleteFunc(entries, func(e textmask.Entry) bool { return !e.InWords }))
	for text, seen := range r.chosen.stamps {
		if t, err := time.Parse(time.RFC3339, text); err == nil && r.chosen.byCluster(text, seen) {
			m.clock.Stamps[t.Unix()] = true
		}
	}
	for node, seen := range r.chosen.nodes {
		if r.chosen.byCluster(node, seen) {
			m.nodes.Add(textmask.Entry{Value: node, With: soft("node", node)})
		}
	}
	for _, generated := range []bool{false, true} { // a generated name's prefix may contain a hash
		for value, c := range r.chosen.words {
			if generated == (c.prefix != "") && !c.seen.After(m.clock.To) && r.chosen.byCluster(value, c.seen) {
				prefix := replaceKnown(m.words, c.prefix, escape)
				m.words.Add(textmask.Entry{Value: value, With: prefix + c.placeholder})
			}
		}
	}
	return m
}

func (m *masker) text(text string) string { return m.maskOnce(text, m.secrets, m.texts) }

// name masks the name of a field or object.
func (m *masker) name(text string) string { return m.maskOnce(text, m.longSecrets, m.names) }

func (m *masker) maskOnce(text string, secrets *textmask.Matcher, done map[string]string) string {
	masked, found := done[text]
	if !found {
		masked = m.mask(text, secrets, escape)
		done[text] = masked
	}
	return masked
}

func (m *masker) mask(text string, secrets *textmask.Matcher, last stage) string {
	versions := func(rest string) string { return m.maskVersions(rest, last) }
	times := func(rest string) string { return m.maskTimes(rest, versions) }
	words := func(rest string) string { return replaceKnown(m.words, rest, times) }
	return m.salted(hideSecrets(text, secrets, words))
}

func (m *masker) maskTimes(text string, next stage) string {
	var out strings.Builder
	done := 0
	for _, r := range m.clock.Readings(text) {
		out.WriteString(next(text[done:r.Start]))
		if r.Coarse {
			out.WriteString(soft("time", text[r.Start:r.End]))
		} else {
			out.WriteString(anyTime)
		}
		done = r.End
	}
	return out.String() + next(text[done:])
}

// A resource version is a small number, which any constant may equal. So it counts only where it is called one.
var labeledVersion = lazyregexp.New(`(?i)resource.?version\W+(\d+)\b`)

func (m *masker) maskVersions(text string, next stage) string {
	if !strings.Contains(text, "ersion") {
		return next(text)
	}
	return replaceMatches(text, labeledVersion(), m.version, next)
}

// version returns "" unless the server has returned that resource version.
func (m *masker) version(text string) string {
	if text == "" || !m.versions[text] {
		return ""
	}
	return anyVersion
}
