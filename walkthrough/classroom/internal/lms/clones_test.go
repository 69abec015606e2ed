package lms

import (
	"strings"
	"testing"
)

func TestClonesMatchByUsername(t *testing.T) {
	const roster = "username,id,shop\nada-l,1,\nada-m,2,\nbob,3,\nl,4,\n"
	for name, c := range map[string]struct{ folder, clones, want string }{
		"Classroom 50":           {"cloud-shop_submissions_2027", "cloud-shop-ada-l cloud-shop-bob", "ada-l bob"},
		"underscores":            {"in", "hw_1_bob hw_1_ada-m", "ada-m bob"},
		"usernames begin alike":  {"in", "hw-ada-l hw-ada-m", "ada-l ada-m"},
		"a folder of the staff":  {"in", "hw-bob template hw-ada-m", "ada-m bob"},
		"a stranger's long name": {"in", "hw-ada-l hw-jim-bob hw-ada-m", "ada-l ada-m"},
		"one clone":              {"cloud-shop_submissions_2027", "cloud-shop-bob", "bob"},
		"one stranger":           {"hw_submissions", "hw-jim-bob", ""},
		"numbered teams":         {"in", "team-1 team-2", ""},
		"no prefix":              {"in", "ada-l ada-m", "ada-l ada-m"},
	} {
		t.Run(name, func(t *testing.T) {
			g, err := Parse([]byte(roster), "", "shop")
			if err != nil {
				t.Fatal(err)
			}
			var scores []Score
			for clone := range strings.FieldsSeq(c.clones) {
				scores = append(scores, Score{Student: clone, File: c.folder + "/" + clone, Points: 7, Clone: true})
			}
			report := g.Fill(scores, 10)
			var filled []string
			for _, s := range g.students {
				if g.rows[s.row].value(g.column) == "7" {
					filled = append(filled, s.person.Login)
				}
			}
			if got := strings.Join(filled, " "); got != c.want {
				t.Errorf("filled in %q, want %q\n%+v", got, c.want, report)
			}
		})
	}
}
