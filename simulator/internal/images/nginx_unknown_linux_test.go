package images_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// An nginxPlace is where a generated configuration can get a directive that nginx accepts, and the simulator lacks.
type nginxPlace struct {
	name    string
	after   string // a regular expression for the text that the directive follows; empty for nginx -g
	choices string // separated by |
	isLocal bool   // other requests are still simulated
}

const (
	nginxServerStart   = `server \{\nlisten ADDR[^\n]*\n`
	nginxLocationStart = `\nlocation [^\n]* \{\n`
	nginxRestrictions  = `deny all;|auth_basic a; auth_basic_user_file DIR/www/a.txt;|expires 1h;|add_header X-Test $pid;`
)

var nginxPlaces = []nginxPlace{
	{name: "-g", choices: `env A;|worker_shutdown_timeout 1s;`},
	{name: "main", after: `error_log stderr;`, choices: `env A;|pcre_jit on;|error_log syslog:server=unix:RUN/s;`},
	{name: "events", after: `events \{`, choices: `accept_mutex_delay 1s;|epoll_events 64;`},
	{name: "http", after: `http \{\n`, choices: nginxRestrictions + `|map $uri $a { default 0; }|merge_slashes off;`},
	{name: "upstream", after: `upstream group \{`, isLocal: true, choices: `least_conn;|server CLOSED weight=9 backup;`},
	{name: "server", after: nginxServerStart, isLocal: true, choices: nginxRestrictions +
		`|rewrite ^/a /docs/ last;|merge_slashes off;|underscores_in_headers on;|error_page 404 @a; location @a {}`},
	{name: "server name", after: nginxServerStart, isLocal: true,
		choices: `server_name ~^www;|server_name ~test$ c.org;|server_name .a.test;|server_name .org;`},
	{name: "listen", after: `include conf.d/\*.conf;\n`, isLocal: true,
		choices: `ssl_reject_handshake on; server { listen ADDR1 ssl; }|server { listen ADDR1 backlog=64; }|` +
			`server { listen ADDR0 backlog=64; }|server { listen unix:RUN/socket; }`},
	{name: "choice of location", after: nginxServerStart, isLocal: true,
		choices: `location ~ a(?!p) { return 403; }|location ~ (?<n>docs) { return 403; }|location @a { return 403; }|` +
			`location /missing/ { fastcgi_pass CLOSED; }|location = /a.txt/ { uwsgi_pass CLOSED; }`},
	{name: "location", after: nginxLocationStart, isLocal: true,
		choices: nginxRestrictions + `|internal;|limit_except POST { deny all; }|rewrite ^ /none break;`},
	{name: "nested location", after: `\nlocation "?/[^\n]* \{\n`, isLocal: true,
		choices: `location ~ \.txt$ { return 403; }|location ~ . { deny all; }`},
	{name: "if", after: nginxServerStart + `|` + nginxLocationStart, isLocal: true,
		choices: `if ($args) { return 410; }|if ($uri ~ a) { return 403; }`},
	{name: "included file", after: nginxServerStart + `|` + nginxLocationStart, isLocal: true,
		choices: `include DIR/denial;|include den*;`},
}

// insert puts a directive at one of the matches in the case's files, and reports whether there was one.
func (p nginxPlace) insert(random *rand.Rand, c *nginxCase) bool {
	choices := strings.Split(p.choices, "|")
	directive := choices[random.IntN(len(choices))]
	if p.after == "" {
		c.globals = directive
		return true
	}
	names := slices.Sorted(maps.Keys(c.files))
	for _, i := range random.Perm(len(names)) {
		text := c.files[names[i]]
		if matches := regexp.MustCompile(p.after).FindAllStringIndex(text, -1); matches != nil {
			at := matches[random.IntN(len(matches))][1]
			c.files[names[i]] = text[:at] + directive + "\n" + text[at:]
			c.files["denial"] = "deny all;"
			return true
		}
	}
	return false
}

// Each response must be nginx's, or else the error that says what is not simulated. The ports must be nginx's too.
func TestNginxInventsNothingForAnUnknownDirective(t *testing.T) {
	findNginx(t)
	seed := uint64(0)
	for _, place := range nginxPlaces {
		var score nginxScore
		for cases := 0; cases < max(8, *nginxCases/5); seed++ {
			c := generateNginxCase(seed)
			c.name = fmt.Sprint(place.name, ", seed ", seed)
			before := newNginxBed(t, c).simulate()
			if before.responses == nil || before.setting != "" || !place.insert(rand.New(rand.NewPCG(seed, 1)), &c) {
				continue
			}
			for socket := range 2 {
				c.requests = append(c.requests, nginxCall{socket, "GET /../ HTTP/1.0\r\n\r\n", true})
			}
			score.compare(t, c)
			cases++
		}
		t.Logf("%s: %+v", place.name, score)
		if score.unknown > 0 || score.errors == 0 || place.isLocal != (score.answers > 0) {
			t.Errorf("%s: too few results were compared", place.name)
		}
	}
}
