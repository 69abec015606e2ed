package recording

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/yamllimit"
)

// A configuration file in a Secret is recorded as one secret per setting, so that a diff can name the one that
// changed. One more covers all remaining text, so that a comment or an unrecognized line is still compared.
// These rules are a part of the format: changing them would fail existing recordings.
const otherText = "(other text)"

var (
	configName  = lazyregexp.New(`\.(ya?ml|json|ini|toml|properties|env|conf|cfg|cnf)"\]$`)
	settingName = lazyregexp.New(`^[A-Za-z_][\w./-]{0,63}$`)
	// A name may itself be a credential, as in a map from tokens to users.
	randomName    = lazyregexp.New(`\d{4}|(\d+\D+){2}\d|[A-Za-z\d]{32}|[b-df-hj-np-tv-xz]{7}`)
	nameWord      = lazyregexp.New(`[A-Z]?[a-z]+|[A-Z]+|\d+`)
	longWord      = lazyregexp.New(`[A-Za-z\d]{10,}`)
	credentialMap = lazyregexp.New(`(?i)(tokens|passwords|keys)(\.(json|ya?ml))?$`)

	sectionLine = lazyregexp.New(`^\s*\[+([^\[\]]+)\]+\s*$`)
	// A value cannot start with "=", or the last line of a text in base64 would be a name.
	assignmentLine = lazyregexp.New(`^\s*(?:export )?([\w./-]+)\s*(?:=|: )\s*([^=\s].*?)\s*$`)
	directiveLine  = lazyregexp.New(`^\s*([a-z_.-]+)\s+([^=\s].*?)\s*$`)
	quotedScalar   = lazyregexp.New(`(?s)^("([^"\\]|\\.)*"|'([^']|'')*')`)
)

// settings returns nil unless a Secret's value is a configuration file.
func (m *masker) settings(l line) []line {
	const largest = 1 << 20 // as a Secret
	if !l.secret || l.key == bodyKey || len(l.raw) > largest || !strings.ContainsAny(l.raw, ": \n") {
		return nil
	}
	c := &configFile{masker: m, text: l.raw, counts: map[string]int{}}
	isNamed := configName().MatchString(l.key)
	c.readYAML(l.key)
	if len(c.settings) == 0 {
		c.readLines(l.key, isNamed)
	}
	if len(c.settings) == 0 || len(c.settings) == 1 && !isNamed { // a password may look like one setting
		return nil
	}
	c.add(segment{name: otherText}.below(l.key), c.other.String()+c.text[c.done:])
	return c.settings
}

type configFile struct {
	masker   *masker
	text     string
	offsets  [][]int        // by line and column
	counts   map[string]int // of keys
	settings []line
	other    strings.Builder // text[:done] without the settings' values
	done     int
}

func (c *configFile) add(key, value string) {
	c.settings = append(c.settings, c.masker.value(key, secretValue{value}))
}

// cut leaves a value out of the other text.
func (c *configFile) cut(start, length int) {
	c.other.WriteString(c.text[c.done:start] + "\x00")
	c.done = start + length
}

// key returns "" for a name that must not be shown. It numbers a repeated name, because its order matters.
func (c *configFile) key(parent, name string) string {
	isSecret := c.masker.longSecrets.Replace(name) != name || c.masker.secrets.Has(name)
	if parent == "" || !settingName().MatchString(name) || looksRandom(name) || isSecret {
		return ""
	}
	key := segment{name: name}.below(parent)
	c.counts[key]++
	if n := c.counts[key]; n > 1 {
		return segment{name: fmt.Sprintf("%s (%d)", name, n)}.below(parent)
	}
	return key
}

// looksRandom tells a generated name from one in camel case by its words, which average fewer than three letters.
func looksRandom(name string) bool {
	isChoppy := func(text string) bool { return len(text) < 3*len(nameWord().FindAllString(text, -1)) }
	return randomName().MatchString(name) || slices.ContainsFunc(longWord().FindAllString(name, -1), isChoppy)
}

// readYAML also reads JSON.
func (c *configFile) readYAML(key string) {
	var document yaml.Node
	if yamllimit.Check([]byte(c.text)) != nil || yaml.Unmarshal([]byte(c.text), &document) != nil {
		return
	}
	if len(document.Content) == 0 || document.Content[0].Kind == yaml.ScalarNode {
		return
	}
	root := document.Content[0]
	if root.Kind == yaml.SequenceNode && (len(root.Content) == 0 || root.Content[0].Kind != yaml.MappingNode) {
		return // such as the first [section] of an INI file
	}
	c.offsets = [][]int{nil}
	for i, r := range c.text {
		c.offsets[len(c.offsets)-1] = append(c.offsets[len(c.offsets)-1], i)
		if r == '\n' {
			c.offsets = append(c.offsets, nil)
		}
	}
	c.readNode(root, key)
}

