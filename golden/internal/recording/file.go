// Package recording implements the files of `kuberow replay`. It runs nothing: package replay feeds it exchanges.
//
// A [Run] observes the commands of a [File] once, and learns which values the cluster chose (chosen.go) and which are
// secret (secrets.go). It leaves out requests that depend on timing (timing.go), and describes the others line by
// line (describe.go), with placeholders for those values and for readings of the clock (mask.go).
//
// [File.Merge] records what several runs agree on, and [File.Compare] checks a new run against that.
//
// All of this works on one line per field, with its path as the key. A file has the fields as nested YAML
// (yaml_write.go, yaml_read.go). [Read] converts the files of earlier formats (convert.go, stated.go).
package recording

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
	"kuberow/walkthrough/inspect/predicate"
)

// A File is a list of commands and their expected results. docs/wire-reference.md describes its syntax.
type File struct {
	Shell            string   // empty for the default
	Simulation, Seed string   // of the cluster; empty for the default
	Assumed          []string // see assumed.go
	OnDocker         bool     // the pods run as real containers
	Readable         bool     // see secrets_readable.go
	CasePatterns     []string // see cases.go
	BaseCase         string
	Misfit           error // of a case whose section no longer fits the base case
	Origin           Origin
	Steps            []*Step

	salt     string   // see secrets_salt.go
	clients  []string // see clients.go
	kubectls []string // the versions for which a file of format 1 or 2 has statements
	trailer  []string // comments after the last command
	rules    rules    // for all commands; their text is in the first step's prose
	sections []section

	findings         []line // see findings.go
	findingsUnknown  bool
	comparesRequests bool // see hasControllersRequests
}

// A Step is one command. The user writes everything but its result.
type Step struct {
	Line    int // in the file, from 1
	Command string
	Setup   bool // a "!" line, which has no result
	result

	prose []string // the lines above the command
	below []string // its ignore rules, with their comments
	rules rules

	stated []*statement // see stated.go
}

// A result is what a command did. In a file its texts are patterns, and in a run they are plain.
type result struct {
	requests []*request
	output   []line
	anyOrder bool // of the output
	exit     int
	polled   bool     // in a run: the command repeated a read
	printed  []string // in a run: all output, even if it is ignored, to explain a failure

	afterPacked bool // in a run: the output may have parts of a compressed Secret
}

func (r *result) isEmpty() bool { return len(r.requests) == 0 && len(r.output) == 0 && r.exit == 0 }

// Exit returns the recorded exit status.
func (s *Step) Exit() int { return s.exit }

// BeginsToFail reports whether a command that has a recorded result now fails in a new way.
func (s *Step) BeginsToFail(exit int) bool { return exit != 0 && exit != s.exit && !s.isEmpty() }

type request struct {
	head        line   // the method, path and query
	status      string // such as "200 OK"; in a file also "200 OK or 404 Not Found"
	sent        []line
	answer      []line   // the server's warnings, its error, and what it changed
	assertions  []line   // on the response's body; the user writes them
	aboveStatus []string // comments
	unordered   []string // see unordered.go
	background  bool
	barrier     bool // in a file: this write and later ones start after the earlier ones

	base []line // while a file is written: see like_write.go

	exchange *Exchange     // in a run
	routine  bool          // in a run: see helm.go
	body     func() []line // in a run: all fields of the response
	samples  []*request    // in a merged file: one per run, or nil where the run lacked it
}

// A line is a field, the head of a request, or a line of output.
type line struct {
	key, text string
	typed     bool // text is JSON other than a string
	optional  bool
	parts     varying.Pattern // of a secret that varies in part, with hashes for the rest
	traits    []string        // in a file: see traits.go

	test predicate.Test // of an assertion that has operators

	number   int      // in the file
	comments []string // above it
	raw      string   // in a run: the text without placeholders, which is never printed
	secret   bool     // in a run
	masker   *masker  // in a run, if raw is a field's value
	settings []line   // in a run: see secrets_settings.go
	samples  []line   // in a merged file
	replaces *line    // in a merged file

	inherited     bool   // in a file: see like.go
	folded        []line // in a run: see schema.go
	besideWarning bool   // in a run: a server's warning was printed in this line
}

// route returns the method and path.
func (r *request) route() string {
	route, _, _ := strings.Cut(r.head.text, "?")
	return route
}

func (r *request) field(key string) string {
	if i := slices.IndexFunc(r.sent, func(l line) bool { return l.key == key }); i >= 0 {
		return r.sent[i].text
	}
	return ""
}

// title identifies a request among those of its command.
func (r *request) title() string {
	name := r.nameInBody() + r.field("metadata.generateName")
	if name != "" && strings.HasPrefix(r.head.text, http.MethodPost) {
		return r.route() + " (" + name + ")"
	}
	return r.route()
}

// class returns the method and the resource, without a namespace or name.
func (r *request) class() string {
	method, _, _ := strings.Cut(r.route(), " ")
	t := r.target()
	return strings.Join([]string{method, t.group, t.resource, t.subresource}, " ")
}

// object identifies what a write stores, whatever its method. It returns "" for other requests.
func (r *request) object() string {
	method, _, _ := strings.Cut(r.route(), " ")
	t := r.target()
	name := cmp.Or(t.name, r.nameInBody())
	if name == "" || !slices.Contains([]string{http.MethodPost, http.MethodPut, http.MethodPatch, objectMethod}, method) {
		return ""
	}
	return strings.Join([]string{t.group, t.namespace, t.resource, name, t.subresource}, " ")
}

func (r *request) isWrite() bool {
	method, path, _ := strings.Cut(r.route(), " ")
	return isWrite(method, path, r.field(headerKey("Upgrade")) != "")
}

// review matches the POST requests that store nothing.
var review = lazyregexp.New(`/apis/(authentication|authorization)\.k8s\.io/.*reviews$`)

// isWrite counts exec and attach, which are GET requests over WebSocket.
func isWrite(method, path string, upgrade bool) bool {
	if method == http.MethodGet || method == http.MethodHead || method == http.MethodOptions {
		return upgrade
	}
	return !review().MatchString(path)
}

// ChecksNothing reports whether no command has a recorded request or output.
func (f *File) ChecksNothing() bool {
	for _, s := range f.Steps {
		expected := f.expected(s)
		if len(expected.requests) > 0 || len(expected.output) > 0 {
			return false
		}
	}
	return true
}

// NeedsNewResults reports whether an update must record a file again although it passes.
func (f *File) NeedsNewResults(run *Run) bool {
	probe := *f
	gainsFinding := probe.RecordFindings([]*Run{run}) && len(probe.findings) > 0 // whose name may be random
	return f.comparesRequests || gainsFinding || run.secrets.readable && f.HasHashes()
}

// Failures counts the commands that are recorded as failing.
func (f *File) Failures() (n int) {
	for _, s := range f.Steps {
		if s.exit != 0 {
			n++
		}
	}
	return n
}

// Requests counts the recorded requests that are not ignored.
func (f *File) Requests() (n int) {
	for _, s := range f.Steps {
		n += len(f.expected(s).requests)
	}
	return n
}

func (f *File) rulesOf(s *Step) rules { return slices.Concat(f.rules, s.rules) }

func (f *File) expected(s *Step) *result { return f.rulesOf(s).apply(s.result) }
