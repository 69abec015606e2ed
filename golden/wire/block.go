package wire

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"
	"unicode/utf8"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
)

// Block is an exchange, or an event of one, in the lines that people read:
//
//	> GET /api/v1/namespaces/default/pods?limit=500
//	    accepts json;as=Table;v=v1, json
//	< 200 OK                                                          7.9 kB    8 ms
//	    Table of 9 columns and 2 rows, resourceVersion 63
//	= SELECT * FROM pods WHERE namespace = 'default'
type Block struct {
	Asked    string   // GET /api/v1/...; "" for what came through an answer that stays open
	Said     []string // below it
	Answered string   // 200 OK; "" when it is told elsewhere
	Size     string
	Took     string
	Told     []string
	Row      []string // the database's part: the query or row, and what it changed
}

// style is how much a screen shows.
type style struct {
	width int
	whole bool   // nothing is folded
	bytes string // the field that is shown byte by byte
}

const indent = "    "

// Lines gives the text.
func (b *Block) Lines(s style) []string {
	var lines []string
	below := func(texts []string) {
		for _, text := range texts {
			lines = append(lines, indent+screen.Plain(text))
		}
	}
	if b.Asked != "" {
		path, query, _ := strings.Cut(b.Asked, "?")
		head := "> " + b.Asked
		if len(b.Said)+len(b.Told)+len(b.Row) == 0 && b.Answered != "" {
			if one := head + " -> " + b.Answered; utf8.RuneCountInString(one) <= s.width-columns {
				return []string{right(one, "", b.Took, s)}
			}
		}
		if query != "" && utf8.RuneCountInString(head) > s.width {
			lines = append(lines, "> "+screen.Plain(path))
			below(wrapQuery(query, s.width-len(indent)))
		} else {
			lines = append(lines, screen.Plain(head))
		}
		below(b.Said)
	}
	if b.Answered != "" {
		lines = append(lines, right("< "+b.Answered, b.Size, b.Took, s))
	}
	below(b.Told)
	for i, row := range b.Row {
		if i == 0 {
			lines = append(lines, "= "+screen.Plain(row))
		} else {
			below([]string{row})
		}
	}
	return lines
}

// columns are size and time.
const columns = 16

func right(line, size, took string, s style) string {
	line = screen.Plain(line)
	if took == "" {
		return line
	}
	gap := max(s.width-columns-utf8.RuneCountInString(line), 1)
	return line + strings.Repeat(" ", gap) + fmt.Sprintf("%8s%8s", size, took)
}

// wrapQuery breaks a query where one of its terms ends.
func wrapQuery(query string, width int) []string {
	lines, line := []string(nil), "?"
	for _, term := range splitAfter(query, "&,") {
		if utf8.RuneCountInString(line+term) > width && len(line) > 1 {
			lines, line = append(lines, line), " "
		}
		line += term
	}
	return append(lines, line)
}

func splitAfter(s, marks string) (parts []string) {
	for s != "" {
		n := strings.IndexAny(s, marks) + 1
		if n == 0 {
			n = len(s)
		}
		parts, s = append(parts, s[:n]), s[n:]
	}
	return parts
}

// readable is a URI as people write it.
func readable(uri string) string {
	path, query, asks := strings.Cut(uri, "?")
	if plain, err := url.PathUnescape(path); err == nil {
		path = plain
	}
	if !asks {
		return path
	}
	terms := strings.Split(query, "&")
	for i, term := range terms {
		if plain, err := url.QueryUnescape(term); err == nil && !strings.ContainsAny(plain, "&#") {
			terms[i] = plain
		}
	}
	return path + "?" + strings.Join(terms, "&")
}

// ids are cut after four characters on a screen, where nobody compares them by eye.
var ids = lazyregexp.New(`\b([0-9a-f]{4})[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\b|\b([0-9a-fA-F]{4})[0-9a-fA-F]{28,}\b`)

func (s *style) ids(text string) string {
	if s.whole {
		return text
	}
	return ids().ReplaceAllString(text, "$1$2…")
}

// media is how a media type is told: nothing for plain JSON.
func media(header string) string {
	short := strings.ReplaceAll(short(header), ",", ", ")
	if short == "json" || short == "json;charset=utf-8" {
		return ""
	}
	return short
}

func statusLine(e *Exchange) string {
	if e.Status == 0 {
		return "no answer"
	}
	line := strings.TrimSpace(fmt.Sprintf("%d %s", e.Status, http.StatusText(e.Status)))
	if m := media(e.Answer.Header.Get("Content-Type")); m != "" {
		line += " " + m
	}
	return line
}

// bytesOf is 7.9 kB as people say it; "" for nothing.
func bytesOf(n int64) string {
	switch {
	case n == 0:
		return ""
	case n < 1000:
		return fmt.Sprintf("%d B", n)
	case n < 9950:
		return fmt.Sprintf("%.1f kB", float64(n)/1e3)
	case n < 999_500:
		return fmt.Sprintf("%.0f kB", float64(n)/1e3)
	}
	return fmt.Sprintf("%.1f MB", float64(n)/1e6)
}

// Took is a duration as people say it.
func tookOf(d time.Duration) string {
	switch {
	case d < time.Second:
		return fmt.Sprintf("%d ms", d.Milliseconds())
	case d < 10*time.Second:
		return fmt.Sprintf("%.1f s", d.Seconds())
	}
	return fmt.Sprintf("%.0f s", d.Seconds())
}
