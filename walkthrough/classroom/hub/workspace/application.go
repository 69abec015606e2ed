package workspace

import "strings"

// MaxPageBytes bounds the body of an AppResponse.
const MaxPageBytes = 4 << 20

// AppRequest is a browser's request to a Service or an Ingress. It has no room for cookies or other credentials.
type AppRequest struct {
	Target      string // service:NAMESPACE:NAME:PORT or ingress:NAMESPACE:NAME:HOST
	Method      string
	URI         string // the escaped path, from its first slash, and the query
	ContentType string
	Body        []byte
}

// Root returns the application's root as an address relative to the requested page. It ends with a slash.
func (r AppRequest) Root() string {
	path, _, _ := strings.Cut(r.URI, "?")
	return "./" + strings.Repeat("../", max(0, strings.Count(path, "/")-1))
}

// AppResponse is as much of the application's response as the hub passes on.
type AppResponse struct {
	Status      int
	ContentType string
	Location    string // of a redirect, in the form of AppRequest.URI
	Body        []byte
}
