package recording

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"kuberow/golden/internal/script"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/shellword"
)

// An Origin describes the text from which a file was converted. It selects no behavior, and only explains a failure.
type Origin struct {
	Format int // CurrentFormat if nothing was converted

	SeededKeys       bool // the cluster's keys derived from the seed
	EmptiedNamespace bool // it records what happened when a deleted Namespace was emptied at once

	// LostChange is the first line that ends in a change to a shell of its own, or 0. Its author may expect it to last.
	LostChange int
}

// The settings of earlier formats that are now always on.
const (
	randomKeysHeader = "# keys: random"
	namespaceHeader  = "# namespace-deletion: delayed"
)

// convert rewrites the settings and commands of an earlier format, so that they do the same in the current one.
func (p *parser) convert() {
	f := p.file
	f.Origin.Format = p.format
	if p.format < OneShellFormat {
		p.convertShells()
	}
	f.findingsUnknown = f.findingsUnknown || p.format < CurrentFormat
	if p.format < CurrentFormat && f.Simulation != readyMode && !f.OnDocker {
		f.Assumed = []string{"*"}
	}
}

func (p *parser) convertShells() {
	f := p.file
	f.Shell = "sh"
	f.Simulation = cmp.Or(f.Simulation, readyMode)
	f.Origin.SeededKeys = f.Seed != "" && !slices.Contains(p.formerSettings, randomKeysHeader)
	f.Origin.EmptiedNamespace = !slices.Contains(p.formerSettings, namespaceHeader) &&
		slices.ContainsFunc(f.Steps, (*Step).missesDeletedObject)
	for i, s := range f.Steps {
		if p.format < SharedShellFormat && i+1 < len(f.Steps) && script.EndsInChange(s.Runnable()) {
			f.Origin.LostChange = cmp.Or(f.Origin.LostChange, s.Line)
		}
		if p.format == SharedShellFormat {
			s.convertShared()
		} else {
			s.convertSeparate(p.format, slices.ContainsFunc(s.output, isShellMessage))
		}
	}
}

// HasNewCommand reports whether a command that is compared has neither a result, nor rules that could explain that.
func (f *File) HasNewCommand() bool {
	return slices.ContainsFunc(f.commands(), func(s *Step) bool {
		isSilent := script.IsBackground(s.Runnable()) || script.EndsInChange(strings.Trim(s.Runnable(), "()"))
		return !isSilent && s.isEmpty() && len(s.rules)+len(s.stated) == 0
	})
}

// isShellMessage recognizes a complaint of dash, BusyBox or bash about a line.
func isShellMessage(l line) bool { return strings.HasPrefix(l.text, "sh: ") }

var changesKubeconfig = lazyregexp.New(`\bconfig +(set|use|unset|delete-|rename-)`)

// convertSeparate is for a line that had a shell of its own.
func (s *Step) convertSeparate(format int, complains bool) {
	command := s.Runnable()
	switch {
	case script.IsBackground(command):
	case complains || !script.IsComplete(command) || script.Reads(command, "$"):
		s.Command = "sh -c " + shellword.Quote(s.Command)
	case format < TerminalFormat && changesKubeconfig().MatchString(command):
		s.Command = `cp "$KUBECONFIG" "$KUBECONFIG.copy"; KUBECONFIG=$KUBECONFIG.copy; ` + s.Command
		s.isolate()
	default:
		if script.Reads(command, "?") && !strings.HasPrefix(command, "true; ") {
			s.Command = "true; " + s.Command
		}
		if script.MayChangeShell(command) {
			s.isolate()
		}
	}
}

// convertShared is for a line that passed on its variables and directory, but not its shell.
func (s *Step) convertShared() {
	if command := s.Runnable(); !script.IsComplete(command) {
		s.Command = "sh -c " + shellword.Quote(s.Command)
	} else if script.HasFinalEffect(command) {
		s.isolate()
	}
	for i, l := range s.output { // each command was the second line of what its shell read
		s.output[i].text = secondLine().ReplaceAllString(l.text, "${1}1: ")
	}
}

var secondLine = lazyregexp.New(`^(sh: (?:eval: )?(?:line )?)2: `)

// isolate puts the command in a subshell.
func (s *Step) isolate() {
	asWord := func(mask string) string { return strings.Repeat("x", len(mask)) } // or it would parse as redirections
	end := script.End(numberedSecret().ReplaceAllStringFunc(s.Command, asWord))
	opening := "("
	if strings.HasPrefix(s.Command, "(") { // two would start arithmetic
		opening = "( "
	}
	s.Command = opening + s.Command[:end] + ")" + s.Command[end:]
}

// missesDeletedObject reports whether a command is recorded to delete a Namespace, and then to miss another object.
func (s *Step) missesDeletedObject() bool {
	deletesNamespace := func(r *request) bool { return DeletesNamespace(r.route()) }
	misses := func(r *request) bool {
		return strings.HasPrefix(r.route(), http.MethodDelete) &&
			!deletesNamespace(r) && strings.Contains(r.status, "404")
	}
	return slices.ContainsFunc(s.requests, deletesNamespace) && slices.ContainsFunc(s.requests, misses)
}

var namespaceDeletion = lazyregexp.New(`^DELETE .*/api/v1/namespaces/[^/]+$`)

// DeletesNamespace takes a request's method and path.
func DeletesNamespace(route string) bool { return namespaceDeletion().MatchString(route) }
