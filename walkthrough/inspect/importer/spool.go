package importer

import (
	"bufio"
	"os"
)

// spool keeps objects in a temporary file until all have been read and can be ordered.
type spool struct {
	file    *os.File
	buffer  *bufio.Writer // must be flushed before read
	size    int64
	entries []*spooled
	dir     string // private, and removed after the import
}

// spooled is an object whose JSON is in the file.
type spooled struct {
	object
	extent
}

// extent is a part of the file.
type extent struct {
	offset int64
	length int
}

func newSpool(dir string) (*spool, error) {
	file, err := os.CreateTemp(dir, "objects-")
	if err != nil {
		return nil, err
	}
	// Unlinked, the file does not outlast a killed process. This fails on Windows, where it is removed with dir.
	_ = os.Remove(file.Name())
	return &spool{dir: dir, file: file, buffer: bufio.NewWriterSize(file, 256<<10)}, nil
}

func (s *spool) put(text []byte) (extent, error) {
	e := extent{s.size, len(text)}
	s.size += int64(len(text))
	_, err := s.buffer.Write(text)
	return e, err
}

func (s *spool) get(e extent) ([]byte, error) {
	text := make([]byte, e.length)
	_, err := s.file.ReadAt(text, e.offset)
	return text, err
}

func (s *spool) add(o *object) (err error) {
	entry := &spooled{object: *o}
	entry.json = nil
	s.entries = append(s.entries, entry)
	entry.extent, err = s.put(o.json)
	return err
}

func (s *spool) read(entry *spooled) (_ *object, err error) {
	o := entry.object
	o.json, err = s.get(entry.extent)
	return &o, err
}
