package lab

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const (
	manifestLab = "../../../examples/manifest-lab"
	queryLab    = "testdata/manifest-lab" // the example as f26ae011 had it, with steps and grade.sql
)

func labOf(t *testing.T, setup, settings, query string) *Lab {
	l := &Lab{Name: "shop", files: map[string][]byte{
		"task.md": []byte("# Shop"), "setup.txt": []byte(setup), "lab.yaml": []byte(settings),
	}}
	if query != "" {
		l.files["grade.sql"] = []byte(query)
	}
	must(t, l.parse())
	return l
}

// writeRepositories writes a folder with app.yaml for each student.
func writeRepositories(t testing.TB, answers map[string]string) string {
	dir := t.TempDir()
	for student, text := range answers {
		must(t, os.Mkdir(filepath.Join(dir, student), 0o700))
		must(t, os.WriteFile(filepath.Join(dir, student, "app.yaml"), []byte(text), 0o600))
	}
	return dir
}

// outcome has + or - for each criterion, followed by ? if it is marked for review.
func outcome(h *Handin) (text string) {
	for _, r := range h.Results {
		text += map[bool]string{true: "+", false: "-"}[r.Passed]
		if r.Review != "" {
			text += "?"
		}
	}
	return text
}

func TestGradingDigestIdentifiesTheLab(t *testing.T) {
	const private = "check.sql"
	open := func(edit func(files map[string][]byte)) *Lab {
		files := maps.Clone(mustOpen(t, queryLab).files)
		edit(files)
		dir := t.TempDir()
		for _, name := range textFiles {
			if files[name] != nil {
				must(t, os.WriteFile(filepath.Join(dir, name), files[name], 0o600))
			}
		}
		return mustOpen(t, dir)
	}
	replace := func(name, old, replacement string) *Lab {
		return open(func(files map[string][]byte) {
			files[name] = bytes.ReplaceAll(files[name], []byte(old), []byte(replacement))
		})
	}
	original := mustOpen(t, queryLab).Digest()
	labs := map[*Lab]bool{ // whether the digest stays
		replace("lab.yaml", "answers/plain", "answers/other"): true,
		replace("lab.yaml", "web.shop:8080", "web.shop:80"):   false,
		replace("grade.sql", "3 AS points", "2 AS points"):    false,
		replace("setup.txt", "1.37", "1.36"):                  false,
	}
	for _, name := range textFiles[:3] {
		labs[replace(name, "\n", "\r\n")] = true
	}
	labs[replace("grade.sql", "\n", "\r\n")] = true
	hiding := open(func(files map[string][]byte) { files[private] = []byte("SELECT 1") })
	labs[hiding] = false
	for l, stays := range labs {
		packed, err := l.Packed()
		must(t, err)
		file := filepath.Join(t.TempDir(), "renamed.zip")
		must(t, os.WriteFile(file, packed, 0o600))
		public, _, hides := strings.Cut(l.Digest(), "+")
		if got := mustOpen(t, file).Digest(); got != public || (public == original) != stays || hides != (l == hiding) {
			t.Errorf("the folder has %s, its zip file %s, and the original %s", l.Digest(), got, original)
		}
	}
}

// twoObjects needs no pod, which keeps its tests quick.
func twoObjects(t *testing.T) *Lab {
	return labOf(t, "", "{manifests: true, check: true}", `
		SELECT 'page' AS criterion, 1 AS points, EXISTS (SELECT * FROM configmaps WHERE name = 'page') AS passed
		UNION ALL SELECT 'login', 2, EXISTS (SELECT * FROM secrets WHERE name = 'login')`)
}

const (
	pageManifest  = "{apiVersion: v1, kind: ConfigMap, metadata: {name: page}}\n"
	loginManifest = "{apiVersion: v1, kind: Secret, metadata: {name: login}}\n"
)

func TestFoldersMayBeOneStudents(t *testing.T) {
	l := twoObjects(t)
	for second, isRefused := range map[string]bool{loginManifest: true, pageManifest + "---\n" + loginManifest: false} {
		dir := writeRepositories(t, map[string]string{"one": pageManifest, "two": second})
		class, err := l.Grade(t.Context(), dir, 10*time.Minute)
		must(t, err)
		var table, csv strings.Builder
		class.Table(&table)
		must(t, class.CSV(&csv))
		for _, out := range []string{table.String(), csv.String()} {
			expectText(t, "the summary", out, "lab digest "+l.Digest())
		}
		if _, err := l.GradeWith(t.Context(), dir, Grading{Timeout: 10 * time.Minute}); (err != nil) != isRefused {
			t.Errorf("got %v, want a refusal: %t", err, isRefused)
		}
		must(t, os.WriteFile(filepath.Join(dir, "README.md"), nil, 0o600))
		class, err = l.Grade(t.Context(), dir, 10*time.Minute)
		must(t, err)
		if len(class.Handins) != 1 || !class.Handins[0].Passed() {
			t.Errorf("with a README: %+v", class.Handins)
		}
	}
}

