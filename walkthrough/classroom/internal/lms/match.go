package lms

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"

	"kuberow/internal/base/lazyregexp"
)

// A student is a row of the gradebook.
type student struct {
	row     int
	label   string
	person  Person
	sources map[Field]int // the columns that person came from
	hasName bool
	keys    []string          // every way to refer to the student, as key returns it
	ids     map[string]string // by Uploader.System

	spellings []string // the names, as spelling returns them
}

var (
	email         = lazyregexp.New(`[^\s<>(),;:"@]+@[^\s<>(),;:"@]+`)
	participantID = lazyregexp.New(`^(\pL\D{3,})(\d+)$`)
)

// fold drops case, accents, spaces and punctuation. The vowel signs of other scripts are not accents, and stay.
// So does U+FFFD, which may stand for a letter.
func fold(text string) string {
	return strings.Map(func(r rune) rune {
		accent := r >= 0x300 && r <= 0x36f
		inWord := unicode.In(r, unicode.L, unicode.N, unicode.M) || r == unicode.ReplacementChar
		if accent || !inWord {
			return -1
		}
		return r
	}, norm.NFKD.String(cases.Fold().String(text)))
}

// key returns the email address in text, or else the folded text.
func key(text string) string {
	if address := email().FindString(text); address != "" {
		return strings.ToLower(address)
	}
	return fold(text)
}

// spelling is a name with its accents and its words, but without its case and commas.
func spelling(name string) string {
	return norm.NFC.String(cases.Fold().String(strings.Join(strings.Fields(strings.ReplaceAll(name, ",", " ")), " ")))
}

// spelledExactly tells apart rows such as José and Jose. It keeps all of them unless the names spell exactly one.
func spelledExactly(rows []*student, names ...string) []*student {
	var exact []*student
	for _, s := range rows {
		if slices.ContainsFunc(s.keys, isUnreadable) { // it may be spelled in any way
			return rows
		}
		if slices.ContainsFunc(names, func(name string) bool { return slices.Contains(s.spellings, spelling(name)) }) {
			exact = append(exact, s)
		}
	}
	if len(exact) == 1 {
		return exact
	}
	return rows
}

func isUnreadable(text string) bool { return strings.ContainsRune(text, unicode.ReplacementChar) }

// resembles reports whether a folded value with unreadable letters may be another one, as "zo\uFFFDli" may be "zoeli".
// The wildcard "?" takes each of them for one letter, and "*" for a few. The readable letters must give some evidence.
func resembles(value, other, wildcard string) bool {
	if !isUnreadable(value) || !strings.ContainsFunc(value, unicode.IsLetter) || len(other) > len(value) {
		return false
	}
	matches, _ := path.Match(strings.ReplaceAll(value, "\uFFFD", wildcard), other) // a bad pattern matches nothing
	return matches
}

// mayHave reports whether a key is the student's, or would be if the row were readable.
func (s *student) mayHave(k string) bool {
	return slices.ContainsFunc(s.keys, func(own string) bool { return own == k || resembles(own, k, "*") })
}

// surelyHas reports whether a key is the student's, in every code page.
func (s *student) surelyHas(k string) bool { return !isUnreadable(k) && slices.Contains(s.keys, k) }

// addName allows the family name to come first or last.
func (s *student) addName(name string) {
	words := strings.Fields(strings.ReplaceAll(name, ",", " "))
	for i := range words {
		rotated := strings.Join(slices.Concat(words[i:], words[:i]), " ")
		s.keys = append(s.keys, key(rotated))
		s.spellings = append(s.spellings, spelling(rotated))
	}
}

func (s *student) addAccount(text string) {
	local, _, _ := strings.Cut(key(text), "@")
	s.keys = append(s.keys, key(text), fold(local))
}

