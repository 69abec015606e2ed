package redis

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
)

// A value of the protocol RESP2 is a status, a failure, an int64, a string, a []string or nil.
type (
	status  string
	failure string
)

const (
	ok       status = "OK"
	maxItems        = 1 << 16
)

var errProtocol = errors.New("invalid or oversized message")

func encode(value any) string {
	oneLine := strings.NewReplacer("\r", " ", "\n", " ").Replace
	switch v := value.(type) {
	case status:
		return "+" + string(v) + "\r\n"
	case failure:
		return "-" + oneLine(string(v)) + "\r\n"
	case int64:
		return fmt.Sprintf(":%d\r\n", v)
	case string:
		return fmt.Sprintf("$%d\r\n%s\r\n", len(v), v)
	case []string:
		parts := []string{fmt.Sprintf("*%d\r\n", len(v))}
		for _, item := range v {
			parts = append(parts, encode(item))
		}
		return strings.Join(parts, "")
	}
	return "$-1\r\n"
}

// decoder reads values of a bounded size.
type decoder struct {
	*bufio.Reader
	limit *io.LimitedReader
}

func newDecoder(r io.Reader) decoder {
	limit := &io.LimitedReader{R: r}
	return decoder{bufio.NewReaderSize(limit, 512), limit}
}

// next returns a value. A line without a type is an inline command, and is returned as its words.
func (d decoder) next() (any, error) {
	d.limit.N = 2 * maxData
	return d.value(true)
}

func (d decoder) value(outermost bool) (any, error) {
	line, err := d.ReadString('\n')
	if err != nil {
		return nil, err
	}
	kind := line[0]
	text := strings.TrimRight(line[1:], "\r\n")
	n, err := strconv.ParseInt(text, 10, 64)
	badString := kind == '$' && n > 2*maxData
	badArray := kind == '*' && (n > maxItems || !outermost)
	switch {
	case kind == '+':
		return status(text), nil
	case kind == '-':
		return failure(text), nil
	case !strings.Contains(":$*", line[:1]):
		return splitWords(line), nil
	case err != nil || badString || badArray:
		return nil, errProtocol
	case kind == ':':
		return n, nil
	case n < 0:
		return nil, nil
	case kind == '$':
		var data strings.Builder
		_, err := io.CopyN(&data, d, n+2)
		return strings.TrimSuffix(data.String(), "\r\n"), err
	}
	items := []string{}
	for range n {
		item, err := d.value(false)
		text, isString := item.(string)
		if err != nil || !isString {
			return nil, errProtocol
		}
		items = append(items, text)
	}
	return items, nil
}

var word = regexp.MustCompile(`"(?:\\.|[^"\\])*"|'[^']*'|\S+`)

// splitWords splits a command or a line of the configuration file.
func splitWords(line string) []string {
	words := word.FindAllString(line, maxItems)
	for i, w := range words {
		if text, err := strconv.Unquote(w); err == nil && w[0] == '"' {
			words[i] = text
		} else if len(w) > 1 && w[0] == '\'' && w[len(w)-1] == '\'' {
			words[i] = w[1 : len(w)-1]
		}
	}
	return words
}
