package archive

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"
)

// These limits exceed a collection's, because a packfile also has trees, deltas and hidden folders.
const (
	maxPackBytes   = 256 << 20
	maxPackObjects = 100_000
)

var errIncomplete = errors.New("the server sent an incomplete repository")

type gitObject struct {
	kind   plumbing.ObjectType
	data   []byte
	offset int64 // in the packfile
}

// baseKey has one of its fields set, because a delta names its base in either way.
type baseKey struct {
	hash   plumbing.Hash
	offset int64
}

// pack holds the objects of a packfile. Every size is charged before it is allocated, and go-git rejects data that
// exceeds its declared size.
type pack struct {
	objects map[plumbing.Hash]*gitObject
	deltas  map[baseKey][]*gitObject // by base, until they are applied
	charged uint64                   // bytes
}

func unpack(in io.Reader) (*pack, error) {
	scanner := packfile.NewScanner(in)
	_, count, err := scanner.Header()
	if err != nil {
		return nil, fmt.Errorf("read the packfile: %w", err)
	}
	if count > maxPackObjects {
		return nil, ErrCollectionTooLarge
	}
	p := &pack{objects: map[plumbing.Hash]*gitObject{}, deltas: map[baseKey][]*gitObject{}}
	var whole []*gitObject
	for range count {
		o, err := p.readObject(scanner)
		if err != nil {
			return nil, fmt.Errorf("read the packfile: %w", err)
		}
		if !o.kind.IsDelta() {
			whole = append(whole, o)
		}
	}
	return p, p.resolve(whole) // the final checksum adds nothing, because objects are found by their hashes
}

func (p *pack) charge(size uint64) error {
	if size > uint64(collection.bytes) || p.charged+size > maxPackBytes {
		return ErrCollectionTooLarge
	}
	p.charged += size
	return nil
}

func (p *pack) readObject(scanner *packfile.Scanner) (*gitObject, error) {
	header, err := scanner.NextObjectHeader()
	if err != nil {
		return nil, err
	}
	if err := p.charge(uint64(header.Length)); err != nil {
		return nil, err
	}
	data := bytes.NewBuffer(make([]byte, 0, header.Length))
	if _, _, err := scanner.NextObject(data); err != nil {
		return nil, err
	}
	o := &gitObject{kind: header.Type, data: data.Bytes(), offset: header.Offset}
	if !o.kind.IsDelta() {
		return o, nil
	}
	base := baseKey{hash: header.Reference, offset: header.OffsetReference}
	p.deltas[base] = append(p.deltas[base], o)
	return o, p.chargeResult(o.data)
}

// chargeResult reads the start of a delta: the size of its base, and that of its result.
func (p *pack) chargeResult(delta []byte) error {
	_, n := binary.Uvarint(delta)
	if n <= 0 {
		return packfile.ErrInvalidDelta
	}
	size, n := binary.Uvarint(delta[n:])
	if n <= 0 {
		return packfile.ErrInvalidDelta
	}
	return p.charge(size)
}

// resolve indexes whole objects, and those that deltas derive from them. It applies each delta once.
func (p *pack) resolve(queue []*gitObject) error {
	for ; len(queue) > 0; queue = queue[1:] {
		base := queue[0]
		hash := plumbing.ComputeHash(base.kind, base.data)
		p.objects[hash] = base
		for _, key := range []baseKey{{hash: hash}, {offset: base.offset}} {
			for _, delta := range p.deltas[key] {
				data, err := packfile.PatchDelta(base.data, delta.data)
				if err != nil {
					return err
				}
				data = bytes.Clone(data) // without the spare capacity, which was not charged
				queue = append(queue, &gitObject{kind: base.kind, data: data, offset: delta.offset})
			}
			delete(p.deltas, key)
		}
	}
	return nil
}

func (p *pack) content(kind plumbing.ObjectType, hash plumbing.Hash) ([]byte, error) {
	o := p.objects[hash]
	if o == nil || o.kind != kind {
		return nil, errIncomplete
	}
	return o.data, nil
}
