package endstate

import (
	"maps"
	"slices"
)

// align renumbers the objects that share a name, so that each has the number of its closest counterpart in want.
// Neither their order of creation nor their sorted contents would pair them reliably.
func align(want, got objects) objects {
	wanted := numbersByName(want)
	aligned := objects{}
	for name, members := range numbersByName(got) {
		slots := wanted[name]
		if len(members) == 1 && len(slots) <= 1 {
			aligned[append(slots, name)[0]] = got[members[0]]
			continue
		}
		costs := make([][]int, len(members))
		for i, member := range members {
			for _, slot := range slots {
				costs[i] = append(costs[i], distance(want[slot], got[member]))
			}
		}
		holders := pair(costs, len(slots))
		next := 1
		for i, member := range members {
			if slot := slices.Index(holders, i); slot >= 0 {
				aligned[slots[slot]] = got[member]
				continue
			}
			for slices.Contains(slots, numbered(name, next)) {
				next++
			}
			aligned[numbered(name, next)] = got[member]
			next++
		}
	}
	return aligned
}

func numbersByName(all objects) map[string][]string {
	groups := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		groups[unnumbered(name)] = append(groups[unnumbered(name)], name)
	}
	return groups
}

func distance(want, got object) int {
	n := len(compareObject("", want, got))
	if want.own != got.own {
		n++
	}
	return n
}

// pair returns the member that holds each slot, or -1. costs is indexed by member and slot.
//
// It finds as many exact matches as possible, by augmenting paths: with wildcards, a member may fit several slots and
// have to make room for another. It then pairs the rest, the closest first.
func pair(costs [][]int, slots int) []int {
	holders := slices.Repeat([]int{-1}, slots)
	var place func(member int, tried []bool) bool
	place = func(member int, tried []bool) bool {
		for slot, cost := range costs[member] {
			if cost > 0 || tried[slot] {
				continue
			}
			tried[slot] = true
			if holders[slot] < 0 || place(holders[slot], tried) {
				holders[slot] = member
				return true
			}
		}
		return false
	}
	type candidate struct{ member, slot, cost int }
	var candidates []candidate
	for member := range costs {
		if place(member, make([]bool, slots)) {
			continue
		}
		for slot, cost := range costs[member] {
			candidates = append(candidates, candidate{member, slot, cost})
		}
	}
	slices.SortStableFunc(candidates, func(a, b candidate) int { return a.cost - b.cost })
	for _, c := range candidates {
		if holders[c.slot] < 0 && !slices.Contains(holders, c.member) {
			holders[c.slot] = c.member
		}
	}
	return holders
}
