package varying

import "slices"

// A Section is a stretch of several sequences, in which they are either all equal or not.
type Section struct {
	Common bool
	Items  [][]string // of each sequence
}

// Sections divides sequences into alternating common and differing sections.
func Sections(sequences [][]string) (all []Section) {
	first := sequences[0]
	var partners [][]int
	for _, other := range sequences {
		partners = append(partners, Align(len(first), len(other), func(i, j int) bool { return first[i] == other[j] }))
	}
	next := make([]int, len(sequences))
	advance := func(common bool, end func(run int) int) {
		for run, sequence := range sequences {
			items := sequence[next[run]:end(run)]
			if len(items) == 0 {
				continue
			}
			if len(all) == 0 || all[len(all)-1].Common != common {
				all = append(all, Section{Common: common, Items: make([][]string, len(sequences))})
			}
			last := all[len(all)-1]
			last.Items[run] = append(last.Items[run], items...)
			next[run] += len(items)
		}
	}
	for i := range first {
		if !slices.ContainsFunc(partners, func(p []int) bool { return p[i] < 0 }) {
			advance(false, func(run int) int { return partners[run][i] })
			advance(true, func(run int) int { return partners[run][i] + 1 })
		}
	}
	advance(false, func(run int) int { return len(sequences[run]) })
	return all
}

// maxEdits bounds the memory of Align, which is quadratic in the number of edits.
const maxEdits = 3000

// Align finds a longest common subsequence of two sequences of lengths n and m, with Myers's algorithm. It returns
// the partner of each item of the first, or -1. Beyond maxEdits, only the common start and end have partners.
func Align(n, m int, equal func(i, j int) bool) []int {
	partners := slices.Repeat([]int{-1}, n)
	start := 0
	for start < min(n, m) && equal(start, start) {
		partners[start] = start
		start++
	}
	for min(n, m) > start && equal(n-1, m-1) {
		n--
		m--
		partners[n] = m
	}
	// reach[d][k] is how far into the first sequence d edits lead, of which k are deletions.
	var reach [][]int
	origin := func(d, k int) (i, previous int) {
		switch {
		case d == 0:
			return start, 0
		case k == 0 || k < d && reach[d-1][k-1] < reach[d-1][k]:
			return reach[d-1][k], k
		}
		return reach[d-1][k-1] + 1, k - 1
	}
	for d := range maxEdits {
		reach = append(reach, make([]int, d+1))
		for k := range d + 1 {
			i, _ := origin(d, k)
			shift := d - 2*k
			for i < n && i+shift < m && equal(i, i+shift) {
				i++
			}
			reach[d][k] = i
			if i < n || i+shift < m {
				continue
			}
			for ; d >= 0; d-- {
				from, previous := origin(d, k)
				for i := from; i < reach[d][k]; i++ {
					partners[i] = i + d - 2*k
				}
				k = previous
			}
			return partners
		}
	}
	return partners
}
