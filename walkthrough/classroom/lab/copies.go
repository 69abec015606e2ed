package lab

import (
	"fmt"
	"hash/fnv"
	"slices"

	"kuberow/internal/base/lazyregexp"
	"kuberow/walkthrough/classroom/submission"
)

// Who hands in a neighbour's history must change all in it that no two clusters share: the cluster's number, the uid of each object and
// the nanosecond of each request. So hand-ins that have some of these in common are named together. That costs nobody a point: which of
// them is the original no file can say.

// marks are hashes of these.
type marks []uint64

// uid is how the API writes that of the object itself, which comes first.
var uid = lazyregexp.New(`"uid":"[^"]+"`)

// add looks at a row that fits its table.
func (m *marks) add(table string, row []any) {
	var mark any
	switch table {
	case "store":
		mark = row[1] // cluster_id
	case "request":
		mark = row[3] // at
	case "kv":
		if value, _ := row[submission.ValueColumn].(string); row[submission.VersionColumn] == int64(1) {
			mark = uid().FindString(value)
		}
	}
	if mark != nil && mark != "" {
		h := fnv.New64a()
		fmt.Fprint(h, table, mark)
		*m = append(*m, h.Sum64())
	}
}

// chance is how many marks two clusters may share: some machines count time in microseconds, and a class works in the same hour.
const chance = 2

// findCopies replaces the marks with the names of the students who share them.
func (c *Class) findCopies() {
	for _, group := range copies(c.Handins) {
		var names []string
		for _, i := range group {
			names = append(names, c.Handins[i].Student)
		}
		for n, i := range group {
			c.Handins[i].Copies = slices.Concat(names[:n], names[n+1:])
		}
		c.Copies = append(c.Copies, names)
	}
	for i := range c.Handins {
		c.Handins[i].Marks = nil
	}
}

// copies groups the indexes of submissions that share more marks than chance explains.
func copies(handins []Handin) [][]int {
	first := map[uint64]int{} // a mark, and the group that had it first
	groups := make([][]int, len(handins))
	for i, h := range handins {
		group, common := i, map[int]int{}
		for _, mark := range h.Marks {
			if other, there := first[mark]; there {
				if common[other]++; common[other] > chance {
					group = other
				}
			}
		}
		for _, mark := range h.Marks {
			if _, there := first[mark]; !there {
				first[mark] = group
			}
		}
		groups[group] = append(groups[group], i)
	}
	return slices.DeleteFunc(groups, func(group []int) bool { return len(group) < 2 })
}
