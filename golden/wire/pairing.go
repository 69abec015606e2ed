package wire

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// pairing assigns to each recorded request of one command the request that was sent in its place.
type pairing struct {
	matcher
	recorded, sent []*spoken
	pairs          []int  // for each recorded request an index into sent, or -1
	taken          []bool // for each sent request
}

// pair assigns exact matches first, so that one changed request does not displace the others.
func pair(m matcher, recorded, sent []*spoken) *pairing {
	p := &pairing{m, recorded, sent, slices.Repeat([]int{-1}, len(recorded)), make([]bool, len(sent))}
	for _, exactOnly := range []bool{true, false} {
		for i, r := range recorded {
			if p.pairs[i] >= 0 || r.superseded {
				continue
			}
			if best, exact := p.closest(i); best >= 0 && (exact || !exactOnly) {
				p.pairs[i] = best
				p.taken[best] = true
			}
		}
	}
	return p
}

// closest returns the free request with the fewest differences from recorded[i], or -1.
// Ties go to a request in the recorded order, then to a last attempt, then to the earliest.
func (p *pairing) closest(i int) (best int, exact bool) {
	r := p.recorded[i]
	after := -1
	if first, _ := p.predecessor(i); first >= 0 {
		after = p.pairs[first]
	}
	best = -1
	var fewest, lowest int
	for j, s := range p.sent {
		if p.taken[j] || r.method != s.method || !same(r.uri, s.uri, nil) {
			continue
		}
		count := len(p.mismatches(r, s, nil))
		rank := 0
		if j < after {
			rank = 2
		} else if s.superseded {
			rank = 1
		}
		if best < 0 || cmp.Or(count-fewest, rank-lowest) < 0 {
			best = j
			fewest = count
			lowest = rank
		}
		if count == 0 && rank == 0 {
			break
		}
	}
	return best, fewest == 0
}

// predecessor returns, of the recorded requests that must precede recorded[i], the one that was sent last, or -1.
// It also returns the number of the empty line that requires the order.
func (p *pairing) predecessor(i int) (first, emptyLine int) {
	first = -1
	if p.ignore.order() {
		return first, 0
	}
	for j := i - 1; j >= 0; j-- {
		if next := p.recorded[j+1].entry; next.Then && emptyLine == 0 {
			emptyLine = next.Line - 1
		}
		mustPrecede := emptyLine > 0 && p.pairs[j] >= 0 && p.ordered(j, i)
		if mustPrecede && (first < 0 || p.pairs[j] > p.pairs[first]) {
			first = j
		}
	}
	return first, emptyLine
}

// ordered reports whether the order of two recorded requests can matter. Polls and watches run alongside other reads.
func (p *pairing) ordered(first, second int) bool {
	a := p.recorded[first]
	b := p.recorded[second]
	if a.inBackground() || b.inBackground() {
		return false
	}
	if p.controller {
		return a.isWrite() && b.isWrite()
	}
	if a.isWrite() || b.isWrite() {
		return true
	}
	polled := a.polled || b.polled || p.sent[p.pairs[first]].polled
	return !polled && !a.isWatch() && !b.isWatch()
}

// outOfOrder describes how recorded[i] was sent too early, or returns "".
func (p *pairing) outOfOrder(i int) string {
	first, emptyLine := p.predecessor(i)
	if first < 0 || p.pairs[first] < p.pairs[i] {
		return ""
	}
	return fmt.Sprintf("now comes before line %d, %s.\n"+
		`To allow that, delete the empty line between them (%d) or add "ignore order".`,
		p.recorded[first].entry.Line, p.recorded[first].about(), emptyLine)
}

// optional reports whether a recorded request may be missing.
// A client starts no watch if its first read already shows the state that it waits for.
func (p *pairing) optional(r *spoken) bool {
	if r.superseded {
		return true
	}
	reads := func(s *spoken) bool { return !s.isWrite() && strings.HasPrefix(s.path()+"/", r.path()+"/") }
	watches := func(s *spoken) bool { return s.isWatch() && s.path() == r.path() }
	return r.isWatch() && slices.ContainsFunc(p.sent, reads) && !slices.ContainsFunc(p.sent, watches)
}

// unrecordedWrites returns the writes that no recorded request accounts for.
func (p *pairing) unrecordedWrites() (writes []*spoken) {
	for j, s := range p.sent {
		if !p.taken[j] && s.isWrite() && !s.superseded {
			writes = append(writes, s)
		}
	}
	return writes
}
