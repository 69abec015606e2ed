package exercise

import "testing"

func TestGraderAcceptsASeedThatEndsLikeAnArchive(t *testing.T) {
	t.Chdir(t.TempDir())
	for text, want := range map[string]Name{
		"drill-7.tar": {"drill", "7.tar"}, "admin-drill-a.tgz": {"admin-drill", "a.tgz"},
	} {
		e, err := OpenToGrade(t.Context(), text)
		check(t, err)
		if e.Name() != want {
			t.Errorf("%s: got %v, want %v", text, e.Name(), want)
		}
	}
	for _, text := range []string{"week.tar", "drill-7.zip", "my-drill-7.tar", "drill-7/week.tar"} {
		if _, err := OpenToGrade(t.Context(), text); err == nil {
			t.Errorf("%s was found", text)
		}
	}
}
