// Package passage lets one Markdown text have other words in a hosted class:
//
//	Open it in <!-- local -->an editor<!-- hosted: the File menu -->.
//
// Both marks are comments, so every other reader of the text shows the local words without knowing of them.
package passage

import (
	"regexp"
	"strings"
)

const localMark, hostedMark = "<!-- local -->", "<!-- hosted:"

// pair also matches code, in which a mark is only an example.
var pair = regexp.MustCompile("(?ms)^```.*?^```|`[^`\n]*`|(?:" + localMark + ".*?)?" + hostedMark + `\s*(.*?)\s*-->`)

// Hosted replaces each local passage with its hosted one. Either may be empty, and the local one may be missing.
func Hosted(markdown string) string {
	return pair.ReplaceAllStringFunc(markdown, func(text string) string {
		if !StartsWithMark(text) {
			return text
		}
		return pair.FindStringSubmatch(text)[1]
	})
}

// StartsWithMark tells the comments of this package from others.
func StartsWithMark(text string) bool {
	return strings.HasPrefix(text, localMark) || strings.HasPrefix(text, hostedMark)
}
