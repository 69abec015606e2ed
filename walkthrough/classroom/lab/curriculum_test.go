package lab

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kuberow/walkthrough/lessons"
)

// curriculumSection returns the text below a second-level heading.
func curriculumSection(t *testing.T, heading string) string {
	t.Helper()
	page, err := os.ReadFile("../../../docs/curriculum.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, found := strings.Cut(string(page), "\n## "+heading+"\n")
	if !found {
		t.Fatalf("the curriculum has no section %q", heading)
	}
	section, _, _ = strings.Cut(section, "\n## ")
	return section
}

// curriculumRows returns the four cells of each row in the body of a section's table.
func curriculumRows(t *testing.T, heading string) (rows [][]string) {
	t.Helper()
	for line := range strings.Lines(curriculumSection(t, heading)) {
		if !strings.HasPrefix(line, "| ") {
			continue
		}
		cells := strings.Split(line, "|")
		if len(cells) != 6 {
			t.Fatalf("want four cells in %s", line)
		}
		for i, cell := range cells {
			cells[i] = strings.TrimSpace(cell)
		}
		rows = append(rows, cells[1:5])
	}
	if len(rows) < 2 {
		t.Fatalf("the section %q has no table", heading)
	}
	return rows[1:]
}

// builtInExercises returns the lessons and labs, as the curriculum writes them.
func builtInExercises(t *testing.T) map[string]bool {
	t.Helper()
	files, err := fs.Glob(lessons.Files, "*/lesson.yaml")
	if err != nil {
		t.Fatal(err)
	}
	exercises := map[string]bool{}
	for _, file := range files {
		number, _, _ := strings.Cut(file, "-")
		exercises[strings.TrimLeft(number, "0")] = true
	}
	for _, name := range Names() {
		exercises["`"+name+"`"] = true
	}
	return exercises
}

func TestEachTopicHasAnExerciseOrAReason(t *testing.T) {
	var lists []string
	for _, row := range slices.Concat(curriculumRows(t, "CKAD topics"), curriculumRows(t, "CKA topics")) {
		topic := row[1]
		exercises := row[2]
		reason := row[3]
		if isSentence := strings.HasSuffix(reason, "."); isSentence == (exercises != "") {
			t.Errorf("%q needs either exercises or a sentence that says why it has none", topic)
		}
		lists = append(lists, exercises)
	}
	for _, row := range curriculumRows(t, "A one-day workshop") {
		lists = append(lists, row[3])
	}
	known := builtInExercises(t)
	for name := range strings.SplitSeq(strings.Join(lists, ", "), ", ") {
		if name != "" && !known[name] {
			t.Errorf("the curriculum names %s, which is not a lesson or lab", name)
		}
	}
}

var (
	teachingNotes = regexp.MustCompile("(?s)\nLikely mistakes: .+\nDemonstration: .+```sh\n")
	weekExercise  = regexp.MustCompile(`(?m)^- (?:\[(\d+)\. |Lab: (.+))`)
)

func TestSyllabusAssignsEachExerciseOnce(t *testing.T) {
	parts := strings.Split(curriculumSection(t, "Twelve weeks"), "\n### ")
	introduction := parts[0]
	weeks := parts[1:]
	if len(weeks) != 12 {
		t.Errorf("the syllabus has %d weeks", len(weeks))
	}
	left := builtInExercises(t)
	for i, week := range weeks {
		if !teachingNotes.MatchString(week) || !strings.HasPrefix(week, fmt.Sprintf("Week %d: ", i+1)) {
			t.Fatalf("week %d is incomplete:\n%s", i+1, week)
		}
		for _, found := range weekExercise.FindAllStringSubmatch(week, -1) {
			name := found[1] + found[2]
			if !left[name] {
				t.Errorf("week %d has %s, which does not exist or was assigned before", i+1, name)
			}
			delete(left, name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(left)) {
		if isExam := strings.HasPrefix(name, "`") && strings.Contains(introduction, name); !isExam {
			t.Errorf("no week has %s", name)
		}
	}
}
