package nginxconf

import (
	"math"
	"regexp"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// level is a set of the blocks in which a directive may appear.
type level uint16

const (
	inMain level = 1 << iota
	inEvents
	inHTTP
	inServer
	inLocation
	inUpstream
	inTypes
	inUnsupported // only the syntax and the names of directives are checked
	inTable       // an unsupported block whose lines are not directives

	belowHTTP = inHTTP | inServer | inLocation
	anywhere  = inMain | inEvents | belowHTTP | inUpstream | inTypes
)

const many = math.MaxInt

// rule describes a directive. The levels, counts and repetition are nginx's, so to break them is an error. Arguments of
// another form are unsupported, because nginx accepts more than the simulator does.
type rule struct {
	in       level
	min, max int // arguments
	opens    level
	repeats  bool
	form     string // a regular expression for the arguments, joined by newlines; empty for any
}

// The parts of forms.
const (
	onOff    = `on|off`
	count    = `[1-9]\d{0,5}`
	size     = `\d{1,6}[kKmM]?`
	duration = `\d{1,6}(ms|s|m|h)?`
	literal  = `[^$\n]+` // has no variable
	fileName = `[^$:\n]*[^$:/\n]`
	header   = `[A-Za-z0-9_-]{1,40}`
	account  = `nginx(\nnginx)?|root(\nroot)?|www-data(\nwww-data)?`
	// failure is a status that nginx sends as it is. With the others, it closes the connection or sends 400.
	failure = `(4(0[0-79]|[1-3]\d|5[01])|5\d\d)`
)

func single(in level, form string) rule { return rule{in: in, min: 1, max: 1, form: form} }

var rules = map[string]rule{
	"include": {in: anywhere, min: 1, max: 1, repeats: true},
	"events":  {in: inMain, opens: inEvents},
	"http":    {in: inMain, opens: inHTTP},
	"daemon":  single(inMain, onOff),
	"pid":     single(inMain, fileName),
	"user":    {in: inMain, min: 1, max: 2, repeats: true, form: account},

	"server":      {in: inHTTP, opens: inServer, repeats: true},
	"listen":      {in: inServer, min: 1, max: many, repeats: true},
	"server_name": {in: inServer, min: 1, max: many, repeats: true},
	"location":    {in: inServer | inLocation, min: 1, max: 2, opens: inLocation, repeats: true},
	"root":        single(belowHTTP, literal),
	"alias":       single(inLocation, literal),
	"index":       {in: belowHTTP, min: 1, max: many, repeats: true, form: list(literal)},
	"autoindex":   single(belowHTTP, onOff),
	"try_files":   {in: inServer | inLocation, min: 2, max: many, form: `(.+\n)+(=` + failure + `|[^=@\n].*)`},
	"return":      {in: inServer | inLocation, min: 1, max: 2, repeats: true},
	"add_header":  {in: belowHTTP, min: 2, max: 3, repeats: true},
	"error_page": {
		in: belowHTTP, min: 2, max: many, repeats: true,
		form: list(failure) + `(\n=(200|` + failure + `)?)?\n/[^$\n]*`,
	},
	"types":                {in: belowHTTP, opens: inTypes, repeats: true},
	"default_type":         single(belowHTTP, literal),
	"charset":              single(belowHTTP, `off|utf-8|UTF-8`),
	"server_tokens":        single(belowHTTP, onOff),
	"client_max_body_size": single(belowHTTP, `\d{1,6}[kKmMgG]?`),

	"upstream":              {in: inHTTP, min: 1, max: 1, opens: inUpstream, repeats: true, form: `[\w.-]+`},
	"proxy_pass":            single(inLocation, `[^$\n]*`),
	"proxy_set_header":      {in: belowHTTP, min: 2, max: 2, repeats: true},
	"proxy_redirect":        {in: belowHTTP, min: 1, max: 2, repeats: true, form: `off`},
	"proxy_connect_timeout": single(belowHTTP, duration),
	"proxy_read_timeout":    single(belowHTTP, duration),

	"access_log": {in: belowHTTP, min: 1, max: many, repeats: true, form: fileName + `(\n\w+)?`},
	"error_log": {
		in: inMain | belowHTTP, min: 1, max: many, repeats: true,
		form: fileName + `(\n(` + strings.Join(logLevels, "|") + `))?`,
	},
	"log_format":    {in: inHTTP, min: 2, max: many, repeats: true},
	"log_not_found": single(belowHTTP, onOff),

	"client_body_temp_path": {in: belowHTTP, min: 1, max: 4, form: literal},
	"proxy_temp_path":       {in: belowHTTP, min: 1, max: 4, form: literal},
	"fastcgi_temp_path":     {in: belowHTTP, min: 1, max: 4, form: literal},
	"uwsgi_temp_path":       {in: belowHTTP, min: 1, max: 4, form: literal},
	"scgi_temp_path":        {in: belowHTTP, min: 1, max: 4, form: literal},

	// The rest only tune nginx, and have no effect here.
	"worker_processes":              single(inMain, `auto|[1-9]\d?`),
	"worker_rlimit_nofile":          single(inMain, `[1-9]\d{2,6}`),
	"worker_connections":            single(inEvents, `[1-9]\d{1,5}`),
	"multi_accept":                  single(inEvents, onOff),
	"accept_mutex":                  single(inEvents, onOff),
	"use":                           single(inEvents, `epoll`),
	"sendfile":                      single(belowHTTP, onOff),
	"tcp_nopush":                    single(belowHTTP, onOff),
	"tcp_nodelay":                   single(belowHTTP, onOff),
	"reset_timedout_connection":     single(belowHTTP, onOff),
	"keepalive_timeout":             {in: belowHTTP, min: 1, max: 2, form: duration + `(\n\d{1,6}s?)?`},
	"keepalive_requests":            single(belowHTTP, count),
	"send_timeout":                  single(belowHTTP, duration),
	"client_header_timeout":         single(inHTTP|inServer, duration),
	"client_body_timeout":           single(belowHTTP, duration),
	"client_body_buffer_size":       single(belowHTTP, size),
	"types_hash_max_size":           single(belowHTTP, `1024|2048|4096`),
	"server_names_hash_bucket_size": single(inHTTP, `64|128|256`),
	"gzip":                          single(belowHTTP, onOff),
	"gzip_vary":                     single(belowHTTP, onOff),
	"gzip_comp_level":               single(belowHTTP, `[1-9]`),
	"gzip_min_length":               single(belowHTTP, size),
	"gzip_http_version":             single(belowHTTP, `1\.[01]`),
	"gzip_buffers":                  {in: belowHTTP, min: 2, max: 2, form: count + `\n` + count + `[kK]`},
	"gzip_types":                    {in: belowHTTP, min: 1, max: many, repeats: true, form: list(`\*|[\w./+-]{1,46}`)},
	"gzip_disable":                  {in: belowHTTP, min: 1, max: many, repeats: true, form: `msie6|MSIE \[1-6\]\\?\.`},
	"gzip_proxied": {
		in: belowHTTP, min: 1, max: many, repeats: true, form: list(`off|any|expired|no-cache|no-store|private|auth`),
	},
	"ssl_protocols": {
		in: inHTTP | inServer, min: 1, max: many, repeats: true, form: list(`TLSv1(\.[123])?`),
	},
	"ssl_prefer_server_ciphers": single(inHTTP|inServer, onOff),
	"proxy_http_version":        single(belowHTTP, `1\.[01]`),
	"proxy_buffering":           single(belowHTTP, onOff),
	"proxy_request_buffering":   single(belowHTTP, onOff),
	"proxy_send_timeout":        single(belowHTTP, duration),
	"proxy_cache_bypass":        {in: belowHTTP, min: 1, max: many, repeats: true, form: `\$http_\w+`},
}

// upstreamRules replace rules in an upstream block, where some of the same names mean something else.
var upstreamRules = map[string]rule{
	"include":   rules["include"],
	"keepalive": single(inUpstream, count),
	"server": {
		in: inUpstream, min: 1, max: many, repeats: true,
		form: `.*(\n(max_fails=\d{1,4}|fail_timeout=\d{1,4}s?))*`,
	},
}

// logLevels are in order of importance.
var logLevels = []string{"emerg", "alert", "crit", "error", "warn", "notice", "info", "debug"}

func list(form string) string { return `(` + form + `)(\n(` + form + `))*` }

func anchored(form string) string { return `^(?:` + form + `)$` }

func whole(form string) func() *regexp.Regexp { return lazyregexp.New(anchored(form)) }