func TestGradescopeHidesWhatTheCheckOmits(t *testing.T) {
	// The Service has no pods, which the feedback reports unless the check is broken.
	const service = "{apiVersion: v1, kind: Service, metadata: {name: s}, spec: {selector: {a: b}, ports: [{port: 1}]}}"
	dir := writeRepositories(t, map[string]string{"ada": pageManifest + "---\n" + service})
	for check, want := range map[string]string{
		"": "[{page } {login }] true",
		"SELECT 'page' AS criterion, 1 AS points, true AS passed":            "[{page } {login after_published}] true",
		"SELECT 'menu' AS criterion, 1 AS points, true AS passed":            "[{page } {login }] true",
		"SELECT 'page' AS criterion, 1 AS points UNION ALL SELECT 'user', 1": "[{page } {login after_published} {user }] true",
		"SELECT typo": "[{page after_published} {login after_published}] false",
	} {
		l := twoObjects(t)
		if check != "" {
			l.files["check.sql"] = []byte(check)
		}
		class, err := l.GradeOne(t.Context(), dir, Grading{Timeout: 10 * time.Minute})
		must(t, err)
		var out bytes.Buffer
		must(t, class.Gradescope(&out))
		var results struct {
			Output string
			Tests  []struct{ Name, Visibility string }
		}
		must(t, json.Unmarshal(out.Bytes(), &results))
		if got := fmt.Sprint(results.Tests, " ", strings.Contains(results.Output, "failing")); got != want {
			t.Errorf("with the check %q: got %s, want %s\n%s", check, got, want, &out)
		}
	}
}

func TestGradingSettingsOfManifests(t *testing.T) {
	for settings, want := range map[string]string{
		"steps: [{run: kubectl get pods}]":                         "require",
		"{manifests: true, members: 3}":                            "cannot be combined",
		"{manifests: true, names: {web: [a, b]}}":                  "must be a query",
		"{manifests: true, steps: [{run: kubectl get pods | wc}]}": "step 1",
	} {
		l := &Lab{files: map[string][]byte{"task.md": {}, "lab.yaml": []byte(settings)}}
		if err := l.parse(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", settings, err, want)
		}
	}
}

func TestGradebookListsWithheldScores(t *testing.T) {
	roster := filepath.Join(t.TempDir(), "class.csv")
	must(t, os.WriteFile(roster, []byte("username,score\nada-l,\nbob,\n"), 0o600))
	book, err := mustOpen(t, manifestLab).OpenGradebook(roster, "", "", "", nil)
	must(t, err)
	var log strings.Builder
	must(t, book.Fill(&Class{Handins: []Handin{
		{Student: "cloud-shop-ada-l", Results: []Result{{Points: 3, Review: "a doubt"}, {Points: 2, Passed: true}}},
		{Student: "cloud-shop-bob", Results: []Result{{Points: 3}, {Points: 2}}},
	}}, &log))
	expectText(t, "the report", log.String(), "the score of ada-l (row 2) is withheld until you decide\n")
	expectText(t, "the report", log.String(), "1 of 2 students")
}

func TestRosterIdentifiesAClass(t *testing.T) {
	l := twoObjects(t)
	roster := filepath.Join(t.TempDir(), "class.csv")
	must(t, os.WriteFile(roster, []byte("Login,Grade\nada,\napp,\n"), 0o600))
	gradebook, err := l.OpenGradebook(roster, "", "", "", nil)
	must(t, err)
	dir := writeRepositories(t, map[string]string{"ada": pageManifest, "app": loginManifest})
	class, err := l.GradeWith(t.Context(), dir, Grading{Gradebook: gradebook, Timeout: 10 * time.Minute})
	must(t, err)
	must(t, gradebook.Fill(class, io.Discard))
	filled, err := os.ReadFile(gradebook.output)
	must(t, err)
	if string(filled) != "Login,Grade\nada,1\napp,2\n" || class.Handins[0].Notes != nil {
		t.Errorf("got the notes %q, and:\n%s", class.Handins[0].Notes, filled)
	}
}
