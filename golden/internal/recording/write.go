package recording

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"kuberow/internal/base/lazyregexp"
)

const (
	simulationHeader = "# pod-simulation: "
	seedHeader       = "# deterministic: "
	shellHeader      = "# shell: "
	indent           = "    "
	blockIndent      = indent + "  "
	backgroundLine   = "in the background" // up to format 3
	backgroundKey    = "(background)"
	anyOrderLine     = "|* in any order"
)

// String returns the text that [Parse] reads.
func (f *File) String() string {
	f.findBases()
	lines := []string{header(CurrentFormat)}
	if f.Shell != "" {
		lines = append(lines, shellHeader+f.Shell)
	}
	if f.Simulation != "" {
		lines = append(lines, simulationHeader+f.Simulation)
	}
	lines = append(lines, prefixed(assumeHeader, f.Assumed)...)
	if f.Seed != "" {
		lines = append(lines, seedHeader+f.Seed)
	}
	lines = append(lines, f.ownSettings()...)
	if f.BaseCase != "" && len(f.CasePatterns) > 0 {
		lines = append(lines, baseCaseHeader+quoteIfNeeded(f.BaseCase))
	}
	if f.findingsUnknown && !f.OnDocker {
		lines = append(lines, unknownFindings)
	}
	if len(f.clients) > 0 {
		lines = append(lines, clientsHeader+strings.Join(f.clients, " "))
	}
	settings := len(lines)
	for i, s := range f.Steps {
		if i > 0 && len(f.Steps[i-1].requests) > 0 && !slices.Contains(s.prose, "") {
			lines = append(lines, "")
		}
		lines = append(lines, s.lines()...)
	}
	lines = slices.Concat(lines, f.trailer, f.findingLines(), f.sectionLines())
	if f.salt != "" && slices.ContainsFunc(lines, anyHash().MatchString) {
		lines = slices.Insert(lines, settings, saltHeader+f.salt)
	}
	return strings.Join(lines, "\n") + "\n"
}

func (s *Step) lines() []string {
	lines := slices.Clone(s.prose)
	if s.Setup {
		return append(lines, "! "+s.Command)
	}
	lines = append(lines, "$ "+s.Command)
	lines = append(lines, s.below...)
	for i, r := range s.requests {
		if i == 0 || r.barrier {
			lines = append(lines, "")
		}
		lines = append(lines, r.lines()...)
	}
	if len(s.requests) > 0 && len(s.output) > 0 {
		lines = append(lines, "")
	}
	if s.anyOrder {
		lines = append(lines, anyOrderLine)
	}
	for _, l := range s.output {
		lines = append(lines, l.comments...)
		lines = append(lines, outputLines(l)...)
	}
	if s.exit != 0 {
		lines = append(lines, fmt.Sprint("? ", s.exit))
	}
	return lines
}

func (r *request) lines() []string {
	sent := r.sent
	if len(r.unordered) > 0 {
		sent = append([]line{{key: unorderedKey, text: strings.Join(r.unordered, "\n")}}, sent...)
	}
	if r.background && !r.isObject() {
		sent = append([]line{{key: backgroundKey, text: "true", typed: true}}, sent...)
	}
	lines := slices.Concat(r.head.comments, []string{r.headLine()}, r.writeBody(sent))
	if response := r.responseLines(); len(response) > 1 || !r.isObject() {
		lines = append(lines, response...)
	}
	return lines
}

func (r *request) responseLines() []string {
	lines := append(slices.Clone(r.aboveStatus), "< "+r.status)
	for _, l := range slices.Concat(r.answer, r.assertions) {
		lines = append(lines, l.comments...)
		lines = append(lines, prefixed(indent, append(l.fieldLines(), prefixed(traitMark, l.traits)...))...)
	}
	return lines
}

// marked writes a request's head or a line of output.
func (l line) marked(mark string) string {
	if l.optional {
		mark += "?"
	}
	if l.text == "" {
		return mark
	}
	return mark + " " + quoteIfNeeded(l.text)
}

// typedValue matches a value that is not a string.
var typedValue = lazyregexp.New(
	`^(true|false|null|\{\}|\[\]|-?\d+(\.\d+)?([eE][+-]?\d+)?|<boolean>|<number( [a-z\d -]+)?>)$`)

// fieldLines writes a string of several lines as a block. As in YAML, "|" means that it ends with a line break.
func (l line) fieldLines() []string {
	key := l.key + ": "
	text, endsLine := strings.CutSuffix(l.text, "\n")
	switch {
	case l.parts != "":
		return []string{key + l.text + " = " + string(l.parts)}
	case l.typed:
		return []string{key + l.text}
	case strings.Contains(text, "\n"):
		lines := []string{key + "|-"}
		if endsLine {
			lines[0] = key + "|"
		}
		for part := range strings.SplitSeq(text, "\n") {
			lines = append(lines, blockIndent[len(indent):]+quoteIfNeeded(part))
		}
		return lines
	case typedValue().MatchString(l.text) || operatorSyntax().MatchString(l.text) || strings.IndexAny(l.text, "| ") == 0:
		return []string{key + strconv.Quote(l.text)}
	}
	return []string{key + quoteIfNeeded(l.text)}
}

// quoteIfNeeded protects what an editor might change, and what a terminal would interpret.
func quoteIfNeeded(text string) string {
	if text == "" || text[0] == '"' || strings.HasSuffix(text, " ") || !isPrintable(text) {
		return strconv.Quote(text)
	}
	return text
}

func isPrintable(text string) bool {
	return utf8.ValidString(text) && !strings.ContainsFunc(text, func(r rune) bool { return !strconv.IsPrint(r) })
}
