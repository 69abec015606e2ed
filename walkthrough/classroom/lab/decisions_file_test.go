package lab

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

// decideWith grades undecidedClass and a damaged submission with a file, in which ADA, BO, CY and DI stand for their
// work. It returns the scores, and the file before and after.
func decideWith(t *testing.T, text string, encode func(string) string) (scores, before, after string, err error) {
	l := new(Lab)
	class := undecidedClass()
	class.Handins = append(class.Handins, Handin{Student: "di", Refused: "damaged"})
	for _, h := range class.Handins {
		h.identifyWork()
		text = strings.ReplaceAll(text, strings.ToUpper(h.Student), h.work)
	}
	before = encode(text)
	path := filepath.Join(t.TempDir(), "decisions.csv")
	must(t, os.WriteFile(path, []byte(before), 0o600))
	d, err := OpenDecisions(path, t.TempDir())
	if err == nil {
		err = l.Decide(class, d)
	}
	if err != nil {
		return "", before, contents(t, path), err
	}
	must(t, d.Update(class, io.Discard))
	must(t, d.read())
	must(t, class.Scale(10))
	for _, h := range class.Handins {
		if h.hasScore() {
			scores += fmt.Sprintf("%s=%v ", h.Student, h.Score())
		}
		if !d.has(h.work, wholeScore) {
			t.Errorf("%s has no row for an override in:\n%s", h.Student, contents(t, path))
		}
	}
	return scores, before, contents(t, path), nil
}

func TestDecisionRows(t *testing.T) {
	for rows, want := range map[string]string{
		"bo,responds,,of 3,,BO":                                    "ada=10 .",
		"bo,responds,1.5,of 3,,BO\ncy,responds,0,of 3,,CY":         "ada=10 bo=7 cy=4 .",
		"bo,responds,Passed,of 9,,BO\ncy,responds,failed,of 3,,CY": "ada=10 bo=10 cy=4 .",
		"ada,(total),4,of 5,late,ADA\nbo,(total),1,,copied,BO":     "ada=8 bo=2 .",
		"di,(total),5,of 5,shown in class,DI":                      "ada=10 di=10 .",
		"ada,exists,0,,by luck,ADA":                                "ada=6 .",
		"bo,responds,3,of 3,,w0123456789abcdef":                    "ada=10 .",
		"ada,exists,0,,,ADA":                                       "row 2: the grader has decided",
		"ada,(total),4,of 5,,ADA":                                  "row 2: an override needs a reason",
		"ada,(total),80,of 5,late,ADA":                             "from 0 to 5, not 80",
		"bo,responds,-1,of 3,,BO":                                  "from 0 to 3, not -1",
		"bo,responds,NaN,of 3,,BO":                                 "must be a number, passed or failed",
		"bo,responds,2,of 2,,BO":                                   `"responds" is worth 3`,
		"bo,respond,2,of 3,,BO":                                    `no criterion "respond"`,
		"cy,responds,2,of 3,,BO":                                   `its work is that of "bo"`,
		"bo,responds,2,of 3,,":                                     "copy it from a row",
		"bo,responds,1,5,of 3,,BO":                                 "row 2 has more cells",
		"bo,responds,2,of 3,,BO\nbo,responds,3,of 3,,BO":           "row 3: it contradicts row 2",
	} {
		scores, before, after, err := decideWith(t, "student,criterion,points,maximum,reason,work\n"+rows, strings.Clone)
		got := scores + "."
		if err != nil {
			got = err.Error()
		}
		expectText(t, rows, got, want)
		if !strings.HasPrefix(after, before) {
			t.Errorf("%s: the file became:\n%s", rows, after)
		}
	}
}

func TestDecisionsAsSpreadsheetsSaveThem(t *testing.T) {
	const saved = "Week 3;;\r\nWork;Student;Criterion;Points;Maximum;Reason;My notes\r\n" +
		"BO; Bo ;Responds;1,5;3;\"sehr schön;\nwirklich\";x\r\n;;;;;;"
	utf16 := func(text string) string {
		encoded, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
		must(t, err)
		return encoded
	}
	for _, encode := range []func(string) string{strings.Clone, utf16} {
		scores, before, after, err := decideWith(t, saved, encode)
		if err != nil || scores != "ada=10 bo=7 " || !strings.HasPrefix(after, before) {
			t.Errorf("got %q, %v, and the file %q", scores, err, after)
		}
	}
	for text, want := range map[string]string{
		strings.ReplaceAll(saved, "ö", "\xf6"): "save it as CSV UTF-8",
		"Login,Grade\nada,3\n":                 "no row has the headings",
	} {
		_, before, after, err := decideWith(t, text, strings.Clone)
		expectText(t, text, err, want)
		if after != before {
			t.Errorf("the file became %q", after)
		}
	}
}

func TestDecisionsRecognizeTheirOwnCells(t *testing.T) {
	for _, name := range []string{"=cmd()", "-v works", "Zoe\u0308\u00a0Li", "علی\u200cرضا", `a\b "c"`, "007"} {
		if cellKey(nameCell(name)) != cellKey(name) {
			t.Errorf("%q is not recognized as %q", nameCell(name), name)
		}
	}
}

func TestLMSDecidesWhichSubmissionIsLatest(t *testing.T) {
	latest, earlier := latestAttempts([]upload{
		{source: "new", inner: "hw_ada_attempt_2026-12-03-09-00-00_ada.handin"},
		{source: "old", inner: "hw_ada_attempt_2026-12-02-10-11-12_ada.handin"},
		{source: "bo", inner: "bo.handin"},
	})
	if len(latest) != 2 || len(earlier) != 1 || earlier[0].File != "old" {
		t.Errorf("kept %+v, and skipped %+v", latest, earlier)
	}
}
