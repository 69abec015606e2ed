package lms

import (
	"path"
	"slices"
	"strings"
	"unicode"
)

// withoutClonePrefix names each clone after what follows the clones' common prefix, as in CLASS-ASSIGNMENT-USERNAME.
// Usernames contain hyphens too, so the prefix is the one that leaves the most names of the gradebook.
func (g *Gradebook) withoutClonePrefix(scores []Score) []Score {
	scores = slices.Clone(scores)
	var clones []*Score
	for i, score := range scores {
		if rows, _ := g.match(score); score.Clone && len(rows) == 0 {
			clones = append(clones, &scores[i])
		}
	}
	var best string
	var most []*Score
	for _, prefix := range commonPrefixes(clones) {
		known := slices.DeleteFunc(slices.Clone(clones), func(clone *Score) bool {
			username, found := strings.CutPrefix(clone.Student, prefix)
			// The 2 of team-2 is not a student's number.
			return !found || !strings.ContainsFunc(username, unicode.IsLetter) || len(g.named(username)) == 0
		})
		if len(known) > len(most) {
			best = prefix
			most = known
		}
	}
	for _, clone := range most {
		clone.Student = strings.TrimPrefix(clone.Student, best)
	}
	return scores
}

// commonPrefixes returns the prefixes that end in a separator and that most clones have, shortest first. A single
// clone has nothing in common with others, so its prefix must begin the name of the folder that holds it.
func commonPrefixes(clones []*Score) (prefixes []string) {
	count := map[string]int{}
	for _, clone := range clones {
		folder := path.Base(path.Dir(clone.File))
		for i, r := range clone.Student {
			if !strings.ContainsRune("-_. ", r) {
				continue
			}
			prefix := clone.Student[:i+1]
			count[prefix]++
			isShared := len(clones) > 1 || strings.HasPrefix(folder, clone.Student[:i])
			if isShared && count[prefix] == len(clones)/2+1 {
				prefixes = append(prefixes, prefix)
			}
		}
	}
	slices.SortFunc(prefixes, func(a, b string) int { return len(a) - len(b) })
	return prefixes
}
