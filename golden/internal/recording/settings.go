package recording

import (
	"errors"
	"slices"
	"strings"
)

// These settings are the user's choice. An update never adds one.
const (
	// DockerHeader runs a file's pods as real containers.
	DockerHeader   = "# container-runtime: docker"
	readableHeader = "# secrets: readable"
)

// setting reports whether a comment above the first command is one of the settings that format 8 has added. An earlier
// format has them too, so that a user can add one before the update that converts the file.
func (p *parser) setting(words string) bool {
	f := p.file
	pattern, isPattern := strings.CutPrefix(words, casesHeader)
	name, isName := strings.CutPrefix(words, baseCaseHeader)
	usesCase := func(text string) bool { return strings.Contains(text, CaseVariable) }
	switch {
	case words == DockerHeader:
		f.OnDocker = true
	case words == readableHeader:
		f.Readable = true
	case words == unknownFindings:
		f.findingsUnknown = true
	case !isPattern && !isName:
		return false
	case p.format < CurrentFormat && !slices.ContainsFunc(p.lines, usesCase): // it is a comment, and must stay one
		p.prose = append(p.prose, indent+words)
	case isPattern:
		f.CasePatterns = append(f.CasePatterns, pattern)
	default:
		f.BaseCase, _ = unquote(name) // an update replaces a name that no case has
	}
	return true
}

func (f *File) ownSettings() (lines []string) {
	if f.OnDocker {
		lines = append(lines, DockerHeader)
	}
	if f.Readable {
		lines = append(lines, readableHeader)
	}
	return append(lines, prefixed(casesHeader, f.CasePatterns)...)
}

func (f *File) checkSettings() error {
	if f.OnDocker && (f.Simulation != "" || f.Seed != "" || len(f.Assumed) > 0) {
		return errors.New(`real containers are not simulated, so delete the lines "# pod-simulation", "# deterministic" ` +
			`and "# assume-success"`)
	}
	return nil
}
