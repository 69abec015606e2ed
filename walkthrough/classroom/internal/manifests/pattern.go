package manifests

import (
	"errors"
	"fmt"
	"path"
	"strings"
)

// CheckPattern rejects a pattern for [Matches] that is empty or malformed.
func CheckPattern(pattern string) error {
	if strings.Trim(pattern, "/ ") == "" {
		return errors.New("expected a name such as Dockerfile, week-3 or \"*.yaml\"")
	}
	for _, element := range elementsOf(pattern) {
		if _, err := path.Match(element, ""); err != nil || element == "**" {
			return fmt.Errorf("invalid pattern %q; it matches at any depth, and takes the wildcards *, ? and [a-z]", pattern)
		}
	}
	return nil
}

func elementsOf(name string) []string {
	return strings.Split(strings.ToLower(path.Clean("/" + name))[1:], "/")
}

// Matches reports whether a pattern names a file or one of its folders, in any case. It matches at any depth, because
// archives add folders around a repository.
func Matches(pattern, name string) bool {
	wanted := elementsOf(pattern)
	for rest := elementsOf(name); len(rest) >= len(wanted); rest = rest[1:] {
		if matches, _ := path.Match(path.Join(wanted...), path.Join(rest[:len(wanted)]...)); matches {
			return true
		}
	}
	return false
}
