package textfile

import (
	"bytes"
	"fmt"
	"regexp"
	"strconv"
	"unicode"
	"unicode/utf8"
)

// Text that is copied from a web page or a slide can have spaces that look plain, but are letters to a YAML parser.

func isOddSpace(r rune) bool { return r != ' ' && unicode.Is(unicode.Zs, r) }

// PlainSpaces replaces every other kind of space, such as a no-break space, with a plain one.
func PlainSpaces(text []byte) []byte {
	return bytes.Map(func(r rune) rune {
		if isOddSpace(r) {
			return ' '
		}
		return r
	}, text)
}

// OddSpace returns the first line of some YAML that has another kind of space in its indentation or after its key, and
// advice that names the character. The line is 0 if there is none.
func OddSpace(yaml []byte) (line int, advice string) {
	for text := range bytes.Lines(yaml) {
		line++
		_, value, _ := bytes.Cut(text, []byte(":"))
		isComment := bytes.HasPrefix(bytes.TrimLeft(text, " \t"), []byte("#"))
		for _, rest := range [][]byte{bytes.TrimLeft(text, " \t-"), bytes.TrimLeft(value, " \t")} {
			if r, _ := utf8.DecodeRune(rest); isOddSpace(r) && !isComment {
				return line, fmt.Sprintf("%s (%U) is not a space in YAML; replace each with a plain space", nameOf(r), r)
			}
		}
	}
	return 0, ""
}

func nameOf(space rune) string {
	if space == '\u00a0' || space == '\u202f' {
		return "a no-break space"
	}
	return "a typographic space"
}

var unexpectedCharacter = regexp.MustCompile(`line (\d+): found character that cannot start any token`)

// TabAdvice returns words to append to a parser's error about a character, if its line has a tab before the text.
func TabAdvice(err error, yaml []byte) string {
	match := unexpectedCharacter.FindStringSubmatch(err.Error())
	if match == nil {
		return ""
	}
	number, _ := strconv.Atoi(match[1])
	lines := bytes.Split(yaml, []byte("\n"))
	if number < 1 || number > len(lines) || !bytes.HasPrefix(bytes.TrimLeft(lines[number-1], " -"), []byte("\t")) {
		return ""
	}
	return "; YAML cannot be indented with a tab, so replace each with spaces"
}

// ExplainSpaces adds the results of OddSpace and TabAdvice to an error about some YAML.
func ExplainSpaces(err error, yaml []byte) error {
	if err == nil {
		return nil
	}
	if line, advice := OddSpace(yaml); line > 0 {
		return fmt.Errorf("%w; line %d: %s", err, line, advice)
	}
	if advice := TabAdvice(err, yaml); advice != "" {
		return fmt.Errorf("%w%s", err, advice)
	}
	return err
}
