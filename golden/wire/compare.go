package wire

import (
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/yamllimit"
	"kuberow/walkthrough/inspect/ripple"
)

// A file is held against another run. Each of its requests is paired with the nearest
// that was sent, by method and path, then by fields; only then do names such as <uid:1> have to mean one thing.

// spoken is an exchange as its fields, whether a file or a run has it.
type spoken struct {
	entry  Entry
	fact   *fact // nil for an exchange from a file
	method string
	uri    string
	fields map[string]string // by their paths, with the half of the exchange in front; lines that are none, by their first words in quotes
	object map[string]string // the whole answer, when it is known

	strict     bool // parse the request body without losing nulls or repeated keys
	superseded bool // a later attempt replaces it; see markSuperseded
	polled     bool // it is one of several identical reads
}

// Where a field belongs, as it stands in front of it: the halves of an exchange, and what came later through it.
const asks, answers, events = "", "the response's ", "the event's "

// statusKey is the field that holds the HTTP status code.
const statusKey = answers + "status"

// noStatus is its value when the client canceled the request: the first word of "no answer".
const noStatus = "no"

// parseEntry reads the lines of an exchange.
func parseEntry(e Entry, strict bool) *spoken {
	s := &spoken{entry: e, strict: strict, fields: map[string]string{}}
	half, query := asks, ""
	var block []string
	flush := func() {
		if s.isVersion() {
			block = maskBuildInfo(block)
		}
		s.block(half, block)
		block = nil
	}
	for _, line := range e.Text {
		switch mark, rest, _ := strings.Cut(line, " "); mark {
		case ">":
			request, answer, folded := strings.Cut(rest, " -> ")
			words := strings.SplitN(request, " ", 3)
			if s.method = words[0]; len(words) > 1 {
				s.uri = words[1]
			}
			if len(words) > 2 {
				s.headers(words[2])
			}
			if folded {
				s.status(answer)
			}
		case "<":
			flush()
			if half = answers; s.fields[statusKey] != "" {
				half = events
				s.line(events, rest)
				continue
			}
			s.status(rest)
		default:
			text := strings.TrimPrefix(line, indent)
			switch {
			case half == events:
				s.line(events, text)
			case half == asks && (strings.HasPrefix(text, "?") || query != "" && strings.HasPrefix(text, " ") && len(block) == 0):
				query += strings.TrimSpace(text)
			case half == asks && (strings.HasPrefix(text, "sends ") || strings.HasPrefix(text, "accepts ") || strings.HasPrefix(text, "upgrades to ")):
				s.headers(text)
			default:
				block = append(block, text)
			}
		}
	}
	flush()
	// Unescaping would turn the plus sign of <rv+1> into a space.
	s.uri = inOrder(readable(name().ReplaceAllStringFunc(s.uri+query, url.QueryEscape)))
	return s
}

// inOrder sorts what a query asks, and the terms of its selectors: clients build them from maps.
func inOrder(uri string) string {
	path, query, _ := strings.Cut(uri, "?")
	asked := strings.Split(query, "&")
	if watchQuery().MatchString(uri) { // client-go chooses a random timeout
		asked = slices.DeleteFunc(asked, func(term string) bool { return strings.HasPrefix(term, "timeout") })
	}
	for i, one := range asked {
		name, value, _ := strings.Cut(one, "=")
		terms := strings.Split(value, ",")
		if name != "command" { // an argument of exec
			slices.Sort(terms)
		}
		asked[i] = name + "=" + strings.Join(terms, ",")
	}
	parameter := func(term string) string { name, _, _ := strings.Cut(term, "="); return name }
	slices.SortStableFunc(asked, func(a, b string) int { return strings.Compare(parameter(a), parameter(b)) })
	return path + "?" + strings.Join(asked, "&")
}

// about names an exchange to a person.
func (s *spoken) about() string { return s.method + " " + s.path() }

func (s *spoken) path() string {
	path, _, _ := strings.Cut(s.uri, "?")
	return path
}

func (s *spoken) isVersion() bool { return strings.TrimSuffix(s.path(), "/") == "/version" }

// headers reads: sends json, accepts vnd.kubernetes.protobuf, json
func (s *spoken) headers(text string) {
	for _, name := range []string{"upgrades to ", "accepts ", "sends "} {
		if before, value, ok := strings.Cut(text, name); ok {
			s.fields[asks+strings.TrimSpace(name)] = strings.Trim(strings.ReplaceAll(value, ", ", ","), ",")
			text = strings.TrimRight(before, ", ")
		}
	}
}

// status reads: 200 OK vnd.kubernetes.protobuf
func (s *spoken) status(text string) {
	code, _, _ := strings.Cut(text, " ")
	s.fields[statusKey] = code
}

