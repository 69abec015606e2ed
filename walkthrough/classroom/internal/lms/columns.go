package lms

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"kuberow/internal/base/lazyregexp"
)

// A role is what a column holds.
type role int

const (
	other role = iota
	grade
	maximum
	repository // of GitHub Classroom
	firstName  // this role and those below identify a student
	lastName
	fullName
	account     // an email address, login name or student number
	participant // Moodle's "Participant 1702"
)

// headings are in the form that fold returns.
var headings = map[role]string{
	grade:      "grade score points mark bewertung punkte calificacion valutazione cijfer pointsawarded totalscore",
	maximum:    "maximumgrade maxpoints maximumpoints bestwertung notemaximale calificacionmaxima pointsavailable",
	repository: "studentrepositoryname",
	firstName:  "firstname first givenname forename vorname prenom nombre nome voornaam имя",
	lastName: "lastname last surname familyname nachname nom nomdefamille apellido apellidos cognome sobrenome " +
		"achternaam фамилия",
	fullName: "name fullname student students studentname vollstandigername nomcomplet nombrecompleto nomecompleto " +
		"naam volledigenaam полноеимя фио 姓名 全名 氏名",
	account: "id idnumber sid studentid studentnumber sisuserid sisloginid userid loginid orgdefinedid netid login " +
		"user username email mail emailaddress studentemail emailadresse matrikelnummer anmeldename courriel " +
		"adressedecourriel correo direcciondecorreo 学号 benutzername githubusername",
	participant: "identifier rosteridentifier identifiant identificador identificativo", //nolint:misspell // Italian
}

// rolesOf reads a row as a header, and counts the columns that identify students.
func rolesOf(r row) (roles []role, identifying int) {
	roles = make([]role, len(r.cells))
	for i := range r.cells {
		heading := fold(r.value(i))
		unreadable := strings.Count(heading, "\uFFFD")
		matches := func(word string) bool {
			mostlyReadable := len(word) > 5*unreadable // Prénom is prenom, but Größe is not grade
			return word == heading || (mostlyReadable && resembles(heading, word, "?"))
		}
		for role, words := range headings {
			if slices.ContainsFunc(strings.Fields(words), matches) {
				roles[i] = role
			}
		}
		if roles[i] >= firstName {
			identifying++
		}
	}
	return roles, identifying
}

// maxTitleRows is how far down the header may be.
const maxTitleRows = 30

var errNoIdentity = errors.New("no column identifies the students; " +
	"expected a heading such as Name, Email, Username or ID")

// findHeader picks the separator and row that give the most identifying columns, and then the most columns.
func findHeader(blank sheet, text string) (*Gradebook, error) {
	var best *Gradebook
	most := 0
	err := errNoIdentity
	for _, separator := range []string{",", ";", "\t", "|", ":"} {
		s := blank
		s.separator = separator
		splitErr := s.split(text)
		for i, r := range s.rows[:min(len(s.rows), maxTitleRows)] {
			roles, n := rolesOf(r)
			winsTie := n > 0 && n == most && len(roles) > len(best.roles)
			if n > most || winsTie {
				best = &Gradebook{sheet: s, header: i, roles: roles}
				most = n
				err = splitErr
			}
		}
	}
	if best != nil {
		best.layout = best.findLayout()
	}
	return best, err
}

// findUnknownHeader is for a roster with no known heading, whose columns the teacher must choose. The header is the
// first row with two values, under the separator that gives the most rows of its length. Otherwise there is one column.
func findUnknownHeader(blank sheet, text string) (*Gradebook, error) {
	withValues := func(atLeast int) func(row) bool {
		return func(r row) bool {
			values := 0
			for i := range r.cells {
				if r.value(i) != "" {
					values++
				}
			}
			return values >= atLeast
		}
	}
	g := &Gradebook{sheet: blank}
	g.separator = "\t" // which no value of a single column contains
	err := g.split(text)
	g.header = slices.IndexFunc(g.rows, withValues(1))
	most := 0
	for _, separator := range []string{"\t", ";", ",", "|"} {
		s := blank
		s.separator = separator
		splitErr := s.split(text)
		header := slices.IndexFunc(s.rows[:min(len(s.rows), maxTitleRows)], withValues(2))
		if header < 0 {
			continue
		}
		// Spreadsheets pad a title with separators. A top row without any is the heading of names such as Li, Bo.
		if top := s.rows[slices.IndexFunc(s.rows, withValues(1))]; len(top.cells) == 1 {
			continue
		}
		otherLength := func(r row) bool { return len(r.cells) != len(s.rows[header].cells) }
		if n := len(slices.DeleteFunc(slices.Clone(s.rows[header:]), otherLength)); n > most {
			g = &Gradebook{sheet: s, header: header}
			most = n
			err = splitErr
		}
	}
	if err != nil {
		return nil, err
	}
	if g.header < 0 {
		return nil, errNoIdentity
	}
	g.roles = make([]role, len(g.rows[g.header].cells))
	g.layout = g.findLayout()
	if slices.ContainsFunc(g.rows[g.header].cells, email().MatchString) { // that row is a student
		g.dropHeader()
	}
	return g, nil
}

