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

// spliceDelta returns a Git delta that keeps the common start and end, and replaces what is between them. That suits a
// tree, in which a request usually changes one entry, and is much faster than a search for common blocks.
func spliceDelta(from, to []byte) []byte {
	start := commonStart(from, to)
	end := commonEnd(from[start:], to[start:])
	delta := binary.AppendUvarint(nil, uint64(len(from)))
	delta = binary.AppendUvarint(delta, uint64(len(to)))
	delta = appendCopy(delta, 0, start)
	for part := range slices.Chunk(to[start:len(to)-end], maxInsert) {
		delta = append(delta, byte(len(part)))
		delta = append(delta, part...)
	}
	return appendCopy(delta, len(from)-end, len(from))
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
