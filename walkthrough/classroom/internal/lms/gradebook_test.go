package lms

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

// Braces mark the text that Fill must add. Every other byte must stay.
var addition = regexp.MustCompile(`\{(.*?)\}`)

func TestFillKeepsTheRestOfTheFile(t *testing.T) {
	for _, text := range []string{
		"Student,ID,SIS Login ID,repair (7),Final Score\n,,,Manual Posting,\n    Points Possible,,,4.00,(read only)\n" +
			"\"Li, Zoë\",007,zl,{2.5},\"1.50\"\n",
		"Identifier,\"Full name\",Grade,Feedback comments\r\n\"Participant 3\",\"Zoë Li\",\"{2.5}\",\"a \"\"b\"\"\nc\"\r\n",
		"sep=;\nVorname;Name;Aufgabe: repair (Punkte);Aufgabe: repair (Feedback)\n\nZoë;Li;{2,5};\n;;;\n",
		"Spring term\rLast name\tFirst name{\trepair}\r Li \tZoë{\t2.5}\rLi\tBo{\t}",
		"Name,Quiz,Points\nZOE LI,\"1,5\"{,\"2,5\"}\n",
		"\"Last Name\"\t\"First Name\"\t\"Total [Total Pts: up to 9 Score] |1\"\t\"repair [Total Pts: 4 Score] |47\"\n" +
			"\"Li\"\t\"Zoë\"\t\"\"\t\"{2.5}\"\n",
		"Last Name,First Name,REPAIR POINTS GRADE <Numeric MaxPoints:4 Weight:1>,End-of-Line Indicator\n" +
			"Li,Zoë,{2.5},#\n",
		"Username{,repair Points Grade},End-of-Line Indicator\n#zoe.li{,2.5},#\n#bo{,},#\n",
		"assignment_name,roster_identifier,points_awarded,points_available\nrepair,\"Li, Zoë\",{2.5},4\n",
		"Last Name,First Name,repair\nDate,,1-Dec\nPoints,,4\nLi,Zoë,{2.5}\n",
		"Email{,repair}\nzoe.li@example.edu{,2.5}\n",
	} {
		for _, enc := range []encoding.Encoding{
			unicode.UTF8, unicode.UTF8BOM,
			unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
		} {
			in, _ := enc.NewEncoder().String(addition.ReplaceAllString(text, ""))
			want, _ := enc.NewEncoder().String(addition.ReplaceAllString(text, "$1"))
			g, err := Parse([]byte(in), "", "repair")
			if err != nil {
				t.Fatalf("%v, %q: %v", enc, text, err)
			}
			g.Fill([]Score{{Student: "Zoë Li", Points: 2.5}}, 4)
			if got, err := g.Bytes(); err != nil || string(got) != want {
				t.Errorf("%v: got %q, %v\nwant %q", enc, got, err, want)
			}
		}
	}
}

func TestFillNeverGuesses(t *testing.T) {
	const class = `Student,ID,SIS Login ID,repair (7)
Points Possible,,,100
"Li, Bo",1,bo1@example.edu,
"Li, Bo",2.0,bo2@example.edu,
"Lovelace, Ada",3,al@example.edu,1
"Hopper, Grace",4,gh@example.edu,EX
Total,,,1
`
	for _, c := range []struct {
		student, files  string
		filled, missing int
		report          string
	}{
		{"Bo Li", "a", 0, 2, "could be Li, Bo"},
		{"Bo Li", "libo_LATE_2_9_a", 1, 3, "Missing:[Li, Bo, bo1"},
		{"Bo <BO1@example.edu>", "a", 1, 3, "Missing:[Li, Bo, bo2"},
		{"bo1@example.com", "a", 0, 4, "no row matches"},
		{"Ada", "a", 0, 4, "no row matches"},
		{"Ada", "lovelaceada_3_9_a", 1, 3, "matched by the upload"},
		{"ada.lovelace", "a", 1, 3, "replaced 1 with 2"},
		{"al", "a", 1, 3, "maximum is 100"},
		{"al", "a b", 0, 3, "one of 2 submissions"},
		{"al", "libo_1_9_a.zip/lovelaceada_3_9_a", 0, 3, "uploaded by Li, Bo"},
		{"al", "lovelaceada_5_9_a", 0, 4, "not in the gradebook"},
		{"gh", "a", 0, 3, `kept "EX"`},
	} {
		g, err := Parse([]byte(class), "", "repair")
		if err != nil {
			t.Fatal(err)
		}
		var scores []Score
		for file := range strings.FieldsSeq(c.files) {
			scores = append(scores, Score{Student: c.student, File: file, Uploader: UploaderOf(file), Points: 2})
		}
		r := g.Fill(scores, 4)
		if r.Filled != c.filled || len(r.Missing) != c.missing || !strings.Contains(fmt.Sprintf("%+v", r), c.report) {
			t.Errorf("%+v: got %+v", c, r)
		}
	}
}

