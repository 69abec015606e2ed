package importer

import "os"

// spool keeps objects in a temporary file until all have been read and can be ordered.
type spool struct {
	file    *os.File
	size    int64
	entries []*spooled
}

// spooled is an object whose JSON is in the file.
type spooled struct {
	object
	offset int64
	length int
}

func newSpool(dir string) (*spool, error) {
	file, err := os.CreateTemp(dir, "objects-")
	return &spool{file: file}, err
}

func (s *spool) add(o *object) error {
	entry := &spooled{object: *o, offset: s.size, length: len(o.json)}
	entry.json = nil
	s.entries, s.size = append(s.entries, entry), s.size+int64(entry.length)
	_, err := s.file.Write(o.json)
	return err
}

func (s *spool) read(entry *spooled) (*object, error) {
	o := entry.object
	o.json = make([]byte, entry.length)
	_, err := s.file.ReadAt(o.json, entry.offset)
	return &o, err
}
