package lab

import (
	"context"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/api/kinds"
	"kuberow/api/kinds/apiextensions"
	"kuberow/server"
	"kuberow/walkthrough/classroom/submission"
)

func TestGradingOfDamagedSubmissions(t *testing.T) {
	const lesson = `["receipt",["{\"exercise\":\"lesson\",\"student\":\"%s\"}"]]`
	l := mustOpen(t, "testdata/scale")
	rows := string(unpacked(t, "testdata/ada.handin"))
	packed := contents(t, "testdata/ada.handin")
	empty := filepath.Join(t.TempDir(), "empty.db")
	must(t, makeEmpty(t.Context(), empty))
	for _, c := range []struct {
		name, file string
		rubric     *submission.Rubric
		want       string
	}{
		{"truncated", packed[:len(packed)/2], nil, "corrupt or truncated"},
		{"not JSON", rows + "text", nil, "invalid row"},
		{"fraction", rows + `["kv",[1.5]]`, nil, "invalid row"},
		{"short row", rows + `["kv",[1,1,0,"key",1,1,0,null]]`, nil, "too few columns"},
		{"other table", rows + `["live",[1]]`, nil, "unexpected table"},
		{"lab for a lesson", rows, &submission.Rubric{}, "another kind of exercise"},
		{"lesson for a lab", rows + fmt.Sprintf(lesson, "ada"), nil, "another kind of exercise"},
		{"blank student", rows + fmt.Sprintf(lesson, " "), nil, "student name"},
	} {
		dir := t.TempDir()
		job := task{Lab: l.Name, Files: l.files, Rubric: c.rubric, Empty: empty,
			Handin: filepath.Join(dir, "ada.handin"), Scratch: filepath.Join(dir, "rows.db")}
		must(t, os.WriteFile(job.Handin, []byte(c.file), 0o600))
		expectText(t, c.name, job.run(t.Context(), new(verdict)), c.want)
	}
	_, err := FromRubric(submission.Rubric{}).gradeAll(t.Context(), t.TempDir(), nil, Grading{})
	must(t, err) // a lesson needs no grade.sql
}

func TestGradingAcceptsOnlyStoredObjects(t *testing.T) {
	const (
		definitions = "/registry/apiextensions.k8s.io/customresourcedefinitions/"
		site        = `{"metadata":{"name":"a"}}`
	)
	known := map[string]*kinds.Resource{definitions: apiextensions.Resources()[0]}
	for _, c := range []struct{ key, value, managed, want string }{
		{"/registry/a.test/sites/a", site, "", "unknown Kubernetes storage key"},
		{definitions + "sites.a.test", "{}", "", "storage format"},
		{"/registry/a.test/sites/a", site, "[]", "<nil>"},
		{"/registry/a.test/sites/a", site, "[", "managedFields"},
		{"/registry/a.test/sites/b", site, "", "storage format"},
		{"/registry/a.test/sites/a", `{"metadata":{"name":"a","labels":1}}`, "", "storage format"},
		{definitions + "customresourcedefinitions.apiextensions.k8s.io", "{}", "", "storage format"},
		{definitions + "a", site, "", "storage format"}, // a CRD cannot replace a built-in kind
		{definitions + "default.pods", "{}", "", "storage format"},
		{"/registry/pods/default/a", site, "", "unknown Kubernetes storage key"},
		{server.Agreed + "a", "{}", "", "<nil>"},
		{server.Agreed + "a", "{", "", "unknown Kubernetes storage key"},
	} {
		row := []any{submission.KeyColumn: c.key, submission.ValueColumn: c.value, submission.ManagedColumn: c.managed}
		expectText(t, c.key, checkObject(known, row), c.want)
	}
}

func TestGradingQueryMistakes(t *testing.T) {
	db := memoryDatabase(t)
	for _, c := range []struct {
		points string
		rows   int
		want   string
	}{
		{"2.5", 10000, "<nil>"},
		{"1", 10001, "more than 10000 rows"},
		{"1", 0, "no rows"},
		{"NULL", 1, "must be a number"},
		{"'NaN'", 1, "must be a number"},
		{"-1e30", 1, "must be a number"},
	} {
		query := fmt.Appendf(nil, `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n)
			SELECT 'a' AS criterion, %s AS points, 1 AS passed FROM n LIMIT %d`, c.points, c.rows)
		l := &Lab{files: map[string][]byte{"grade.sql": query}}
		_, err := l.attempt("ada").grade(t.Context(), db)
		expectText(t, fmt.Sprint(c), err, c.want)
	}
}

func TestGradingSettings(t *testing.T) {
	for settings, want := range map[string]string{
		"folder: a":                             "require",
		"namespace: a":                          "require",
		"manifests: true, members: 1":           "<nil>",
		"manifests: true, systemPods: true":     "cannot be combined",
		"manifests: true, practiceMinutes: 1":   "cannot be combined",
		"manifests: true, podSimulation: ready": "cannot be combined",
	} {
		l := &Lab{spec: *decodeFields(t, new(spec), settings)}
		expectText(t, settings, l.checkManifestSettings(), want)
	}
	for files, want := range map[string]string{"grade.sql": "grade.sql", "grade.sql check.sql": "check.sql"} {
		l := &Lab{spec: spec{Check: true}, files: map[string][]byte{}}
		for name := range strings.FieldsSeq(files) {
			l.files[name] = []byte(name)
		}
		expectText(t, "the students' query", string(l.checkQuery()), want)
	}
	if mustOpen(t, "testdata/scale").checkQuery() != nil {
		t.Error("students get grade.sql, although the lab offers no check")
	}
}

