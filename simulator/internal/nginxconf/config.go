// Package nginxconf reads the part of nginx's configuration language that the simulator serves.
//
// Loading has three outcomes: a Config, an *Error that would stop nginx too, or an *UnsupportedError if not even the
// ports are known. In a Config, a directive that is not simulated marks the blocks whose requests it may affect.
package nginxconf

import (
	"fmt"
	"net/netip"
	"path"
	"regexp"
	"strings"
)

// Prefix is the directory of the official images against which relative paths are resolved.
const Prefix = "/etc/nginx"

// Config is a valid configuration. It is never modified, so servers can share it.
type Config struct {
	Text    string // of all files, as nginx -T prints it
	Main    *Block
	HTTP    *Block // empty if there is none
	Servers []*Server

	Logs      []string     // the files of all access_log and error_log directives
	TempDirs  []*Directive // those that end in _temp_path
	Upstreams []Upstream   // every host to resolve at the start

	// Unsupported is the first directive that is not simulated, or nil. nginx might reject it.
	Unsupported *UnsupportedError
	// MayPassGRPC means that nginx may pass gRPC calls to another server.
	MayPassGRPC bool
	// MaySpeakHTTP2 means that a server may answer in HTTP/2.
	MaySpeakHTTP2 bool

	inputs inputs
	opaque []opaqueSocket
}

// Server is a server block.
type Server struct {
	*Block
	Listen    []Listen
	Names     []string    // in lowercase; "" if the block names none
	Locations []*Location // prefix and exact
	Patterns  []*Location // with a regular expression, in order

	changesParsing bool // it has one of the parsingDirectives
}

// Listen is an address of a server.
type Listen struct {
	Addr    netip.AddrPort
	Default bool
}

// Location is a location block.
type Location struct {
	*Block
	Path  string
	Exact bool
	Proxy *Proxy // nil without proxy_pass

	pattern       *regexp.Regexp // set if Path is a regular expression that is simulated
	skipsPatterns bool           // ^~
	nests         bool           // it contains other locations
	passes        bool           // it has proxy_pass, fastcgi_pass or the like
	at            *Directive
}

// Proxy is the target of proxy_pass.
type Proxy struct {
	URL  string
	Host string // for the Host header
	Path string // replaces the location's prefix, unless it is empty
	// Upstreams are the servers of the upstream block that the URL names, or else the URL's own host.
	Upstreams []Upstream
}

// Upstream is a server to which nginx passes requests.
type Upstream struct {
	Host string
	Port uint16
	At   *Directive
}

// Directive is a statement and its position.
type Directive struct {
	Name string
	Args []string
	File string // empty on the command line
	Line int
}

// Position returns the place of a directive as nginx prints it.
func (d *Directive) Position() string {
	if d.File == "" {
		return "command line"
	}
	return fmt.Sprintf("%s:%d", d.File, d.Line)
}

// Block holds the directives of one level.
type Block struct {
	parent     *Block
	directives map[string][]*Directive
	types      map[string]string // by extension; nil without a types block

	unsupported *UnsupportedError // its first such directive
}

// Unsupported returns a directive of this or an enclosing block that is not simulated, or nil. Unless it is nil, the
// block's other directives may have any arguments.
func (b *Block) Unsupported() *UnsupportedError {
	for ; b != nil; b = b.parent {
		if b.unsupported != nil {
			return b.unsupported
		}
	}
	return nil
}

// Own returns the block's directives of one name, in order.
func (b *Block) Own(name string) []*Directive { return b.directives[name] }

// Inherited returns the directives of the innermost level that has any of that name.
func (b *Block) Inherited(name string) []*Directive {
	for ; b != nil; b = b.parent {
		if own := b.Own(name); own != nil {
			return own
		}
	}
	return nil
}

// Value returns the first argument of an inherited directive.
func (b *Block) Value(name, fallback string) string {
	if found := b.Inherited(name); found != nil {
		return found[0].Args[0]
	}
	return fallback
}

var builtInTypes = map[string]string{"html": "text/html", "gif": "image/gif", "jpg": "image/jpeg"}

// ContentType returns the media type for a URI.
func (b *Block) ContentType(uri string) string {
	types := builtInTypes
	for level := b; level != nil; level = level.parent {
		if level.types != nil {
			types = level.types
			break
		}
	}
	name := uri[strings.LastIndex(uri, "/")+1:]
	if dot := strings.LastIndex(name, "."); dot > 0 {
		if mediaType, found := types[strings.ToLower(name[dot+1:])]; found {
			return mediaType
		}
	}
	return b.Value("default_type", "text/plain")
}

// Absolute resolves a path of the configuration. As in nginx, the result is not cleaned.
func Absolute(name string) string {
	if path.IsAbs(name) {
		return name
	}
	return Prefix + "/" + name
}

// Error is a mistake for which nginx does not start. It has nginx's wording.
type Error struct {
	Message string
	At      *Directive // nil if the mistake has no position
}

func (e *Error) Error() string {
	if e.At == nil {
		return e.Message
	}
	return e.Message + " in " + e.At.Position()
}

func errorAt(d *Directive, format string, args ...any) error {
	return &Error{Message: fmt.Sprintf(format, args...), At: d}
}

// UnsupportedError names a part of a configuration that is not simulated. It quotes no arguments, because they may come
// from a Secret.
type UnsupportedError struct {
	What       string
	hidesPorts bool // loading cannot continue past the directive
}

func (e *UnsupportedError) Error() string { return e.What + " is not simulated" }

func unsupportedAt(d *Directive, what string) *UnsupportedError {
	return &UnsupportedError{What: fmt.Sprintf("%s in %s", what, d.Position())}
}

func unsupportedForm(d *Directive) *UnsupportedError {
	return unsupportedAt(d, fmt.Sprintf("the form of the nginx directive %q", d.Name))
}
