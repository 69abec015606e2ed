package lms

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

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
	return name == p.Name || key(name) != "" && slices.Contains(p.keys(), key(name))
}

// keys returns those that the person's row would have.
func (p Person) keys() []string {
	var s student
	s.addName(p.Name)
	for _, account := range []string{p.Email, p.Login, p.Number} {
		s.addAccount(account)
	}
	return s.keys
}

var (
	noValue = lazyregexp.New(`(?i)^(-+|–|—|\?|#?n/a|null|none|nan|hidden)$`)
	hashed  = lazyregexp.New(`^[0-9a-f]{32,}$`)
	rounded = lazyregexp.New(`^\d[.,]\d+[eE]\+\d+$`)
)

// Roster is a file that lists students, with the columns that hold each field.
type Roster struct {
	g           *Gradebook
	hasChoice   bool // the teacher chose the column of any field
	chosenEmail bool
	guessed     bool // no heading is known, so the header may be a student
}

// RosterColumns describes where a roster's fields come from. Rows and columns count from 1.
type RosterColumns struct {
	HeaderRow int      `json:"headerRow"` // 0 if the file has no headings
	Headings  []string `json:"headings"`
	// Sources has the columns that gave any student a value, in order of preference.
	Sources map[Field][]int `json:"sources"`
	// Identifying is false until the teacher chooses a column, if no heading is known.
	Identifying bool `json:"identifying"`
	// Guessed means that only the teacher knows whether the file starts with headings or with a student.
	Guessed bool `json:"guessed"`
}

// OpenRoster finds a roster's columns, except for the chosen ones. Those count from 1, and 0 means none.
// codePage, such as "Windows 1252", applies unless the file is Unicode.
func OpenRoster(raw []byte, codePage string, chosen map[Field]int) (*Roster, error) {
	blank, text, err := decode(raw)
	if err == nil && blank.legacy {
		text, err = fromCodePage(text, codePage)
	}
	if err != nil {
		return nil, err
	}
	g, err := findHeader(blank, text)
	unknown := errors.Is(err, errNoIdentity)
	if unknown {
		g, err = findUnknownHeader(blank, text)
	}
	if err != nil {
		return nil, err
	}
	for _, field := range Fields() {
		number, isChosen := chosen[field]
		if !isChosen {
			continue
		}
		if number < 0 || number > len(g.roles) {
			return nil, fmt.Errorf("it has no column %d", number)
		}
		g.layout.choose(field, number-1)
		if number > 0 && g.roles[number-1] < firstName { // a row with a value there is a student
			g.roles[number-1] = account
		}
	}
	r := &Roster{g: g, hasChoice: len(chosen) > 0, chosenEmail: chosen[fieldEmail] > 0}
	r.guessed = unknown && !g.headless
	return r, nil
}

// StartWithStudent says that the file has no headings. It changes nothing if one of them is known.
func (r *Roster) StartWithStudent() {
	if r.guessed && !r.g.headless {
		r.g.dropHeader()
	}
}

// codePages are the encodings that a teacher can choose.
var codePages = []*charmap.Charmap{
	charmap.Windows1252, charmap.Macintosh, charmap.CodePage850, charmap.Windows1250, charmap.Windows1251,
	charmap.Windows1253, charmap.Windows1254, charmap.Windows1255, charmap.Windows1256, charmap.Windows1257,
}

// fromCodePage decodes text that is not Unicode. It fails unless a code page of that name has all of its bytes.
func fromCodePage(text, name string) (string, error) {
	for _, page := range codePages {
		if page.String() == name {
			text, _ = page.NewDecoder().String(text) // unassigned bytes become U+FFFD
		}
	}
	if i := strings.IndexRune(text, utf8.RuneError); i >= 0 {
		row := 1 + max(strings.Count(text[:i], "\n"), strings.Count(text[:i], "\r"))
		return "", fmt.Errorf("row %d is not Unicode; choose the encoding that the file has, or %s", row, saveAsUTF8)
	}
	return text, nil
}

// Columns does not need valid rows.
func (r *Roster) Columns() RosterColumns {
	g := r.g
	c := RosterColumns{
		HeaderRow: g.firstBelowHeader(), Sources: map[Field][]int{}, Identifying: r.isIdentifying(), Guessed: r.guessed,
	}
	for i := range g.roles {
		c.Headings = append(c.Headings, g.rows[g.header].value(i))
	}
	_ = g.readStudents() // People reports the error; the rows before it show the columns
	for _, field := range Fields() {
		candidates := g.layout.columns[field]
		if field == fieldName {
			candidates = append(slices.Clone(candidates), g.layout.participant)
		}
		for _, column := range candidates {
			cameFromIt := func(s *student) bool {
				source, found := s.sources[field]
				return found && source == column && !isCanvasTestStudent(s.person)
			}
			if slices.ContainsFunc(g.students, cameFromIt) {
				c.Sources[field] = append(c.Sources[field], column+1)
			}
		}
	}
	return c
}

