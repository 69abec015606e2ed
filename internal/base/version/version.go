// Package version gives each build of kuberow a semantic version, and names the Kubernetes version that it serves.
package version

import (
	"fmt"
	"regexp"
	"runtime/debug"
)

// The version of Kubernetes that kuberow serves. A test compares it with go.mod.
const (
	KubernetesMinor = "38"
	Release         = "1." + KubernetesMinor
	Kubernetes      = "v" + Release + ".0"
)

// Next is the version of the next release. Raise it after tagging one.
const Next = "v0.4.0"

// build is set by the linker; see internal/tools/build.
var build string

// String returns the version of this binary.
func String() string {
	if build != "" {
		return build
	}
	var source Source
	if info, ok := debug.ReadBuildInfo(); ok { // a plain go build records the commit
		for _, setting := range info.Settings {
			switch setting.Key {
			case "vcs.revision":
				source.Commit = setting.Value
			case "vcs.modified":
				source.Modified = setting.Value == "true"
			}
		}
	}
	return source.Version()
}

// Source describes a checkout. The zero value is a source tree outside Git.
type Source struct {
	Commit   string
	Tag      string // a tag of that commit, if it has one
	Modified bool
}

var releaseTag = regexp.MustCompile(`^v(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)(-[0-9A-Za-z-]+(\.[0-9A-Za-z-]+)*)?$`)

// Version returns the tag of an unmodified release, and otherwise a pre-release of Next that names the commit.
func (s Source) Version() string {
	switch {
	case releaseTag.MatchString(s.Tag) && !s.Modified:
		return s.Tag
	case s.Commit == "":
		return Next + "-dev"
	case s.Modified:
		return fmt.Sprintf("%s-dev+%.7s.modified", Next, s.Commit)
	}
	return fmt.Sprintf("%s-dev+%.7s", Next, s.Commit)
}
