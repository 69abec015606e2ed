package nginxconf

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"sync"
)

// directiveList has the name of every directive in any release of nginx from 1.0 to 1.31, sorted.
// They are the names in the ngx_command_t tables of its source.
//
//go:embed directives.txt
var directiveList string

var directiveNames = sync.OnceValue(func() []string { return strings.Fields(directiveList) })

// withoutRule returns the outcome for a directive that the simulator lacks.
func (l *loader) withoutRule(d *Directive) error {
	if d.Name == "load_module" {
		l.hasModules = true
	}
	if _, exists := slices.BinarySearch(directiveNames(), d.Name); !exists && !l.hasModules {
		return errorAt(d, `unknown directive "%s"`, d.Name)
	}
	return unsupportedAt(d, fmt.Sprintf("the nginx directive %.40q", d.Name))
}

// parsingDirectives apply before nginx knows the host, so those of a default server affect all servers on its address.
var parsingDirectives = strings.Fields(`client_header_buffer_size client_header_timeout ignore_invalid_headers
	large_client_header_buffers max_headers merge_slashes ssl underscores_in_headers`)

// skip marks what an unsupported directive of b may affect: the block, and the choice of a location or a server.
func (l *loader) skip(d *Directive, unsupported *UnsupportedError, b *Block, in level) error {
	l.config.Unsupported = cmp.Or(l.config.Unsupported, unsupported)
	if d.Name == "grpc_pass" || d.Name == "stream" {
		l.config.MayPassGRPC = true
	}
	if d.Name == "http2" && !slices.Equal(d.Args, []string{"off"}) {
		l.config.MaySpeakHTTP2 = true
	}
	switch {
	case in == inUnsupported && d.Name == "listen" && l.top != "http" && len(d.Args) > 0: // as in stream or mail
		addr, err := parseListen(d)
		l.config.addOpaqueSocket(addr, d, unsupportedAt(d, fmt.Sprintf("nginx's %.40q server", l.top)))
		return err
	case in == inEvents:
		b = l.config.Main
	case in == inServer && d.Name == "location":
		b = l.skipLocation(d)
	case in == inServer && slices.Contains(parsingDirectives, d.Name):
		l.server.changesParsing = true
	case in == inLocation && d.Name == "location":
		l.location.nests = true
	case in == inLocation && strings.HasSuffix(d.Name, "_pass"):
		l.location.passes = true
	}
	b.unsupported = cmp.Or(b.unsupported, unsupported)
	return nil
}

// levelInside returns the level of the block that an unsupported directive opens.
func levelInside(d *Directive) level {
	if slices.Contains([]string{"charset_map", "geo", "map", "split_clients", "types"}, d.Name) {
		return inTable
	}
	return inUnsupported
}
