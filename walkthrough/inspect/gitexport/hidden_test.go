package gitexport_test

import (
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

const hiddenFile = "default/configmaps/a.yaml"

// Each form hides X by another rule.
var hiddenForms = []string{
	"X", "db://app:X@host", "user: app\npassword: X\n", `{"z":1,"token":"X"}`, "copy of X",
	"kind: Secret\nstringData: {k: X}",
}

func TestAChangeOfAHiddenValueShows(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 5))
	values := []string{"Quince-1", "Quince-2", "Quince-3"}
	s := newSource(t, 1)
	for _, value := range values {
		s.put("secrets", "default", strings.ToLower(value), map[string][]byte{"k": []byte(value)})
	}
	data := map[string]string{}
	set := func(i int) (key string, changed bool) {
		key = fmt.Sprint("k", i)
		was := data[key]
		data[key] = strings.ReplaceAll(hiddenForms[i%len(hiddenForms)], "X", values[random.IntN(len(values))])
		if i == len(hiddenForms) {
			data[key] = base64.StdEncoding.EncodeToString([]byte("kind: Secret\nstringData: {k: " + data[key] + "}"))
		}
		return key, data[key] != was
	}
	for i := range len(hiddenForms) + 1 {
		set(i)
	}
	s.put("configmaps", "default", "a", data)
	continued := t.TempDir()
	s.export(continued)
	for n := range 25 {
		before := contents(t, continued)[hiddenFile]
		key, changed := set(random.IntN(len(hiddenForms) + 1))
		data["visible"] = fmt.Sprint(n)
		s.put("configmaps", "default", "a", data)
		s.export(continued)
		var added []string
		for line := range strings.Lines(contents(t, continued)[hiddenFile]) {
			if line[0] == '#' && !strings.Contains(before, line) {
				added = append(added, line)
			}
		}
		want := ""
		if changed {
			want = fmt.Sprintf("# Revision %d: a hidden value changed in data.%s\n", s.Revision(), key)
		}
		if got := strings.Join(added, ""); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	whole := t.TempDir()
	s.export(whole)
	if runGit(t, whole, "rev-parse", "HEAD") != runGit(t, continued, "rev-parse", "HEAD") {
		t.Error("a continued export differs from one of the whole history")
	}
	if log := runGit(t, whole, "log", "-p"); strings.Contains(log, "Quince") {
		t.Errorf("git log has a value:\n%s", log)
	}
}

func TestAnExportDoesNotDependOnHiddenValues(t *testing.T) {
	history := func(passwords ...string) string {
		s := newSource(t, 1)
		for _, password := range passwords {
			s.put("configmaps", "default", "a", map[string]string{"password": password})
		}
		dir := t.TempDir()
		s.export(dir)
		return runGit(t, dir, "rev-parse", "HEAD")
	}
	if history("Quince", "Medlar", "Quince") != history("a", "Damson-12345", "b") {
		t.Error("the export tells something about the values")
	}
}

func TestAHiddenValueMayHaveChangedInCompactedRevisions(t *testing.T) {
	s := newSource(t, 1)
	dir := t.TempDir()
	s.put("secrets", "default", "s", map[string][]byte{"password": []byte(password)})
	s.put("configmaps", "default", "a", map[string]string{"password": "Quince"})
	s.put("configmaps", "default", "b", map[string]string{"password": "Quince"})
	s.export(dir)
	s.put("configmaps", "default", "a", map[string]string{"password": "Medlar"})
	s.forgetSecret()
	s.export(dir)
	files := contents(t, dir)
	if !strings.Contains(files[hiddenFile], "a hidden value may have changed in data.password") ||
		strings.Contains(files["default/configmaps/b.yaml"], "changed") {
		t.Errorf("got %q", files)
	}
}
