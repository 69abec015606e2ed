package submission

import (
	"regexp"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// PlaceholderStart begins the text that stands for a Secret's value in a message. A number and a parenthesis follow.
const PlaceholderStart = "(hidden "

// Placeholder matches that text.
var Placeholder = lazyregexp.New(regexp.QuoteMeta(PlaceholderStart) + `\d+\)`)

// Fit returns the values with which the placeholders of a message would turn it into a text, apart from case and
// from white space at its ends. It returns nil if there are none.
func Fit(message, text string) map[string]string {
	placeholders := Placeholder().FindAllString(message, -1)
	visible := Placeholder().Split(strings.TrimSpace(message), -1)
	for i := range visible {
		visible[i] = regexp.QuoteMeta(visible[i])
	}
	pattern, err := regexp.Compile(`(?is)^` + strings.Join(visible, `(.+)`) + `$`)
	if err != nil || placeholders == nil {
		return nil
	}
	match := pattern.FindStringSubmatch(strings.TrimSpace(text))
	if match == nil {
		return nil
	}
	values := map[string]string{}
	for i, placeholder := range placeholders {
		values[placeholder] = match[i+1]
	}
	return values
}
