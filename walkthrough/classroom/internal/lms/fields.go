package lms

import (
	"cmp"
	"slices"
	"strings"
)

// A Field is a part of a [Person] that one column holds.
type Field string

// The fields. A person's name is that in fieldName, followed by that in fieldLastName.
const (
	fieldName     Field = "name"
	fieldLastName Field = "lastName"
	fieldEmail    Field = "email"
	fieldLogin    Field = "login"
	fieldNumber   Field = "number"
)

// Fields returns every field.
func Fields() []Field { return []Field{fieldName, fieldLastName, fieldEmail, fieldLogin, fieldNumber} }

// The headings of each kind of account, as fold returns them, with the preferred one first.
const (
	loginHeadings  = "sisloginid loginid netid login username anmeldename benutzername user githubusername"
	numberHeadings = "sisuserid studentid studentnumber matrikelnummer idnumber orgdefinedid sid 学号 userid id"
)

// partialNameHeadings are those of the role fullName that people also use for the first name alone.
const partialNameHeadings = "name studentname naam"

// A layout says in which columns a file has each field.
type layout struct {
	// columns has the candidates in order of preference. A row's value comes from the first in which it has one.
	columns map[Field][]int
	// participant is a column whose value stands in for a missing name, or noColumn.
	participant int
	// nameMayBeFull means that the name may already include the last name.
	nameMayBeFull bool
	// nameIsFull means that the heading says that it does.
	nameIsFull bool
	// mostNamesAreFull means that most rows say so.
	mostNamesAreFull bool
}

// findLayout reads the layout from the headings.
func (g *Gradebook) findLayout() layout {
	withRole := func(roles ...role) (found []int) {
		for _, r := range roles {
			if i := slices.Index(g.roles, r); i >= 0 {
				found = append(found, i)
			}
		}
		return found
	}
	l := layout{participant: slices.Index(g.roles, participant), columns: map[Field][]int{
		fieldName:     withRole(fullName),
		fieldLastName: withRole(lastName),
		fieldLogin:    g.withHeading(loginHeadings),
		fieldNumber:   g.withHeading(numberHeadings),
	}}
	if slices.Contains(g.roles, firstName) { // beside a first name, Name is the last name
		l.columns[fieldName] = withRole(firstName)
		l.columns[fieldLastName] = withRole(lastName, fullName)
	} else if name := slices.Index(g.roles, fullName); name >= 0 {
		l.nameMayBeFull = true
		l.nameIsFull = !slices.Contains(g.withHeading(partialNameHeadings), name)
	}
	for i, r := range g.roles {
		if r >= account {
			l.columns[fieldEmail] = append(l.columns[fieldEmail], i)
		}
	}
	return l
}

// withHeading returns the first column with each of the headings, in their order.
func (g *Gradebook) withHeading(headings string) (found []int) {
	for heading := range strings.FieldsSeq(headings) {
		matches := func(cell string) bool { return fold(cell) == heading }
		if i := slices.IndexFunc(g.rows[g.header].cells, matches); i >= 0 {
			found = append(found, i)
		}
	}
	return found
}

// choose takes a field from one column, or from none if that is noColumn.
func (l *layout) choose(f Field, column int) {
	l.columns[f] = nil
	if column != noColumn {
		l.columns[f] = []int{column}
	}
	if f == fieldName {
		l.participant = noColumn
		l.nameMayBeFull = true
	}
	if f == fieldLastName {
		l.nameIsFull = false
	}
}

// reads reports whether a column is a candidate for any field.
func (l *layout) reads(column int) bool {
	isCandidate := func(f Field) bool { return slices.Contains(l.columns[f], column) }
	return column == l.participant || slices.ContainsFunc(Fields(), isCandidate)
}

// personIn reads a row. It also returns the column that each field came from.
func (l *layout) personIn(r row) (Person, map[Field]int) {
	sources := map[Field]int{}
	first := func(f Field, read func(row, int) string) string {
		for _, column := range l.columns[f] {
			if value := read(r, column); value != "" {
				sources[f] = column
				return value
			}
		}
		return ""
	}
	p := Person{
		Name:   first(fieldName, cleanValue),
		Login:  first(fieldLogin, accountValue),
		Number: first(fieldNumber, accountValue),
	}
	for _, column := range l.columns[fieldEmail] {
		address := email().FindString(strings.TrimPrefix(cleanValue(r, column), "#"))
		if address != "" && (p.Email == "" || p.Email == p.Login) {
			p.Email = address
			sources[fieldEmail] = column
		}
	}
	last := first(fieldLastName, cleanValue)
	sameColumn := p.Name != "" && sources[fieldName] == sources[fieldLastName]
	if sameColumn || l.isComplete(p.Name, last) {
		delete(sources, fieldLastName)
	} else {
		p.Name = strings.TrimSpace(p.Name + " " + last)
	}
	if standIn := cleanValue(r, l.participant); p.Name == "" && standIn != "" {
		p.Name = standIn
		sources[fieldName] = l.participant
	}
	p.Name = cmp.Or(p.Name, p.Account())
	return p, sources
}

// findFullNames decides for the whole column, because one row cannot show whether Anna Maria lacks the last name Maria.
func (l *layout) findFullNames(rows []row) {
	l.mostNamesAreFull = false
	if !l.nameMayBeFull || l.columns[fieldName] == nil || l.columns[fieldLastName] == nil {
		return
	}
	lead := 0
	for _, r := range rows {
		name := cleanValue(r, l.columns[fieldName][0])
		last := cleanValue(r, l.columns[fieldLastName][0])
		switch {
		case name == "" || last == "":
		case includesLastName(name, last):
			lead++
		default:
			lead--
		}
	}
	l.mostNamesAreFull = lead > 0
}

// isComplete reports whether a name needs no last name after it.
func (l *layout) isComplete(name, last string) bool {
	return name != "" && (l.nameIsFull || l.mostNamesAreFull && includesLastName(name, last))
}

// includesLastName is true for "Ada Lovelace" and "Lovelace", but "Ali" is only the first name of Ali Ali.
func includesLastName(name, last string) bool {
	words := func(text string) string {
		parts := strings.Fields(strings.ReplaceAll(text, ",", " "))
		for i := range parts {
			parts[i] = fold(parts[i])
		}
		return " " + strings.Join(parts, " ") + " "
	}
	return words(name) != words(last) && strings.Contains(words(name), words(last))
}

// cleanValue returns a cell without what spreadsheets and Brightspace put around it.
func cleanValue(r row, column int) string {
	value := strings.Join(strings.Fields(strings.Trim(r.value(column), "\u200b\ufeff\x1a")), " ")
	if inner, ok := strings.CutPrefix(value, `="`); ok {
		value = strings.TrimSuffix(inner, `"`)
	}
	return value
}

// accountValue returns a cell as a login or a number, or "" if it holds a placeholder such as N/A.
func accountValue(r row, column int) string {
	value := cleanValue(r, column)
	if noValue().MatchString(value) {
		return ""
	}
	return strings.TrimSuffix(strings.TrimLeft(value, "#'"), ".0")
}
