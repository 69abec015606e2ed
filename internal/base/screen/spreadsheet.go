package screen

import (
	"encoding/hex"
	"regexp"
	"unicode/utf8"
)

var (
	formula = regexp.MustCompile(`^([\t\r]|\s*[=+@-])`)
	number  = regexp.MustCompile(`^[+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d+)?$`)
)

// SpreadsheetCell prepares a CSV field for programs such as Excel, which run text that looks like a formula.
// It returns binary data in hex, and puts an apostrophe before text that could be a formula.
func SpreadsheetCell(text string) string {
	switch {
	case !utf8.ValidString(text):
		return hex.EncodeToString([]byte(text))
	case formula.MatchString(text) && !number.MatchString(text):
		return "'" + text
	}
	return text
}
