package screen

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func TestTableCutsNotesLast(t *testing.T) {
	cells := []string{"cronjobs/nightly-report", "failedJobsHistoryLimit 2, 3 more", "← 59 (inferred) (deadline)"}
	for width := 54; width < 90; width++ {
		var out strings.Builder
		err := Table(&out, width, []Row{{Forms: [][]string{cells}}})
		line := strings.TrimSpace(out.String())
		if err != nil || utf8.RuneCountInString(line) > width || !strings.HasSuffix(line, ", 3 more  "+cells[2]) {
			t.Errorf("width %d: %q, %v", width, line, err)
		}
	}
}
