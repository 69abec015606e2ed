package nginxconf

import (
	"errors"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
)

// memoryFiles maps paths to their content.
type memoryFiles map[string]string

func (f memoryFiles) Read(name string) (string, error) {
	if text, found := f[name]; found {
		return text, nil
	}
	return "", fs.ErrNotExist
}

func (f memoryFiles) Match(dir, pattern string) ([]string, error) {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(f)), func(name string) bool {
		matches, _ := path.Match(dir+pattern, name)
		return !matches
	}), nil
}

// FuzzLoad checks that any input has one of the package's three outcomes, that an error has a position in that input,
// and that a server can use a Config.
func FuzzLoad(f *testing.F) {
	const frame = "events { use epoll; }\nhttp { include conf.d/*.conf; }"
	for _, site := range []string{
		"server { listen 127.0.0.1:81 default_server; listen [::]:80 ipv6only=on; server_name *.a.test www.*; }",
		"upstream a { server b:81 max_fails=1; keepalive 8; } server { location /a/ { proxy_pass http://a/b; } }",
		`server { location = /a { return 200 "a\"${uri}b"; } location ^~ /b { alias '/c'; try_files $uri =404; } } # }`,
		"log_format a escape=json $status; access_log a a; error_log stderr warn; types { a/b c; include x*; }",
		"server { error_page 404 =200 /a; add_header A b always; client_max_body_size 1k; proxy_read_timeout 5ms; }",
		"server { location ~ a { if ($a) { return 403; } } location /a { location /a/b { root /; } } }",
		"proxy_temp_path /tmp; proxy_set_header Host $host; a_by_lua_block { ' }", "include conf.d/*;", "server {",
	} {
		f.Add("daemon off;", frame, site)
	}
	f.Add("", "user nginx; pid a; include conf.d/site.conf;", "events {} http { server { return http://a; } }")
	f.Fuzz(func(t *testing.T, globals, main, site string) {
		files := memoryFiles{Prefix + "/nginx.conf": main, Prefix + "/conf.d/site.conf": site}
		options := Options{
			Command: Command{File: Prefix + "/nginx.conf", Globals: globals, DefaultPort: 80}, Files: files,
			HasVariable: func(name string, _ bool) bool { return name != "" },
		}
		config, err := Load(options)
		if mistake, ok := errors.AsType[*Error](err); ok {
			if at := mistake.At; at != nil && at.File != "" {
				if lines := strings.Count(files[at.File], "\n") + 1; at.Line < 1 || at.Line > lines {
					t.Errorf("the file has %d lines: %v", lines, err)
				}
			}
		} else if unsupported, ok := errors.AsType[*UnsupportedError](err); ok {
			if unsupported == nil || unsupported.What == "" {
				t.Error("nothing is named as unsupported")
			}
		} else if err != nil {
			t.Errorf("got an error of type %T: %v", err, err)
		} else {
			checkConfig(t, config, options)
		}
	})
}

// checkConfig checks what the server relies on.
func checkConfig(t *testing.T, c *Config, options Options) {
	if !c.IsCurrent(options) {
		t.Error("the configuration differs from its own files")
	}
	for _, addr := range c.Sockets() {
		if addr.Port() == 0 || c.DefaultServer(addr) == nil && c.UnsupportedOn(addr.Port()) == nil {
			t.Errorf("no server responds at %s", addr)
		}
	}
	for _, s := range c.Servers {
		for _, l := range s.Locations {
			if found, redirect := s.findByPath(l.Path); found == nil || found.Path != l.Path || redirect {
				t.Errorf("the location %q does not match its own path", l.Path)
			}
			if l.Unsupported() != nil {
				continue
			}
			if l.Size("client_max_body_size", "1m") < 0 || l.Duration("proxy_read_timeout", 0) < 0 {
				t.Errorf("the location %q has a negative limit", l.Path)
			}
			isUnusable := func(u Upstream) bool { return u.Port == 0 || !slices.Contains(c.Upstreams, u) }
			if p := l.Proxy; p != nil && (len(p.Upstreams) == 0 || slices.ContainsFunc(p.Upstreams, isUnusable)) {
				t.Errorf("the location %q has the upstream servers %v", l.Path, p.Upstreams)
			}
		}
	}
}
