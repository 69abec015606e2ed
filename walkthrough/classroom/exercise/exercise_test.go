package exercise

import (
	"archive/zip"
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/lesson"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func write(t *testing.T, path, text string) {
	t.Helper()
	check(t, os.MkdirAll(filepath.Dir(path), 0o700))
	check(t, os.WriteFile(path, []byte(text), 0o600))
}

func open(t *testing.T, name Name) Exercise {
	t.Helper()
	e, err := Open(t.Context(), name)
	check(t, err)
	return e
}

func graderName(t *testing.T, e Exercise) string {
	t.Helper()
	grader, err := e.Grader()
	check(t, err)
	return grader.Name
}

// Releases stored these names in class.db and in submissions, so neither column may change.
func TestEverySpellingHasOneName(t *testing.T) {
	for _, c := range []struct {
		spellings string
		stored    Name
		submitted string
	}{
		{"19 019 +19 lesson-19 lesson-019", Name{"lesson", "19"}, "lesson-19"},
		{"repair", Name{"lab", "repair"}, "repair"},
		{"drill:7 drill-7", Name{"drill", "7"}, "drill-7"},
		{"drill:007 drill-007", Name{"drill", "007"}, "drill-007"},
		{"drill:week-3 drill-week-3", Name{"drill", "week-3"}, "drill-week-3"},
		{"admin-drill:7 admin-drill-7", Name{"admin-drill", "7"}, "admin-drill-7"},
		{"drill-7-faults-2", Name{"drill", "7,faults=2"}, "drill-7-faults-2"},
		{"admin-drill-7-faults-1", Name{"admin-drill", "7,faults=1"}, "admin-drill-7-faults-1"},
		{"drill:7-faults-2", Name{"drill", "7-faults-2"}, "drill-7-faults-2"},
		{"drill:7-faults-9 drill-7-faults-9", Name{"drill", "7-faults-9"}, "drill-7-faults-9"},
		{"drill:a.zip", Name{"drill", "a.zip"}, "drill-a.zip"},
	} {
		for text := range strings.FieldsSeq(c.spellings) {
			if name, ok, err := BuiltInName(t.Context(), text); !ok || name != c.stored {
				t.Errorf("the hub takes %s for %v, want %v: %v", text, name, c.stored, err)
			}
			e, err := OpenToGrade(t.Context(), text)
			check(t, err)
			if e.Name() != c.stored || graderName(t, e) != c.submitted {
				t.Errorf("the grader takes %s for %v and %s", text, e.Name(), graderName(t, e))
			}
		}
	}
}

func TestStoredSeedIsNotSplit(t *testing.T) {
	seedOnly := open(t, Name{"drill", "7-faults-2"}).(drillExercise).options
	if seedOnly.Seed != "7-faults-2" || seedOnly.Faults != 0 {
		t.Errorf("a seed that d4a9d98 stored runs as %+v", seedOnly)
	}
	counted := open(t, Name{"admin-drill", "7,faults=2"}).(drillExercise).options
	if counted.Seed != "7" || counted.Faults != 2 || !counted.Admin {
		t.Errorf("admin-drill-7-faults-2 runs as %+v", counted)
	}
}

func TestCatalogCanBeAssigned(t *testing.T) {
	all, err := Catalog(t.Context())
	check(t, err)
	lessons, err := lesson.All()
	check(t, err)
	if want := len(lessons) + len(lab.Names()); len(all) != want {
		t.Errorf("the catalog has %d entries, want %d", len(all), want)
	}
	for _, e := range all {
		if name, err := Parse(e.Name().ID); name != e.Name() {
			t.Errorf("%s: got %v, %v", e.Title(), name, err)
		}
	}
}

func TestUnknownKindIsAnError(t *testing.T) {
	_, openErr := Open(t.Context(), Name{"quiz", "1"})
	_, loadErr := Load(t.Context(), "quiz", t.TempDir())
	for _, err := range []error{openErr, loadErr} {
		if !strings.Contains(fmt.Sprint(err), `the kind "quiz"`) {
			t.Errorf("got %v", err)
		}
	}
}