func (r *Roster) isIdentifying() bool {
	return slices.ContainsFunc(r.g.roles, func(of role) bool { return of >= firstName })
}

// People returns the students.
func (r *Roster) People() ([]Person, error) {
	g := r.g
	if !r.isIdentifying() {
		return nil, fmt.Errorf("%w, or a column that you choose", errNoIdentity)
	}
	if err := g.readStudents(); err != nil {
		return nil, err
	}
	if len(g.students) > maxRosterRows {
		return nil, fmt.Errorf("it lists more than %d students", maxRosterRows)
	}
	var people []Person
	for _, s := range g.students {
		if isCanvasTestStudent(s.person) {
			continue
		}
		if err := r.checkRow(s); err != nil {
			return nil, fmt.Errorf("row %d %w", s.row+1, err)
		}
		if err := checkDistinct(s, g.index.Like(s.person)); err != nil {
			return nil, err
		}
		people = append(people, s.person)
	}
	return people, nil
}

const maxRosterRows = 5000

// FormerName returns the name that earlier releases imported for one of [Roster.People]. They ignored a last name
// beside a column such as Name.
func (r *Roster) FormerName(p Person) string {
	for _, s := range r.g.index.Like(p) {
		column, hasName := s.sources[fieldName]
		if s.person == p && hasName && r.g.roles[column] == fullName {
			return cleanValue(r.g.rows[s.row], column)
		}
	}
	return p.Name
}

// isCanvasTestStudent recognizes the account behind Canvas's Student View, whose login is a hash.
func isCanvasTestStudent(p Person) bool {
	named := p.Name == "Student, Test" || p.Name == "Test Student"
	return named && hashed().MatchString(p.Login)
}

func (r *Roster) checkRow(s *student) error {
	g := r.g
	entry := g.rows[s.row]
	seen := map[string]string{} // values by heading
	for i, role := range g.roles {
		if role < firstName || entry.value(i) == "" || r.isRejected(i) {
			continue
		}
		heading := g.rows[g.header].value(i)
		value := entry.value(i)
		namedAsEmail := r.chosenEmail || strings.Contains(fold(heading), "mail")
		holdsEmail := namedAsEmail && slices.Contains(g.layout.columns[fieldEmail], i)
		switch earlier := seen[fold(heading)]; {
		case earlier != "" && earlier != value && !g.headless:
			return fmt.Errorf("has %q and %q in two columns named %q; delete one column", earlier, value, heading)
		case holdsEmail && !email().MatchString(value) && !noValue().MatchString(value):
			return fmt.Errorf("has %q in the column %q, which is not an email address", value, heading)
		}
		seen[fold(heading)] = value
	}
	hasAccount := func(other *student) bool { return other.person.Account() != "" }
	// In GitHub Classroom, a student who has not linked an account has only an identifier.
	fromGitHub := slices.ContainsFunc(g.rows[g.header].cells, func(cell string) bool { return fold(cell) == "githubid" })
	mayBeANote := !fromGitHub && fold(strings.Join(entry.cells, "")) == fold(entry.value(0))
	switch {
	case s.person.Name == "":
		return errors.New("has no name, email address, login or ID in the columns that are used")
	case rounded().MatchString(s.person.Number):
		return fmt.Errorf("has the ID %s, which a spreadsheet has rounded; export the file again", s.person.Number)
	case mayBeANote && !hasAccount(s) && slices.ContainsFunc(g.students, hasAccount):
		return fmt.Errorf("(%q) has no email address, login or ID, unlike the others; add one, or delete the row",
			s.person.Name)
	}
	return nil
}

// isRejected reports whether the teacher chose other columns than this one, whose values then do not matter.
func (r *Roster) isRejected(column int) bool { return r.hasChoice && !r.g.layout.reads(column) }

// checkDistinct compares a row with the earlier ones among others.
func checkDistinct(s *student, others []*student) error {
	for _, other := range others {
		if other.row >= s.row {
			break
		}
		if account := s.person.SharedAccount(other.person); account != "" {
			return fmt.Errorf("rows %d and %d both have %q; delete or correct one, or choose another column",
				other.row+1, s.row+1, account)
		}
		if s.person.Account() == "" && strings.EqualFold(s.person.Name, other.person.Name) {
			return fmt.Errorf("rows %d and %d are both named %q; add a column Email or ID that tells them apart",
				other.row+1, s.row+1, s.person.Name)
		}
	}
	return nil
}
