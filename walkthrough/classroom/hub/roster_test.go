package hub

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestRosterImport(t *testing.T) {
	c := newCourse(t)
	const file = "Name,Email\nAda Lovelace,ada@example.org\nBo Li,b1@example.org\nBo Li,b2@example.org\n"
	before := c.must("GET links.csv", "")
	c.must("POST roster?preview", file)
	for text, reason := range map[string]string{
		file + "Ada King,ada@example.com\n": "the student Ada could be",
		file + "Cy,b1@example.org\n":        "rows 3 and 5 both have",
		file + "C\x1by,c@example.org\n":     "control character",
		"Name,Login\nAda,grace\n":           "could be the student Ada or Grace",
		"Name\nA\nB\nC\nD\nE\n":             "--max-students is 6",
	} {
		c.rejects("POST roster", text, reason)
	}
	if after := c.must("GET links.csv", ""); after != before {
		t.Fatalf("the roster changed:\n%s", after)
	}
	c.must("POST roster", file)
	c.exports("grades.csv", "Ada", map[string]string{"email": "ada@example.org", "points": "20"})
	c.exports("grades.csv", "Bo Li (b2@example.org)", map[string]string{"status": "not started", "points": ""})
	expect(t, c.joinAs("b1@example.org", c.code()), 400, "already joined")
	expect(t, c.joinAs("B2", c.code()), 400, "on the roster")
	c.must("POST roster", "ID,Name\n1,Grace\n")
	c.rejects("POST roster", "ID,Name\n1,Edsger\n", "has the ID of the student Grace")

	c.must("POST students/3/remove", "")
	before = c.must("GET links.csv", "")
	c.must("POST roster", file)
	c.must("POST roster", before)
	if after := c.must("GET links.csv", ""); after != before {
		t.Errorf("importing again changed the roster:\n%s", after)
	}
}

func TestRenamingAndRemovingKeepTheScore(t *testing.T) {
	c := newCourse(t)
	c.rejects("POST students/1/edit", `{"name": "grace"}`, "another student is named")
	c.must("POST students/1/edit", `{"name": "Ada King"}`)
	c.db.SQLForTests().MustExec(`UPDATE submission SET result = NULL`)
	check(t, c.grader.GradePending(c.ctx))

	c.rejects("POST students/1/delete", "", "remove the student first")
	c.must("POST students/1/remove", "")
	expect(t, c.as(c.ada, "GET /api/me", ""), 401, "")
	if export := c.must("GET grades.csv", ""); strings.Contains(export, "Ada") {
		t.Errorf("a removed student is exported:\n%s", export)
	}
	c.must("POST students/1/restore", "")
	expect(t, c.as(c.ada, "GET /api/me", ""), 200, "Ada King")
	c.exports("grades.csv", "Ada King", map[string]string{"points": "20"})

	c.must("POST students/1/remove", "")
	c.must("POST students/1/delete", "")
	expect(t, c.asStaff(c.key(), "POST students/1/restore", ""), 404, "")
}

func TestNamesakesAreMatchedByID(t *testing.T) {
	c := newCourse(t)
	c.must("POST roster", "Name,Login,ID\nWei Wang,ww1,00125\nWei Wang,ww2,00126\n")
	c.must("POST roster", "Name,Email,ID\n\"Wang, Wei\",wei@example.org,00126\n")
	c.exports("links.csv", "Wei Wang (ww1)", map[string]string{"email": ""})
	c.exports("links.csv", "Wei Wang (ww2)", map[string]string{"email": "wei@example.org"})
}

func TestImportKeepsTheDomainOfALogin(t *testing.T) {
	c := newCourse(t)
	c.must("POST roster", "ID,Name,Login\n7,Cy,cy@example.edu\n")
	c.must("POST roster", "ID,Name,Login\n7,Cy,cy\n")
	expect(t, c.asStaff(c.key(), "GET class", ""), 200, `"login":"cy@example.edu"`)
}

