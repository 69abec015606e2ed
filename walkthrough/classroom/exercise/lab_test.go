package exercise

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

func TestManualCriterionIsNotHosted(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, "task.md"), "# Essay")
	write(t, filepath.Join(dir, "lab.yaml"), "criteria: [{name: essay, points: 1, manual: true}]")
	e, err := loadLab(t.Context(), dir)
	check(t, err)
	if _, err := e.Handout(nil); !strings.Contains(fmt.Sprint(err), "a hosted class cannot decide") {
		t.Errorf("got %v", err)
	}
}
