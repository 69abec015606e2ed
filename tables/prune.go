package tables

import (
	"bytes"
	"encoding/json"
	"slices"
	"unicode/utf8"
)

// A part is a node in a tree of JSON paths. Pruning keeps a scalar that has a part unchanged. Of an object or array it
// keeps the children that have one.
type part struct {
	step     pathStep // from its parent
	children []*part
	each     *part    // stands for every child
	whole    bool     // nothing below it may be dropped
	words    [][]byte // it is whole if its text contains one of these; pruning cannot make a word appear
	slot     int      // its index in pruner.taken, in a tree of fields to take
}

func (p *part) addChild(step pathStep) *part {
	child := p.child([]byte(step.label), step.index)
	if child == nil {
		child = &part{step: step}
		p.children = append(p.children, child)
	}
	return child
}

func (p *part) child(label []byte, index int) *part {
	if p == nil {
		return nil
	}
	for _, child := range p.children {
		if child.step.label == string(label) && child.step.index == index {
			return child
		}
	}
	return nil
}

const (
	// rejected is the offset that a pruner's methods return in place of the end of a value.
	rejected = -1
	// maxPrunedDepth is well within what SQLite parses, even if the object is an element of an array.
	maxPrunedDepth = maxJSONDepth / 2
)

// A pruner makes one pass over an object. It validates the object, copies the parts to keep, and notes where the
// fields to take are. It accepts only compact, standard JSON, so SQLite also considers valid whatever it accepts.
type pruner struct {
	in    []byte
	out   []byte   // the pruned object
	taken [][]byte // the text of each field to take, or nil
}

// prune reports whether it accepted the object. The results are valid until the next call.
func (p *pruner) prune(object []byte, keep, take *part) bool {
	p.in = object
	p.out = p.out[:0]
	clear(p.taken)
	return p.at(0) == '{' && utf8.Valid(object) && p.value(0, 0, keep, take) == len(object)
}

// at returns the byte at an offset, or 0 outside the input.
func (p *pruner) at(i int) byte {
	if uint(i) < uint(len(p.in)) {
		return p.in[i]
	}
	return 0
}

// value returns the end of the value at start. keep and take are its parts in the two trees, and can be nil.
func (p *pruner) value(start, depth int, keep, take *part) (end int) {
	written := len(p.out)
	var pruned *part
	switch p.at(start) {
	case '"':
		end = p.text(start)
	case '{', '[':
		// With both each and children, a member would have two parts.
		if keep != nil && !keep.whole && (keep.each == nil || keep.children == nil) {
			pruned = keep
		}
		end = p.container(start, depth+1, pruned, take)
	default:
		end = p.literal(start)
	}
	if end == rejected || keep == nil && take == nil {
		return end
	}
	raw := p.in[start:end]
	if take != nil {
		if p.taken[take.slot] != nil {
			return rejected // a duplicate key
		}
		p.taken[take.slot] = raw
	}
	contains := func(word []byte) bool { return bytes.Contains(raw, word) }
	if keep != nil && (pruned == nil || slices.ContainsFunc(keep.words, contains)) {
		p.out = append(p.out[:written], raw...)
	}
	return end
}

func (p *pruner) container(start, depth int, keep, take *part) int {
	if depth > maxPrunedDepth {
		return rejected
	}
	isObject := p.in[start] == '{'
	closer := byte(']')
	if isObject {
		closer = '}'
	}
	if keep != nil {
		p.out = append(p.out, p.in[start])
	}
	empty := len(p.out)
	i := start + 1
	for index := 0; p.at(i) != closer; index++ {
		if index > 0 {
			if p.at(i) != ',' {
				return rejected
			}
			i++
		}
		key := i
		var keepChild, takeChild *part
		if isObject {
			i, keepChild, takeChild = p.key(i, keep, take)
		} else {
			takeChild = take.child(nil, index)
		}
		if i == rejected {
			return rejected
		}
		if keep != nil && keep.each != nil {
			keepChild = keep.each
		}
		if keepChild != nil {
			if len(p.out) > empty {
				p.out = append(p.out, ',')
			}
			p.out = append(p.out, p.in[key:i]...)
		}
		if i = p.value(i, depth, keepChild, takeChild); i == rejected {
			return rejected
		}
	}
	if keep != nil {
		p.out = append(p.out, closer)
	}
	return i + 1
}

// key returns the offset after a member's colon, and the member's parts.
func (p *pruner) key(start int, keep, take *part) (end int, keepChild, takeChild *part) {
	if p.at(start) != '"' {
		return rejected, nil, nil
	}
	end = p.text(start)
	if p.at(end) != ':' {
		return rejected, nil, nil
	}
	if keep == nil && take == nil {
		return end + 1, nil, nil
	}
	label := p.in[start+1 : end-1]
	// SQLite decodes escapes before it compares labels, and an empty label would match a step with an index.
	if len(label) == 0 || bytes.IndexByte(label, '\\') >= 0 {
		return rejected, nil, nil
	}
	return end + 1, keep.child(label, 0), take.child(label, 0)
}

// text returns the end of the string at start.
func (p *pruner) text(start int) int {
	in := p.in
	escaped := false
	for i := start + 1; i < len(in); i++ {
		switch c := in[i]; {
		case c > '"' && c != '\\':
		case c == '\\':
			escaped = true
			i++
		case c < ' ', c == '"' && escaped && !json.Valid(in[start:i+1]):
			return rejected
		case c == '"':
			return i + 1
		}
	}
	return rejected
}

// literal returns the end of the number, boolean or null at start.
func (p *pruner) literal(start int) int {
	end := start
	digits := true
	for c := p.at(end); c > '"' && c != ',' && c != '}' && c != ']'; c = p.at(end) {
		digits = digits && '0' <= c && c <= '9'
		end++
	}
	switch raw := p.in[start:end]; {
	case string(raw) == "true", string(raw) == "false", string(raw) == "null":
	case digits && (len(raw) == 1 || len(raw) > 1 && raw[0] != '0'):
	case !json.Valid(raw):
		return rejected
	}
	return end
}
