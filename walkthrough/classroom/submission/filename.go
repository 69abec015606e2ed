package submission

import (
	"regexp"
	"strings"
)

var unsafeInFileName = regexp.MustCompile(`[^\pL\pN\pM.@_+-]+`)

// FileStem spells a student's name as the grader expects it in the name of a submission's file.
// The folders of saved labs are named with it too, so the result must not change.
func FileStem(name string) string {
	dotted := strings.Join(strings.Fields(name), ".")
	return strings.TrimLeft(unsafeInFileName.ReplaceAllString(dotted, ""), ".")
}
