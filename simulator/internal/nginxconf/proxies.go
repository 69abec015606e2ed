package nginxconf

import (
	"cmp"
	"strings"
)

const hostAndPort = `([A-Za-z0-9_][\w.-]*)(?::(\d{1,5}))?`

var (
	upstreamAddress = whole(hostAndPort)
	proxyURL        = whole(`http://` + hostAndPort + `(/[\w./~-]*)?`)
	validScheme     = whole(`(?i)https?://.*`)
	// oddNumber matches the hosts that the C library may read as an address, such as 127.1.
	oddNumber = whole(`\d+(\.\d+){0,2}|0[xX].*|unix`)
)

// newUpstream takes the matches of hostAndPort. The port is 0 if there is none.
func newUpstream(d *Directive, host, portText string) (Upstream, error) {
	port, ok := parsePort(portText)
	if !ok && portText != "" || oddNumber().MatchString(host) {
		return Upstream{}, unsupportedForm(d)
	}
	return Upstream{Host: host, Port: port, At: d}, nil
}

// group is an upstream block.
type group struct {
	*Block
	servers []Upstream
}

func (l *loader) openUpstream(d *Directive, b *Block) error {
	name := strings.ToLower(d.Args[0])
	if l.groups[name] != nil {
		return errorAt(d, "duplicate upstream %q", d.Args[0])
	}
	l.upstream = &group{Block: b}
	l.groups[name] = l.upstream
	return nil
}

func (l *loader) addUpstream(d *Directive) error {
	parts := upstreamAddress().FindStringSubmatch(d.Args[0])
	if parts == nil {
		return unsupportedForm(d)
	}
	u, err := newUpstream(d, parts[1], parts[2])
	if err != nil {
		return err
	}
	u.Port = cmp.Or(u.Port, 80)
	l.upstream.servers = append(l.upstream.servers, u)
	l.config.Upstreams = append(l.config.Upstreams, u)
	return nil
}

func (l *loader) addProxy(d *Directive) error {
	if !validScheme().MatchString(d.Args[0]) {
		return errorAt(d, "invalid URL prefix")
	}
	parts := proxyURL().FindStringSubmatch(d.Args[0])
	if parts == nil {
		return unsupportedForm(d)
	}
	if parts[3] != "" && l.location.pattern != nil {
		return errorAt(d, `"proxy_pass" cannot have URI part in location given by regular expression, `+
			`or inside named location, or inside "if" statement, or inside "limit_except" block`)
	}
	u, err := newUpstream(d, parts[1], parts[2])
	if err != nil {
		return err
	}
	p := &Proxy{URL: d.Args[0], Host: u.Host, Path: parts[3], Upstreams: []Upstream{u}}
	if u.Port != 0 && u.Port != 80 {
		p.Host += ":" + parts[2]
	}
	l.location.Proxy = p
	l.location.passes = true
	l.proxies = append(l.proxies, l.location)
	return nil
}

// linkProxies connects each proxy_pass to the upstream block that it names, which may come later.
func (l *loader) linkProxies() error {
	for _, d := range l.config.HTTP.Own("upstream") {
		if g := l.groups[strings.ToLower(d.Args[0])]; g != nil && g.servers == nil && g.unsupported == nil {
			return errorAt(d, "no servers are inside upstream")
		}
	}
	for _, location := range l.proxies {
		u := &location.Proxy.Upstreams[0]
		g, isGroup := l.groups[strings.ToLower(u.Host)]
		switch {
		case isGroup && u.Port != 0:
			return errorAt(u.At, "upstream %q may not have port %d", u.Host, u.Port)
		case isGroup:
			location.Proxy.Upstreams = g.servers
			location.unsupported = cmp.Or(location.unsupported, g.unsupported)
			continue
		case u.Port == 0:
			u.Port = 80
		}
		l.config.Upstreams = append(l.config.Upstreams, *u)
	}
	return nil
}