// studentAt reads a row. It has no keys if it identifies no student.
func (g *Gradebook) studentAt(index int) *student {
	s := &student{row: index, ids: map[string]string{}}
	r := g.rows[index]
	s.person, s.sources = g.layout.personIn(r)
	first := slices.Index(g.roles, firstName)
	last := slices.Index(g.roles, lastName)
	if first >= 0 && last < 0 { // beside a first name, Name is the family name
		last = slices.Index(g.roles, fullName)
	}
	_, usesLastName := s.sources[fieldLastName]
	if first < 0 && usesLastName { // beside a last name, Name may be the first name
		first = slices.Index(g.roles, fullName)
		s.addName(r.value(last)) // a submission may also have only one of the two
	}
	s.label = strings.TrimSpace(r.value(first) + " " + r.value(last))
	s.addName(s.label)
	s.hasName = s.label != ""
	var accounts []string
	for i, role := range g.roles {
		switch value := r.value(i); {
		case value == "":
		case role == repository:
			s.ids[github] = value
		case role == fullName && i != last:
			if i != first {
				s.label = value
			}
			s.addName(value)
		case role >= account, role == other && email().FindString(value) == value:
			value = strings.TrimSuffix(value, ".0") // an ID that was saved as a decimal number
			s.addAccount(value)
			if role == participant { // a roster of GitHub Classroom may have names
				s.addName(r.value(i))
			}
			g.readID(s, i, value)
			accounts = append(accounts, value)
		}
	}
	if len(accounts) > 0 {
		s.label = strings.TrimPrefix(s.label+", "+accounts[len(accounts)-1], ", ")
	}
	s.label += fmt.Sprintf(" (row %d)", index+1)
	s.keys = slices.DeleteFunc(s.keys, func(k string) bool { return k == "" })
	return s
}

// readID records the number that the LMS also puts into file names.
func (g *Gradebook) readID(s *student, column int, value string) {
	header := g.rows[g.header]
	isID := fold(header.value(column)) == "id"
	worksheet := g.roles[column] == participant || isID && slices.Contains(g.roles, maximum)
	if m := participantID().FindStringSubmatch(value); m != nil && worksheet {
		s.ids[moodle] = m[2]
	}
	if heading := fold(header.value(column)); heading == "username" || heading == "benutzername" {
		s.ids[blackboard] = strings.ToLower(value)
	}
	if isID && slices.ContainsFunc(header.cells, func(h string) bool { return fold(h) == "sisloginid" }) {
		s.ids[canvas] = value
	}
}

// unreadableTerm finds the rows that may have any key.
const unreadableTerm = "\uFFFD"

// idTerm finds the rows with an ID in a system. No other term has a NUL.
func idTerm(system, id string) string { return system + "\x00" + id }

// systemTerm finds the rows with any ID in a system.
func systemTerm(system string) string { return "\x00" + system }

// terms returns those by which a row is found, in addition to its person's.
func (s *student) terms() []string {
	terms := slices.Clone(s.keys)
	if slices.ContainsFunc(s.keys, isUnreadable) {
		terms = append(terms, unreadableTerm)
	}
	for system, id := range s.ids {
		if id != "" {
			terms = append(terms, idTerm(system, id), systemTerm(system))
		}
	}
	return terms
}

func where(rows []*student, matches func(*student) bool) []*student {
	return slices.DeleteFunc(slices.Clone(rows), func(s *student) bool { return !matches(s) })
}

func (g *Gradebook) named(name string) []*student {
	k := key(name)
	return where(g.index.find(k, unreadableTerm), func(s *student) bool { return s.mayHave(k) })
}

// uploaders returns the rows that may be the uploader's, and whether the gradebook has the IDs to be sure.
func (g *Gradebook) uploaders(u Uploader) (rows []*student, byID bool) {
	if g.index.byTerm[systemTerm(u.System)] == nil {
		rows = g.named(u.Name)
		username, name, _ := strings.Cut(u.Name, " ")
		if len(rows) == 0 && u.System == brightspace {
			rows = slices.DeleteFunc(g.named(username), func(s *student) bool {
				return s.hasName && !slices.Contains(s.keys, key(name)) // then it may be a first name
			})
		}
		if len(rows) == 0 && u.System == gradescope { // the gradebook may have numbers, but no email addresses
			rows = g.named(u.ID)
		}
		return rows, false
	}
	if u.System == blackboard { // the longest username that ends the ID
		for id, more := strings.ToLower(u.ID), true; len(rows) == 0 && more; {
			_, id, more = strings.Cut(id, "_")
			rows = g.index.find(idTerm(blackboard, id))
		}
		return rows, true
	}
	return g.index.find(idTerm(u.System, u.ID)), true
}

