package submission

import (
	"regexp"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// PlaceholderStart begins the text that stands for a Secret's value outside it. A number and a parenthesis follow.
const PlaceholderStart = "(hidden "

// Placeholder matches that text.
var Placeholder = lazyregexp.New(regexp.QuoteMeta(PlaceholderStart) + `\d+\)`)

// Fits reports whether some values of its placeholders would turn a message into a text, apart from case and from
// white space at its ends.
func Fits(message, text string) bool {
	visible := Placeholder().Split(strings.TrimSpace(message), -1)
	for i := range visible {
		visible[i] = regexp.QuoteMeta(visible[i])
	}
	matches, _ := regexp.MatchString(`(?is)^`+strings.Join(visible, `.+`)+`$`, strings.TrimSpace(text)) // it is quoted
	return matches
}