// dropHeader makes every row a student's. The empty header comes last, so that the rows keep their numbers.
func (g *Gradebook) dropHeader() {
	g.headless = true
	g.header = len(g.rows)
	g.rows = append(g.rows, row{cells: make([]string, len(g.roles))})
}

// firstBelowHeader returns the index of the first row that can be a student's.
func (g *Gradebook) firstBelowHeader() int {
	if g.headless {
		return 0
	}
	return g.header + 1
}

// pointsSuffix is what Blackboard and Brightspace add: "[Total Pts: 20 Score] |1234", which is translated, and
// "Points Grade <Numeric MaxPoints:20>".
var pointsSuffix = lazyregexp.New(`(?i)\s*(\[Total Pts:[^\]]*\]|\[[^\[\]]*\]\s*\|\d+| Points Grade\s*(<.*>)?)$`)

// statedMaximum finds the maximum in that suffix.
var statedMaximum = lazyregexp.New(`(?i)(?:Max[ _]?Points: ?|\[[^\[\]:]+: )(\d+(?:[.,]\d+)?)`)

// columnsWhere returns the columns that match and do not identify students.
func (g *Gradebook) columnsWhere(matches func(heading string, r role) bool) (found []int) {
	for i, r := range g.roles {
		if r < firstName && matches(g.rows[g.header].value(i), r) {
			found = append(found, i)
		}
	}
	return found
}

func (g *Gradebook) columnsNamed(name string) []int {
	if exact := g.columnsWhere(func(h string, _ role) bool { return strings.EqualFold(h, name) }); exact != nil {
		return exact
	}
	return g.withPoints(g.columnsWhere(func(h string, _ role) bool {
		return h != "" && splitHeading(pointsSuffix().ReplaceAllString(h, "")).names(name)
	}))
}

const noColumn = -1

// errSeveralColumns lacks the advice, because the command and the teacher's page choose a column differently.
var errSeveralColumns = errors.New("several columns could hold the grade")

// findColumn returns the requested column, or else the assignment's, a generic one such as Grade, or noColumn.
func (g *Gradebook) findColumn(c Column) (int, error) {
	var found []int
	for _, name := range c.Names {
		if found == nil {
			found = g.columnsNamed(name)
		}
	}
	if c.Heading != "" {
		found = g.columnsNamed(c.Heading)
	} else if found == nil && c.Only {
		found = g.columnsWhere(func(_ string, r role) bool { return r == grade })
	}
	switch {
	case len(found) == 1:
		heading := g.rows[g.header].value(found[0])
		if m := displayedAs().FindStringSubmatch(heading); m != nil {
			return 0, fmt.Errorf("the column %q shows %s, not points; in Blackboard, "+
				"display it as Score, and download the gradebook again", heading, m[1])
		}
		return found[0], nil
	case len(found) > 1 && c.Only:
		return 0, fmt.Errorf("%w: %q", errSeveralColumns, g.headingsOf(found))
	case len(found) > 1:
		return 0, fmt.Errorf("several columns could hold %s: %q; keep only one", c.Names[0], g.headingsOf(found))
	case c.Heading != "":
		all := g.columnsWhere(func(string, role) bool { return true })
		return 0, fmt.Errorf("no grade column is named %q; the candidates are %q", c.Heading, g.headingsOf(all))
	case g.legacy && strings.ContainsFunc(c.Names[0], func(r rune) bool { return r > unicode.MaxASCII }):
		return 0, fmt.Errorf("the file is not Unicode, so the column %q cannot be found or added; %s", c.Names[0], saveAsUTF8)
	}
	return noColumn, nil
}

// use selects the column to fill in. For noColumn, it adds one with the name.
func (g *Gradebook) use(column int, name string) {
	g.column = column
	g.added = column == noColumn
	if g.added {
		g.addColumn(name)
	}
}

func (g *Gradebook) headingsOf(columns []int) (names []string) {
	for _, i := range columns {
		names = append(names, g.rows[g.header].value(i))
	}
	return names
}

func isEndOfLine(heading string) bool { return fold(heading) == "endoflineindicator" }

func (g *Gradebook) addColumn(name string) {
	if end := slices.IndexFunc(g.rows[g.header].cells, isEndOfLine); end >= 0 { // Brightspace needs it last
		for i := g.header; i < len(g.rows); i++ {
			if r := &g.rows[i]; len(r.cells) > end {
				r.cells = slices.Insert(r.cells, end, "")
			}
		}
		g.column = end
		g.roles = slices.Insert(g.roles, end, other)
		g.set(g.header, end, name+" Points Grade")
		return
	}
	for _, r := range g.rows[g.header:] {
		g.column = max(g.column, len(r.cells))
	}
	for i := g.header; i < len(g.rows); i++ {
		if r := g.rows[i]; len(r.cells) > 1 || r.value(0) != "" {
			g.set(i, g.column, "")
		}
	}
	g.set(g.header, g.column, name)
}
