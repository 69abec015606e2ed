package recording

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// CurrentFormat is the only format that is written and compared. [Read] converts the others (convert.go).
const CurrentFormat = 8

// The earlier formats, by what was new in each.
const (
	StrictFormat      = 2 // an unrecorded write fails
	FlatFormat        = 3 // a body has every value, one field per line
	NestedFormat      = 4 // a body is YAML
	TerminalFormat    = 5 // changes to the kubeconfig last
	SharedShellFormat = 6 // the directory and the variables last
	OneShellFormat    = 7 // one shell runs all lines
)

const formatHeader = "# kuberow recording, format "

func header(format int) string { return fmt.Sprint(formatHeader, format) }

var (
	resemblesHeader = lazyregexp.New(`(?i)^# ?kuberow recording\W*format\W*(\w+)\W*$`)
	requestLine     = lazyregexp.New(`(?m)^> [A-Z]+ /`)
	resultLine      = lazyregexp.New(`(?m)^(> [A-Z]+ /|\|( |$))`)
)

// formatOf returns 0 for a text without a header.
func formatOf(text string) (int, error) {
	for line := range strings.Lines(text) {
		if line[0] != '#' {
			continue
		}
		m := resemblesHeader().FindStringSubmatch(squeeze(line))
		if m == nil {
			continue
		}
		format, err := strconv.Atoi(m[1])
		switch {
		case err != nil || format < 1:
			return 0, fmt.Errorf("invalid recording format %q", m[1])
		case squeeze(line) != header(format):
			return 0, fmt.Errorf("invalid header; write %q", header(format))
		case format > CurrentFormat:
			return 0, fmt.Errorf("recording format %d needs a newer kuberow; this one reads up to %d", format, CurrentFormat)
		}
		return format, nil
	}
	return 0, nil
}

// Read parses the part of a recording before its input files, in any format. A text without a header is a draft,
// unless it has results as format 1 wrote them.
func Read(text string) (*File, error) {
	format, err := formatOf(text)
	switch {
	case err != nil:
		return nil, err
	case format >= FlatFormat && HasConflicts(text):
		return ParseConflicted(text)
	case format >= FlatFormat:
		return Parse(text)
	case format > 0:
		return parseStated(text, format)
	}
	draft, err := Parse(text)
	if err == nil && !draft.mayBeFormat1() || !resultLine().MatchString(text) {
		return draft, err
	}
	f, err := parseStated(text, 1)
	if err == nil && f.Origin.LostChange != 0 && !requestLine().MatchString(text) {
		return nil, fmt.Errorf("line %d changes the shell, and the file has output but no header; make %q the first line "+
			"if later lines need the change, or else %q", f.Origin.LostChange, header(CurrentFormat), header(1))
	}
	return f, err
}

func (f *File) mayBeFormat1() bool {
	hasResult := func(s *Step) bool { return len(s.requests)+len(s.output) > 0 }
	isContinued := func(s *Step) bool { return strings.Contains(s.Command, "\n") }
	return f.Shell == "" && slices.ContainsFunc(f.Steps, hasResult) && !slices.ContainsFunc(f.Steps, isContinued)
}
