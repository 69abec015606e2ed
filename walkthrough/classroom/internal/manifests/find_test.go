package manifests

import (
	"archive/zip"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/internal/lms"
)

func zipped(t *testing.T, files tree) string {
	var packed strings.Builder
	w := zip.NewWriter(&packed)
	must(t, w.AddFS(os.DirFS(writeTree(t, files))))
	must(t, w.Close())
	return packed.String()
}

func TestFind(t *testing.T) {
	a := object("Pod", "a")
	b := object("Pod", "b")
	for name, c := range map[string]struct {
		files tree
		want  string
	}{
		"clone":        {tree{".git/HEAD": "", "one/p.yml": a, "two/p.yml": b}, "[in: a b]"},
		"download":     {tree{"main/README.md": "", "main/one/p.yml": a, "main/two/p.yml": b}, "[in: a b]"},
		"loose files":  {tree{"lab_1_2_pod.yml": a, "b.yml": b}, "[in: a b]"},
		"parts":        {tree{"frontend/p.yml": a, "db/p.yml": b}, "[in: a b]"},
		"folders":      {tree{"ada/p.yml": a, "bob/x/p.yml": b, "eve/notes": "", "x.csv": ""}, "[ada: a bob: b eve: ]"},
		"archives":     {tree{"ada.zip": zipped(t, tree{".k/p.yml": a}), "bob.zip": "PK\x03\x04"}, "[ada: a bob: ]"},
		"a single one": {tree{"ada/.git/HEAD": "", "ada/p.yml": a}, "[ada: a]"},
		"GitHub Classroom": {tree{
			"hw-submissions/hw-ada/.git/HEAD": "", "hw-submissions/hw-ada/p.yml": a, "hw-submissions/x.yml": "",
			"hw-submissions/hw-bob/.git/HEAD": "", "hw-submissions/hw-bob/p.yml": b,
		}, "[ada: a bob: b]"},
		"Moodle": {tree{
			"Ada L_1_assignsubmission_file/w.zip": zipped(t, tree{"w/p.yml": a}),
			"Bob_2_assignsubmission_file/p.yml":   b,
		}, "[Ada L: a Bob: b]"},
		"Canvas": {tree{"ada_1_7_a.yml": a, "ada_1_8_b.yml": b, "bob_LATE_2_9_b.yml": b}, "[ada: a b bob: b]"},
		"ILIAS":  {tree{"hw/L_Ada_ada_1/p.yml": a, "hw/M_Bob_bob_2/p.yml": b}, "[ada: a bob: b]"},
	} {
		dir := writeTree(t, tree{"in.zip": zipped(t, c.files)})
		must(t, os.Rename(writeTree(t, c.files), filepath.Join(dir, "in")))
		for _, from := range []string{"in", "in.zip"} {
			found, _, err := Roster{}.Find(t.Context(), filepath.Join(dir, from), dir)
			must(t, err)
			var got []string
			for _, s := range found {
				objects := names(parse(t, s, Options{}))
				got = append(got, s.Student+": "+objects)
				again, err := Containing(t.Context(), s.Source(), dir)
				must(t, err)
				if opened := names(parse(t, again, Options{})); opened != objects {
					t.Errorf("%s: %s alone has %q, want %q", name, s.Source(), opened, objects)
				}
			}
			if fmt.Sprint(got) != c.want {
				t.Errorf("%s, %s: got %s, want %s", name, from, got, c.want)
			}
		}
	}
}

func TestFindWithARoster(t *testing.T) {
	book, err := lms.Parse([]byte("Login,Grade\nada,\napp,\nk8s,\ntask1,\n"), "", "shop")
	must(t, err)
	for name, c := range map[string]struct{ from, files, want string }{
		"logins like folders": {"in", "ada/p.yml app/p.yml task1/p.yml", "ada app task1"},
		"mostly strangers":    {"in", "app/p.yml k8s/p.yml x/p.yml y/p.yml z/p.yml", "app k8s x y z"},
		"the teacher's files": {"in", ".git/HEAD README.md lab.yaml ada/p.yml k8s/p.yml", "ada k8s"},
		"a common prefix":     {"in", "README.md hw-ada/p.yml hw-app/p.yml", "hw-ada hw-app"},
		"in a wrapper":        {"in", "week/ada/p.yml week/app/p.yml", "ada app"},
		"a single student":    {"in", "app/p.yml", "app"},
		"a student's folder":  {"ada", "app/p.yml k8s/p.yml", "ada"},
		"a stranger's folder": {"in", "app/p.yml db/p.yml", "in"},
		"a stranger's clone":  {"in", ".git/HEAD app/p.yml", "in"},
		"no match":            {"in", "frontend/p.yml db/p.yml", "in"},
	} {
		files := tree{}
		for file := range strings.FieldsSeq(c.files) {
			files[file] = object("Pod", "p")
		}
		dir := writeTree(t, tree{c.from + ".zip": zipped(t, files)})
		must(t, os.Rename(writeTree(t, files), filepath.Join(dir, c.from)))
		for _, from := range []string{c.from, c.from + ".zip"} {
			found, _, err := Roster{Gradebook: book}.Find(t.Context(), filepath.Join(dir, from), dir)
			must(t, err)
			var students []string
			for _, s := range found {
				students = append(students, s.Student)
			}
			if got := strings.Join(students, " "); got != c.want {
				t.Errorf("%s, %s: got %q, want %q", name, from, got, c.want)
			}
		}
	}
}

func TestByteLimit(t *testing.T) {
	dir := writeTree(t, tree{"0": strings.Repeat("x", maxFileBytes)})
	for i := range maxBytes / maxFileBytes {
		must(t, os.Link(filepath.Join(dir, "0"), filepath.Join(dir, fmt.Sprint(i+1))))
	}
	if _, err := One(dir).Read(t.Context(), dir); err == nil || !strings.Contains(err.Error(), "64 MiB") {
		t.Errorf("got %v, want the limit", err)
	}
}