func TestGradingReadsOnlyAUsableGradebook(t *testing.T) {
	path := filepath.Join(t.TempDir(), "grades.csv")
	open := func() error {
		_, err := new(Lab).OpenGradebook(path, "Score", "", "", nil)
		return err
	}
	expectText(t, "missing", open(), "grades.csv")
	must(t, os.WriteFile(path, []byte("Name,Score\nAda,\n"), 0o600))
	must(t, open())
	must(t, os.Truncate(path, 32<<20+1))
	expectText(t, "too large", open(), "larger than 32 MB")
}

func TestGradingKeepsTheNamesOfAnEditedLab(t *testing.T) {
	l := &Lab{spec: *decodeFields(t, new(spec), "names: {pet: [my cat]}")}
	l.files = map[string][]byte{"setup.txt": []byte("create shop"), "setup.yaml": []byte("name: till")}
	for recorded, want := range map[string]string{
		`{"pet": ["my cat"]}`: "my cat shop till other",
		`{"pet": ["dog"]}`:    "dog shop till other",
		`{"shop": ["kiosk"]}`: "pet kiosk till other",
		`{"other": ["x"]}`:    "pet shop till other",
		`{"pet shop": ["x"]}`: "pet shop till other",
		`{"till": ["desk"]}`:  "pet shop desk other",
	} {
		a, err := l.resume(&start{Student: "ada", Version: "1",
			Names: base64.StdEncoding.EncodeToString([]byte(recorded))})
		must(t, err)
		expectText(t, recorded, a.names.Replace("pet shop till other"), want)
	}
}

func TestGradingExportsDeletionsButNoPasswords(t *testing.T) {
	db, _ := releasedDatabase(t)
	db.MustExec(`UPDATE request SET command = 'kubectl create secret generic s --from-literal=a=sesame';
		UPDATE kv SET value = '"tool --password=example"' WHERE id = 1;
		UPDATE kv SET value = NULL, version = 0 WHERE id = (SELECT max(id) FROM kv)`)
	file := filepath.Join(t.TempDir(), "ada.handin")
	must(t, submission.WriteFile(t.Context(), []*sqlx.DB{db}, file))
	if rows := string(unpacked(t, file)); strings.Contains(rows, "sesame") || !strings.Contains(rows, "create secret") {
		t.Error("the submission must have the command without its password")
	}
	if !strings.Contains(string(unpacked(t, file)), "--password=example") {
		t.Error("a stored value that looks like a command was changed")
	}
}

func TestGradingNotesAnotherVersionOfTheLab(t *testing.T) {
	l := mustOpen(t, "testdata/scale")
	unversioned := string(unpacked(t, "testdata/ada.handin"))
	const student = `\"student\":\"ada\"`
	older := strings.Replace(unversioned, student, `\"names\":\"e30=\",`+student+`,\"version\":\"old\"`, 1)
	empty := filepath.Join(t.TempDir(), "empty.db")
	must(t, makeEmpty(t.Context(), empty))
	for _, c := range []struct {
		name, file, lab string
		onlyOpened      bool
		want            string
	}{
		{"earlier release", unversioned, "scale", false, "2 results, notes []"},
		{"edited lab", older, "scale", false, "2 results, notes [started from another version"},
		{"other lab", older, "repair", false, `0 results, notes [], it was submitted for lab "scale"`},
		{"lab open", older, "scale", true, "0 results, notes [], <nil>"},
	} {
		dir := t.TempDir()
		job := task{Lab: c.lab, Files: l.files, LoadOnly: c.onlyOpened, Empty: empty,
			Handin: filepath.Join(dir, "ada.handin"), Scratch: filepath.Join(dir, "rows.db")}
		must(t, os.WriteFile(job.Handin, []byte(c.file), 0o600))
		var v verdict
		err := job.run(t.Context(), &v)
		got := fmt.Sprintf("%d results, notes %v, %v", len(v.Handin.Results), v.Handin.Notes, err)
		expectText(t, c.name, got, c.want)
	}
}

func TestGradingDoesNotBlameAStudentForAFailedProcess(t *testing.T) {
	defer func(command []string) { JudgeCommand = command }(JudgeCommand)
	JudgeCommand = []string{"lab", "--unknown-flag"}
	expectText(t, "the reason", judged(t.Context(), time.Minute, new(task)).Handin.Refused, "the checker failed")
}

func TestGradingWaitsAMinuteAtMostBeforeSubmitting(t *testing.T) {
	_, database := releasedDatabase(t)
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "cluster.db"), []byte(contents(t, database)), 0o600))
	for busy, want := range map[time.Duration]time.Duration{5 * time.Second: 5 * time.Second, time.Hour: time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			settled := func(context.Context, int64) (bool, error) {
				if time.Since(began) < busy {
					time.Sleep(time.Second) // on synctest's clock
				}
				return time.Since(began) >= busy, nil
			}
			_, _, err := handIn(t.Context(), dir, t.TempDir(), settled)
			must(t, err)
			if got := time.Since(began); got != want {
				t.Errorf("waited %s for a cluster that is busy for %s, want %s", got, busy, want)
			}
		})
	}
}

// Two API groups serve Events, and reviews are never stored.
func TestGradingKnowsEachStoredResourceOnce(t *testing.T) {
	db, _ := releasedDatabase(t)
	var got []string
	must(t, db.Select(&got, `SELECT api_group || '/' || resource FROM resource
		WHERE resource = 'events' OR prefix NOT LIKE '/registry/%'`))
	expectText(t, "the resources", got, "[/events]")
}