func TestRosterKeepsSurnames(t *testing.T) {
	c := newCourse(t)
	c.must("POST roster", "Name,Surname,Email\r\nStudent,Alpha,one@example.org\r\nLearner,Beta,two@example.org\r\n")
	c.exports("links.csv", "Student Alpha", map[string]string{"email": "one@example.org"})
	c.exports("links.csv", "Learner Beta", map[string]string{"email": "two@example.org"})
}

func TestStudentImportedWithoutASurnameIsRecognized(t *testing.T) {
	for _, file := range []string{"Name,Surname,ID\nBo,Li,7\nBo,King,8\n", "Name,Surname\nAda,Li\nBo,King\n"} {
		c := newCourse(t)
		c.must("POST roster?lastName=0", file)
		before := c.must("GET links.csv", "")
		expect(t, c.asStaff(c.key(), "POST roster", file), 200, `"inFile":"Bo King"`)
		if after := c.must("GET links.csv", ""); after != before {
			t.Errorf("importing %q again changed the roster:\n%s", file, after)
		}
	}
}

func TestFullNameIsNotTakenForAFirstName(t *testing.T) {
	for _, file := range []string{"Name\nBo King\n", "First name,Last name\nBo,King\n"} {
		c := newCourse(t)
		c.must("POST roster", "Name\nBo\n")
		expect(t, c.asStaff(c.key(), "POST roster", file), 200, `"updated":null,"unchanged":null`)
	}
}

func TestTeacherChoosesTheRostersColumns(t *testing.T) {
	c := newCourse(t)
	const file = "Name,Who are you?,Account\nA1,Bo Li,bl\nA1,Cy Young,cy\n"
	c.rejects("POST roster", file, "both named")
	expect(t, c.asStaff(c.key(), "POST roster/columns", file), 200,
		`{"headerRow":1,"headings":["Name","Who are you?","Account"],"sources":{"name":[1]},`)
	c.rejects("POST roster?name=4", file, "no column 4")
	c.rejects("POST roster?login=Account", file, "login must be the number of a column")
	c.must("POST roster?name=2&login=3", file)
	c.exports("links.csv", "Cy Young", map[string]string{"login": "cy"})
}

func TestListWithoutHeadingsKeepsItsFirstStudent(t *testing.T) {
	c := newCourse(t)
	const file = "Bo Li,bl\nCy Young,cy\n"
	expect(t, c.asStaff(c.key(), "POST roster/columns", file), 200, `"guessed":true`)
	expect(t, c.asStaff(c.key(), "POST roster/columns", "Name\nBo Li\n"), 200, `"guessed":false`)
	const line = "POST roster?firstRow=student&name=1&login=2"
	c.rejects(line, file+"Di,bl\n", "rows 1 and 3 both have")
	c.must(line, file)
	c.exports("links.csv", "Bo Li", map[string]string{"login": "bl"})
	c.exports("links.csv", "Cy Young", map[string]string{"login": "cy"})
}

func TestImportWarnsOfAStudentWhoOnlyClaimedTheName(t *testing.T) {
	h := newHub(t)
	c := &course{hub: h, t: t}
	expect(t, h.joinAs("Ada Lovelace", h.code()), 200, "")
	const file = "Name,Email\nAda Lovelace,ada@example.org\nBo Li,bo@example.org\n"
	warnings := func(line, file string) []string {
		var plan struct{ Warnings []string }
		check(t, json.Unmarshal([]byte(c.must(line, file)), &plan))
		return plan.Warnings
	}
	for _, line := range []string{"POST roster?preview", "POST roster"} {
		got := warnings(line, file)
		if len(got) != 1 || !strings.Contains(got[0], "Ada Lovelace") || strings.Contains(got[0], "Bo Li") ||
			!strings.Contains(got[0], "Replace the link") {
			t.Errorf("%s: got the warnings %q", line, got)
		}
	}
	if got := warnings("POST roster?preview", "Name,Email,ID\nAda Lovelace,ada@example.org,7\n"); got != nil {
		t.Errorf("for a student who is matched by an account, got %q", got)
	}
}
