package images_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
)

// An nginxCase is a configuration with requests. Its texts have these words in place of paths and addresses: DIR has
// nginxDocuments and the case's files, nginx may write to RUN, and nothing listens at CLOSED. ADDR0 and ADDR1 are for
// the case's servers, and BACKEND is for the one that they pass requests to.
type nginxCase struct {
	name     string
	files    map[string]string // nginx.conf, and what it includes
	globals  string            // for nginx -g
	requests []nginxCall
}

type nginxCall struct {
	socket int // 0 for ADDR0
	text   string
	// checksPort makes nginx get the request even if the simulated response is unknown. It must then respond.
	checksPort bool
}

// Each document has its own name as its content. Nobody can read one named secret.
var nginxDocuments = strings.Fields(`index.html www/index.html www/a.txt www/app.js www/secret www/404.html
	www/api/index.htm www/api/a.txt www/docs/home.html www/docs/a.txt www/docs/.hidden www/docs/api/index.html
	www/docs/a&b+c.css www/docs.html other/index.html other/a.txt other/docs/index.html other/api/v1`)

const (
	nginxPaths = `client_body_temp_path RUN; proxy_temp_path RUN; fastcgi_temp_path RUN; uwsgi_temp_path RUN;
scgi_temp_path RUN; access_log off;
`
	// The backend shows what it received.
	nginxBackend = `upstream group { server BACKEND; }
server {
listen BACKEND;
location / { return 200 "$request_method $request_uri $http_host $http_x_test $http_x_forwarded_for"; }
location /docs { return 302 http://$http_host/api/moved; }
location /missing { return 404 gone; }
}
`
)

// nginxFragments fill the placeholders of a template: <name> is one of them, and <name+> is up to three lines.
// In a regular expression, ¦ stands for |.
var nginxFragments = map[string]string{
	"http":   `<shared>|<shared>|<tuning>|types { text/x-a txt; text/x-b js HTML; }`,
	"server": `<shared>|<shared>|<names>|<tuning>|<rare>`,
	"rare":   `<try>|<return>|<unknown>|<tuning>|<tuning>|<tuning>|<tuning>|<tuning>`,
	"names":  `server_name <name>;|server_name <name> <name>;`,
	"name":   `a.test|b.test|A.Test|*.test|*.a.test|www.*|www.a.*|_|""|localhost`,
	"match":  `<prefix>|<prefix>|<prefix>|= <prefix>|=<prefix>|^~ <prefix>|"<prefix>"|~ <regexp>|~* <regexp>|~\.js$`,
	"regexp": `\.txt$|^/api|/$|^/docs/.+\.(txt¦css)$|"^/[a-d]\w{2,3}/?$"|^/(?:api¦docs)(/¦$)|/\.|[^/]+\.html?|A|^/a..$`,
	"prefix": `/|/|/|/api|/api/|/docs|/docs/|/docs/api/|/a.txt|/a|/index.html|/404.html`,
	"action": `root <dir>;|alias <dir>;|alias <dir>; <try>|alias DIR/www/a.txt;|<try>|<try>|<return>|<proxy>|<proxy>|` +
		`<proxy> <try>|autoindex on;|autoindex on; index none;`,
	"whole":  `root <dir>;|<try>|<return>|proxy_pass http://<host>;`,
	"shared": `index <index>;|index <index> <index>;|<header>|<header>|<error>|<setting>|<forward>`,
	"setting": `autoindex on;|autoindex off;|default_type text/x-c;|charset utf-8;|server_tokens off;|` +
		`client_max_body_size 4;|proxy_redirect off;`,
	"dir":    `DIR/www|DIR/www/|DIR/www/docs|DIR/www/docs/|DIR/other|DIR/other/|DIR/none|DIR/www/a.txt`,
	"index":  `index.html|index.htm|home.html|a.txt|api|none|/a.txt`,
	"try":    `try_files <file> <last>;|try_files $uri $uri/ <last>;|try_files <file> <file> <last>;`,
	"file":   `$uri|$uri/|$uri.html|${uri}/index.html|/a.txt|/docs/|a.txt|/api$uri|/$arg_f`,
	"last":   `=404|=403|=418|/index.html|/index.html|index.html|/docs/|/none|/api/x?from=$uri|/a.txt$is_args$args`,
	"return": `return <code>;|return <code> <text>;|return 200 <text>;|return 301 <url>;|return <url>;`,
	"code":   `200|201|204|301|302|304|307|308|400|401|403|404|418|500|503`,
	"url":    `/docs/|https://$host$request_uri|$scheme://b.test$uri|http://b.test|docs`,
	"text": `ok|"a b\n"|'a "b" \'c\' \d'|$uri|"$host $server_name $server_port"|"${args}x $arg_f $http_x_test"|""|` +
		`a#b|"a;b{}"|a}|/a.txt|"$request $remote_addr"`,
	"header": `add_header X-Test <value>;|add_header X-Test <value> always;|add_header Content-Type text/x-d;`,
	"value":  `1|"a b"|$uri|$arg_f|$host|$request_method`,
	"error": `error_page 404 <page>;|error_page 403 404 =200 <page>;|error_page 404 405 = <page>;|` +
		`error_page 500 502 503 <page>;|error_page 404 =410 <page>;`,
	"page":  `/404.html|/index.html|/none|/docs|/docs/|/api/x?e=1`,
	"proxy": `proxy_pass http://<host>;|proxy_pass http://<host>/;|proxy_pass http://<host><prefix>;`,
	"host":  `BACKEND|BACKEND|BACKEND|group|CLOSED`,
	"forward": `proxy_set_header Host $host;|proxy_set_header X-Test <value>;|proxy_set_header X-Test "";|` +
		`proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;`,
	"unknown": `rewrite ^/a /docs/ last;|expires 1h;|location ~ a(?!p) { return 403; }|if ($args) { return 410; }|` +
		`retrun 404;|document_root DIR;|if ($args) { retrun 410; }|location ~ (a {}`,
	"tuning": `sendfile on;|tcp_nopush on;|tcp_nodelay off;|keepalive_timeout 65;|gzip on;|gzip_types text/css;|` +
		`log_not_found off;|access_log RUN/access.log;|error_log RUN/error.log warn;|# a comment; {|` +
		`proxy_http_version 1.1;|proxy_read_timeout 90s;|proxy_buffering off;`,

	"request": `GET <target>|GET <target>|GET <target>|GET <target>|<method> <target>`,
	"method":  `HEAD|POST|PUT|DELETE|OPTIONS|TRACE`,
	"target":  `<path>|<path>|<path>|<path>?f=a.txt&g|<prefix>`,
	"path": `/|/index.html|/a.txt|/a.txt/|/app.js|/secret|/api|/api/|/api/a.txt|/api/v1|/apiary|/docs|/docs/|` +
		`/docs/a.txt|/docs/api|/docs/api/|/docs/a%26b+c.css|/missing|/missing/|/docs/missing|//docs//a.txt|` +
		`/docs/../a.txt|/docs/.|/../a.txt|/%64ocs|/api/a%20b%3F|/docs../index.html|/api/docs|/A.TXT|/a%C3%A9`,
	"authority": `a.test|b.test|A.TEST:80|www.a.test|www.a.org|www.b.org|a.test.|localhost|c.org`,
	"extra":     `Accept: */*|X-Test: sent|X-Forwarded-For: 10.0.0.1|X_Test: dropped`,
}

