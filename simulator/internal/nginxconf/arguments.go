package nginxconf

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"kuberow/internal/base/lazyregexp"
)

// interpret checks what a rule's form cannot, and collects what the server needs at its start.
func (l *loader) interpret(d *Directive, b *Block, in level) error {
	switch d.Name {
	case "listen":
		return l.addListen(d)
	case "server_name":
		return l.addNames(d)
	case "server":
		return l.addUpstream(d)
	case "proxy_pass":
		return l.addProxy(d)
	case "root", "alias":
		return l.checkRoot(d, b)
	case "return":
		return l.checkReturn(d)
	case "add_header", "proxy_set_header":
		return l.checkHeader(d, b)
	case "try_files":
		return l.checkVariables(d, d.Args, false)
	case "log_format":
		return l.checkLogFormat(d)
	case "access_log", "error_log":
		return l.addLog(d)
	case "proxy_redirect", "user":
		if len(b.Own(d.Name)) > 1 { // whether that is an error depends on the version, or on who starts nginx
			return unsupportedForm(d)
		}
	}
	if strings.HasSuffix(d.Name, "_temp_path") {
		if in != inHTTP {
			return unsupportedForm(d)
		}
		l.config.TempDirs = append(l.config.TempDirs, d)
	}
	return nil
}

func (l *loader) checkRoot(d *Directive, b *Block) error {
	earlier := "root"
	if d.Name == earlier {
		earlier = "alias"
	}
	if b.Own(earlier) != nil {
		return errorAt(d, "%q directive is duplicate, %q directive was specified earlier", d.Name, earlier)
	}
	if d.Name == "alias" && l.location.pattern != nil { // it then replaces the whole URI
		return unsupportedForm(d)
	}
	return nil
}

var (
	returnCode   = whole(`0*\d{1,3}`)
	returnStatus = whole(`[23]\d\d|` + failure)
	returnURL    = lazyregexp.New(`^(https?://|\$scheme)`)
)

// checkReturn also rewrites "return URL" to "return 302 URL".
func (l *loader) checkReturn(d *Directive) error {
	switch {
	case len(d.Args) == 1 && returnURL().MatchString(d.Args[0]):
		d.Args = []string{"302", d.Args[0]}
	case !returnCode().MatchString(d.Args[0]):
		return errorAt(d, "invalid return code %q", d.Args[0])
	case !returnStatus().MatchString(d.Args[0]):
		return unsupportedForm(d)
	}
	return l.checkVariables(d, d.Args[1:], false)
}

var (
	headerName = whole(header)
	// specialHeaders frame a message, or replace one of nginx's own.
	specialHeaders = map[string]func() *regexp.Regexp{
		"add_header":       whole(`(?i)content-length|transfer-encoding|connection|etag|last-modified`),
		"proxy_set_header": whole(`(?i)content-length|transfer-encoding|expect`),
	}
)

func (l *loader) checkHeader(d *Directive, b *Block) error {
	if len(d.Args) == 3 && d.Args[2] != "always" {
		return errorAt(d, "invalid parameter %q", d.Args[2])
	}
	// What a server does with two Host headers depends on the server.
	repeated := d.Name == "proxy_set_header" && slices.ContainsFunc(b.Own(d.Name), func(other *Directive) bool {
		return other != d && strings.EqualFold(d.Args[0], "Host") && strings.EqualFold(other.Args[0], "Host")
	})
	if repeated || !headerName().MatchString(d.Args[0]) || specialHeaders[d.Name]().MatchString(d.Args[0]) {
		return unsupportedForm(d)
	}
	return l.checkVariables(d, d.Args[1:2], false)
}

var variable = lazyregexp.New(`\$(\{\w+\}|\w*)`)

// Expand replaces the variables in text. value receives their names in lowercase.
func Expand(text string, value func(name string) string) string {
	if !strings.Contains(text, "$") {
		return text
	}
	return variable().ReplaceAllStringFunc(text, func(reference string) string {
		return value(strings.ToLower(strings.Trim(reference, "${}")))
	})
}

func (l *loader) checkVariables(d *Directive, texts []string, inLog bool) (err error) {
	Expand(strings.Join(texts, " "), func(name string) string {
		if err == nil && !l.HasVariable(name, inLog) {
			err = unsupportedAt(d, "a variable of the nginx directive "+strconv.Quote(d.Name))
		}
		return ""
	})
	return err
}

const combinedFormat = `$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent ` +
	`"$http_referer" "$http_user_agent"`

// LogFormat returns the text of a log format, and whether its values are escaped for JSON.
func (c *Config) LogFormat(name string) (text string, json, found bool) {
	for _, d := range c.HTTP.Own("log_format") {
		if d.Args[0] != name {
			continue
		}
		if d.Args[1] == "escape=json" {
			return strings.Join(d.Args[2:], ""), true, true
		}
		return strings.Join(d.Args[1:], ""), false, true
	}
	return combinedFormat, false, name == "combined"
}

func (l *loader) checkLogFormat(d *Directive) error {
	repeated := slices.ContainsFunc(l.config.HTTP.Own(d.Name), func(other *Directive) bool {
		return other != d && other.Args[0] == d.Args[0]
	})
	switch {
	case repeated || d.Args[0] == "combined":
		return errorAt(d, `duplicate "log_format" name %q`, d.Args[0])
	case strings.HasPrefix(d.Args[1], "escape=") && d.Args[1] != "escape=json":
		return unsupportedForm(d)
	}
	return l.checkVariables(d, d.Args[1:], true)
}

// LogFile returns the file of an access_log or error_log directive, or "" if it turns the log off.
func LogFile(d *Directive) string {
	switch {
	case d.Name == "access_log" && d.Args[0] == "off":
		return ""
	case d.Name == "error_log" && d.Args[0] == "stderr":
		return "/dev/stderr"
	}
	return Absolute(d.Args[0])
}

// Logs reports whether an error_log directive asks for messages of a level.
func Logs(d *Directive, level string) bool {
	limit := "error"
	if len(d.Args) > 1 {
		limit = d.Args[1]
	}
	return slices.Index(logLevels, level) <= slices.Index(logLevels, limit)
}

func (l *loader) addLog(d *Directive) error {
	file := LogFile(d)
	if d.Name == "access_log" && len(d.Args) > 1 {
		if file == "" {
			return errorAt(d, "invalid parameter %q", d.Args[1])
		}
		if _, _, found := l.config.LogFormat(d.Args[1]); !found {
			return errorAt(d, "unknown log format %q", d.Args[1])
		}
	}
	if file != "" && !slices.Contains(l.config.Logs, file) {
		l.config.Logs = append(l.config.Logs, file)
	}
	return nil
}

// Duration is Value for a directive that takes a time.
func (b *Block) Duration(name string, fallback time.Duration) time.Duration {
	text := b.Value(name, "")
	for _, defaultUnit := range []string{"", "s"} {
		if d, err := time.ParseDuration(text + defaultUnit); err == nil {
			return d
		}
	}
	return fallback
}

// Size is Value for a directive that takes a number of bytes.
func (b *Block) Size(name, fallback string) int64 {
	text := strings.ToLower(b.Value(name, fallback))
	n, _ := strconv.ParseInt(strings.TrimRight(text, "kmg"), 10, 64) // the directive's form guarantees a number
	return n << (10 * (strings.IndexByte("kmg", text[len(text)-1]) + 1))
}
