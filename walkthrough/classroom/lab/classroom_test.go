package lab_test

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
)

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readFile(t testing.TB, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	check(t, err)
	return string(text)
}

func edit(t testing.TB, dir, file, old, replacement string) {
	t.Helper()
	text := readFile(t, dir, file)
	contains(t, text, old)
	write(t, filepath.Join(dir, file), []byte(strings.ReplaceAll(text, old, replacement)), nil)
}

func contains(t testing.TB, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("missing %q in:\n%s", part, text)
		}
	}
}

// runLab runs kuberow lab, and requires an exit status.
func runLab(t testing.TB, status int, args ...string) (stdout, stderr string) {
	t.Helper()
	self, err := os.Executable()
	check(t, err)
	if args[0] == "grade" {
		args = append(args, "--timeout=5m")
	}
	var out, log strings.Builder
	cmd := exec.CommandContext(t.Context(), self, append([]string{"lab"}, args...)...)
	cmd.Stdout = &out
	cmd.Stderr = &log
	runErr := cmd.Run()
	if cmd.ProcessState.ExitCode() != status {
		t.Fatalf("lab %q: %v, want status %d\n%s%s", args, runErr, status, &out, &log)
	}
	return out.String(), log.String()
}

func begin(t testing.TB, folder, student, dir string) *play.Desk {
	t.Helper()
	l, err := lab.Open(t.Context(), folder)
	check(t, err)
	d, err := l.Begin(t.Context(), student, dir)
	check(t, err)
	return d
}

// submit runs commands and returns the submission's rows.
func submit(t testing.TB, d *play.Desk, commands ...string) lines {
	t.Helper()
	for _, line := range commands {
		if output, status, err := d.Type(t.Context(), line); err != nil || status != 0 {
			t.Fatal(line, output, err)
		}
	}
	var file bytes.Buffer
	check(t, submission.Write(t.Context(), d.Databases(), &file))
	z, err := gzip.NewReader(&file)
	check(t, err)
	rows, err := io.ReadAll(z)
	check(t, err)
	return strings.SplitAfter(string(rows), "\n")
}

func zipped(t testing.TB, files map[string][]byte) []byte {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for name, data := range files {
		w, err := z.Create(name)
		check(t, err)
		_, err = w.Write(data)
		check(t, err)
	}
	check(t, z.Close())
	return b.Bytes()
}

const scaleUp = "kubectl scale deployment --all --replicas=2"

// uniformExample has the same names for all students, so that one history can stand for a class.
func uniformExample(t testing.TB) (folder string, untouched, scaled lines) {
	folder = example(t)
	edit(t, folder, "lab.yaml", "[heron, otter, lynx, marten, falcon, beaver]", "[otter]")
	d := begin(t, folder, "ada", "")
	defer d.Close()
	return folder, submit(t, d), submit(t, d, scaleUp)
}

func TestGradeDownload(t *testing.T) {
	folder, untouched, scaled := uniformExample(t)
	t.Chdir(t.TempDir())
	const zoe = "Zoë Li_2_assignsubmission_file/work.zip"
	write(t, "moodle.zip", zipped(t, map[string][]byte{
		"Ada L_1_assignsubmission_file/ada (1).handin": scaled.packed(),
		"Ada L_1_assignsubmission_file/ada.handin":     untouched.packed(),

		zoe: zipped(t, map[string][]byte{"z.gz": packed(string(scaled.of("Li, Zoë").packed())), "notes.txt": nil}),

		"Bob K_3_assignsubmission_file_mine.txt": []byte(strings.Join(scaled, "")),
	}), nil)
	const roster = "Identifier;Full name;Email address;Grade\r\nParticipant 1;Ada L;ada@example.edu;%s\r\n" +
		"Participant 2;Zo\xeb Li;;%[1]s\r\nParticipant 3;Bob K;;\r\nParticipant 4;Eve M;;\r\n"
	write(t, "class.csv", fmt.Appendf(nil, roster, ""), nil)
	write(t, "class-graded.csv", []byte("mine"), nil)
	out, log := runLab(t, 0, "grade", folder, "moodle.zip", "--roster=class.csv", "--csv")
	contains(t, out, "routes to heron,", "to otter: endpoints: none. Compare", `"Li, Zoë",1.5,0,1.5,,,moodle.zip/`+zoe+"/z.gz,4,",
		"ada,1.5,0,1.5,,ada,moodle.zip/Bob K")
	contains(t, log, "ada.handin: superseded", "notes.txt: not a submission", "uploaded by Bob K", "found\n  Eve M")
	if got := readFile(t, "class-graded-2.csv"); got != fmt.Sprintf(roster, "1,5") {
		t.Errorf("gradebook: %q", got)
	}

	var results struct {
		Score float64
		Tests []map[string]any
	}
	out, _ = runLab(t, 0, "grade", folder, "moodle.zip/"+zoe, "--gradescope")
	check(t, json.Unmarshal([]byte(out), &results))
	if results.Score != 1.5 || len(results.Tests) != 2 || results.Tests[0]["max_score"] != 2.5 {
		t.Errorf("results.json: %s", out)
	}
	out, _ = runLab(t, 0, "grade", folder, "class.csv", "--gradescope")
	contains(t, out, "{\n  \"output\": \"Found 0 submissions") // without a score

	edit(t, folder, "grade.sql", "2.5 AS points", "'many' AS points")
	_, log = runLab(t, 1, "grade", folder, "moodle.zip/"+zoe, "--roster=class.csv")
	contains(t, log, "must be a number", "was not written")
}

