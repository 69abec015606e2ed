package hub

import (
	"fmt"
	"strings"
	"testing"
)

const (
	rightRoster   = "Name,Email,Login,ID\nAda,a@example.org,al,1\nGrace,g@example.org,gh,2\n"
	swappedRoster = "Name,Email,Login,ID\nAda,g@example.org,gh,2\nGrace,a@example.org,al,1\n"
	classBook     = "Name,Email,rollout\nAda,a@example.org,%s\nGrace,g@example.org,%s\n"
)

// newCourseWith imports a first roster into a class in which Ada has 20 points, and Grace has 17.
func newCourseWith(t *testing.T, roster string) *course {
	c := newCourse(t).skipMarks()
	c.must("POST assignments/2/students/2/override", `{"points": 17, "maximum": 20}`)
	c.must("POST roster", roster)
	return c
}

func (c *course) expectBook(ada, grace, reported string) {
	c.t.Helper()
	c.expectFilled("assignments/2/gradebook", fmt.Sprintf(classBook, "", ""), fmt.Sprintf(classBook, ada, grace), reported)
}

func TestContradictoryRowGetsNoScore(t *testing.T) {
	for _, roster := range []string{swappedRoster, "Name,Email\nAda,g@example.org\n"} {
		c := newCourseWith(t, roster)
		filled, report := c.fill("assignments/2/gradebook", fmt.Sprintf(classBook, "", ""))
		if !strings.HasSuffix(filled, "Grace,g@example.org,\n") || !strings.Contains(report, "another student's name") {
			t.Errorf("after importing %q, got:\n%s%s", roster, filled, report)
		}
	}

	// Only the roster shows the contradiction: Ada has no row, and Grace has no score.
	c := newCourseWith(t, swappedRoster)
	c.must("POST assignments/2/students/2/override", `{}`)
	const book = "Name,Email,rollout\nGrace,g@example.org,\n"
	c.expectFilled("assignments/2/gradebook", book, book, "another student's name")
}

func TestCorrectedRosterNeedsAChoice(t *testing.T) {
	c := newCourseWith(t, swappedRoster)
	before := c.must("GET links.csv", "")
	expect(t, c.asStaff(c.key(), "POST roster?preview", rightRoster), 200, "a@example.org belongs to Grace in the class")
	c.rejects("POST roster", rightRoster, "choose whose work it is")
	c.rejects("POST roster?keep=both", rightRoster, "keep must be")
	expect(t, c.asStaff(c.key(), "POST roster?preview&keep=name", rightRoster), 200, `"was":{"name":"Ada","email":"g@`)
	if after := c.must("GET links.csv", ""); after != before {
		t.Errorf("the roster changed:\n%s", after)
	}
}

func TestWorkStaysWithTheName(t *testing.T) {
	for _, wrong := range []string{
		swappedRoster,
		"Name,Email,Login,ID\nAda,g@example.org,al,1\nGrace,a@example.org,gh,2\n",
		"Name,Email,Login,ID\nAda,x@example.org,xy,9\nGrace,a@example.org,al,1\n", // shifted by a row
	} {
		c := newCourseWith(t, wrong)
		c.must("POST roster?keep=name", rightRoster)
		c.expectBook("20", "17", "2 of 2")
		c.exports("links.csv", "Ada", map[string]string{"email": "a@example.org", "login": "al"})
		expect(t, c.as(c.ada, "GET /api/me", ""), 200, `"name":"Ada"`)
		c.must("POST roster", rightRoster)
	}
}

func TestAccountIsTakenFromAStudentWhoIsNotInTheFile(t *testing.T) {
	c := newCourseWith(t, swappedRoster)
	const file = "Name,Email,Login,ID\nAda,a@example.org,al,1\n"
	c.must("POST students/2/remove", "")
	c.rejects("POST roster?keep=name", file, "restore")
	c.must("POST students/2/restore", "")
	c.must("POST roster?keep=name", file)
	c.exports("links.csv", "Grace", map[string]string{"email": "", "login": ""})
	c.expectBook("20", "17", "2 of 2")
}

// With single sign-on, the user gh did the work that the class lists under Ada.
func TestWorkStaysWithTheLogin(t *testing.T) {
	for _, wrong := range []string{swappedRoster, "Name,Email,Login\nAda,a@example.org,gh\nGrace,g@example.org,al\n"} {
		c := newCourseWith(t, wrong)
		c.must("POST roster?keep=login", rightRoster)
		c.expectBook("17", "20", "2 of 2")
		if s := c.find(func(s *student) bool { return s.Person().SignsInAs("gh") }); s != c.ada || s.Name() != "Grace" {
			t.Errorf("after importing %q, gh signs in as %+v", wrong, s.Person())
		}
	}
}
