package syllabus

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the generated blocks of docs/curriculum.md")

func TestCurriculumIsCurrent(t *testing.T) {
	const path = "../../../docs/curriculum.md"
	page, err := os.ReadFile(path)
	check(t, err)
	blocks := map[string]string{"workshop": workshopTable(t)}
	for _, w := range Semester() {
		blocks[w.Label] = weekSection(t, w)
	}
	marked := regexp.MustCompile(`(?s)(<!-- begin schedule: (.+?) -->\n).*?(<!-- end schedule -->)`)
	want := marked.ReplaceAllStringFunc(string(page), func(block string) string {
		parts := marked.FindStringSubmatch(block)
		defer delete(blocks, parts[2])
		return parts[1] + blocks[parts[2]] + parts[3]
	})
	for name := range blocks {
		t.Errorf("the curriculum has no block for %s", name)
	}
	if *update {
		check(t, os.WriteFile(path, []byte(want), 0o644))
	} else if string(page) != want {
		t.Error("docs/curriculum.md differs from the schedules; run make generate")
	}
}

func weekSection(t *testing.T, w Week) string {
	text := fmt.Sprintf("### %s: %s\n\n", w.Label, w.Title)
	for _, r := range w.Reading {
		if r.InManual() {
			r.Link = "../walkthrough/book/" + r.Link + ".md"
		}
		text += fmt.Sprintf("- Reading: [%s](%s)\n", r.Title, r.Link)
	}
	for _, e := range w.Exercises {
		number, err := strconv.Atoi(e.Name)
		if err != nil {
			text += fmt.Sprintf("- Lab: `%s`\n", e.Name)
			continue
		}
		found, err := filepath.Glob(fmt.Sprintf("../../lessons/%02d-*/README.md", number))
		if len(found) != 1 {
			t.Fatalf("lesson %d: found %v, %v", number, found, err)
		}
		readme, err := os.ReadFile(found[0])
		check(t, err)
		heading, _, _ := strings.Cut(strings.TrimPrefix(string(readme), "# "), "\n")
		text += fmt.Sprintf("- [%s](%s)\n", heading, "../walkthrough/"+strings.TrimPrefix(filepath.ToSlash(found[0]), "../../"))
	}
	return text + "\n"
}

func workshopTable(t *testing.T) string {
	file, _ := BuiltIn("workshop")
	sessions, err := Parse("workshop", file)
	check(t, err)
	text := "| Session | Time | Subject | Exercises |\n|---|---|---|---|\n"
	for i, s := range sessions {
		var names []string
		for _, e := range s.Exercises {
			if _, err := strconv.Atoi(e.Name); err != nil {
				e.Name = "`" + e.Name + "`"
			}
			names = append(names, e.Name)
		}
		text += fmt.Sprintf("| %d | %s | %s | %s |\n", i+1, s.Opens.Clock, s.Title, strings.Join(names, ", "))
	}
	return text + "\n"
}