var nginxPlaceholder = regexp.MustCompile(`<[a-z]+\+?>`)

func fillNginxTemplate(random *rand.Rand, template string) string {
	return nginxPlaceholder.ReplaceAllStringFunc(template, func(name string) string {
		choices := strings.Split(nginxFragments[strings.Trim(name, "<+>")], "|")
		if !strings.HasSuffix(name, "+>") {
			return fillNginxTemplate(random, choices[random.IntN(len(choices))])
		}
		lines := ""
		for range random.IntN(4) {
			lines += fillNginxTemplate(random, choices[random.IntN(len(choices))]) + "\n"
		}
		return lines
	})
}

// generateNginxCase returns a random configuration. About one in six has a slip of the pen.
func generateNginxCase(seed uint64) nginxCase {
	random := rand.New(rand.NewPCG(seed, 0))
	fill := func(template string) string { return fillNginxTemplate(random, template) }
	c := nginxCase{name: fmt.Sprint("seed ", seed), files: map[string]string{}}
	c.files["nginx.conf"] = "pid RUN/pid; error_log stderr; events {}\nhttp {\n" + nginxPaths +
		fill("root DIR/www;\n<http+>") + "include conf.d/*.conf;\n" + nginxBackend + "}\n"
	for i := range 1 + random.IntN(3) {
		body := fill("<server+>")
		var prefixes []string
		for range random.IntN(5) {
			match := fill("<match>")
			if prefix := strings.Trim(match, `^~" `); !slices.Contains(prefixes, prefix) {
				prefixes = append(prefixes, prefix)
				action := "<action>"
				if strings.HasPrefix(match, "~") && random.IntN(5) > 0 { // an alias or a proxy's path ends the case
					action = "<whole>"
				}
				body += "location " + strings.ReplaceAll(match, "¦", "|") + fill(" {\n"+action+"\n<shared+>}\n")
			}
		}
		if random.IntN(12) == 0 {
			body = addSlip(random, body)
		}
		// This comes first and has no slip, so that no server listens on all of the machine's addresses.
		listen := []string{"ADDR0", "ADDR0", "ADDR0", "ADDR0 default_server", "ADDR1; listen ADDR0"}[random.IntN(5)]
		c.files[fmt.Sprintf("conf.d/%d.conf", i)] = "server {\nlisten " + listen + ";\n" + body + "}\n"
	}
	for range 20 {
		text := fill("<request> HTTP/1.1\r\nHost: <authority>\r\n<extra>\r\nConnection: close\r\n")
		if strings.HasPrefix(text, "P") {
			text += "Content-Length: 5\r\n\r\nhello"
		} else {
			text += "\r\n"
		}
		c.requests = append(c.requests, nginxCall{socket: random.IntN(20) / 19, text: text})
	}
	return c
}

