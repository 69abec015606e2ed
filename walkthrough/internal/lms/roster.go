package lms

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"kuberow/internal/base/lazyregexp"
)

// Person is a student as a gradebook lists them. Only Name is never empty.
type Person struct {
	Name   string `json:"name"`
	Email  string `json:"email"`
	Login  string `json:"login"`
	Number string `json:"number"` // a student number, or the ID in the LMS
}

// SharedAccount returns an email address, login or number that both have, or "".
func (p Person) SharedAccount(other Person) string {
	for _, account := range []string{p.Email, p.Login} {
		if other.SignsInAs(account) {
			return account
		}
	}
	if strings.EqualFold(p.Number, other.Number) {
		return p.Number
	}
	return ""
}

// conflictWith returns two accounts of one kind that differ, which may mean that the two are only namesakes.
func (p Person) conflictWith(other Person) (own, others string) {
	for _, pair := range [][2]string{{p.Email, other.Email}, {p.Login, other.Login}, {p.Number, other.Number}} {
		if pair[0] != "" && pair[1] != "" && !strings.EqualFold(pair[0], pair[1]) {
			return pair[0], pair[1]
		}
	}
	return "", ""
}

// SignsInAs reports whether user is the person's email address or login.
func (p Person) SignsInAs(user string) bool {
	return user != "" && (strings.EqualFold(p.Email, user) || strings.EqualFold(p.Login, user))
}

// Account returns the most readable of the person's identifiers, or "".
func (p Person) Account() string { return cmp.Or(p.Email, p.Login, p.Number) }

// IsCalled reports whether a submission with this name would match the person's row of a gradebook.
func (p Person) IsCalled(name string) bool {
	var s student
	s.addName(p.Name)
	for _, account := range []string{p.Email, p.Login, p.Number} {
		s.addAccount(account)
	}
	return name == p.Name || key(name) != "" && slices.Contains(s.keys, key(name))
}

// The headings of each kind of account, as fold returns them, with the preferred one first.
const (
	loginHeadings  = "sisloginid loginid netid login username anmeldename benutzername user githubusername"
	numberHeadings = "sisuserid studentid studentnumber matrikelnummer idnumber orgdefinedid sid 学号 userid id"
)

var (
	noValue = lazyregexp.New(`(?i)^(-+|–|—|\?|#?n/a|null|none|nan|hidden)$`)
	hashed  = lazyregexp.New(`^[0-9a-f]{32,}$`)
	rounded = lazyregexp.New(`^\d[.,]\d+[eE]\+\d+$`)
)

// cleanValue returns a cell without what spreadsheets and Brightspace put around it.
func cleanValue(r row, column int) string {
	value := strings.Join(strings.Fields(strings.Trim(r.value(column), "\u200b\ufeff\x1a")), " ")
	if inner, ok := strings.CutPrefix(value, `="`); ok {
		value = strings.TrimSuffix(inner, `"`)
	}
	return value
}

// accountIn returns the first value of a row in the columns with these headings.
func (g *Gradebook) accountIn(r row, headings string) string {
	for heading := range strings.FieldsSeq(headings) {
		column := slices.IndexFunc(g.rows[g.header].cells, func(cell string) bool { return fold(cell) == heading })
		if value := cleanValue(r, column); value != "" && !noValue().MatchString(value) {
			return strings.TrimSuffix(strings.TrimLeft(value, "#'"), ".0")
		}
	}
	return ""
}

func (g *Gradebook) personIn(r row) Person {
	value := func(of role) string { return cleanValue(r, slices.Index(g.roles, of)) }
	p := Person{Name: value(fullName), Login: g.accountIn(r, loginHeadings), Number: g.accountIn(r, numberHeadings)}
	if slices.Contains(g.roles, firstName) { // beside a first name, Name is the family name
		p.Name = strings.TrimSpace(value(firstName) + " " + cmp.Or(value(lastName), p.Name))
	}
	for i, role := range g.roles {
		address := email().FindString(strings.TrimPrefix(cleanValue(r, i), "#"))
		if role >= account && address != "" && (p.Email == "" || p.Email == p.Login) {
			p.Email = address
		}
	}
	p.Name = cmp.Or(p.Name, value(lastName), value(participant), p.Account())
	return p
}

