// Package folder classifies the files in the folder of a lesson or lab: editors' leftovers, and scenarios.
//
// Swap and backup files can hold answers, and they appear whenever the teacher opens or saves a file.
// An exercise may also be about such a file. Callers therefore keep one that the exercise mentions; see [IsMentioned].
package folder

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// editorFile matches the backup, swap, autosave and lock files of Vim, Emacs, nano, gedit and Kate.
var editorFile = regexp.MustCompile(`~$|^\..+\.(sw[a-p]|kate-swp)$|^#.+#$|^\.#`)

// copyExtensions are added by sed, patch, Git and nano, but also by authors.
var copyExtensions = []string{".bak", ".orig", ".rej", ".save"}

// IsLeftover reports whether a file looks like a leftover. all lists the folder, with slashes. A file such as config.bak is a
// leftover only if config is next to it.
func IsLeftover(name string, all []string) bool {
	if editorFile.MatchString(path.Base(name)) {
		return true
	}
	extension := path.Ext(name)
	if !slices.Contains(copyExtensions, extension) {
		return false
	}
	original := strings.TrimSuffix(name, extension)
	return slices.ContainsFunc(all, func(other string) bool { return strings.EqualFold(other, original) })
}

// IsMentioned reports whether a text contains the name of a file, or a pattern such as *.bak that matches it.
func IsMentioned(name, text string) bool {
	extension := path.Ext(name)
	matchesPattern := slices.Contains(copyExtensions, extension) && strings.Contains(text, "*"+extension)
	return matchesPattern || strings.Contains(text, path.Base(name))
}
