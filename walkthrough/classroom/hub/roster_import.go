package hub

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/internal/lms"
	"kuberow/walkthrough/classroom/submission"
)

// rosterPlan is what importing a roster does. It removes nobody, and renames only to settle a conflict.
type rosterPlan struct {
	Added     []classdb.Member `json:"added"`
	Updated   []classdb.Member `json:"updated"` // they get the file's accounts
	Unchanged []classdb.Member `json:"unchanged"`
	Removed   []classdb.Member `json:"removed"`  // they are in the file, and stay removed
	Unlisted  []classdb.Member `json:"unlisted"` // they are not in the file, and stay in the class

	OtherNames []otherName `json:"otherNames"` // they are in one of the lists above too
	Warnings   []string    `json:"warnings"`   // whole sentences

	Conflicts []string     `json:"conflicts"` // until the teacher chooses an anchor, the plan has nothing else
	Corrected []correction `json:"corrected"`
}

// otherName is a student whom the file names differently.
type otherName struct {
	classdb.Member
	InFile string `json:"inFile"`
}

func (h *hub) importRoster(roster *lms.Roster, keep anchor, preview bool) (*rosterPlan, error) {
	people, err := roster.People()
	if err != nil {
		return nil, err
	}
	formerNames := make([]string, len(people))
	for i, p := range people {
		formerNames[i] = norm.NFC.String(roster.FormerName(p))
		if people[i], err = tidy(p); err != nil {
			return nil, err
		}
	}
	h.roster.Lock()
	defer h.roster.Unlock()
	existing, err := h.db.People.Members()
	if err != nil {
		return nil, err
	}
	conflicts, disputed := findConflicts(people, existing)
	if conflicts != nil && keep == "" {
		if preview {
			return &rosterPlan{Conflicts: conflicts}, nil
		}
		return nil, errNoAnchor
	}
	settled, err := keep.settle(people, existing, disputed)
	if err != nil {
		return nil, err
	}
	plan, err := planImport(people, formerNames, settled)
	if err != nil {
		return nil, err
	}
	plan.Conflicts = conflicts
	plan.addCorrections(existing, settled)
	if err := h.checkRoom(len(plan.Added)); err != nil || preview {
		return plan, err
	}
	changed := slices.Concat(plan.Updated, plan.Added)
	for _, c := range plan.Corrected {
		changed = append(changed, c.Member)
	}
	return plan, h.storeMembers(changed)
}

func indexMembers(members []classdb.Member) *lms.Index[classdb.Member] {
	return lms.NewIndex(members, func(m classdb.Member) lms.Person { return m.Person })
}

// planImport also recognizes each person by the name under which an earlier release would have imported them.
func planImport(people []lms.Person, formerNames []string, existing []classdb.Member) (*rosterPlan, error) {
	plan := new(rosterPlan)
	listed := map[int64]lms.Person{} // by the ID of the member
	file := lms.IndexPeople(people)
	class := indexMembers(existing)
	added := indexMembers(nil)
	for i, p := range people {
		former := p
		former.Name = formerNames[i]
		matches := matchesOf(p, class.Like(p))
		if len(matches) == 0 {
			matches = matchesOf(former, class.Like(former))
		}
		if len(matches) == 0 {
			m := classdb.Member{Person: p}
			m.Name = distinctName(p, file.Like(p), class.Like(p))
			err := cmp.Or(submission.CheckStudent(m.Name),
				m.CheckDistinct(class.Like(m.Person)), m.CheckDistinct(added.Like(m.Person)))
			if err != nil {
				return nil, err
			}
			plan.Added = append(plan.Added, m)
			added.Add(m)
			continue
		}
		m := matches[0]
		if len(matches) > 1 {
			return nil, fmt.Errorf("the file's %s could be the student %s or %s; edit or remove one of them",
				describe(p), describe(m.Person), describe(matches[1].Person))
		}
		if other, taken := listed[m.ID]; taken {
			return nil, fmt.Errorf("the student %s could be the file's %s or %s; enter their email address or ID first",
				m.Name, describe(other), describe(p))
		}
		// A number alone may be a row number, or come from another system.
		sameName := p.IsCalled(m.Name) || p.IsCalled(plainName(m)) || describe(p) == m.Name || p.Name == p.Number
		if !m.SignsInAs(p.Email) && !m.SignsInAs(p.Login) && !sameName && !former.IsCalled(plainName(m)) {
			return nil, fmt.Errorf("the file's %s has the ID of the student %s, but another name; correct one of them",
				describe(p), describe(m.Person))
		}
		nameless := p.SignsInAs(p.Name)
		if !sameName && !nameless {
			plan.OtherNames = append(plan.OtherNames, otherName{m, p.Name})
		}
		listed[m.ID] = p
		plan.merge(m, p)
	}
	for _, m := range existing {
		if _, found := listed[m.ID]; !found && !m.Removed {
			plan.Unlisted = append(plan.Unlisted, m)
		}
	}
	return plan, nil
}

