package requestlog

import (
	"bytes"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"kuberow/api"
	"kuberow/internal/base/screen"
)

// Overhear is how much of each body is told at a level of -v; the levels and the lengths are kubectl's.
func Overhear(level int) int {
	switch {
	case level < 8:
		return 0
	case level == 8:
		return 1024
	}
	return 10 << 10
}

// exchange tells headers and bodies: below the request's line, or behind it where each event is one line.
func exchange(r *api.Served, lines bool) string {
	e := r.Exchange
	first, next := "  ", "  "
	if lines {
		first, next = "\n          ", "\n            "
	}
	var b strings.Builder
	b.WriteString(first + "→ " + screen.Plain(e.Method+" "+e.URL))
	for _, part := range message(&e.Request) {
		b.WriteString(next + screen.Plain(part))
	}
	fmt.Fprintf(&b, "%s← %d %s", first, r.Code, http.StatusText(r.Code))
	for _, part := range message(&e.Response) {
		b.WriteString(next + screen.Plain(part))
	}
	return b.String()
}

// message gives the headers in the order of their names, and the body.
func message(m *api.Message) []string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(m.Header)) {
		parts = append(parts, name+": "+strings.Join(m.Header[name], ", "))
	}
	body := m.Body()
	switch {
	case m.Size == 0:
		return parts
	case m.Secret:
		return append(parts, fmt.Sprintf("(%d bytes, not shown: they contain credentials)", m.Size))
	case bytes.IndexByte(body, 0) >= 0: // protobuf
		return append(parts, fmt.Sprintf("(%d bytes of %s)", m.Size, m.Header.Get("Content-Type")))
	}
	text := strings.TrimSpace(strings.ToValidUTF8(string(body), ""))
	if more := m.Size - int64(len(body)); more > 0 {
		text += fmt.Sprintf("… (%d more bytes)", more)
	}
	return append(parts, text)
}
