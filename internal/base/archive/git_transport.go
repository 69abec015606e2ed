package archive

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"reflect"
	"strings"

	"github.com/go-git/go-git/v5/plumbing/transport"
	"github.com/go-git/go-git/v5/plumbing/transport/client"
	githttp "github.com/go-git/go-git/v5/plumbing/transport/http"
)

// connect opens a session in which every byte from the server is metered.
func (t *transfer) connect() (session transport.UploadPackSession, hangUp func(), err error) {
	endpoint, err := transport.NewEndpoint(t.from)
	if err != nil { // which quotes the password
		return nil, nil, errors.New("invalid URL; special characters in a password must be percent-encoded")
	}
	if endpoint.Protocol != "http" && endpoint.Protocol != "https" {
		return t.connectStream(endpoint)
	}
	var auth transport.AuthMethod
	if endpoint.User != "" {
		auth = &githttp.BasicAuth{Username: endpoint.User, Password: endpoint.Password}
	}
	endpoint.User = "" // errors quote the endpoint
	endpoint.Password = ""
	session, err = githttp.NewClient(&http.Client{Transport: t}).NewUploadPackSession(endpoint, auth)
	return session, func() {}, err
}

// RoundTrip meters a response. It replaces an error page, which go-git would quote in full.
func (t *transfer) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := http.DefaultTransport.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	body := t.metered(response.Body)
	if response.StatusCode >= http.StatusMultipleChoices {
		body = strings.NewReader(fmt.Sprint("HTTP status ", response.StatusCode))
	}
	response.Body = struct {
		io.Reader
		io.Closer
	}{body, response.Body}
	return response, nil
}

// connectStream is connect for the protocols ssh, git and file.
func (t *transfer) connectStream(endpoint *transport.Endpoint) (transport.UploadPackSession, func(), error) {
	protocol, err := client.NewClient(endpoint)
	if err != nil {
		return nil, nil, err
	}
	session, err := protocol.NewUploadPackSession(endpoint, nil)
	if err != nil {
		return nil, nil, err
	}
	// go-git has no limit or hook for the list of references. The field is exported, but the session's type is not.
	field := reflect.ValueOf(session).Elem().FieldByName("Stdout")
	if !field.IsValid() {
		return nil, nil, errors.Join(fmt.Errorf("cannot limit a download over %s", endpoint.Protocol), session.Close())
	}
	stream := field.Interface().(io.Reader)
	field.Set(reflect.ValueOf(t.metered(stream)))
	hangUp := func() {
		if pipe, ok := stream.(io.Closer); ok { // or Close would wait for a git process that is blocked in a write
			_ = pipe.Close()
		}
		_ = session.Close()
	}
	return session, hangUp, nil
}
