package screen

import "regexp"

// controls are the control characters other than tab and newline, and the bidirectional overrides.
// U+FFFD matches invalid UTF-8. Non-breaking spaces and joiners are part of ordinary prose and stay.
var controls = regexp.MustCompile(`[\x00-\x08\x0b-\x1f\x7f-\x9f\x{202a}-\x{202e}\x{2066}-\x{2069}\x{fffd}]+`)

// Escape makes multi-line text from lessons, labs and recordings safe to print on a terminal. It writes control
// characters as Go escapes such as \x1b. Applying it twice changes nothing more.
func Escape(text string) string { return controls.ReplaceAllStringFunc(text, Plain) }
