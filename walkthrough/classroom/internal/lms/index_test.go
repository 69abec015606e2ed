package lms

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// confusablePeople draws from so few words that many people resemble each other in some way.
func confusablePeople(random *rand.Rand, count int) (people []Person) {
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	word := func() string {
		return pick("Zoë", "zoe", "ZOE", "Li", "li", "Bo", "ΟΔΟΣ", "οδος", "ſam", "Sam", "Ꭰ", "ꭰ", "--", "7", "zo\uFFFD")
	}
	account := func() string {
		return pick("", "", word(), word()+"."+word(), word()+"@"+pick("a.edu", "A.EDU", "b.edu"))
	}
	for range count {
		name := word() + pick("", " "+word(), ", "+word(), " "+word()+" "+word()) + pick("", "", " ("+account()+")")
		number := pick("", "7", "x7", "X7", "", "")
		people = append(people, Person{Name: name, Email: account(), Login: account(), Number: number})
	}
	return people
}

func TestIndexFindsEveryoneWhomAComparisonFinds(t *testing.T) {
	people := confusablePeople(rand.New(rand.NewPCG(1, 2)), 150)
	index := IndexPeople(people)
	for _, p := range people {
		unrelated := func(other Person) bool {
			return p.SharedAccount(other) == "" && !strings.EqualFold(p.Name, other.Name) &&
				!p.IsCalled(other.Name) && !other.IsCalled(p.Name) && !p.SameName(other) && !other.SameName(p)
		}
		got := slices.DeleteFunc(index.Like(p), unrelated)
		if want := slices.DeleteFunc(slices.Clone(people), unrelated); !slices.Equal(got, want) {
			t.Fatalf("for %q, the index finds\n%q, instead of\n%q", p, got, want)
		}
	}
}

func TestIndexFindsEveryRowWithAKey(t *testing.T) {
	people := confusablePeople(rand.New(rand.NewPCG(3, 4)), 150)
	book := "Name,Email,Login,Grade\n"
	for _, p := range people {
		book += fmt.Sprintf("\"%s\",%s,%s,\n", p.Name, p.Email, p.Login)
	}
	g, err := read([]byte(book))
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range people {
		for _, name := range []string{p.Name, p.Email, p.Login} {
			k := key(name)
			want := where(g.students, func(s *student) bool { return s.mayHave(k) })
			if got := g.named(name); !slices.Equal(got, want) {
				t.Fatalf("%q names %s, instead of %s", name, labels(got), labels(want))
			}
		}
	}
}