// addSlip drops, doubles or replaces a punctuation mark.
func addSlip(random *rand.Rand, text string) string {
	marks := regexp.MustCompile(`[;{}"']`).FindAllStringIndex(text, -1)
	if marks == nil {
		return text + "}"
	}
	i := marks[random.IntN(len(marks))][0]
	return text[:i] + []string{"", "", text[i:i+1] + text[i:i+1], " ", `"`}[random.IntN(5)] + text[i+1:]
}

// nginxSamples has a valid use of each directive that the simulator accepts.
const nginxSamples = `include none*;|events {}|http {}|pid RUN/pid;|user root;|server { listen ADDR1; }|listen ADDR1;|
	server_name a;|location /a {}|root DIR;|alias DIR;|index a;|autoindex on;|try_files a b;|return 200 a;|
	add_header A b always;|error_page 404 /a;|types {}|default_type a/b;|charset utf-8;|server_tokens off;|
	client_max_body_size 1m;|upstream a { server BACKEND max_fails=1; keepalive 8; }|proxy_pass http://BACKEND;|
	proxy_set_header A b;|proxy_redirect off;|proxy_connect_timeout 5;|proxy_read_timeout 5m;|access_log RUN/a combined;|
	error_log RUN/a info;|log_format a escape=json $status;|log_not_found off;|client_body_temp_path RUN;|
	proxy_temp_path RUN;|fastcgi_temp_path RUN;|uwsgi_temp_path RUN;|scgi_temp_path RUN;|worker_processes 1;|
	worker_rlimit_nofile 1024;|worker_connections 64;|multi_accept on;|accept_mutex off;|use epoll;|sendfile on;|
	tcp_nopush on;|tcp_nodelay on;|reset_timedout_connection on;|keepalive_timeout 5 5;|keepalive_requests 5;|
	send_timeout 5s;|client_header_timeout 5s;|client_body_timeout 5s;|client_body_buffer_size 8k;|
	types_hash_max_size 2048;|server_names_hash_bucket_size 64;|gzip on;|gzip_vary on;|gzip_comp_level 6;|
	gzip_min_length 256;|gzip_http_version 1.1;|gzip_buffers 16 8k;|gzip_types a/b;|gzip_disable msie6;|
	gzip_proxied any;|ssl_protocols TLSv1.2;|ssl_prefer_server_ciphers on;|proxy_http_version 1.1;|proxy_buffering off;|
	proxy_request_buffering off;|proxy_send_timeout 5s;|proxy_cache_bypass $http_upgrade;`

// nginxRuleCases puts each sample on each level: as it is, twice, without arguments, and with one more.
func nginxRuleCases() (cases []nginxCase) {
	const frame = "pid RUN/pid; error_log stderr; events {\n<events>}\n<main>http {\n" + nginxPaths +
		"<http>server { listen ADDR0;\n<server>location / {\n<location>} } }\n"
	arguments := regexp.MustCompile(`^(\w+)(.*?)( \{.*|;)$`)
	request := nginxCall{text: "GET / HTTP/1.0\r\n\r\n"}
	for sample := range strings.SplitSeq(nginxSamples, "|") {
		sample = strings.TrimSpace(sample)
		for _, text := range []string{
			sample, sample + "\n" + sample,
			arguments.ReplaceAllString(sample, "$1$3"), arguments.ReplaceAllString(sample, "$1$2 5$3"),
		} {
			for _, level := range nginxPlaceholder.FindAllString(frame, -1) {
				config := nginxPlaceholder.ReplaceAllString(strings.Replace(frame, level, text+"\n", 1), "")
				cases = append(cases, nginxCase{
					name: text + " in " + level, files: map[string]string{"nginx.conf": config},
					requests: []nginxCall{request},
				})
			}
		}
	}
	return cases
}
