package manifests

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"
)

// parseDownload parses the only student's files in a zip file.
func parseDownload(t *testing.T, files tree) *Set {
	t.Helper()
	dir := writeTree(t, tree{"in.zip": zipped(t, files)})
	found, _, err := Roster{}.Find(t.Context(), dir+"/in.zip", dir)
	must(t, err)
	if len(found) != 1 {
		t.Fatalf("found %d students", len(found))
	}
	return parse(t, found[0], Options{})
}

func isSame(a, b Plan) bool {
	return slices.CompareFunc(slices.Concat(a...), slices.Concat(b...), compareContent) == 0
}

// The reference is the student's own folder.
func TestDownloadsKeepTheirKustomization(t *testing.T) {
	work := tree{
		"kustomization.yaml": "resources: [web.yaml, web-2.yaml, 01_2_db.yaml]\n" +
			"configMapGenerator: [{name: page, files: [index.html], envs: [.env]}]",
		"web.yaml": object("Pod", "a"), "web-2.yaml": object("Pod", "b"), "01_2_db.yaml": object("Pod", "c"),
		"draft.yaml": object("Pod", "d"), "index.html": "Open", ".env": "A=1",
	}
	want, _ := parse(t, One(writeTree(t, work)), Options{}).Plans()
	for _, format := range []string{
		"lada_41_9001_NAME.EXT", "lada_LATE_41_9001_NAME.EXT", "lada_41_9001_NAME-1.EXT",
		"lada_41_9001_NAME-0b1f6c1e-5d2a-4c7b-9e3f-7a8b9c0d1e2f.EXT",
		"Ada L_7_assignsubmission_file_NAME.EXT", "Ada L_7_assignsubmission_file_/NAME.EXT",
		"Ada L_7_assignsubmission_file/NAME.EXT", "week_1_ada_attempt_2026-12-02-10-11-12_NAME.EXT",
	} {
		download := tree{}
		for name, text := range work {
			ext := path.Ext(name)
			download[strings.NewReplacer("NAME", strings.TrimSuffix(name, ext), ".EXT", ext).Replace(format)] = text
		}
		set := parseDownload(t, download)
		if got, _ := set.Plans(); len(want[0]) != 4 || !isSame(got[0], want[0]) {
			t.Errorf("%s: got the objects %q, and %v", format, names(set), set.Findings)
		}
	}
}

func TestDownloadsLoseNoFile(t *testing.T) {
	a := object("Pod", "a")
	b := object("Pod", "b")
	for name, files := range map[string]tree{
		"equal names":    {"ada_1_7_p.yml": a, "ada_1_8_p.yml": b},
		"numbered names": {"ada_1_7_p-1.yml": a, "ada_1_8_p-2.yml": b},
		"lost folders": {
			"ada_1_7_a.yml": a, "ada_1_8_b.yml": b, "ada_1_9_kustomization.yaml": "resources: [a.yml, db/b.yml]",
		},
	} {
		set := parseDownload(t, files)
		isRejected := strings.Contains(fmt.Sprint(set.Findings), "rejected: kustomization.yaml")
		if names(set) != "a b" || isRejected != (name == "lost folders") {
			t.Errorf("%s: got the objects %q, and %v", name, names(set), set.Findings)
		}
	}
}