// repositoryOf returns the outermost folder of a path that is a student's repository.
func (g *Gradebook) repositoryOf(file string) Uploader {
	for part := range strings.FieldsFuncSeq(file, func(r rune) bool { return r == '/' || r == '\\' }) {
		if g.index.byTerm[idTerm(github, part)] != nil {
			return Uploader{System: github, Name: part, ID: part}
		}
	}
	return Uploader{}
}

// holdersOf returns the rows with a person's email address or login, or else with their number. Systems number
// students differently, so a number counts only together with the name.
func (g *Gradebook) holdersOf(p Person) []*student {
	similar := g.index.Like(p)
	rows := where(similar, func(s *student) bool { return s.person.SignsInAs(p.Email) || s.person.SignsInAs(p.Login) })
	if len(rows) > 0 {
		return rows
	}
	name := strings.TrimSuffix(p.Name, " ("+p.Account()+")") // which tells namesakes apart
	return where(similar, func(s *student) bool {
		nameless := s.person.Name == s.person.Number
		// Earlier releases imported only the first name from the columns Name and Surname.
		firstNameOnly := s.mayHave(key(name))
		return p.SharedAccount(s.person) != "" && (nameless || s.person.IsCalled(name) || firstNameOnly)
	})
}

// match finds the one row that agrees with both the name in a submission and the account that uploaded it.
// With an error, it returns the rows that the submission might belong to.
func (g *Gradebook) match(score Score) ([]*student, error) {
	rows, err := g.findRow(score)
	if err == nil {
		err = g.checkIdentity(rows[0], score)
	}
	return rows, err
}

func (g *Gradebook) findRow(score Score) ([]*student, error) {
	if rows := g.holdersOf(score.Person); len(rows) == 1 {
		return rows, nil
	}
	if u := g.repositoryOf(score.File); u.ID != "" {
		score.Uploader = u
	}
	rows := g.named(score.Student)
	uploaders, byID := g.uploaders(score.Uploader)
	both := where(rows, func(s *student) bool { return slices.Contains(uploaders, s) })
	switch u := score.Uploader; {
	case len(uploaders) == 0 && byID:
		return nil, fmt.Errorf("its uploader %s (%s ID %s) is not in the gradebook", u.Name, u.System, u.ID)
	case len(both) > 0:
		rows = both
	case len(rows) == 0 && u.System == moodle:
		// A group's ID looks like a participant's, so the name must agree too. It is "Participant" if anonymized.
		rows = slices.DeleteFunc(uploaders, func(s *student) bool {
			return !slices.Contains(s.keys, key(u.Name)) && !slices.Contains(s.keys, key(u.Name+u.ID))
		})
	case len(rows) == 0:
		rows = uploaders
	case len(uploaders) > 0:
		return uploaders, fmt.Errorf("it names %s, but was uploaded by %s", labels(rows), labels(uploaders))
	}
	rows = spelledExactly(rows, score.Student, score.Uploader.Name)
	switch len(rows) {
	case 0:
		return nil, fmt.Errorf("no row matches %q", score.Student)
	case 1:
		isNamed := rows[0].surelyHas(key(score.Student)) || rows[0].surelyHas(key(score.Uploader.Name))
		if !byID && !isNamed && slices.ContainsFunc(rows[0].keys, isUnreadable) {
			return rows, fmt.Errorf("%q could be %s, which is not Unicode", score.Student, labels(rows))
		}
		if own, other := score.Person.conflictWith(rows[0].person); own != "" {
			return nil, fmt.Errorf("the row named %q has %s, but the roster has %s; if it is the same student, "+
				"correct the roster", rows[0].person.Name, other, own)
		}
		return rows, nil
	}
	return rows, fmt.Errorf("%q could be %s", score.Student, labels(rows))
}

func labels(students []*student) string {
	var all []string
	for _, s := range students {
		all = append(all, s.label)
	}
	return strings.Join(all, " or ")
}