func (c *configFile) readNode(n *yaml.Node, key string) {
	const longestKey = 512
	switch {
	case key == "" || len(key) > longestKey:
	case n.Kind == yaml.SequenceNode:
		for i, item := range n.Content {
			c.readNode(item, segment{kind: itemSegment, index: i}.below(key))
		}
	case n.Kind == yaml.MappingNode && !credentialMap().MatchString(dotted(key)):
		for pair := range slices.Chunk(n.Content, 2) {
			c.readNode(pair[1], c.key(key, pair[0].Value))
		}
	case n.Kind == yaml.ScalarNode:
		c.add(key, n.Value)
		if n.Line <= len(c.offsets) && n.Column <= len(c.offsets[n.Line-1]) {
			c.cutScalar(n, max(c.done, c.offsets[n.Line-1][n.Column-1]))
		}
	}
}

// cutScalar leaves the quotes, which decide a value's type, and the indentation of a block.
func (c *configFile) cutScalar(n *yaml.Node, start int) {
	if quoted := quotedScalar().FindString(c.text[start:]); quoted != "" {
		c.cut(start+1, len(quoted)-2)
		return
	}
	first := -1
	end := start
	for part := range strings.SplitSeq(n.Value, "\n") {
		at := strings.Index(c.text[end:], part)
		if at < 0 {
			return
		}
		if first < 0 {
			first = end + at
		}
		end += at + len(part)
	}
	c.cut(first, end-first) // in one piece, because a generated key may have one line more
}

// readLines reads INI, TOML, properties and variables. In a file with a known extension, "name value" counts too.
func (c *configFile) readLines(key string, isNamed bool) {
	section := key
	offset := 0
	for text := range strings.Lines(c.text) {
		if m := sectionLine().FindStringSubmatch(text); m != nil {
			section = c.key(key, m[1])
		}
		at := assignmentLine().FindStringSubmatchIndex(text)
		if at == nil && isNamed {
			at = directiveLine().FindStringSubmatchIndex(text)
		}
		if at != nil && !credentialMap().MatchString(dotted(section)) {
			c.addAssignment(c.key(section, text[at[2]:at[3]]), text[at[4]:at[5]], offset+at[4])
		}
		offset += len(text)
	}
}

func (c *configFile) addAssignment(key, value string, start int) {
	if key == "" {
		return
	}
	if quotedScalar().FindString(value) == value {
		value = value[1 : len(value)-1]
		start++
	}
	c.add(key, value)
	c.cut(start, len(value))
}

// withSettings replaces the chosen configuration files with their settings.
func withSettings(lines []line, chosen func(file line) bool) (all []line) {
	if !slices.ContainsFunc(lines, func(l line) bool { return l.settings != nil }) {
		return lines
	}
	for _, l := range lines {
		if l.settings != nil && chosen(l) {
			all = append(all, l.settings...)
		} else {
			all = append(all, l)
		}
	}
	return all
}

// settingsLike leaves a file whole if the recording has it so.
func settingsLike(want, got []line) []line {
	return withSettings(got, func(file line) bool {
		return !slices.ContainsFunc(want, func(l line) bool {
			_, ok := fitKey(l.key, file.key)
			return ok
		})
	})
}

// agreedSettings leaves a file whole unless all runs have the same names in it, and its values have a stable spelling.
func agreedSettings(runs [][]line) [][]line {
	sameKey := func(a, b line) bool { return a.key == b.key }
	alike := func(a, b line) bool { return sameKey(a, b) && spelledAlike(a.raw, b.raw) }
	inAllRuns := func(file line) bool {
		isSame := func(l line) bool { return sameKey(l, file) && slices.EqualFunc(l.settings, file.settings, alike) }
		return !slices.ContainsFunc(runs, func(lines []line) bool { return !slices.ContainsFunc(lines, isSame) })
	}
	return each(runs, func(lines []line) []line { return withSettings(lines, inAllRuns) })
}

var tokenText = lazyregexp.New(`[\w+/=.\n-]+`)

// spelledAlike takes a value from two runs. It is false if some other value from that generator may need other quotes,
// which would change the other text by chance.
func spelledAlike(a, b string) bool {
	const shortest = 8 // a shorter one is a number too often
	return a == b || len(a) >= shortest && tokenText().ReplaceAllString(a, "") == tokenText().ReplaceAllString(b, "")
}
