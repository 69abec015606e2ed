package hub

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"testing"

	"kuberow/walkthrough/classroom/hub/internal/signin"
)

func gunzip(t *testing.T, packed []byte) []byte {
	t.Helper()
	r, err := gzip.NewReader(bytes.NewReader(packed))
	check(t, err)
	data, err := io.ReadAll(r)
	check(t, err)
	return data
}

// The d4a9d98 binary hosted this class. Ada solved the lab rollout, and Grace asked for help. Then the teacher closed
// the drill and the enrollment. Its keys were never used for anything else.
func TestReleasedClassOpens(t *testing.T) {
	packed, err := os.ReadFile("testdata/class-d4a9d98.db.gz")
	check(t, err)
	path := filepath.Join(t.TempDir(), "class.db")
	check(t, os.WriteFile(path, gunzip(t, packed), 0o600))
	ctx, cancel := context.WithCancel(t.Context())
	h, err := openWithoutEngine(ctx,
		Config{File: path, MaxStudents: 9, Log: io.Discard, URL: &url.URL{Scheme: "https", Host: "a"}})
	check(t, err)
	t.Cleanup(func() {
		cancel()
		h.workers.Wait()
		check(t, h.db.Close())
	})

	var got []string
	for _, a := range h.course.All() {
		got = append(got, fmt.Sprint(a.Kind, " ", a.Name, " ", a.Open))
	}
	if want := "[playground playground true lab rollout true lesson 2 true drill 7 false]"; fmt.Sprint(got) != want {
		t.Errorf("got the assignments %v, want %s", got, want)
	}

	// The code and the links that were handed out still work.
	teacher := h.cookie(signin.Teacher, "JNXJWKAR7MEZ4O6UELF3L4AGO5")
	expect(t, h.joinAs("Edsger", "YKXF-KEZK"), 403, "enrollment is closed")
	expect(t, h.send("GET /api/me", "", h.cookie(signin.Student, "Z34O24DBRU56AXKVD4A5LKDXPZ")...), 200, `"Ada"`)
	expect(t, h.send("GET /api/teacher/class", "", teacher...), 200, "What is a ReplicaSet?")

	expect(t, h.send("GET /api/teacher/assignments/2/grades.csv", "", teacher...), 200, "\nAda,20,")
	submissions, err := h.db.Submissions.Of(h.student(1).Pair(2))
	check(t, err)
	if len(submissions) != 1 {
		t.Fatalf("Ada has the submissions %v", submissions)
	}
	_, submitted, err := h.db.Submissions.File(submissions[0])
	check(t, err)

	var home []byte
	check(t, h.db.SQLForTests().Get(&home, `SELECT home FROM work WHERE student = 1 AND assignment = 2`))
	files := untar(t, gunzip(t, home))
	if len(submitted) == 0 || !bytes.Equal(submitted, files["rollout-ada/ada.handin"]) {
		t.Error("the stored submission is not the file that Ada submitted")
	}
	if notes := files["rollout-ada/notes"]; string(notes) != "stored note\n" {
		t.Errorf("Ada's notes are %q", notes)
	}
	if !bytes.Contains(files["rollout-ada/.kuberow/cluster.db"], []byte("/registry/configmaps/default/mine")) {
		t.Error("Ada's cluster lacks her ConfigMap")
	}
}

func untar(t *testing.T, archive []byte) map[string][]byte {
	t.Helper()
	files := map[string][]byte{}
	r := tar.NewReader(bytes.NewReader(archive))
	for {
		header, err := r.Next()
		if errors.Is(err, io.EOF) {
			return files
		}
		check(t, err)
		files[header.Name], err = io.ReadAll(r)
		check(t, err)
	}
}
