package network

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

// ErrNotHTTP is returned for a malformed response.
const ErrNotHTTP vfs.Error = "malformed HTTP response"

// Call is an HTTP request as a client sends it.
type Call struct {
	Method string
	URL    *url.URL
	Header []string // "Name: value", in order, including Host
	Body   []byte
}

// Head returns the request line and headers, with the blank line that ends them.
func (c Call) Head() string {
	lines := append([]string{c.Method + " " + c.URL.RequestURI() + " HTTP/1.1"}, c.Header...)
	if c.Body != nil {
		lines = append(lines, "Content-Length: "+strconv.Itoa(len(c.Body)))
	}
	return strings.Join(lines, "\r\n") + "\r\n\r\n"
}

// Reply is an HTTP response as a client receives it. Close the connection instead of the body.
type Reply struct {
	*http.Response
	Head string // the status line and headers as they were sent
}

// Redirect returns the URL that the reply redirects to, or nil.
func (r Reply) Redirect() *url.URL {
	if location, err := r.Location(); err == nil && r.StatusCode/100 == 3 {
		return location
	}
	return nil
}

// RoundTrip sends a request and reads the head of the response. It fails with kernel.ErrTimeout, ErrNotHTTP, or io.EOF
// if the server sent nothing.
func (c *Conn) RoundTrip(call Call) (Reply, error) {
	// A server may respond and close the connection without reading the request.
	if _, err := c.Write(append([]byte(call.Head()), call.Body...)); errors.Is(err, kernel.ErrTimeout) {
		return Reply{}, err
	}
	reader := bufio.NewReaderSize(c, bufferSize)
	head, err := readHead(reader)
	if err != nil {
		return Reply{Head: head}, err
	}
	whole := bufio.NewReaderSize(io.MultiReader(strings.NewReader(head), reader), bufferSize)
	//nolint:bodyclose // the caller reads the body, and closes the connection
	response, err := http.ReadResponse(whole, &http.Request{Method: call.Method, URL: call.URL})
	if err != nil {
		return Reply{Head: head}, ErrNotHTTP
	}
	return Reply{Response: response, Head: head}, nil
}

func readHead(reader *bufio.Reader) (string, error) {
	var lines strings.Builder
	for lines.Len() < maxHead {
		line, err := reader.ReadSlice('\n')
		lines.Write(line)
		switch head := lines.String(); {
		case head == "" || errors.Is(err, kernel.ErrTimeout):
			return head, err
		case !strings.HasPrefix(head, "HTTP/"):
			return head, ErrNotHTTP
		case strings.HasSuffix(head, "\n\r\n") || strings.HasSuffix(head, "\n\n"):
			return head, nil
		case err != nil && !errors.Is(err, bufio.ErrBufferFull):
			return strings.TrimRight(head, "\r\n") + "\r\n\r\n", nil // scripts often omit the blank line
		}
	}
	return lines.String(), ErrNotHTTP
}

// Port returns the port of an HTTP or HTTPS URL.
func Port(u *url.URL) (uint16, error) {
	switch {
	case u.Port() != "":
		return ParsePort(u.Port())
	case u.Scheme == "https":
		return 443, nil
	}
	return 80, nil
}

// ParsePort parses a port number other than 0.
func ParsePort(s string) (uint16, error) {
	port, err := strconv.ParseUint(s, 10, 16)
	if err != nil || port == 0 {
		return 0, fmt.Errorf("bad port '%s'", s)
	}
	return uint16(port), nil
}

// HeaderLines returns headers in a fixed order, without those that each hop sets itself.
func HeaderLines(header http.Header) (lines []string) {
	for _, name := range slices.Sorted(maps.Keys(header)) {
		switch name {
		case "Connection", "Content-Length", "Date", "Expect", "Host", "Transfer-Encoding":
		default:
			for _, value := range header[name] {
				lines = append(lines, name+": "+value)
			}
		}
	}
	return lines
}
