package gitexport

import (
	"bytes"
	"encoding/binary"
	"slices"
)

const (
	maxInsert = 0x7f
	maxCopy   = 0xffff
	// copyAll starts a copy instruction that has four bytes of offset and two of size.
	copyAll = 0x80 | 0x0f | 0x30
)

// A run that both objects have must be at least anchorBytes long, and at most searchBytes further on in the base.
const anchorBytes, searchBytes = 24, 2048

// encodeDelta returns a Git delta that copies the common start and end, and the runs of lines that follow each other in
// both objects. Versions of one file differ in few places, so that is as small as a general search, and much faster.
func encodeDelta(from, to []byte) []byte {
	start := commonStart(from, to)
	end := commonEnd(from[start:], to[start:])
	delta := binary.AppendUvarint(nil, uint64(len(from)))
	delta = binary.AppendUvarint(delta, uint64(len(to)))
	delta = appendCopy(delta, 0, start)
	rest := to[start : len(to)-end]
	for offset, next := start, 0; next+anchorBytes <= len(rest); {
		if i := bytes.Index(from[offset:min(len(from), offset+searchBytes)], rest[next:next+anchorBytes]); i >= 0 {
			n := commonStart(from[offset+i:], rest[next:])
			delta = appendCopy(appendInsert(delta, rest[:next]), offset+i, offset+i+n)
			offset += i + n
			rest = rest[next+n:]
			next = 0
		}
		line := bytes.IndexByte(rest[next:], '\n')
		if line < 0 {
			break
		}
		next += line + 1
	}
	return appendCopy(appendInsert(delta, rest), len(from)-end, len(from))
}

func appendInsert(delta, text []byte) []byte {
	for part := range slices.Chunk(text, maxInsert) {
		delta = append(delta, byte(len(part)))
		delta = append(delta, part...)
	}
	return delta
}

func appendCopy(delta []byte, start, end int) []byte {
	for ; start < end; start += maxCopy {
		delta = append(delta, copyAll)
		delta = binary.LittleEndian.AppendUint32(delta, uint32(start))
		delta = binary.LittleEndian.AppendUint16(delta, uint16(min(end-start, maxCopy)))
	}
	return delta
}

// strides are the lengths that are compared at once. Package bytes compares long runs much faster than a loop.
var strides = []int{256, 16, 1}

func commonStart(a, b []byte) (n int) {
	for _, stride := range strides {
		for n+stride <= min(len(a), len(b)) && bytes.Equal(a[n:n+stride], b[n:n+stride]) {
			n += stride
		}
	}
	return n
}

func commonEnd(a, b []byte) (n int) {
	for _, stride := range strides {
		for n+stride <= min(len(a), len(b)) && bytes.HasSuffix(a[:len(a)-n], b[len(b)-n-stride:len(b)-n]) {
			n += stride
		}
	}
	return n
}
