package lms

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func TestNameBesideASurname(t *testing.T) {
	for file, want := range map[string]string{
		"Name,Surname\nAda,Lovelace\n":                 "Ada Lovelace",
		"Surname;Name\nLovelace;Ada\n":                 "Ada Lovelace",
		"Student name,Last name\nAda,Lovelace\n":       "Ada Lovelace",
		"Name,Surname\nAli,Ali\n":                      "Ali Ali",
		"Name,Surname\nLisa,Li\n":                      "Lisa Li",
		"Name,Surname\nAda,\n":                         "Ada",
		"Name,Surname\n,Lovelace\n":                    "Lovelace",
		"Name,Surname\nAda LOVELACE,Lovelace\n":        "Ada LOVELACE",
		"Name,Surname\n\"de la Cruz, Jo\",de la Cruz":  "de la Cruz, Jo",
		"Full name,Surname\n王伟,王\n":                    "王伟",
		"First name,Name\nAda,Lovelace\n":              "Ada Lovelace",
		"First name,Surname,Name\nAda,King,Countess\n": "Ada King",
	} {
		if got, err := readRoster([]byte(file), ""); len(got) != 1 || got[0].Name != want {
			t.Errorf("%q: got %q, %v; want %q", file, got, err, want)
		}
	}
}

func TestTheColumnDecidesWhetherNamesAreFull(t *testing.T) {
	for rows, want := range map[string]string{
		"Anna Maria,Maria\nBo,Li\n":                  "Anna Maria Maria|Bo Li",
		"Lee Ann,Lee\nBo,Li\nCy,Young\n":             "Lee Ann Lee|Bo Li|Cy Young",
		"Anna Maria,Maria\nBo Li,Li\nCy,Young\nD,\n": "Anna Maria|Bo Li|Cy Young|D",
	} {
		people, err := readRoster([]byte("Name,Surname\n"+rows), "")
		var names []string
		for _, p := range people {
			names = append(names, p.Name)
		}
		if got := strings.Join(names, "|"); got != want {
			t.Errorf("%q: got %s, %v; want %s", rows, got, err, want)
		}
	}
}

// A class may have imported the same file when only the first names were kept.
func TestGradebookWithASurnameMatchesEitherName(t *testing.T) {
	for _, p := range []Person{
		{Name: "Ada King"}, {Name: "King, Ada"}, {Name: "King"}, {Name: "Ada (2)", Number: "2"},
	} {
		g, err := Parse([]byte("Name,Surname,ID,Grade\nAda,Byron,1,\nAda,King,2,\n"), "", "repair")
		if err != nil {
			t.Fatal(err)
		}
		report := g.Fill([]Score{{Student: p.Name, Person: p, Points: 5}}, 9)
		if got, _ := g.Bytes(); string(got) != "Name,Surname,ID,Grade\nAda,Byron,1,\nAda,King,2,5\n" {
			t.Errorf("%q: got %+v and:\n%s", p, report, got)
		}
	}
}

func TestRosterReportsItsColumns(t *testing.T) {
	for file, want := range map[string]string{
		"Fall\nName,Surname,Mail,User,ID\nA,B,a@x.org,a,1\n":        "2 map[email:[3] lastName:[2] login:[4] name:[1] number:[5]]",
		"Student,ID,SIS User ID\nPoints Possible,,\nA,1,\nB,2,s2\n": "1 map[name:[1] number:[3 2]]",
		"Name,Surname\nAda King,King\n":                             "1 map[name:[1]]",
		"Name,Username\nA,a@x.org\n":                                "1 map[email:[2] login:[2] name:[1]]",
		"identifier,github_username\nAda,al\n":                      "1 map[login:[2] name:[1]]",
		"Name,Email\nA,\nA,\n":                                      "1 map[name:[1]]",
		"Lista;\nImię;Nazwisko\nZofia;Nowak, Jr\n":                  "2 map[]",
	} {
		r, err := OpenRoster([]byte(file), "", nil)
		if err != nil {
			t.Fatalf("%q: %v", file, err)
		}
		if c := r.Columns(); fmt.Sprint(c.HeaderRow, " ", c.Sources) != want {
			t.Errorf("%q: got %+v, want %s", file, c, want)
		}
	}
}

func TestChosenColumnsAreChecked(t *testing.T) {
	for _, c := range []struct {
		file   string
		chosen map[Field]int
		want   string
	}{
		{"Name,Name\nA,B\n", map[Field]int{fieldName: 2}, `[{B   }]`},
		{"Name,Email\nA,unknown\n", map[Field]int{fieldEmail: 0}, `[{A   }]`},
		{"Name,Surname\nA,B\n", map[Field]int{fieldLastName: 0}, `[{A   }]`},
		{"Name,Surname\nA,B\n", map[Field]int{fieldName: 2}, `[{B   }]`},
		{"Kto\nLi, Bo\n", map[Field]int{fieldName: 1}, `[{Li, Bo   }]`},
		{"Name,Contact\nA,555 0100\n", map[Field]int{fieldEmail: 2}, "not an email address"},
		{"Name,Nickname\nA,a\nB,\n", map[Field]int{fieldName: 2}, "row 3 has no name"},
		{"ID,Kto\n1,Zo\xeb\n", map[Field]int{fieldName: 2}, "not Unicode"},
		{"Ada,a@x.org\nBo,b@x.org\n", map[Field]int{fieldName: 1, fieldEmail: 2}, `[{Ada a@x.org  } {Bo b@x.org  }]`},
		{"Name\nA\n", map[Field]int{fieldLogin: -1}, "no column -1"},
	} {
		var people []Person
		r, err := OpenRoster([]byte(c.file), "", c.chosen)
		if err == nil {
			people, err = r.People()
		}
		if got := fmt.Sprint(people, err); !strings.Contains(got, c.want) {
			t.Errorf("%q with %v: got %s, want %s", c.file, c.chosen, got, c.want)
		}
	}
}

// The headings are unknown, or belong to other fields.
func TestChosenColumnsOutrankAnyHeadings(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	rows := [][]string{{"Zoë", "Li", "z@x.org", "zl", "007"}, {"Bo", "King", "b@x.org", "bk", "8"}}
	want := []Person{{"Zoë Li", "z@x.org", "zl", "007"}, {"Bo King", "b@x.org", "bk", "8"}}
	for range 300 {
		headings := []string{"Name", "Full name", "Surname", "First name", "Email", "Login", "ID", "Q1", "Q2", "Q3"}
		if random.IntN(3) == 0 {
			headings = []string{"Q1", "Q2", "Q3", "Q4", "Q5"}
		}
		random.Shuffle(len(headings), func(i, j int) { headings[i], headings[j] = headings[j], headings[i] })
		separator := []string{",", ";", "\t"}[random.IntN(3)]
		order := random.Perm(len(Fields())) // the field in each column
		file := strings.Join(headings[:len(order)], separator)
		chosen := map[Field]int{}
		for _, values := range rows {
			var cells []string
			for column, field := range order {
				cells = append(cells, values[field])
				chosen[Fields()[field]] = column + 1
			}
			file += "\n" + strings.Join(cells, separator)
		}
		r, err := OpenRoster([]byte(file), "", chosen)
		if err != nil {
			t.Fatalf("%q: %v", file, err)
		}
		if got, err := r.People(); !slices.Equal(got, want) {
			t.Fatalf("%q with %v: got %q, %v", file, chosen, got, err)
		}
		for field, column := range chosen {
			if got := r.Columns().Sources[field]; !slices.Equal(got, []int{column}) {
				t.Fatalf("%q with %v: %s comes from %v", file, chosen, field, got)
			}
		}
	}
}
