package lab

import (
	"fmt"
	"testing"
	"time"
)

func TestFeedbackHasOnlyTheRowsThatTheCheckReturns(t *testing.T) {
	dir := writeRepositories(t, map[string]string{"ada": pageManifest})
	for check, want := range map[string]string{
		"": "[] <nil>",
		"SELECT 'page' AS criterion, 1 AS points -- but not 'login'": "[login] <nil>",
		"SELECT 'log' || 'in' AS criterion, 1 AS points":             "[page] <nil>",
		"SELECT 'page', typo": "[page login] the feedback omits every row",
	} {
		l := twoObjects(t)
		if check != "" {
			l.files["check.sql"] = []byte(check)
		}
		class, err := l.GradeWith(t.Context(), dir, Grading{Timeout: 10 * time.Minute, Feedback: true})
		must(t, err)
		l.Hide(class)
		expectText(t, check, fmt.Sprint(class.hidden, class.Err()), want)
	}
}

func TestFeedbackOnAClusterHasOnlyTheRowsThatTheCheckReturns(t *testing.T) {
	l := mustOpen(t, "testdata/scale")
	l.files["grade.sql"] = []byte("SELECT 'a' AS criterion, 1 AS points UNION ALL SELECT 'b', 1")
	l.files["check.sql"] = []byte("SELECT 'a' AS criterion, 1 AS points, 'b' AS hint")
	class, err := l.GradeWith(t.Context(), "testdata/ada.handin", Grading{Timeout: 10 * time.Minute, Feedback: true})
	must(t, err)
	l.Hide(class)
	expectText(t, "hidden", fmt.Sprint(class.hidden, class.Err()), "[b] <nil>")
}
