package lms

import (
	"fmt"
	"strings"
	"testing"
)

// filledRows returns the rows of a gradebook that get a score.
func filledRows(t *testing.T, book string, score Score) (rows string) {
	t.Helper()
	g, err := Parse([]byte(book), "", "repair")
	if err != nil {
		t.Fatal(err)
	}
	score.Points = 9
	g.Fill([]Score{score}, 9)
	filled, err := g.Bytes()
	if err != nil {
		t.Fatal(err)
	}
	for i, line := range strings.Split(string(filled), "\n") {
		if strings.HasSuffix(line, ",9") {
			rows += fmt.Sprint(i)
		}
	}
	return rows
}

func TestExactSpellingTellsNamesApart(t *testing.T) {
	const book = "Name,Email,Grade\n\"García, José\",jose.garcia@example.edu,\nJose Garcia,jg@example.edu,\n"
	for _, c := range []struct{ student, uploader, want string }{
		{"José García", "", "1"},
		{"JOSE\u0301  GARCI\u0301A", "", "1"},
		{"Garcia, Jose", "", "2"},
		{"José Garcia", "", ""},
		{"jose.garcia", "", ""}, // logins and file names drop accents
		{"garciajose", "", ""},
		{"me", "José García", "1"},
		{"Jose Garcia", "José García", ""},
	} {
		score := Score{Student: c.student}
		if c.uploader != "" {
			score.Uploader = UploaderOf("1-7 - " + c.uploader + " - Nov 3, 2026 1000 AM")
		}
		if got := filledRows(t, book, score); got != c.want {
			t.Errorf("%+v: filled the rows %q", c, got)
		}
	}
}

func TestGradescopeSubmittersAreFound(t *testing.T) {
	submitters, err := GradescopeSubmitters([]byte(
		"submission_1:\n  :submitters:\n  - :name: Bo Li\n    :sid: 72\n    :email: b2@example.edu\n  :score: 1.0\n"))
	if err != nil {
		t.Fatal(err)
	}
	bo := submitters["submission_1"][0]
	for _, book := range []string{
		"Name,Email,Grade\nBo Li,b1@example.edu,\nBo Li,b2@example.edu,\n",
		"Name,SID,Grade\nBo Li,71,\nBo Li,72,\n",
		"Name,Grade\nAda,\nBo Li,\n",
	} {
		if got := filledRows(t, book, Score{Student: bo.Student, Uploader: bo.Uploader}); got != "2" {
			t.Errorf("filled the rows %q of:\n%s", got, book)
		}
	}
}

func TestBlackboardGetsOnlyPoints(t *testing.T) {
	const book = "Username,repair [Total Pts: 20 Percentage] |7\nli,\n"
	if _, err := Parse([]byte(book), "", "repair"); err == nil || !strings.Contains(err.Error(), "display it as Score") {
		t.Errorf("a percentage column: got %v", err)
	}
	g, err := Parse([]byte(book), "", "rollout")
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(g.Fill(nil, 4).Warnings); !strings.Contains(got, "as text, worth 0") {
		t.Errorf("a new column: got %s", got)
	}
}

func TestNameOfOneRowAndAccountOfAnother(t *testing.T) {
	const book = "Student,ID,SIS Login ID,Grade\n\"Li, Bo\",1,bo@example.edu,\n\"King, Ada\",2,ada@example.edu,\n"
	for _, c := range []struct {
		score Score
		want  string
	}{
		{Score{Student: "Ada King <bo@example.edu>"}, ""},
		{Score{Student: "Bobby <bo@example.edu>"}, "1"},
		{Score{Student: "me", Uploader: UploaderOf("kingada_1_9_a")}, ""},
		{Score{Student: "me", Uploader: UploaderOf("librobert_1_9_a")}, "1"},
		{Score{Student: "Ada King", Person: Person{Name: "Ada King", Email: "bo@example.edu"}}, ""},
		{Score{Student: "Bobby", Person: Person{Name: "Bobby", Email: "bo@example.edu"}}, "1"},
	} {
		if got := filledRows(t, book, c.score); got != c.want {
			t.Errorf("%+v: filled the rows %q", c.score, got)
		}
	}
}
