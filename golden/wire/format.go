package wire

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"kuberow/golden/internal/recording"
	"kuberow/internal/base/lazyregexp"
	"kuberow/walkthrough/inspect/ripple"
)

// A recording's format decides how an exchange is written. Replay writes the exchanges of the current run
// in the file's format before it compares them, so the text of a released format must not change.
//
// Format 1 has no header. It shortens request bodies, and whatever it omits is not compared.
// Format 2 has every write in full, and omits the parts of responses that depend on the timing of controllers.
// Formats 3 to 6 have their own parser and rules, in internal/recording.
const (
	formatHeader = "# kuberow recording, format "
	strictFormat = 2
	latestFormat = recording.SharedShellFormat
)

var resemblesHeader = lazyregexp.New(`(?i)^# ?kuberow recording\W*format\W*(\d+)\W*$`)

func parseFormat(text string) (int, error) {
	format, err := strconv.Atoi(text)
	if err != nil || format < 1 {
		return 0, fmt.Errorf("invalid recording format %q", text)
	}
	if format > strictFormat && format <= latestFormat {
		return 0, fmt.Errorf("format %s is read by Replay.File, and not by this parser", text)
	}
	if format > latestFormat {
		return 0, fmt.Errorf("recording format %d needs a newer kuberow; this one reads up to %d", format, latestFormat)
	}
	return format, nil
}

const simulationHeader = "# pod-simulation: "

var systemPods = lazyregexp.New(`^system-pods( add-ons( \S+)?)?$`)

func parseSimulation(mode string) (string, error) {
	if mode != "full" && mode != "ready" && !systemPods().MatchString(mode) {
		return "", fmt.Errorf("invalid pod-simulation %q; must be full or ready, or else system-pods", mode)
	}
	return mode, nil
}

// PodSimulation returns the value of --pod-simulation that a recording needs, or "system-pods" if it needs that flag.
// The latter may be followed by the word add-ons, and then by the value of --node-names.
func PodSimulation(path string) (string, error) {
	d, err := readOutline(path)
	if err != nil {
		return "", err
	}
	return cmp.Or(d.file.simulation, "ready"), nil
}

const seedHeader = "# deterministic: "

// Seed returns the seed of the deterministic cluster that a recording needs, or "" if it needs none.
func Seed(path string) (string, error) {
	d, err := readOutline(path)
	if err != nil {
		return "", err
	}
	return d.file.seed, nil
}

// NeedsKeysFromSeed reports whether a recording was made on a cluster whose keys derived from seed. Its certificates and
// tokens are then compared exactly, so it passes only with those keys.
func NeedsKeysFromSeed(path, seed string) (bool, error) {
	d, err := readDocument(path)
	if err != nil {
		return false, err
	}
	return d.needsKeysFromSeed(seed), nil
}

func (d *document) needsKeysFromSeed(seed string) bool {
	if d.isUnrecorded() {
		return false
	}
	return d.current == nil || d.current.Seed == seed && !d.current.RandomKeys // formats 1 and 2 cannot mask keys
}

// style returns how exchanges are written in the file.
func (f *File) style() style {
	return style{width: fileWidth, file: true, strict: f.format >= strictFormat}
}

// explicitNull stands for null in a patch, where it deletes a field. In other bodies null means unset.
type explicitNull string

// withExplicitNulls returns a copy of v whose nulls survive printing and flattening.
func withExplicitNulls(v any) any {
	switch v := v.(type) {
	case nil:
		return explicitNull("null")
	case object:
		fields := object{}
		for name, value := range v {
			fields[name] = withExplicitNulls(value)
		}
		return fields
	case []any:
		list := make([]any, len(v))
		for i, value := range v {
			list[i] = withExplicitNulls(value)
		}
		return list
	}
	return v
}

var listIndex = lazyregexp.New(`\[\d+\]`)

// requestedChanges returns the changes to fields that the request names.
// Any other change since the client last saw the object may be a controller's.
func requestedChanges(r *reading, before, after any) []ripple.Field {
	if r.Method != http.MethodPatch {
		return nil
	}
	requested := map[string]bool{}
	for path := range ripple.Flatten(byIndex, plain(withExplicitNulls(r.asked))) {
		requested[listIndex().ReplaceAllString(path, "")] = true
	}
	return slices.DeleteFunc(changes(before, after), func(f ripple.Field) bool {
		return !requested[listIndex().ReplaceAllString(f.Path, "")]
	})
}

// responseStart returns the index of the status line in the text of an exchange, or len(lines).
func responseStart(lines []string) int {
	if i := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, "< ") }); i >= 0 {
		return i
	}
	return len(lines)
}

// exchange masks the text of an exchange. In format 2, a duration in a request is a value, not an age.
func (n *Names) exchange(lines []string, s style) []string {
	at := responseStart(lines)
	if !s.strict || at == 0 {
		return n.lines(lines)
	}
	request := strings.Split(n.replaceExceptAges(strings.Join(lines[:at], "\n")), "\n")
	return append(request, n.lines(lines[at:])...)
}

// buildInfo matches the fields of /version that differ between builds of one release, as JSON, YAML, Go and
// Python print them.
var buildInfo = lazyregexp.New(
	`(?i)\b((?:go_?version|git_?commit|git_?tree_?state|build_?date|compiler|platform)["']?: ?)` +
		`(?:"[^"]*"|'[^']*'|[^\s,}]+)|\bgo1\.\d+\.\d+`)

func maskBuildInfo(lines []string) []string {
	masked := make([]string, len(lines))
	for i, line := range lines {
		masked[i] = buildInfo().ReplaceAllString(line, "$1<build>")
	}
	return masked
}
