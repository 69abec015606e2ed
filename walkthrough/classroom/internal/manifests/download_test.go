package manifests

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// packedAndUnpacked returns the paths of a folder and of a zip file with the same files.
func packedAndUnpacked(t *testing.T, files tree) []string {
	dir := writeTree(t, tree{"in.zip": zipped(t, files)})
	must(t, os.Rename(writeTree(t, files), filepath.Join(dir, "in")))
	return []string{filepath.Join(dir, "in"), filepath.Join(dir, "in.zip")}
}

func TestDownloadsAreNeverMerged(t *testing.T) {
	a := object("Pod", "a")
	b := object("Pod", "b")
	c := object("Pod", "c")
	const metadata = "submission_1:\n  :submitters:\n  - :name: Ada\n  - :name: Bo\n" +
		"submission_2:\n  :submitters:\n  - :email: cy@example.edu\n"
	for name, test := range map[string]struct {
		files tree
		want  string
	}{
		"Brightspace": {tree{
			"1-7 - Ada - Nov 9, 2026 1100 AM/a.yml": a, "1-7 - Ada - Nov 10, 2026 900 AM/b.yml": b,
			"2-7 - Bo - Nov 3, 2026 1000 AM/c.yml": c,
		}, "[Ada: b, after 1 Bo: c, after 0]"},
		"Brightspace without folders": {tree{
			"1-7 - Ada - Nov 9, 2026 1230 AM - a.yml": a,
			"1-7 - Ada - Nov 9, 2026 105 PM - b.yml":  b, "1-7 - Ada - Nov 9, 2026 105 PM - c.yml": c,
		}, "[Ada: b c, after 1]"},
		"unknown dates": {tree{
			"1-7 - Ada - 9 août 2026 1100/a.yml": a, "1-7 - Ada - 9 mai 2026 1100/b.yml": b,
		}, "[Ada: refused Ada: refused]"},
		"Blackboard": {tree{
			"hw_ada_attempt_2026-12-02-10-11-12_a.yml": a,
			"hw_ada_attempt_2026-12-03-09-00-00_b.yml": b, "hw_ada_attempt_2026-12-03-09-00-00_c.yml": c,
		}, "[ada: b c, after 1]"},
		"Gradescope": {tree{
			"export/submission_metadata.yml": metadata, "export/submission_1/a.yml": a,
			"export/submission_2/b.yml": b, "export/submission_3/c.yml": c,
		}, "[Ada: a, after 0 Bo: a, after 0 cy@example.edu: b, after 0 submission_3: c, after 0]"},
	} {
		for _, from := range packedAndUnpacked(t, test.files) {
			found, others, err := Roster{}.Find(t.Context(), from, t.TempDir())
			must(t, err)
			var got []string
			for _, s := range found {
				if s.Refused != "" {
					got = append(got, s.Student+": refused")
					continue
				}
				objects := names(parse(t, s, Options{}))
				got = append(got, fmt.Sprintf("%s: %s, after %d", s.Student, objects, len(s.Earlier)))
				opened, err := Containing(t.Context(), s.Source(), t.TempDir())
				must(t, err)
				if alone := names(parse(t, opened, Options{})); alone != objects {
					t.Errorf("%s alone has %q, want %q", s.Source(), alone, objects)
				}
			}
			if fmt.Sprint(got) != test.want || len(others) > 0 {
				t.Errorf("%s, %s: got %s and %q, want %s", name, filepath.Base(from), got, others, test.want)
			}
		}
	}
}

func TestFolderOfGradescopeHasItsStudent(t *testing.T) {
	files := tree{"submission_metadata.yml": "submission_1: {':submitters': [':name': Ada]}", "submission_1/a.yml": "a"}
	for _, from := range packedAndUnpacked(t, files) {
		found, _, err := Roster{}.Find(t.Context(), from+"/submission_1", t.TempDir())
		if err != nil || len(found) != 1 || found[0].Student != "Ada" {
			t.Errorf("got %+v, %v", found, err)
		}
	}
	files["submission_metadata.yml"] = "["
	if _, _, err := (Roster{}).Find(t.Context(), writeTree(t, files), ""); !strings.Contains(fmt.Sprint(err), "Gradescope") {
		t.Errorf("damaged metadata: got %v", err)
	}
}

func TestDigestFollowsTheWork(t *testing.T) {
	screenshot := strings.Repeat("\x00", maxBinaryBytes+1)
	work := tree{"w1/web.yaml": "a", "w1/.env": "a", "w1/page.png": screenshot, "w2/db.yaml": "a"}
	digest := func(folder string, edits ...tree) string {
		files := maps.Clone(work)
		for _, edit := range edits {
			maps.Copy(files, edit)
		}
		var digests []string
		for _, from := range packedAndUnpacked(t, files) {
			d, err := One(from).Digest(t.Context(), folder, t.TempDir())
			must(t, err)
			digests = append(digests, d.Work)
		}
		if digests[0] != digests[1] {
			t.Errorf("with %d edits, the zip file has another digest than its folder", len(edits))
		}
		return digests[0]
	}
	for _, c := range []struct {
		folder, file string
		changes      bool
	}{
		{"", "w1/web.yaml", true}, {"", "w1/.env", true}, {"", "w1/page.png", true}, {"", "README.md", true},
		{"", ".git/HEAD", false}, {"", "w1/.DS_Store", false},
		{"w1", "w1/web.yaml", true}, {"w1", "w2/db.yaml", false},
	} {
		if changed := digest(c.folder) != digest(c.folder, tree{c.file: screenshot + "b"}); changed != c.changes {
			t.Errorf("%+v: the digest changed: %t", c, changed)
		}
	}
	overlay := tree{"w1/kustomization.yaml": "resources: [../w2/db.yaml]"}
	if digest("w1", overlay) == digest("w1", overlay, tree{"w2/db.yaml": "b"}) {
		t.Error("the digest omits what a kustomization uses")
	}
}
