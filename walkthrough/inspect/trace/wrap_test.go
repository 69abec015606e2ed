package trace

import (
	"strings"
	"testing"
)

func TestWrapFitsAndKeepsAllText(t *testing.T) {
	result := Result{
		Steps: []Step{{Name: stepIngress, Outcome: Failed, Detail: strings.Repeat("is blocked ", 12)}},
		Cause: "no rule matches " + strings.Repeat("app=web,", 20),
	}
	withoutSpace := strings.NewReplacer(" ", "", "\n", "").Replace
	for _, line := range result.Lines() {
		for width := range 100 {
			got := Wrap(line, width)
			if withoutSpace(got) != withoutSpace(line) || width == 0 && got != line {
				t.Fatalf("width %d: got %q from %q", width, got, line)
			}
			for part := range strings.SplitSeq(got, "\n") {
				if width >= 40 && len(part) > width {
					t.Errorf("width %d: %q is too long", width, part)
				}
			}
		}
	}
}
