package submission

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

const (
	maxStudentLength = 254 // characters, as for an email address
	maxSlugBytes     = 100
)

// CheckStudent accepts any name or email address that is safe to print.
func CheckStudent(name string) error {
	unsafe := func(r rune) bool { return r == utf8.RuneError || unicode.In(r, unicode.Cc, unicode.Bidi_Control) }
	switch {
	case strings.TrimSpace(name) == "":
		return errors.New("invalid student name: it is empty")
	case utf8.RuneCountInString(name) > maxStudentLength:
		return fmt.Errorf("invalid student name: it is longer than %d characters", maxStudentLength)
	case strings.ContainsFunc(name, unsafe):
		return fmt.Errorf("invalid student name %q: it contains a control character or is not UTF-8", name)
	}
	return nil
}

// Slug derives a file name from a student's name: Ada Lovelace becomes ada.lovelace.
// The names that earlier releases accepted stay as they are, so their folders are found again.
func Slug(student string) string {
	dotted := norm.NFC.String(strings.ToLower(strings.Join(strings.Fields(student), ".")))
	name := strings.TrimLeft(FileStem(dotted), "._-@+")
	if name == "" || len(name) > maxSlugBytes {
		sum := sha256.Sum256([]byte(dotted))
		return fmt.Sprintf("%s%x", strings.ToValidUTF8(name[:min(len(name), maxSlugBytes)], ""), sum[:4])
	}
	return name
}
