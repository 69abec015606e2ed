package submission

import (
	"strings"
	"testing"
)

func TestStudentNames(t *testing.T) {
	for name, want := range map[string]string{
		"a_b-c..1.": "a_b-c..1.", " Ada  Lovelace": "ada.lovelace", "Zoe\u0308 O'Neil": "zoë.oneil", "李\u3000明": "李.明",
		"Ada+k8s@example.edu": "ada+k8s@example.edu", `../..\x`: "x",
	} {
		if err := CheckStudent(name); err != nil || Slug(name) != want {
			t.Errorf("%q: got %q, %v, want %q", name, Slug(name), err, want)
		}
	}
	if long := strings.Repeat("李", 200); Slug("!") == Slug("?") || Slug(long) == Slug(long+"x") || len(Slug(long)) > 120 {
		t.Error("file names must be short and distinct")
	}
	for _, name := range []string{" ", "a\x1b[2J", "a\u202e", "\xff", strings.Repeat("a", 255)} {
		if CheckStudent(name) == nil {
			t.Errorf("%q was accepted", name)
		}
	}
}
