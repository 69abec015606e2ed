package lab_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func writeFiles(t *testing.T, files map[string]string) {
	t.Helper()
	for name, text := range files {
		check(t, os.MkdirAll(filepath.Dir(name), 0o700))
		check(t, os.WriteFile(name, []byte(text), 0o600))
	}
}

func TestTeacherDecides(t *testing.T) {
	t.Chdir(t.TempDir())
	const page = "{apiVersion: v1, kind: ConfigMap, metadata: {name: page}}\n"
	const roster = "Student,ID,SIS Login ID,shop (7)\nPoints Possible,,,100\nAda L,1,ada,\nBo K,2,bo,\n"
	writeFiles(t, map[string]string{
		"shop/task.md": "# Shop",
		"shop/lab.yaml": "manifests: true\ncheck: true\ncriteria:\n  - {name: essay, points: 3, manual: true}\n" +
			"  - {name: page, points: 2, expect: {kind: ConfigMap, metadata: {name: page}}}\n",
		"class/ada/page.yaml": page, "class/bo/page.yaml": page, "class.csv": roster,
	})
	out, _ := runLab(t, 0, "check", "shop", "class/ada")
	contains(t, out, "?    3  essay\n●    2  page\n", "the teacher must decide 3 of 5 points")
	_, log := runLab(t, 1, "grade", "shop", "class", "--decisions=class/ada/decisions.csv")
	contains(t, log, "among the submissions")

	grade := func() (gradebook, log string) {
		check(t, os.RemoveAll("graded.csv"))
		_, log = runLab(t, 0, "grade", "shop", "class", "--decisions=decisions.csv", "--roster=class.csv", "-ograded.csv")
		return readFile(t, "graded.csv"), log
	}
	gradebook, log := grade()
	contains(t, log, "Added 4 rows to decisions.csv: 2 to decide", "Fill in the points in decisions.csv")
	if gradebook != roster {
		t.Errorf("the gradebook has undecided scores:\n%s", gradebook)
	}

	edit(t, ".", "decisions.csv", "ada,essay,,of 3,,", "ada,essay,2.5,of 3,\"too\r\nshort\",")
	edit(t, ".", "decisions.csv", "bo,essay,,of 3,,", "bo,essay,3,of 3,,")
	written := readFile(t, "decisions.csv")
	edit(t, "shop", "task.md", "# Shop", "# The shop")
	writeFiles(t, map[string]string{"class/bo/README.md": "Another essay"})
	gradebook, log = grade()
	contains(t, gradebook, "ada,90\n", "bo,\n")
	contains(t, log, "row 3, bo, essay: it lapsed", "Added 2 rows")
	if added, kept := strings.CutPrefix(readFile(t, "decisions.csv"), written); !kept || strings.Contains(added, "ada") {
		t.Errorf("the file became:\n%s", added)
	}
	out, _ = runLab(t, 0, "grade", "shop", "class/ada", "--decisions=decisions.csv")
	contains(t, out, "2.5 of 3 points", "decided by the teacher: too short", "ada: 4.5 of 5 points")
}

func TestDecisionsForSubmittedClusters(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "scale")
	check(t, os.CopyFS(folder, os.DirFS("testdata/scale")))
	writeFiles(t, map[string]string{
		filepath.Join(folder, "lab.yaml"): readFile(t, folder, "lab.yaml") +
			"\ncriteria: [{name: essay, points: 100, manual: true}]\n",
	})
	dir := t.TempDir()
	grade := []string{"grade", folder, "testdata/ada.handin", "--csv", "--decisions", filepath.Join(dir, "d.csv")}
	out, _ := runLab(t, 0, grade...)
	contains(t, out, "\nada,,undecided,")
	edit(t, dir, "d.csv", "ada,essay,,", "ada,essay,50,")
	out, _ = runLab(t, 0, grade...)
	if !strings.Contains(out, ",50,") || strings.Contains(out, "\nada,,") {
		t.Errorf("got:\n%s", out)
	}
}
