package endstate

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	kjson "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/yamllimit"
)

const (
	formatKey     = "format" // cannot be the name of an object, which has a slash
	currentFormat = 4
	oldestFormat  = 2           // from this one on, a file at most lacks a salt, and so is read as the current one
	deletedField  = "<deleted>" // the only field of an object of the setup that no longer exists
)

// A Golden is an expected end state. Its file is YAML that maps each object to its fields.
type Golden struct {
	objects objects
	rules   map[place]rules
	salt    salt
	// FirstFormat means that the file has no format line. It lacks values, and is only fit for the check in convert.go.
	FirstFormat bool

	// What it was made from, unless that is a file.
	runs       []*Snapshot
	references map[string][]*Reference // by the suffix of their stage
	ignored    func(string) bool
}

// Golden returns what the clean runs changed. ignored is asked about each object, and each field after a space.
func (ref *Reference) Golden(ignored func(string) bool) *Golden {
	all := maps.Clone(ref.objects)
	for _, name := range ref.deleted {
		all[name] = object{own: true}.withFields(fields{deletedField: true})
	}
	g := &Golden{objects: objects{}, rules: map[place]rules{}, runs: ref.runs, ignored: ignored}
	g.references = map[string][]*Reference{}
	g.addRules(ref, "")
	counts := map[string]int{}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		o := all[name]
		if !o.own || o.setup || ignored(name) {
			continue
		}
		kept := maps.Clone(o.fields())
		maps.DeleteFunc(kept, func(field string, _ any) bool { return ignored(name + " " + field) })
		counts[unnumbered(name)]++
		g.objects[numbered(unnumbered(name), counts[unnumbered(name)])] = o.withFields(kept)
	}
	return g
}

// Add adds the objects of each checkpoint. Their names end in its stage, in parentheses.
func (g *Golden) Add(checkpoints Checkpoints, ignored func(string) bool) {
	staged := map[string][]object{}
	for cue, references := range checkpoints {
		stage := " (" + cue.Stage() + ")"
		for _, ref := range references {
			g.addRules(ref, stage)
			for name, o := range ref.Golden(ignored).objects {
				name = unnumbered(name) + stage
				staged[name] = append(staged[name], o)
			}
		}
	}
	byContents := func(a, b object) int { return strings.Compare(fmt.Sprint(a.fields()), fmt.Sprint(b.fields())) }
	for name, all := range staged {
		slices.SortFunc(all, byContents)
		for i, o := range all {
			g.objects[numbered(name, i+1)] = o
		}
	}
}

var stageSuffix = lazyregexp.New(` \((` + beforeCleanup + `|` + beforeNamespace + `)\)`)

// unstage moves the stage from the name of an object to the text, so that one pattern ignores it at every stage.
func unstage(differences []Difference) []Difference {
	for i, d := range differences {
		if suffix := stageSuffix().FindString(d.Object); suffix != "" {
			differences[i].Object = strings.Replace(d.Object, suffix, "", 1)
			differences[i].Text += suffix
		}
	}
	return differences
}

// Compare returns how got differs from g. got must come from [Reference.Golden].
func (g *Golden) Compare(got *Golden) []Difference {
	g = g.withMaskedHashes(got)
	var differences []Difference
	if g.FirstFormat {
		differences = compareFirstFormat(g.objects, got)
	} else {
		aligned := align(g.objects, g.salt.applyToObjects(got.objects))
		differences = append(compare(g.objects, aligned), g.brokenRules(got)...)
	}
	differences = slices.DeleteFunc(differences, func(d Difference) bool { return got.isOlderHash(d, g.salt) })
	return unstage(slices.DeleteFunc(differences, isNewerJobLabel))
}

var generatedJobLabel = lazyregexp.New(
	`^metadata\.labels(\.|\[batch\.kubernetes\.io/)(job-name|controller-uid)\]?$`)

// isNewerJobLabel reports whether a file only lacks a label that earlier releases did not generate for every Job.
func isNewerJobLabel(d Difference) bool {
	return d.want == nil && resourceOf(d.Object) == "jobs" && generatedJobLabel().MatchString(d.Field)
}

// Marshal returns the text of the file.
func (g *Golden) Marshal() ([]byte, error) {
	file := map[string]fields{}
	for name, o := range g.objects {
		file[name] = maps.Clone(o.fields())
	}
	for at, rules := range g.rules {
		for suffix, value := range rules {
			if object := file[at.object]; object != nil {
				object[at.field+suffix] = value
			}
		}
	}
	s := g.salt
	if hasHashes(file) {
		s = s.orNew()
	}
	for name, object := range file {
		file[name] = s.applyToFields(name, object)
	}
	text := []byte(s.header() + "\n")
	if len(file) == 0 {
		return text, nil
	}
	body, err := yaml.Marshal(file)
	return append(text, body...), err
}

// MarshalJSON writes an empty value as itself, and a wildcard as a string.
func (s symbol) MarshalJSON() ([]byte, error) {
	if s == varies || s == optional {
		return json.Marshal(string(s))
	}
	return []byte(s), nil
}

var formatLine = lazyregexp.New(`(?m)^` + formatKey + `:`)

// NamesFormat reports whether a text has a format line, even if it does not parse, as after a merge conflict.
func NamesFormat(text []byte) bool { return formatLine().Match(text) }

// ParseGolden reads a file of any format.
func ParseGolden(text []byte) (*Golden, error) {
	var raw map[string]json.RawMessage
	if err := yamllimit.UnmarshalStrict(text, &raw); err != nil {
		return nil, err
	}
	format, hasFormat := raw[formatKey]
	number, _ := strconv.Atoi(strings.Trim(string(format), `"`)) // 0 is no format either
	if hasFormat && (number < oldestFormat || number > currentFormat) {
		return nil, fmt.Errorf("this release cannot read format %s; upgrade kuberow, or rewrite the file with --update",
			format)
	}
	delete(raw, formatKey)
	g := &Golden{objects: objects{}, rules: map[place]rules{}, FirstFormat: !hasFormat}
	if value, found := raw[saltKey]; found && json.Unmarshal(value, &g.salt) != nil {
		return nil, fmt.Errorf("%s must be a string", saltKey)
	}
	delete(raw, saltKey)
	for _, name := range slices.Sorted(maps.Keys(raw)) {
		parsed, err := parseFields(raw[name])
		if err == nil && hasFormat {
			err = g.takeRules(name, parsed)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		g.objects[name] = object{own: true}.withFields(parsed)
	}
	return g, nil
}

func parseFields(text []byte) (fields, error) {
	var values map[string]any
	if err := kjson.Unmarshal(text, &values); err != nil { // unlike encoding/json, it keeps integers exact
		return nil, fmt.Errorf("expected one line per field, but found %.40s", text)
	}
	parsed := fields{}
	for field, value := range values {
		switch v := value.(type) {
		case nil:
			value = null
		case string:
			if symbol(v) == varies || symbol(v) == optional {
				value = symbol(v)
			}
		case map[string]any, []any:
			encoded, _ := json.Marshal(v) // it came from JSON
			value = symbol(encoded)
			if value != emptyObject && value != emptyList {
				return nil, fmt.Errorf("%s has nested values; write each on a line with its whole path", field)
			}
		}
		parsed[field] = value
	}
	return parsed, nil
}
