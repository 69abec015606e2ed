package peer

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"
)

// None of these requests is sent completely, so the response must not wait for the rest.
func TestOversizedRequestsAreRejected(t *testing.T) {
	m := startMembers(t, 1)[0]
	_, config, err := m.id.TLS()
	must(t, err)
	const huge = "Content-Length: 1000000000\r\n\r\n"
	for _, c := range []struct{ path, rest, want string }{
		{"/raft/join", huge, "must not have a body"},
		{"/raft/join", "X: " + strings.Repeat("x", 70<<10), "Request Header Fields Too Large"},
		{messagesPath, huge + "\xc6\x04\x00\x00\x01", fmt.Sprint(maxFrame)},
	} {
		conn, err := tls.Dial("tcp", strings.TrimPrefix(m.url, "https://"), config)
		must(t, err)
		defer conn.Close()
		must(t, conn.SetDeadline(time.Now().Add(time.Minute)))
		fmt.Fprintf(conn, "POST %s HTTP/1.1\r\nHost: member\r\n%s", c.path, c.rest)
		resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
		must(t, err)
		if body, err := io.ReadAll(resp.Body); !strings.Contains(string(body), c.want) {
			t.Errorf("%s: response %q, error %v; want %q", c.path, body, err, c.want)
		}
	}
}
