package gitexport

import (
	"encoding/binary"
	"slices"
)

const (
	maxInsert = 0x7f
	maxCopy   = 0xffff
	// copyAll starts a copy instruction that has four bytes of offset and two of size.
	copyAll = 0x80 | 0x0f | 0x30
)

// unchanged has the number of bytes that two texts share at their start, and after those at their end.
type unchanged struct{ start, end int }

// spliceDelta returns a Git delta from a text of the given size, which replaces what is between the unchanged parts.
// That suits a tree, in which a request usually changes one entry, and is much faster than a search for common blocks.
func spliceDelta(size int, to []byte, kept unchanged) []byte {
	start := min(kept.start, size, len(to))
	end := min(kept.end, size-start, len(to)-start)
	delta := binary.AppendUvarint(nil, uint64(size))
	delta = binary.AppendUvarint(delta, uint64(len(to)))
	delta = appendCopy(delta, 0, start)
	for part := range slices.Chunk(to[start:len(to)-end], maxInsert) {
		delta = append(delta, byte(len(part)))
		delta = append(delta, part...)
	}
	return appendCopy(delta, size-end, size)
}

func appendCopy(delta []byte, start, end int) []byte {
	for ; start < end; start += maxCopy {
		delta = append(delta, copyAll)
		delta = binary.LittleEndian.AppendUint32(delta, uint32(start))
		delta = binary.LittleEndian.AppendUint16(delta, uint16(min(end-start, maxCopy)))
	}
	return delta
}