// sentence is a line that is no field: Deployment web, uid <uid:1>
var sentence = lazyregexp.New(`^[A-Z][A-Za-z]*[ ,]`)

// changed is a line such as: metadata.generation: 1 → 2
var changed = lazyregexp.New(`^(\S+): (.* → .*)$`)

// block reads the lines below one half. Those that are YAML become fields.
func (s *spoken) block(half string, lines []string) {
	var object []string
	for _, line := range lines {
		if m := changed().FindStringSubmatch(line); m != nil {
			s.fields[half+canonical(m[1])] = m[2]
		} else if sentence().MatchString(line) || !strings.Contains(line, ":") && !strings.HasPrefix(line, " ") && !strings.HasPrefix(line, "- ") {
			s.line(half, line)
		} else {
			object = append(object, line)
		}
	}
	toJSON, lossless := yaml.YAMLToJSON, s.strict && half == asks
	if lossless { // masking can make two keys equal; such a body is compared line by line
		toJSON = yaml.YAMLToJSONStrict
	}
	text := []byte(strings.Join(object, "\n"))
	err := yamllimit.Check(text)
	if err == nil {
		text, err = toJSON(text)
	}
	if err != nil || len(object) == 0 || !strings.ContainsAny(string(text[:1]), "{[") {
		for _, line := range object {
			s.line(half, line)
		}
		return
	}
	if lossless && s.method == http.MethodPatch {
		text = plain(withExplicitNulls(decode("application/json", text)))
	}
	for path, value := range ripple.Flatten(byIndex, text) {
		s.fields[half+canonical(path)] = value
	}
}

// line keeps what is no field. Of several that begin alike each has a quote more.
func (s *spoken) line(half, line string) {
	word, _, _ := strings.Cut(line, " ")
	key := half + `"` + name().ReplaceAllString(word, "<$1>") + `"`
	for s.fields[key] != "" {
		key += `"`
	}
	s.fields[key] = line
}

// canonical is one way to write a path: keys that were joined, and those that were not, look alike.
func canonical(path string) string {
	return strings.Trim(strings.NewReplacer("[", ".", "]", "", "..", ".").Replace(path), ".")
}

// spokenOf is an exchange of this run; its names have the numbers of this run.
func spokenOf(f *fact, n *Names, in style, strict bool) *spoken {
	s := parseEntry(Entry{Text: n.exchange(f.entry.Text, in)}, strict)
	s.fact = f
	for name, header := range map[string]string{"sends": "Content-Type", "accepts": "Accept", "upgrades to": "Upgrade"} {
		if value := short(f.Sent.Header.Get(header)); value != "" {
			s.fields[asks+name] = value
		}
	}
	if o, ok := f.answered.(object); ok {
		text, _ := json.Marshal(o)
		s.object = map[string]string{}
		for path, value := range ripple.Flatten(byIndex, text) {
			s.object[answers+canonical(path)] = n.Replace(value)
		}
	}
	return s
}

// value is a field of this run: as it was told, or else out of the whole answer.
func (s *spoken) value(path string) string {
	if v, ok := s.fields[path]; ok {
		return v
	}
	return s.object[path]
}

// binding is what the names of a file mean in this run.
type binding struct {
	now map[string]string // <uid:1> to <uid:4>
	was map[string]string // the other way; anew for each command, since a recording that was added does not know the one before
}

func (b *binding) next() { b.was = map[string]string{} }

// same compares two texts, in which names stand for values. Without b any value will do.
func same(recorded, now string, b *binding) bool {
	recorded, now = squeeze(recorded), squeeze(now)
	r, a := name().FindAllStringSubmatchIndex(recorded, -1), name().FindAllStringSubmatchIndex(now, -1)
	if len(r) != len(a) || name().ReplaceAllString(recorded, "<>") != name().ReplaceAllString(now, "<>") {
		return false
	}
	for i := range r {
		if recorded[r[i][2]:r[i][3]] != now[a[i][2]:a[i][3]] {
			return false
		}
		if b != nil && !b.means(recorded[r[i][0]:r[i][1]], now[a[i][0]:a[i][1]]) {
			return false
		}
	}
	return true
}

// means notes what a name stands for, and says whether that can be.
func (b *binding) means(recorded, now string) bool {
	// Resource versions and times have no number. Their order depends on when controllers write.
	if name().FindStringSubmatch(recorded)[2] == "" {
		return true
	}
	if b.now[recorded] == "" && b.was[now] == "" {
		b.now[recorded], b.was[now] = now, recorded
	}
	return b.now[recorded] == now && (b.was[now] == "" || b.was[now] == recorded)
}
