package lms

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
)

func encode(t *testing.T, enc encoding.Encoding, text string) []byte {
	t.Helper()
	raw, err := enc.NewEncoder().Bytes([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

func TestLegacyGradebookKeepsItsBytes(t *testing.T) {
	zoe := Score{Student: "Zoë Li"}
	for _, c := range []struct {
		text   string
		score  Score
		report string
	}{
		{"Name,Grade,Größe\r\nZoë Li,,é\r\nBo Li,{2},\r\n", Score{Student: "Bo Li"}, "save it as CSV UTF-8"},
		{"Name,Email,Grade\nZoë Li,z@x.org,{2}\n", Score{Student: "z@x.org"}, "Filled:1"},
		{"Name,Grade\nZoë Li,\n", zoe, "could be Zo\uFFFD Li (row 2), which is not Unicode"},
		{"Name,Grade\nZoë Li,\nZoe Li,\n", zoe, "could be Zo\uFFFD Li (row 2) or Zoe Li (row 3)"},
		{"Name,Grade\nRenée,\n", Score{Student: "René"}, "Filled:0"},
		{"Name,Grade\nZoë Li,\n", Score{Student: "Zo\xe9 Li"}, "Filled:0"},
		{"Prénom;Nom;Grade\nPaul;Martin;{2}\n", Score{Student: "Paul Martin"}, "Filled:1"},
		{"Prénom;Nom;Grade\nPaul;Martin;\n", Score{Student: "Martin"}, "no row matches"},
		{
			"Identifier,Vollständiger Name,Grade\nParticipant 3,Zoë Li,{2}\n",
			Score{Student: zoe.Student, Uploader: UploaderOf("Zoë Li_3_assignsubmission_file/a")}, "Filled:1",
		},
		{
			"Name,ID,Grade\nZoë Li,7,{2}\n",
			Score{Student: zoe.Student, Person: Person{Name: zoe.Student, Number: "7"}}, "Filled:1",
		},
	} {
		for _, page := range []encoding.Encoding{charmap.Windows1252, charmap.Macintosh, charmap.CodePage850} {
			g, err := Parse(encode(t, page, addition.ReplaceAllString(c.text, "")), "", "repair")
			if err != nil {
				t.Fatalf("%v, %q: %v", page, c.text, err)
			}
			c.score.Points = 2
			report := fmt.Sprintf("%+v", g.Fill([]Score{c.score}, 4))
			want := encode(t, page, addition.ReplaceAllString(c.text, "$1"))
			if got, err := g.Bytes(); err != nil || !slices.Equal(got, want) || !strings.Contains(report, c.report) {
				t.Errorf("%v: got %q, %v, %s\nwant %q, %s", page, got, err, report, want, c.report)
			}
		}
	}
}

func TestLegacyGradebookGetsOnlyASCIIHeadings(t *testing.T) {
	raw := encode(t, charmap.Windows1252, "Name,Übung\nAda,\n")
	if _, err := Parse(raw, "", "Übung"); !strings.Contains(fmt.Sprint(err), "save it as CSV UTF-8") {
		t.Errorf("got %v", err)
	}
}

// Some students of the class are not in the gradebook, and many names differ only in their accents.
func TestLegacyGradebookNeverGivesAnotherStudentsGrade(t *testing.T) {
	classes := map[*charmap.Charmap][]string{
		charmap.Windows1252: {
			"Zoë Li", "Zoe Li", "Zo Li", "Bo Li", "René", "Renée", "Al Weiß", "Al Weiss", "Al Müller", "Al Möller",
			"Al O’Neil", "Al O'Neil",
		},
		charmap.Windows1251: {"Иван Ли", "Олег Ли", "Иван Li", "Li", "Bo Li"},
	}
	for seed := range uint64(300) {
		for page, names := range classes {
			r := rand.New(rand.NewPCG(seed, 0))
			text := "Name,Grade\n"
			var scores []Score
			var listed []int
			for _, i := range r.Perm(len(names)) {
				isListed := len(listed) == 0 || r.IntN(4) > 0
				if isListed {
					text += names[i] + ",\n"
					listed = append(listed, i)
				}
				// In Unicode too, an unlisted student is taken for a listed one whose name differs only in accents.
				hasNamesake := slices.ContainsFunc(names, func(n string) bool { return n != names[i] && key(n) == key(names[i]) })
				if r.IntN(2) == 0 && (isListed || !hasNamesake) {
					scores = append(scores, Score{Student: names[i], Points: float64(i)})
				}
			}
			g, err := Parse(encode(t, page, text), "", "repair")
			if err != nil {
				t.Fatal(err)
			}
			report := g.Fill(scores, 20)
			if report.Filled+len(report.Unresolved) != len(scores) {
				t.Fatalf("seed %d: %d scores, but %+v", seed, len(scores), report)
			}
			for row, i := range listed {
				if got := g.rows[row+1].value(1); got != "" && got != strconv.Itoa(i) {
					t.Fatalf("seed %d: %s got the score %s in:\n%s", seed, names[i], got, text)
				}
			}
		}
	}
}

func TestRosterInTheChosenEncoding(t *testing.T) {
	const text = "ФИО\nИван Ли\n"
	for _, enc := range []encoding.Encoding{
		charmap.Windows1251, unicode.UTF8, unicode.UTF8BOM, unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
	} {
		if got, err := readRoster(encode(t, enc, text), "Windows 1251"); len(got) != 1 || got[0].Name != "Иван Ли" {
			t.Errorf("%v: got %q, %v", enc, got, err)
		}
	}
	if _, err := readRoster([]byte("Name\rM\x81ller\r"), "Windows 1252"); !strings.Contains(fmt.Sprint(err), "row 2") {
		t.Errorf("a byte that the code page lacks: got %v", err)
	}
}
