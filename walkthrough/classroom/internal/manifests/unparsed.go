package manifests

// Documents that are meant as objects, but cannot be read as such.

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/textfile"
	"kuberow/walkthrough/classroom/internal/typo"
)

// Unparsed is such a document, with what its text shows of the object.
type Unparsed struct {
	Place      string // such as web.yaml:6
	Kind, Name string // either may be empty
}

var (
	kindLine   = lazyregexp.New(`(?m)^\W?kind["']?\s*:\s*["']?(\w+)`)
	nameLine   = lazyregexp.New(`(?s)metadata["']?\s*:.*?\bname["']?\s*:[ \t"']*([\w.-]*)`)
	syntaxLine = lazyregexp.New(`^yaml: line (\d+): `)
)

func (s *Set) addUnparsed(place string, text []byte) {
	u := Unparsed{Place: place}
	text = textfile.PlainSpaces(text)
	if kind := kindLine().FindSubmatch(text); kind != nil {
		u.Kind = string(kind[1])
	}
	if name := nameLine().FindSubmatch(text); name != nil {
		u.Name = string(name[1])
	}
	s.Unparsed = append(s.Unparsed, u)
}

// rejectSyntax reports a document that is not valid YAML or JSON.
func (s *Set) rejectSyntax(file string, d *document) {
	place := d.placeIn(file)
	message := d.err.Error()
	if match := syntaxLine().FindStringSubmatch(message); match != nil {
		place = file + ":" + match[1]
		message = "invalid YAML: " + strings.TrimPrefix(message, match[0]) + textfile.TabAdvice(d.err, d.inPlace())
	}
	s.report(Rejected, place, message)
	s.Findings = append(s.Findings, d.oddSpace(file)...)
	s.addUnparsed(place, d.text)
}

// rejectDocument reports a valid document that is not an object.
func (s *Set) rejectDocument(file string, d *document, message string) {
	s.report(Rejected, d.placeIn(file), message)
	s.Findings = append(s.Findings, d.oddSpace(file)...)
	if d != nil {
		s.addUnparsed(d.placeIn(file), d.text)
	}
}

func notSet(key string, fields map[string]any) string {
	message := key + " not set"
	if meant := typo.Closest(key, slices.Sorted(maps.Keys(fields))); meant != "" && meant != key {
		message += fmt.Sprintf("; did you mean %s by %q?", key, meant)
	}
	return message
}

// placeIn returns where the document starts. Like oddSpace, it accepts nil for the output of a kustomization.
func (d *document) placeIn(file string) string {
	if d == nil {
		return file
	}
	line := d.linesBefore + 1
	if roots := d.nodes(); roots != nil { // which skips comments
		line = roots[0].Line
	}
	return fmt.Sprint(file, ":", line)
}

// oddSpace returns a finding if the document has a character that only looks like a space.
func (d *document) oddSpace(file string) []Finding {
	if d == nil {
		return nil
	}
	line, advice := textfile.OddSpace(d.text)
	if line == 0 {
		return nil
	}
	return []Finding{NewFinding(Rejected, fmt.Sprint(file, ":", d.linesBefore+line), advice)}
}
