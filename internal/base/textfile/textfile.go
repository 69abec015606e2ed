// Package textfile reads text files as editors, shells and Git save them.
//
// The result is always UTF-8 with LF line endings and no byte order mark (BOM). The input may be UTF-8, or UTF-16
// with a BOM. Anything else is rejected with an error that names the file and the line.
package textfile

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Read reads and decodes the file at path. Errors from os.ReadFile are returned unchanged.
func Read(path string) ([]byte, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return Decode(path, raw)
}

// Decode decodes the contents of a file. The name appears in errors.
// A lone CR counts as a line ending only in a file that has no LF.
func Decode(name string, raw []byte) ([]byte, error) {
	text, err := io.ReadAll(NewReader(name, bytes.NewReader(raw)))
	if err != nil {
		return nil, err
	}
	if !bytes.ContainsRune(text, '\n') {
		text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
	}
	return text, nil
}

// TrimLines removes the spaces and tabs at the end of each line. It is separate from Decode
// because they are data in an SQL string, a YAML block scalar or a here-document.
func TrimLines(text []byte) []byte {
	lines := bytes.Split(text, []byte("\n"))
	for i, line := range lines {
		lines[i] = bytes.TrimRight(line, " \t")
	}
	return bytes.Join(lines, []byte("\n"))
}

// NewReader decodes a stream. It returns each line as soon as it is complete, so it can read from
// an interactive pipe, and it returns no part of a short line that has an encoding error.
func NewReader(name string, r io.Reader) io.Reader {
	decoder := transform.Chain(strict{unicode.BOMOverride(transform.Nop)}, encoding.UTF8Validator)
	return &reader{name: name, in: bufio.NewReaderSize(transform.NewReader(r, decoder), chunkSize), line: 1}
}

// chunkSize bounds how much of one long line is buffered.
const chunkSize = 64 << 10

type reader struct {
	name   string
	in     *bufio.Reader
	line   int
	unread []byte // nil until the first chunk has been read
	err    error
}

func (r *reader) Read(p []byte) (int, error) {
	if len(r.unread) == 0 && r.err == nil {
		r.unread, r.err = r.readLine()
	}
	if len(r.unread) == 0 {
		return 0, r.err
	}
	n := copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, nil
}

// readLine returns a line, or a chunk of a long one.
func (r *reader) readLine() ([]byte, error) {
	line, err := r.in.ReadSlice('\n')
	if r.unread == nil {
		line = bytes.TrimLeft(line, "\uFEFF") // a conversion can add a second BOM
	}
	switch {
	case bytes.IndexByte(line, 0) >= 0:
		return nil, r.encodingError("found a NUL, as in a binary file or in UTF-16 without a byte order mark")
	case errors.Is(err, encoding.ErrInvalidUTF8):
		return nil, r.encodingError("invalid text, which is damaged or in a legacy encoding such as Windows-1252")
	case errors.Is(err, bufio.ErrBufferFull):
		if chunk, found := bytes.CutSuffix(line, []byte("\r")); found { // it may begin a CRLF
			return chunk, r.in.UnreadByte()
		}
		return line, nil
	case err != nil:
		return line, err
	}
	r.line++
	return append(bytes.TrimRight(line, "\r\n"), '\n'), nil
}

func (r *reader) encodingError(problem string) error {
	return fmt.Errorf("%s: line %d: %s; save it as UTF-8", r.name, r.line, problem)
}

// strict makes a decoder fail where it has replaced damaged UTF-16 with U+FFFD. Intact text may have that character too.
type strict struct{ transform.Transformer }

func (s strict) Transform(dst, src []byte, atEOF bool) (nDst, nSrc int, err error) {
	nDst, nSrc, err = s.Transformer.Transform(dst, src, atEOF)
	if i := bytes.Index(dst[:nDst], []byte("\uFFFD")); i >= 0 {
		if enc, _ := EncodingOf(dst[:nDst], src[:nSrc]); enc == nil {
			return i, nSrc, encoding.ErrInvalidUTF8
		}
	}
	return nDst, nSrc, err
}

// EncodingOf returns the encoding and the BOM that turn decoded text back into raw, or nil if decoding has changed it.
func EncodingOf(text, raw []byte) (enc encoding.Encoding, bom []byte) {
	for _, enc := range []encoding.Encoding{
		encoding.Nop,
		unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM),
		unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM),
	} {
		encoded, _ := enc.NewEncoder().Bytes(text) // these encoders do not fail
		if bom, found := bytes.CutSuffix(raw, encoded); found {
			return enc, bom
		}
	}
	return nil, nil
}
