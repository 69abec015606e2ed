package lms

import (
	"fmt"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// addedAccount is what tells namesakes apart in a roster.
var addedAccount = lazyregexp.New(` \([^()]*\)$`)

func (p Person) plainName() string { return addedAccount().ReplaceAllString(p.Name, "") }

// SameName compares only the names, because an account such as bo.li may be what is wrong.
func (p Person) SameName(other Person) bool {
	var s student
	s.addName(p.plainName())
	k := key(other.plainName())
	return k != "" && slices.Contains(s.keys, k)
}

// Without returns p without the accounts that other has.
func (p Person) Without(other Person) Person {
	if other.SignsInAs(p.Email) {
		p.Email = ""
	}
	if other.SignsInAs(p.Login) {
		p.Login = ""
	}
	if strings.EqualFold(other.Number, p.Number) {
		p.Number = ""
	}
	return p
}

// claimants returns everyone who has an account of a row, under the name that the roster or the submission gives them.
func (g *Gradebook) claimants(row *student, score Score) (people []Person) {
	for _, p := range append([]Person{score.Person}, g.roster.Like(row.person)...) {
		if row.person.SignsInAs(p.Email) || row.person.SignsInAs(p.Login) {
			people = append(people, p)
		}
	}
	if address := email().FindString(score.Student); row.person.SignsInAs(address) {
		people = append(people, Person{Name: strings.Replace(score.Student, address, "", 1), Email: address})
	}
	if u := score.Uploader; u.ID != "" && row.ids[u.System] == u.ID {
		people = append(people, Person{Name: u.Name, Number: u.ID})
	}
	return people
}

// checkIdentity fails if a row has the name of one student and an account of another. Nothing tells which is wrong.
// A name that nobody else has, such as a nickname, is no contradiction.
func (g *Gradebook) checkIdentity(row *student, score Score) error {
	for _, p := range g.claimants(row, score) {
		if row.person.SameName(p) {
			continue
		}
		hasOwnRow := slices.ContainsFunc(g.index.Like(p), func(s *student) bool { return s.person.SameName(p) })
		if hasOwnRow || slices.ContainsFunc(g.roster.Like(row.person), row.person.SameName) {
			return fmt.Errorf("%s has the account %s, but the gradebook has it under another student's name: %s; "+
				"correct whichever is wrong", strings.Trim(p.Name, " <>()"), p.Account(), row.label)
		}
	}
	return nil
}
