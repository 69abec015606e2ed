package gitexport

// go-git's encoder searches all objects for the base of each delta, and then parses its own output to index it. An
// export knows the bases and the hashes, so this file writes the format of gitformat-pack(5) directly.

import (
	"bytes"
	"compress/zlib"
	"crypto/sha1"
	"encoding/binary"
	"fmt"
	"hash/crc32"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/idxfile"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"
	gitbinary "github.com/go-git/go-git/v5/utils/binary"
)

const (
	packHeader     = "PACK\x00\x00\x00\x02\x00\x00\x00\x00" // version 2, and room for the number of objects
	maxDeltaDepth  = 50                                     // as in git repack; reading an object applies each delta
	minCompression = 400                                    // a shorter entry, such as a commit, shrinks too little
)

// A pack holds the objects that are not in the repository yet.
type pack struct {
	data    bytes.Buffer
	index   idxfile.Writer
	has     map[plumbing.Hash]bool
	bases   map[string]base // by the names that add received
	deflate *zlib.Writer
	store   *zlib.Writer
}

// A base is an object of the pack that a delta can refer to.
type base struct {
	content []byte // only of a blob
	size    int
	offset  int
	depth   int
}

func newPack() *pack {
	p := &pack{has: map[plumbing.Hash]bool{}, bases: map[string]base{}}
	p.data.WriteString(packHeader)
	p.deflate, _ = zlib.NewWriterLevel(nil, zlib.BestSpeed) // the levels are valid
	p.store, _ = zlib.NewWriterLevel(nil, zlib.NoCompression)
	return p
}

// addBlob keeps the content. It is stored as a delta against the last blob that had the first of the names, or else
// the next.
func (p *pack) addBlob(content []byte, names ...string) plumbing.Hash {
	return p.add(plumbing.BlobObject, content, names, func(from base) []byte {
		return packfile.DiffDelta(from.content, content)
	})
}

// addTree takes what is unchanged since the last tree of that name. No blob may have the same name.
func (p *pack) addTree(content []byte, name string, kept unchanged) plumbing.Hash {
	before := len(p.has)
	hash := p.add(plumbing.TreeObject, content, []string{name}, func(from base) []byte {
		return spliceDelta(from.size, content, kept)
	})
	if len(p.has) == before { // the pack had it already, so the base is not the last tree
		delete(p.bases, name)
	}
	return hash
}

// add appends an object unless the pack has it, and makes it the base for the names.
func (p *pack) add(kind plumbing.ObjectType, content []byte, names []string, diff func(base) []byte) plumbing.Hash {
	hash := hashOf(kind, content)
	if p.has[hash] {
		return hash
	}
	p.has[hash] = true
	added := base{size: len(content), offset: p.data.Len()}
	if kind == plumbing.BlobObject {
		added.content = content
	}
	// The writes below cannot fail, because they go to memory.
	if from, delta := p.delta(len(content), names, diff); delta != nil {
		added.depth = from.depth + 1
		p.writeHeader(plumbing.OFSDeltaObject, len(delta))
		_ = gitbinary.WriteVariableWidthInt(&p.data, int64(added.offset-from.offset))
		p.writeBody(delta)
	} else {
		p.writeHeader(kind, len(content))
		p.writeBody(content)
	}
	p.index.Add(hash, uint64(added.offset), crc32.ChecksumIEEE(p.data.Bytes()[added.offset:]))
	for _, name := range names {
		p.bases[name] = added
	}
	return hash
}

// hashOf is plumbing.ComputeHash without its slow search for known collisions.
func hashOf(kind plumbing.ObjectType, content []byte) plumbing.Hash {
	h := sha1.New()
	fmt.Fprintf(h, "%s %d\x00", kind, len(content))
	h.Write(content)
	return plumbing.Hash(h.Sum(nil))
}

// delta returns nil if the object is better stored whole.
func (p *pack) delta(size int, names []string, diff func(base) []byte) (base, []byte) {
	for _, name := range names {
		if from, ok := p.bases[name]; ok && from.depth < maxDeltaDepth {
			if delta := diff(from); len(delta) < size {
				return from, delta
			}
		}
	}
	return base{}, nil
}

// writeHeader writes the type and the four low bits of the size, and then the other bits as a varint.
func (p *pack) writeHeader(kind plumbing.ObjectType, size int) {
	header := []byte{byte(kind)<<4 | byte(size&0xf)}
	if size > 0xf {
		header[0] |= 0x80
		header = binary.AppendUvarint(header, uint64(size>>4))
	}
	p.data.Write(header)
}

func (p *pack) writeBody(body []byte) {
	w := p.deflate
	if len(body) < minCompression {
		w = p.store
	}
	w.Reset(&p.data)
	_, _ = w.Write(body)
	_ = w.Close()
}

// finish returns the pack's checksum, and the contents of its two files.
func (p *pack) finish() (checksum plumbing.Hash, data, index []byte, err error) {
	data = p.data.Bytes()
	binary.BigEndian.PutUint32(data[len(packHeader)-4:], uint32(len(p.has)))
	checksum = sha1.Sum(data)
	if err := p.index.OnFooter(checksum); err != nil {
		return checksum, nil, nil, err
	}
	sorted, err := p.index.Index()
	if err != nil {
		return checksum, nil, nil, err
	}
	var encoded bytes.Buffer
	_, err = idxfile.NewEncoder(&encoded).Encode(sorted)
	return checksum, append(data, checksum[:]...), encoded.Bytes(), err
}