// withAccounts gives m the accounts that p has.
func withAccounts(m classdb.Member, p lms.Person) classdb.Member {
	m.Email = cmp.Or(p.Email, m.Email)
	if hasAddedDomain := strings.HasPrefix(m.Login, p.Login+"@"); !hasAddedDomain { // as a proxy needs
		m.Login = cmp.Or(p.Login, m.Login)
	}
	m.Number = cmp.Or(p.Number, m.Number)
	return m
}

func (plan *rosterPlan) merge(m classdb.Member, p lms.Person) {
	switch merged := withAccounts(m, p); {
	case m.Removed:
		plan.Removed = append(plan.Removed, m)
	case merged == m:
		plan.Unchanged = append(plan.Unchanged, m)
	default:
		plan.Updated = append(plan.Updated, merged)
		if m.Account() == "" { // anyone with the class code can choose any name
			plan.Warnings = append(plan.Warnings, fmt.Sprintf("%s is matched to %s by name only. "+
				"If someone else may have joined under this name, choose Link and Replace the link after the import, "+
				"and send the new link to its owner.", m.Name, p.Account()))
		}
	}
}

// differ reports whether two accounts are both known, and not the same.
func differ(a, b string) bool { return a != "" && b != "" && !strings.EqualFold(a, b) }

// matchesOf finds a person by an account, or else by name among those whose accounts do not contradict it.
func matchesOf(p lms.Person, existing []classdb.Member) []classdb.Member {
	var byAccount, byName, removed []classdb.Member
	for _, m := range existing {
		switch {
		case p.SharedAccount(m.Person) != "":
			byAccount = append(byAccount, m)
		case differ(p.Email, m.Email), differ(p.Login, m.Login), differ(p.Number, m.Number), !p.IsCalled(m.Name):
		case m.Removed:
			removed = []classdb.Member{m}
		default:
			byName = append(byName, m)
		}
	}
	switch {
	case byAccount != nil:
		return byAccount
	case byName != nil:
		return byName
	}
	return removed
}

// distinctName adds an account to a name that someone else has too.
func distinctName(p lms.Person, people []lms.Person, existing []classdb.Member) string {
	inFile := func(other lms.Person) bool { return other != p && strings.EqualFold(other.Name, p.Name) }
	inClass := func(m classdb.Member) bool { return m.HasName(p.Name) }
	if slices.ContainsFunc(people, inFile) || slices.ContainsFunc(existing, inClass) {
		return describe(p)
	}
	return p.Name
}

// plainName undoes distinctName.
func plainName(m classdb.Member) string {
	name, _, _ := strings.Cut(m.Name, " (")
	return name
}

func describe(p lms.Person) string {
	if strings.Contains(p.Name, p.Account()) {
		return p.Name
	}
	return fmt.Sprintf("%s (%s)", p.Name, p.Account())
}
