// Package oldest implements --oldest-version. It reports the resources, fields and CEL features that clients use and
// that an earlier Kubernetes lacks or disables by default. It never changes how a request is served.
//
// README.md has the reading order and the design decisions.
package oldest

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync"
)

// The minor versions that facts.txt covers.
const (
	first  = 30
	served = 38
)

// FlagHelp describes --oldest-version.
var FlagHelp = fmt.Sprintf("Report the resources, fields and CEL features in use that this Kubernetes version "+
	"(1.%d to 1.%d) lacks or disables by default", first, served)

// A Version is a minor version of Kubernetes: 32 stands for 1.32.
type Version int

func (v Version) String() string { return fmt.Sprintf("1.%d", int(v)) }

var versionSyntax = regexp.MustCompile(`^v?1\.(\d+)(\.\d+)?$`)

// Parse reads the value of --oldest-version. A patch number is accepted and ignored.
func Parse(text string) (Version, error) {
	if parts := versionSyntax.FindStringSubmatch(text); parts != nil {
		minor, err := strconv.Atoi(parts[1])
		if err == nil && first <= minor && minor <= served {
			return Version(minor), nil
		}
	}
	return 0, fmt.Errorf("--oldest-version=%s: must be a Kubernetes version from 1.%d to 1.%d", text, first, served)
}

// A Finding is one use of a feature that the oldest version does not offer.
type Finding struct {
	Object string // RESOURCE/NAMESPACE/NAME, or "VERB RESOURCE" if the resource itself is too new
	Field  string // empty if the finding is about the whole request
	Text   string // names the version that has the feature
}

// Subject returns what --ignore matches.
func (f Finding) Subject() string { return strings.TrimSpace(f.Object + " " + f.Field) }

func (f Finding) String() string { return f.Subject() + ": " + f.Text }

// A Checker examines the requests of one server. Both Intercept and Plugin must be installed.
type Checker struct {
	oldest Version
	facts  *facts
	report func(Finding)

	mu       sync.Mutex
	reported map[Finding]bool
}

// maxRemembered bounds the memory of a long-running server, which may then report a finding again.
const maxRemembered = 10_000

// NewChecker returns a Checker that calls report once for each finding, before the client gets its response.
func NewChecker(oldest Version, report func(Finding)) *Checker {
	return &Checker{oldest: oldest, facts: loadFacts(), report: report, reported: map[Finding]bool{}}
}

// found reports a finding, and warns the client each time.
func (c *Checker) found(f Finding, warn func(text string)) {
	warn(fmt.Sprintf("kuberow: not in %s: %s", c.oldest, f))
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.reported[f] {
		return
	}
	if len(c.reported) == maxRemembered {
		clear(c.reported)
	}
	c.reported[f] = true
	c.report(f)
}
