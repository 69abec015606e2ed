package lms

import (
	"fmt"
	"strings"
	"testing"
)

func readRoster(raw []byte, codePage string) ([]Person, error) {
	r, err := OpenRoster(raw, codePage, nil)
	if err != nil {
		return nil, err
	}
	return r.People()
}

func TestReadRoster(t *testing.T) {
	for _, c := range []struct {
		file string
		want Person
	}{
		{"Student,ID,SIS User ID,SIS Login ID\nPoints Possible,,,\n\"Li, Zoë\",1,007,zl\n", Person{"Li, Zoë", "", "zl", "007"}},
		{"Identifier,Full name,Email address\nParticipant 3,Zoë Li,z@x.org\n", Person{"Zoë Li", "z@x.org", "", ""}},
		{"sep=;\nVorname;Name;Matrikelnummer\nZo\xeb;Li;12.0\n;;\n", Person{"Zoë Li", "", "", "12"}},
		{"Last Name\tFirst Name\tUsername\tStudent ID\nLi\tZoë\tzl\tN/A\n", Person{"Zoë Li", "", "zl", ""}},
		{"OrgDefinedId,Username,End-of-Line Indicator\n#7,#zl,#\n", Person{"zl", "", "zl", "7"}},
		{"github_username,roster_identifier\nzl,\"Li, Zoë\"\n", Person{"Li, Zoë", "", "zl", ""}},
		{"Name,Contact\nZoë Li,z@x.org\n", Person{"Zoë Li", "", "", ""}},
	} {
		if got, err := readRoster([]byte(c.file), "Windows 1252"); len(got) != 1 || got[0] != c.want {
			t.Errorf("%q: got %q, %v; want %q", c.file, got, err, c.want)
		}
	}
}

func TestAmbiguousRosterIsRejected(t *testing.T) {
	for file, want := range map[string]string{
		"Name\nZo\xeb\n":                     "row 2 is not Unicode",
		"\xc8\xec\xff,Email\nA,a@x.org\n":    "row 1 is not Unicode",
		"Name\nBo Li\nbo li\n":               "rows 2 and 3 are both named",
		"Name,ID\nA,1\nB,1\n":                `both have "1"`,
		"Name,Name\nA,B\n":                   "two columns",
		"Name,Email,Grade\nLi, Bo,b@x.org\n": "not an email address",
		"Name,ID\nA,1.2E+11\n":               "rounded",
		"Name,ID\nA,1\nExported today,\n":    "unlike the others",
		"Ada,a@x.org\n":                      "no column identifies",
	} {
		if _, err := readRoster([]byte(file), ""); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: got %v, want %s", file, err, want)
		}
	}
}

func TestNumberFromAnotherSystemMatchesNobody(t *testing.T) {
	g, err := Parse([]byte("Name,ID,Grade\nBo Li,1,\nBo Li,2,\nCy,3,\n"), "", "repair")
	if err != nil {
		t.Fatal(err)
	}
	g.Fill([]Score{
		{Student: "Bo Li (2)", Person: Person{Name: "Bo Li (2)", Number: "2"}, Points: 5},
		{Student: "Ada", Person: Person{Name: "Ada", Number: "3"}, Points: 6},
	}, 9)
	if got, _ := g.Bytes(); string(got) != "Name,ID,Grade\nBo Li,1,\nBo Li,2,5\nCy,3,\n" {
		t.Errorf("got:\n%s", got)
	}
}

func TestNamesakeDoesNotGetTheScore(t *testing.T) {
	ada := Person{Name: "Ada Lovelace", Email: "ada@x.org", Login: "al", Number: "U1"}
	for _, file := range []string{
		"Name,ID,Grade\nAda King,U1,\nAda Lovelace,U2,\n",
		"Name,Email,Grade\nAda Lovelace,other@x.org,\n",
		"Name,Login,Grade\nAda Lovelace,al2,\n",
	} {
		g, err := Parse([]byte(file), "", "repair")
		if err != nil {
			t.Fatal(err)
		}
		report := g.Fill([]Score{{Student: ada.Name, Person: ada, Points: 5}}, 9)
		if report.Filled != 0 || !strings.Contains(fmt.Sprint(report), "but the roster has") {
			t.Errorf("%q: got %+v", file, report)
		}
	}
}

func TestRosterHasExactlyTheStudents(t *testing.T) {
	for _, file := range []string{
		"identifier,github_username,github_id,name\nAda,al,1,Ada\nBo,,,\n",
		"Student,ID,SIS Login ID\nAda,1,al\nBo,2,bo\n\"Student, Test\",3," + strings.Repeat("a1", 20) + "\n",
	} {
		if got, err := readRoster([]byte(file), ""); len(got) != 2 || got[1].Name != "Bo" {
			t.Errorf("%q: got %q, %v; want Ada and Bo", file, got, err)
		}
	}
}