// folders create what a path can hold.
var folders = map[string]func(t *testing.T, path string){
	"lesson": func(t *testing.T, path string) { check(t, lesson.Create(path)) },
	"lab": func(t *testing.T, path string) {
		check(t, lab.New("new"))
		check(t, os.Rename("new", path))
	},
	"lesson with task.md": func(t *testing.T, path string) {
		check(t, lesson.Create(path))
		write(t, path+"/task.md", "A starter file")
	},
	"submissions":   func(t *testing.T, path string) { write(t, path+"/ada.handin", "") },
	"text file":     func(t *testing.T, path string) { write(t, path, "notes") },
	"nested lesson": func(t *testing.T, path string) { check(t, lesson.Create(path+"/inner")) },
	"packed lab":    func(t *testing.T, path string) { write(t, path+"/task.md", "# Task") },
	"broken lesson": func(t *testing.T, path string) {
		check(t, lesson.Create(path))
		write(t, path+"/lesson.yaml", "typo: 1")
	},
	"broken lab": func(t *testing.T, path string) {
		write(t, path+"/task.md", "# Task")
		write(t, path+"/lab.yaml", "typo: 1")
	},
	"scenario": func(t *testing.T, path string) {
		write(t, path+"/index.json", `{"title": "Kiosk", "details": {"steps": [{"text": "step.md"}]},
			"backend": {"imageid": "kubernetes-kubeadm-1node"}}`)
		write(t, path+"/step.md", "Open the kiosk.")
	},
	"indexed submissions": func(t *testing.T, path string) {
		write(t, path+"/ada.handin", "")
		write(t, path+"/index.json", `["ada.handin"]`)
	},
	"many submissions": func(t *testing.T, path string) {
		for i := range 1001 { // more than a lab may have
			write(t, fmt.Sprint(path, "/", i, ".handin"), "")
		}
	},
	"zipped lesson": func(t *testing.T, path string) {
		check(t, lesson.Create("new"))
		var zipped bytes.Buffer
		w := zip.NewWriter(&zipped)
		check(t, w.AddFS(os.DirFS("new")))
		check(t, w.Close())
		write(t, path, zipped.String())
	},
}

func TestNameThatIsAlsoAPath(t *testing.T) {
	const name, path, both = "name", "path", "is both a built-in name and a path"
	for _, c := range []struct {
		text, holds string
		want        string // name, path or the grader's error
	}{
		{"repair", "lab", both},
		{"./repair", "lab", path},
		{"repair", "submissions", name},
		{"ckad", "lab", both},
		{"./ckad", "lab", path},
		{"ckad", "lesson", both},
		{"ckad", "scenario", both},
		{"./ckad", "scenario", path},
		{"ckad", "broken lab", both},
		{"./ckad", "broken lab", "lab.yaml"},
		{"ckad", "submissions", name},
		{"ckad", "indexed submissions", name},
		{"19", "lesson", both},
		{"./19", "lesson", path},
		{"19", "submissions", name},
		{"./lesson-19", "lesson with task.md", path},
		{"lesson-19", "many submissions", name},
		{"lesson-19", "text file", name},
		{"lesson-19", "broken lesson", both},
		{"lesson-19", "nested lesson", both},
		{"drill-7", "packed lab", both},
		{"./drill-7", "packed lab", "no grade.sql"},
		{"drill-7", "zipped lesson", both},
		{"drill-7.zip", "zipped lesson", path},
		{"drill-7.tar", "text file", "not a valid zip or tar"},
		{"week", "lesson", path},
		{"week", "text file", "week is not a folder, an archive"},
		{"week", "submissions", "week is not an exercise"},
		{"week", "broken lesson", "lesson.yaml"},
	} {
		t.Run(c.text+" holds "+c.holds, func(t *testing.T) {
			t.Chdir(t.TempDir())
			folders[c.holds](t, c.text)
			_, builtIn, err := BuiltInName(t.Context(), c.text)
			if builtIn != (c.want == name) || (err != nil) != (c.want == both) {
				t.Errorf("BuiltInName returns %v, %v", builtIn, err)
			}

			e, err := OpenToGrade(t.Context(), c.text)
			if wantsError := c.want != name && c.want != path; wantsError {
				if !strings.Contains(fmt.Sprint(err), c.want) {
					t.Errorf("the grader returns %v, want an error with %s", err, c.want)
				}
				return
			}
			check(t, err)
			got := path
			if parsed, err := Parse(filepath.Base(c.text)); err == nil && e.Title() == open(t, parsed).Title() {
				got = name
			}
			if got != c.want {
				t.Errorf("the grader takes the %s, want the %s", got, c.want)
			}
		})
	}
}

func TestFolderOfTwoKindsKeepsItsReleasedMeaning(t *testing.T) {
	dir := t.TempDir()
	check(t, lesson.Create(dir))
	write(t, dir+"/task.md", "# Task")
	write(t, dir+"/grade.sql", "SELECT 1")
	hosted, err := DetectToHost(t.Context(), dir)
	check(t, err)
	graded, err := OpenToGrade(t.Context(), dir)
	check(t, err)
	if hosted.Name().Kind != lessonKind || graded.Name().Kind != labKind {
		t.Errorf("the hub reads %v, and the grader %v", hosted.Name(), graded.Name())
	}
}

func TestErrorDoesNotGuessTheKind(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "damaged.zip", "text")
	write(t, "neither/harbor.tgz", "")
	write(t, "incomplete/lesson.yaml", "")
	for from, want := range map[string]string{
		"damaged.zip": "read damaged.zip: ",
		"neither":     "neither is not an exercise: it has no lesson.yaml or task.md",
		"incomplete":  "read the lesson incomplete: README.md is missing",
	} {
		_, gradeErr := OpenToGrade(t.Context(), from)
		_, hostErr := DetectToHost(t.Context(), from)
		for _, got := range []string{fmt.Sprint(gradeErr), fmt.Sprint(hostErr)} {
			if !strings.HasPrefix(got, want) || strings.Contains(got, "\n") {
				t.Errorf("got %q, want one line that begins with %q", got, want)
			}
		}
	}
}
