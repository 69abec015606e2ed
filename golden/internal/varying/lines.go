package varying

import (
	"regexp"
	"strings"
)

// FindInLines is FindAllStringIndex for a pattern that never spans lines. It skips the lines that mayMatch rules out,
// because package regexp can take a second for each megabyte.
func FindInLines(pattern *regexp.Regexp, text string, mayMatch func(line string) bool) (all [][]int) {
	offset := 0
	for line := range strings.Lines(text) {
		if mayMatch(line) {
			for _, at := range pattern.FindAllStringIndex(line, -1) {
				all = append(all, []int{offset + at[0], offset + at[1]})
			}
		}
		offset += len(line)
	}
	return all
}
