package workspace

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/libp2p/go-yamux/v5"
	"golang.org/x/time/rate"

	"kuberow/internal/base/screen"
)

// What the hub accepts from one container.
const (
	maxBytesPerSecond = 8 << 20
	maxStatusBytes    = 512 << 10
	maxErrorBytes     = 1000
)

// Client is the hub's connection to a container.
type Client struct {
	session   *yamux.Session
	transport http.RoundTripper
}

// Connect starts a session on a container's standard output and input. It calls detach, which must interrupt both
// streams, when the session closes or cannot be started.
func Connect(ctx context.Context, stdout io.Reader, stdin io.Writer, detach func()) (*Client, error) {
	defer context.AfterFunc(ctx, detach)()
	session, err := dial(Throttle(stdout, maxBytesPerSecond), stdin, detach)
	if err != nil {
		detach()
		return nil, err
	}
	return &Client{session, &http.Transport{
		DialContext:            func(ctx context.Context, _, _ string) (net.Conn, error) { return session.Open(ctx) },
		MaxResponseHeaderBytes: 8 << 10,
		DisableCompression:     true, // it would defeat the rate limit
	}}, nil
}

// Close detaches from the container, which keeps running.
func (c *Client) Close() { _ = c.session.Close() }

// Closed returns a channel that is closed when the connection is lost.
func (c *Client) Closed() <-chan struct{} { return c.session.CloseChan() }

// Do sends a request, and follows no redirect.
func (c *Client) Do(ctx context.Context, method, path string, body []byte) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, method, "http://workspace"+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	return c.transport.RoundTrip(request)
}

// Refusal is a container's response with another status than 200.
type Refusal struct {
	Status int
	Text   string
}

func (r Refusal) Error() string { return r.Text }

func refusalOf(response *http.Response) Refusal {
	text, _ := io.ReadAll(io.LimitReader(response.Body, maxErrorBytes))
	return Refusal{response.StatusCode, screen.Plain(strings.TrimSpace(string(text)))}
}

// Call returns the body of a successful response, unless it exceeds limit bytes.
func (c *Client) Call(ctx context.Context, method, path string, body []byte, limit int64) ([]byte, error) {
	response, err := c.Do(ctx, method, path, body)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return nil, refusalOf(response)
	}
	data, err := io.ReadAll(io.LimitReader(response.Body, limit+1))
	if int64(len(data)) > limit {
		return nil, fmt.Errorf("the container sent more than %d bytes", limit)
	}
	return data, err
}

// Post sends a value as JSON.
func (c *Client) Post(ctx context.Context, path string, value any) error {
	body, err := json.Marshal(value)
	if err == nil {
		_, err = c.Call(ctx, http.MethodPost, path, body, 0)
	}
	return err
}

// Status waits until the exercise's status differs from the given version.
func (c *Client) Status(ctx context.Context, version string) (s Status, err error) {
	text, err := c.Call(ctx, http.MethodGet, "/exercise/status?after="+url.QueryEscape(version), nil, maxStatusBytes)
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	s.Failing = screen.Cut(screen.Plain(strings.Join(strings.Fields(s.Failing), " ")), 200)
	return s, err
}

// Terminal returns what the terminal has printed recently, and a stream of what it prints next.
func (c *Client) Terminal(ctx context.Context) (recent []byte, next io.ReadCloser, err error) {
	return c.TerminalAt(ctx, "")
}

// TerminalAt is like Terminal, for the terminal whose routes have a prefix such as [Second].
func (c *Client) TerminalAt(ctx context.Context, prefix string) (recent []byte, next io.ReadCloser, err error) {
	response, err := c.Do(ctx, http.MethodGet, prefix+"/terminal", nil)
	if err != nil {
		return nil, nil, err
	}
	if response.StatusCode != http.StatusOK {
		return nil, nil, errors.Join(refusalOf(response), response.Body.Close())
	}
	size, _ := strconv.Atoi(response.Header.Get(replayHeader))
	recent = make([]byte, min(max(size, 0), scrollback))
	if _, err := io.ReadFull(response.Body, recent); err != nil {
		return nil, nil, errors.Join(err, response.Body.Close())
	}
	return recent, response.Body, nil
}

// Throttle limits the average rate of a reader.
func Throttle(r io.Reader, bytesPerSecond int) io.Reader {
	return throttled{r, rate.NewLimiter(rate.Limit(bytesPerSecond), bytesPerSecond)}
}

type throttled struct {
	io.Reader
	limiter *rate.Limiter
}

// readCost is charged for each read, because many small ones cost more CPU time than their bytes suggest.
const readCost = 1 << 10

func (t throttled) Read(p []byte) (int, error) {
	n, err := t.Reader.Read(p[:min(len(p), t.limiter.Burst())])
	_ = t.limiter.WaitN(context.Background(), max(n, readCost)) // cannot fail within the burst size
	return n, err
}