// ReadRoster returns the students of a gradebook. codePage, such as "Windows 1252", applies unless it is Unicode.
// A roster creates names where filling in a gradebook only compares them, so it must not guess an encoding.
func ReadRoster(raw []byte, codePage string) ([]Person, error) {
	blank, text, err := decode(raw)
	if err != nil {
		return nil, err
	}
	for _, page := range codePages {
		if blank.legacy && page.String() == codePage {
			text, _ = page.NewDecoder().String(text) // unassigned bytes become U+FFFD
		}
	}
	g, err := findHeader(blank, text)
	if err != nil {
		return nil, err
	}
	if err := g.readStudents(); err != nil {
		return nil, err
	}
	if len(g.students) > maxRosterRows {
		return nil, fmt.Errorf("it lists more than %d students", maxRosterRows)
	}
	var people []Person
	for i, s := range g.students {
		if isCanvasTestStudent(s.person) {
			continue
		}
		if err := g.checkRosterRow(s); err != nil {
			return nil, fmt.Errorf("row %d %w", s.row+1, err)
		}
		if err := checkDistinct(s, g.students[:i]); err != nil {
			return nil, err
		}
		people = append(people, s.person)
	}
	return people, nil
}

const maxRosterRows = 5000

// isCanvasTestStudent recognizes the account behind Canvas's Student View, whose login is a hash.
func isCanvasTestStudent(p Person) bool {
	named := p.Name == "Student, Test" || p.Name == "Test Student"
	return named && hashed().MatchString(p.Login)
}

func (g *Gradebook) checkRosterRow(s *student) error {
	r := g.rows[s.row]
	seen := map[string]string{} // values by heading
	for i, role := range g.roles {
		if role < firstName || r.value(i) == "" {
			continue
		}
		heading := g.rows[g.header].value(i)
		value := r.value(i)
		switch earlier := seen[fold(heading)]; {
		case !utf8.ValidString(r.cells[i]):
			return fmt.Errorf("is not Unicode, so %q may be misread; choose the encoding, or save it as CSV UTF-8", value)
		case earlier != "" && earlier != value:
			return fmt.Errorf("has %q and %q in two columns named %q; delete one column", earlier, value, heading)
		case strings.Contains(fold(heading), "mail") && !email().MatchString(value) && !noValue().MatchString(value):
			return fmt.Errorf("has %q in the column %q, which is not an email address", value, heading)
		}
		seen[fold(heading)] = value
	}
	hasAccount := func(other *student) bool { return other.person.Account() != "" }
	// In GitHub Classroom, a student who has not linked an account has only an identifier.
	fromGitHub := slices.ContainsFunc(g.rows[g.header].cells, func(cell string) bool { return fold(cell) == "githubid" })
	mayBeANote := !fromGitHub && fold(strings.Join(r.cells, "")) == fold(r.value(0))
	switch {
	case rounded().MatchString(s.person.Number):
		return fmt.Errorf("has the ID %s, which a spreadsheet has rounded; export the file again", s.person.Number)
	case mayBeANote && !hasAccount(s) && slices.ContainsFunc(g.students, hasAccount):
		return fmt.Errorf("(%q) has no email address, login or ID, unlike the others; add one, or delete the row",
			s.person.Name)
	}
	return nil
}

func checkDistinct(s *student, earlier []*student) error {
	for _, other := range earlier {
		if account := s.person.SharedAccount(other.person); account != "" {
			return fmt.Errorf("rows %d and %d both have %q; delete or correct one", other.row+1, s.row+1, account)
		}
		if s.person.Account() == "" && strings.EqualFold(s.person.Name, other.person.Name) {
			return fmt.Errorf("rows %d and %d are both named %q; add a column Email or ID that tells them apart",
				other.row+1, s.row+1, s.person.Name)
		}
	}
	return nil
}