func TestUploadsIdentifyStudents(t *testing.T) {
	const (
		bb  = "Username,repair [Total Pts: 20 Score] |7\nli,Needs Grading(3.00)\nbo_li,Needs Grading\n4711,Exempt\n"
		d2l = "Username,First Name,Last Name,repair Points Grade <Numeric MaxPoints:20>\n#bo,Al,Li,\n#x,Bo,Li-Wu,\n"
		gh  = "github_username,student_repository_name,points_awarded,points_available\na,hw-a,0,20\nb,hw-b,0,20\n"
	)
	for _, c := range []struct{ book, file, want string }{
		{bb, "week_1_bo_li_attempt_2026-12-02-10-11-12_a.handin", "bo_li,2\n"},
		{bb, "hw_li_attempt_2026-12-02-10-11-12_bo_li_attempt_2026-12-02-10-11-12_a", "replaced 3.00 with 2"},
		{bb, "week_1_4711_attempt_2026-12-02-10-11-12_a", `kept "Exempt"`},
		{bb, "hw_eve_attempt_2026-12-02-10-11-12_a", "is not in the gradebook"},
		{d2l, "101-55 - Bo Li-Wu - Dec 1, 2026 1011 AM/a", "Li-Wu,2\n"},
		{d2l, "101-55 - bo Al Li - Dec 1, 2026 911 AM - a.handin", "Al,Li,2\n"},
		{d2l, "101-55 - Bo Other - Dec 1, 2026 1011 AM/a", "no row matches"},
		{gh, "hw-submissions/hw-b/hw-a/a.handin", "hw-b,2,20"},
		{"Login,Total Score,Max Points\nli,,20\nbo_li,,20\n", "Blatt 1/Abgaben/Li_Bo_bo_li_4711/a.handin", "bo_li,2,20"},
	} {
		g, err := Parse([]byte(c.book), "", "repair")
		if err != nil {
			t.Fatal(err)
		}
		report := g.Fill([]Score{{Student: "me", File: c.file, Uploader: UploaderOf(c.file), Points: 2}}, 20)
		filled, _ := g.Bytes()
		if got := fmt.Sprintf("%s%+v", filled, report); !strings.Contains(got, c.want) || g.Maximum() != 20 {
			t.Errorf("%s: want %q and the maximum 20, got %v and:\n%s", c.file, c.want, g.Maximum(), got)
		}
	}
}

func TestMoodleGroupIsNotAParticipant(t *testing.T) {
	for name, want := range map[string]int{"Bo Li": 1, "Participant": 1, "Group A": 0} {
		g, err := Parse([]byte("Identifier,Full name,Grade\nParticipant 5,Bo Li,"), "", "repair")
		if err != nil {
			t.Fatal(err)
		}
		uploader := UploaderOf(name + "_5_assignsubmission_file/a")
		if r := g.Fill([]Score{{Student: "us", Uploader: uploader}}, 4); r.Filled != want {
			t.Errorf("%s: got %+v", name, r)
		}
	}
}

func TestParseErrors(t *testing.T) {
	for _, c := range []struct{ text, column, want string }{
		{"", "", "empty"},
		{"PK\x03\x04", "", "as CSV"},
		{"N\x00a\x00m\x00e\x00", "", "save it as CSV UTF-8"},
		{"\xff\xfe\x00\x00N\x00\x00\x00", "", "save it as CSV UTF-8"},
		{"\xff\xfeI\x00D\x00\n\x001\x00\x3d\xd8", "", "damaged"},
		{"\xd4\xc8\xce\n\xc8\xe2\xe0\xed\n", "", "save it as CSV UTF-8"},
		{"a,b\n1,2", "", "no column identifies"},
		{"Name,Grade\n", "", "no students"},
		{"Name,Grade\n\"Ada,\n\"Bo\",", "", "row 2 has an unmatched quote"},
		{"Name,Grade\nLi, Bo,3", "", "row 2 has more cells"},
		{"Name,repair (1),repair (2)\nAda,,", "", "choose one with --column"},
		{"Name,Quiz\nAda,", "Name", `candidates are ["Quiz"]`},
	} {
		if _, err := Parse([]byte(c.text), c.column, "repair"); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestFillWarnsOfAReadOnlyColumn(t *testing.T) {
	const canvas = "Student,ID,repair (7),Final Score\nPoints Possible,,4,(read only)\nAda,1,,\n"
	for column, want := range map[string]bool{"repair": false, "Final Score": true} {
		g, err := Parse([]byte(canvas), column, "repair")
		if err != nil {
			t.Fatal(err)
		}
		warnings := g.Fill([]Score{{Student: "Ada", Points: 2}}, 4).Warnings
		if strings.Contains(strings.Join(warnings, "\n"), "read-only") != want {
			t.Errorf("%s: got the warnings %q", column, warnings)
		}
	}
}
