package lab

import (
	"crypto/sha256"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/walkthrough/classroom/play"
)

// An attempt is a lab as one student has it. A hash of lab and student chooses each word, so that grading finds the same ones without
// asking anybody.

// attempt is a lab with the names of one student; without a student it keeps those of its files.
type attempt struct {
	*Lab
	student string
	names   *play.Chosen
	words   *play.Chosen // the other way: what the student's names are called in the files
	own     []string     // the student's names that the start has
}

// attempt chooses the names. Those that are found by a query are asked of the members' files; without these they stay.
func (l *Lab) attempt(student string, files ...*sqlx.DB) *attempt {
	seed := ""
	if student != "" {
		seed = l.Name + " " + student
	}
	a := &attempt{Lab: l, student: student, names: l.Names.Choose(seed, files...)}
	words := play.Names{}
	for word, source := range l.Names {
		if source.Query == "" {
			own := a.names.Replace(word)
			if l.inSetup(word) {
				a.own = append(a.own, own)
			}
			words[own] = play.NameSource{OneOf: []string{word}}
		}
	}
	a.words = words.Choose("back")
	return a
}

// story gives the lines of setup.txt; those between two empty lines are in an order of the student's own.
func (a *attempt) story() []string {
	var lines []string
	for part := range strings.SplitSeq(string(a.files["setup.txt"]), "\n\n") {
		said := linesOf(part)
		if a.student != "" {
			rank := func(line string) string { return string(hash(a.student + " " + line)) }
			slices.SortStableFunc(said, func(x, y string) int { return strings.Compare(rank(x), rank(y)) })
		}
		lines = append(lines, said...)
	}
	return lines
}

func hash(text string) []byte {
	sum := sha256.Sum256([]byte(text))
	return sum[:]
}

// linesOf leaves out comments.
func linesOf(text string) []string {
	return slices.DeleteFunc(strings.Split(text, "\n"), func(line string) bool {
		return strings.TrimSpace(line) == "" || strings.HasPrefix(line, "#")
	})
}

// has finds a word that no letter or digit continues.
func has(text, word string) bool {
	continues := func(b byte) bool { return b >= '0' && b <= '9' || b >= 'A' && b <= 'Z' || b >= 'a' && b <= 'z' }
	for from := 0; ; from++ {
		at := strings.Index(text[from:], word)
		if at < 0 {
			return false
		}
		from += at
		end := from + len(word)
		if (from == 0 || !continues(text[from-1])) && (end == len(text) || !continues(text[end])) {
			return true
		}
	}
}