func TestEditedLab(t *testing.T) {
	folder := example(t)
	dir := t.TempDir()
	edit(t, folder, "lab.yaml", "podSimulation: full", "podSimulation: ready")
	const logo = "\x89PNG\r\n heron"
	write(t, filepath.Join(folder, "files", "img", "logo.png"), []byte(logo), nil)
	check(t, begin(t, folder, "Zoë O'Neil 李", dir).Close())
	manifest := readFile(t, dir, "app.yaml")
	check(t, os.Remove(filepath.Join(dir, "app.yaml")))
	edit(t, dir, "img/logo.png", logo, "mine")

	edit(t, folder, "lab.yaml", "[heron, otter, lynx, marten, falcon, beaver]", "[ibis]")
	edit(t, folder, "lab.yaml", "podSimulation: ready", "podSimulation: full")
	d := begin(t, folder, "zoë o'neil 李", dir)
	defer d.Close()
	if readFile(t, dir, "app.yaml") != manifest || readFile(t, dir, "img/logo.png") != "mine" {
		t.Error("resuming must restore missing files with the original names, and keep edited ones")
	}
	var mode string
	check(t, d.Database().Get(&mode, `SELECT value FROM setting WHERE name = 'pod-simulation'`))
	contains(t, mode, "ready")
	file := filepath.Join(dir, "work.handin")
	write(t, file, submit(t, d, scaleUp).packed(), nil)
	out, _ := runLab(t, 0, "grade", folder, file)
	contains(t, out, "Zoë O'Neil 李: 1.5 of 4 points", "another version of the lab")
}

func TestSubmissionOmitsLogsAndVolumes(t *testing.T) {
	d := begin(t, "testdata/scale", "ada", "")
	defer d.Close()
	check(t, d.Cluster().Store().WithWriter(t.Context(), func(ctx context.Context, db *sqlx.Conn) error {
		for _, table := range []string{"volume_file", "container_log"} {
			var values string
			err := db.GetContext(ctx, &values,
				`SELECT group_concat('CAST(''private-data'' AS ' || type || ')') FROM pragma_table_info(?)`, table)
			if err == nil {
				_, err = db.ExecContext(ctx, `INSERT INTO `+table+` VALUES (`+values+`)`)
			}
			if err != nil {
				return err
			}
		}
		return nil
	}))
	if strings.Contains(strings.Join(submit(t, d), ""), "private-data") {
		t.Error("the submission contains a log or a volume's file")
	}
}

// The f4636c9 binary wrote these submissions, and graded them as listed.
func TestReleasedBuiltInSubmissions(t *testing.T) {
	for name, want := range map[string]string{
		"repair":    "[3 3 3 0 0 2 1 0]",
		"rollout":   "[4 4 0 0 2]",
		"detective": "[0 0 4 2 3 0 1 1 0]",
		"split":     "[3 2 2 2 4 0 0]",
	} {
		l, err := lab.Open(t.Context(), name)
		check(t, err)
		class, err := l.Grade(t.Context(), "testdata/released/"+name+".handin", 5*time.Minute)
		check(t, err)
		h := class.Handins[0]
		got := make([]int, len(h.Results))
		for i, r := range h.Results {
			if r.Passed {
				got[i] = r.Points
			}
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%s: got %v, want %s: %s", name, got, want, h.Refused)
		}
	}
}

// BenchmarkGradebook runs the command that turns a Canvas download into a filled-in gradebook.
func BenchmarkGradebook(b *testing.B) {
	students := 200
	if testing.Short() {
		students = 20
	}
	folder, _, scaled := uniformExample(b)
	files := map[string][]byte{}
	roster := []byte("Student,ID,SIS Login ID,Lab 1 (7)\n    Points Possible,,,4.00\n")
	for i := range students {
		email := fmt.Sprintf("s%d@example.edu", i)
		files[fmt.Sprintf("doejo_%d_9%[1]d_%s.handin", i, email)] = scaled.of(email).packed()
		roster = fmt.Appendf(roster, "\"Doe, Jo\",%d,%s,\n", i, email)
	}
	b.Chdir(b.TempDir())
	write(b, "submissions.zip", zipped(b, files), nil)
	write(b, "class.csv", roster, nil)
	for b.Loop() {
		_, log := runLab(b, 0, "grade", folder, "submissions.zip", "--roster=class.csv")
		contains(b, log, fmt.Sprintf("20 of %d graded", students))
	}
	if got := strings.Count(readFile(b, "class-graded.csv"), ",1.5\n"); got != students {
		b.Errorf("%d of %d scores were filled in", got, students)
	}
}
