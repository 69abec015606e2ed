package figures

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"regexp"
	"strings"
)

// An EngineResult is the last run of a suite on a container engine and a system.
type EngineResult struct {
	Engine, System, Cgroup, Suite string
	Origin
	Passed, Skipped, Failed int

	Broken bool `json:",omitempty"` // the run failed in a way that the counts do not show
}

var separators = regexp.MustCompile(`[^a-z0-9.]+`)

// name gives each result its own file, so that runs on different branches merge.
func (r EngineResult) name() string {
	key := strings.Join([]string{r.Engine, r.System, r.Cgroup, r.Suite}, " ")
	engine := separators.ReplaceAllString(strings.ToLower(r.Engine), "-")
	return fmt.Sprintf("%s-%08x", strings.Trim(engine, "-"), crc32.ChecksumIEEE([]byte(key)))
}

func compareEngines(a, b EngineResult) int {
	return cmp.Or(
		cmp.Compare(b.Cgroup, a.Cgroup), // v2, which most machines have, comes first
		cmp.Compare(a.Engine, b.Engine),
		cmp.Compare(a.System, b.System),
		cmp.Compare(a.Suite, b.Suite),
	)
}

// Summary returns the counts in words.
func (r EngineResult) Summary() string {
	text := fmt.Sprint(r.Passed, " passed")
	if r.Skipped > 0 {
		text += fmt.Sprint(", ", r.Skipped, " skipped")
	}
	if r.Failed > 0 {
		text += fmt.Sprint(", ", r.Failed, " failed")
	}
	if r.Broken {
		text += "; the run failed"
	}
	return text
}
