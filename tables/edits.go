package tables

// An installed view or trigger differs from this build's if another build wrote it, or if a user edited it.
// A checksum below its mark tells these apart, so that an edit can be logged before it is replaced.

import (
	"fmt"
	"hash/crc32"
	"regexp"
	"strings"
)

var checksumComment = regexp.MustCompile(`/\* checksum \w+ \*/\s`)

// afterMark splits a statement after its second line. It reports whether that line is one of kuberow's marks.
func afterMark(statement string) (head, rest string, isMarked bool) {
	_, second, _ := strings.Cut(statement, "\n")
	_, rest, _ = strings.Cut(second, "\n")
	isMarked = strings.HasPrefix(second, builtinMark) || strings.HasPrefix(second, customMark)
	return strings.TrimSuffix(statement, rest), rest, isMarked
}

// withChecksum returns a statement as it is stored.
func withChecksum(statement string) string {
	head, rest, isMarked := afterMark(statement)
	if !isMarked {
		return statement
	}
	separator := " " // keeps the output of .schema short
	if strings.HasPrefix(rest, "--") {
		separator = "\n" // schema_descriptions expects its block at the start of a line
	}
	return fmt.Sprintf("%s/* checksum %08x */%s%s", head, crc32.ChecksumIEEE([]byte(statement)), separator, rest)
}

// edited reports whether a text has changed since it was installed. Earlier releases wrote no checksum to tell by.
func (o schemaObject) edited() bool {
	text := checksumComment.ReplaceAllString(o.SQL, "")
	return text != o.SQL && withChecksum(text) != o.SQL
}

// logEdit precedes the replacement or removal of a view or trigger.
func (s schema) logEdit(o schemaObject) {
	if s.log != nil && o.edited() {
		s.log.Warn("discarding an edit of one of kuberow's own views or triggers; to keep it, create it under another name",
			"name", o.Name, "definition", o.SQL)
	}
}
