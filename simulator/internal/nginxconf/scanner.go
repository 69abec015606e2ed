package nginxconf

import "strings"

// nginx's own parser for Go, crossplane, does not fit: it scans in a goroutine, opens the host's files by default, and
// does not word errors as nginx does.

// maxWord is a little less than the buffer in which nginx must fit a word.
const maxWord = 4000

const (
	spaces    = " \t\r\n"
	endOfFile = 0
)

var unescape = strings.NewReplacer(`\"`, `"`, `\'`, `'`, `\\`, `\`, `\t`, "\t", `\r`, "\r", `\n`, "\n").Replace

// scanner splits one file into statements.
type scanner struct {
	file string
	rest string
	line int
}

func (s *scanner) here() *Directive { return &Directive{File: s.file, Line: s.line} }

func (s *scanner) take(n int) string {
	text := s.rest[:n]
	s.rest = s.rest[n:]
	s.line += strings.Count(text, "\n")
	return text
}

// statement returns the next words, and what ends them: a semicolon or opening brace after at least one word, or a
// closing brace or endOfFile after none.
func (s *scanner) statement() (words []string, end byte, err error) {
	for s.rest != "" {
		switch c := s.rest[0]; {
		case strings.IndexByte(spaces, c) >= 0:
			s.take(1)
		case c == '#':
			comment, _, _ := strings.Cut(s.rest, "\n")
			s.take(len(comment))
		case c == ';' || c == '{' || c == '}':
			if (c == '}') != (words == nil) {
				return nil, 0, errorAt(s.here(), `unexpected "%c"`, c)
			}
			s.take(1)
			return words, c, nil
		default:
			word, err := s.word()
			if err != nil {
				return nil, 0, err
			}
			words = append(words, word)
		}
	}
	switch {
	case words == nil:
		return nil, endOfFile, nil
	case s.file == "":
		return nil, 0, errorAt(s.here(), `unexpected end of parameter, expecting ";"`)
	}
	return nil, 0, errorAt(s.here(), `unexpected end of file, expecting ";" or "}"`)
}

// word reads a word. One that reaches the end of the file is left for statement to reject.
func (s *scanner) word() (string, error) {
	isQuoted := s.rest[0] == '"' || s.rest[0] == '\''
	ends := spaces + ";{"
	if isQuoted {
		ends = s.take(1)
	}
	word := s.take(wordLength(s.rest, ends))
	if isQuoted && s.rest != "" {
		s.take(1)
		if s.rest != "" && strings.IndexByte(spaces+";{)", s.rest[0]) < 0 {
			return "", errorAt(s.here(), `unexpected "%c"`, s.rest[0])
		}
	}
	if s.rest != "" && (len(word) > maxWord || strings.Contains(word, "\x00")) {
		return "", unsupportedAt(s.here(), "the very long or binary nginx parameter")
	}
	return unescape(word), nil
}

func wordLength(text, ends string) int {
	for i := 0; i < len(text); i++ {
		switch {
		case text[i] == '\\' || strings.HasPrefix(text[i:], "${"):
			i++
		case strings.IndexByte(ends, text[i]) >= 0:
			return i
		}
	}
	return len(text)
}
