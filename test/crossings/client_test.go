package crossings

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// A client sends an administrator's requests to one member.
type client struct {
	url  string
	http *http.Client
}

func (r *run) connect(dir string) *client {
	r.t.Helper()
	kubeconfig, err := os.ReadFile(filepath.Join(dir, "kubeconfig"))
	r.must(err)
	ca, err := os.ReadFile(filepath.Join(dir, "pki", "ca.crt"))
	r.must(err)
	admin, err := tls.LoadX509KeyPair(filepath.Join(dir, "pki", "admin.crt"), filepath.Join(dir, "pki", "admin.key"))
	r.must(err)
	config := &tls.Config{RootCAs: x509.NewCertPool(), Certificates: []tls.Certificate{admin}}
	config.RootCAs.AppendCertsFromPEM(ca)
	return &client{
		url:  string(regexp.MustCompile(`https://[^"\s]+`).Find(kubeconfig)),
		http: &http.Client{Transport: &http.Transport{TLSClientConfig: config}, Timeout: *patience},
	}
}

// A response has the code 0 if none arrived. The body is then the error.
type response struct {
	code int
	body []byte
}

func (a response) String() string { return fmt.Sprintf("%d %.400s", a.code, a.body) }

func (a response) ok() bool { return a.code/100 == 2 }

// transient reports whether a client should try again, as during an election.
func (a response) transient() bool {
	switch a.code {
	case 0, http.StatusTooManyRequests, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return true
	}
	return false
}

func (a response) refused() bool {
	return a.code == http.StatusInternalServerError || a.code == http.StatusServiceUnavailable
}

// open sends a request. The body is JSON, and a PATCH is a merge patch.
func (c *client) open(ctx context.Context, method, path, body string) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, method, c.url+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	if method == http.MethodPatch {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}
	return c.http.Do(request)
}

func (c *client) send(method, path, body string) response {
	answer, err := c.open(context.Background(), method, path, body)
	if err != nil {
		return response{body: []byte(err.Error())}
	}
	defer func() { _ = answer.Body.Close() }()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		return response{body: []byte(err.Error())}
	}
	return response{code: answer.StatusCode, body: text}
}

// request repeats a request until the response is final.
func (r *run) request(m *member, method, path, body string) (answer response) {
	r.t.Helper()
	r.await(method+" "+path, func() error {
		answer = m.api.send(method, path, body)
		return expect(!answer.transient() || r.excused(path, answer), answer.String())
	})
	return answer
}

// excused reports whether a missing key explains a failure.
func (r *run) excused(path string, answer response) bool {
	return r.keys.missing && strings.Contains(path, "/secrets") && answer.refused()
}

// get decodes a response that must be a success.
func (r *run) get(m *member, path string, into any) {
	r.t.Helper()
	r.decode(r.request(m, http.MethodGet, path, ""), into)
}

func (r *run) decode(answer response, into any) {
	r.t.Helper()
	if !answer.ok() {
		r.t.Fatalf("a request failed: %s", answer)
	}
	r.must(json.Unmarshal(answer.body, into))
}

func (r *run) encode(value any) string {
	text, err := json.Marshal(value)
	r.must(err)
	return string(text)
}
