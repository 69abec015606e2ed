package hub

// A roster contradicts the class if it pairs one student's name with another's account. Either one may be what tells
// whose work it is: with single sign-on the login does, and with personal links usually the name. The teacher chooses.

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/internal/lms"
)

// anchor is what the work of a student stays with. It is empty until the teacher chooses.
type anchor string

const (
	keepName  anchor = "name"
	keepLogin anchor = "login" // or else the email address, or else the ID
)

var errNoAnchor = errors.New("it pairs one student's name with another's account; choose whose work it is")

// correction gives the work and link of a student another identity.
type correction struct {
	classdb.Member
	Was lms.Person `json:"was"`
}

// findConflicts describes the contradictions, and returns the IDs of the members whom they concern.
func findConflicts(people []lms.Person, existing []classdb.Member) (conflicts []string, disputed map[int64]bool) {
	disputed = map[int64]bool{}
	file := lms.IndexPeople(people)
	class := indexMembers(existing)
	for _, p := range people {
		similar := class.Like(p)
		for _, holder := range similar {
			account := p.SharedAccount(holder.Person)
			if account == "" || p.SameName(holder.Person) {
				continue
			}
			isContradicted := slices.ContainsFunc(file.Like(holder.Person), holder.SameName)
			for _, m := range similar {
				if !m.Removed && p.SameName(m.Person) {
					isContradicted = true
					disputed[m.ID] = true
				}
			}
			if isContradicted {
				disputed[holder.ID] = true
				conflicts = append(conflicts,
					fmt.Sprintf("%s belongs to %s in the class, but to %s in the file", account, holder.Name, p.Name))
			}
		}
	}
	return conflicts, disputed
}

// rowOf returns the index of the one person who is m, or -1.
func (keep anchor) rowOf(m classdb.Member, people []lms.Person) int {
	tests := []func(lms.Person) bool{m.SameName}
	if keep == keepLogin {
		tests = []func(lms.Person) bool{
			func(p lms.Person) bool { return p.SignsInAs(m.Login) },
			func(p lms.Person) bool { return p.SignsInAs(m.Email) },
			func(p lms.Person) bool { return m.Number != "" && strings.EqualFold(p.Number, m.Number) },
		}
	}
	for _, matches := range tests {
		if i := slices.IndexFunc(people, matches); i >= 0 && !slices.ContainsFunc(people[i+1:], matches) {
			return i
		}
	}
	return -1
}

// correct gives m the accounts of their row, and takes away those of the other rows.
func (keep anchor) correct(m classdb.Member, people []lms.Person) classdb.Member {
	own := keep.rowOf(m, people)
	for i, p := range people {
		if i != own {
			m.Person = m.Without(p)
		}
	}
	if own < 0 {
		return m
	}
	if !m.SameName(people[own]) {
		m.Name = people[own].Name
	}
	return withAccounts(m, people[own])
}

// settle returns the class as it is once the disputed members agree with the file.
func (keep anchor) settle(
	people []lms.Person, existing []classdb.Member, disputed map[int64]bool,
) ([]classdb.Member, error) {
	if len(disputed) == 0 {
		return existing, nil
	}
	settled := slices.Clone(existing)
	file := lms.IndexPeople(people)
	for i, m := range existing {
		if disputed[m.ID] {
			settled[i] = keep.correct(m, file.Like(m.Person))
		}
	}
	for i, m := range settled {
		isNamesake := func(other classdb.Member) bool { return other.ID != m.ID && other.HasName(m.Name) }
		if m.Name != existing[i].Name && slices.ContainsFunc(settled, isNamesake) {
			settled[i].Name = describe(m.Person)
		}
	}
	class := indexMembers(settled)
	for i, m := range settled {
		if m == existing[i] {
			continue
		}
		if m.Removed {
			return nil, fmt.Errorf("it changes %s, who was removed; restore or delete them first", existing[i].Name)
		}
		if err := m.CheckDistinct(class.Like(m.Person)); err != nil {
			return nil, err
		}
	}
	return settled, nil
}

// addCorrections moves the members whom settle has changed to a list of their own.
func (plan *rosterPlan) addCorrections(existing, settled []classdb.Member) {
	for i, m := range settled {
		if m == existing[i] {
			continue
		}
		isSame := func(other classdb.Member) bool { return other.ID == m.ID }
		if updated := slices.IndexFunc(plan.Updated, isSame); updated >= 0 {
			m = plan.Updated[updated]
		}
		plan.Updated = slices.DeleteFunc(plan.Updated, isSame)
		plan.Unchanged = slices.DeleteFunc(plan.Unchanged, isSame)
		plan.Corrected = append(plan.Corrected, correction{m, existing[i].Person})
	}
}
