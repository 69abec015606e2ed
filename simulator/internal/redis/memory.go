package redis

import (
	"bytes"
	"strconv"
)

// snapshot returns the number of unsaved changes, followed by the keys as a dump file has them.
func (s *server) snapshot() []byte {
	return append([]byte(encode([]string{strconv.Itoa(s.changes)})), s.dump()...)
}

// resume replaces the keys with those of a snapshot, if there is one.
func (s *server) resume(snapshot []byte) {
	d := newDecoder(bytes.NewReader(snapshot))
	header := nextFields(d)
	if len(header) != 1 {
		return
	}
	clear(s.keys)
	s.size = 0
	for fields := nextFields(d); len(fields) == 2; fields = nextFields(d) {
		s.set(fields[0], fields[1])
	}
	s.changes, _ = strconv.Atoi(header[0]) // snapshot wrote a number
}

// nextFields returns nil at the end.
func nextFields(d decoder) []string {
	value, _ := d.next()
	fields, _ := value.([]string)
	return fields
}
