package servers

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/nginxconf"
)

// maxNginxExpansion bounds the bytes that variables produce for one response.
const maxNginxExpansion = 256 << 10

var nginxVariables = map[string]func(r *nginxRequest) string{
	"uri":             func(r *nginxRequest) string { return r.uri },
	"document_uri":    func(r *nginxRequest) string { return r.uri },
	"args":            func(r *nginxRequest) string { return r.args },
	"query_string":    func(r *nginxRequest) string { return r.args },
	"is_args":         func(r *nginxRequest) string { return "?"[:min(1, len(r.args))] },
	"request":         func(r *nginxRequest) string { return requestLine(r.Request) },
	"request_uri":     func(r *nginxRequest) string { return r.RequestURI },
	"request_method":  func(r *nginxRequest) string { return r.method },
	"scheme":          func(*nginxRequest) string { return "http" },
	"host":            func(r *nginxRequest) string { return cmp.Or(r.host, r.server.Names[0]) },
	"http_host":       func(r *nginxRequest) string { return r.Host },
	"hostname":        func(r *nginxRequest) string { return r.master.Container.Hostname },
	"server_name":     func(r *nginxRequest) string { return r.server.Names[0] },
	"server_addr":     func(r *nginxRequest) string { return r.Conn.Local.Addr().String() },
	"server_port":     func(r *nginxRequest) string { return strconv.Itoa(int(r.Conn.Local.Port())) },
	"server_protocol": func(r *nginxRequest) string { return r.Proto },
	"remote_addr":     func(r *nginxRequest) string { return r.Conn.Remote.Addr().String() },
	"remote_port":     func(r *nginxRequest) string { return strconv.Itoa(int(r.Conn.Remote.Port())) },
	"nginx_version":   func(r *nginxRequest) string { return r.master.Getenv("NGINX_VERSION") },
	"time_local":      func(r *nginxRequest) string { return r.master.Now().UTC().Format(accessLogTime) },
	"time_iso8601":    func(r *nginxRequest) string { return r.master.Now().UTC().Format("2006-01-02T15:04:05-07:00") },
	"remote_user": func(r *nginxRequest) string {
		user, _, _ := r.BasicAuth()
		return user
	},
	"proxy_add_x_forwarded_for": func(r *nginxRequest) string {
		return strings.Join(slices.Concat(r.Header["X-Forwarded-For"], []string{r.Conn.Remote.Addr().String()}), ", ")
	},
}

// nginxLogVariables are known only in a log, where a line has "-" for those that are not modelled.
var nginxLogVariables = strings.Fields(`status body_bytes_sent request_time upstream_addr upstream_status
	bytes_sent request_length request_id msec connection connection_requests pipe gzip_ratio ssl_protocol ssl_cipher
	upstream_response_time upstream_connect_time upstream_header_time upstream_response_length upstream_cache_status`)

func hasNginxVariable(name string, inLog bool) bool {
	isPrefixed := strings.HasPrefix(name, "http_") || strings.HasPrefix(name, "arg_")
	return nginxVariables[name] != nil || isPrefixed || inLog && slices.Contains(nginxLogVariables, name)
}

func (r *nginxRequest) variable(name string) string {
	if value := nginxVariables[name]; value != nil {
		return value(r)
	}
	if header, ok := strings.CutPrefix(name, "http_"); ok {
		values := r.Header.Values(strings.ReplaceAll(header, "_", "-"))
		if len(values) > 1 { // only newer versions join them
			r.giveUp("nginx's variable for a repeated header")
		}
		return strings.Join(values, ", ")
	}
	for pair := range strings.SplitSeq(r.args, "&") {
		if key, value, ok := strings.Cut(pair, "="); ok && strings.EqualFold("arg_"+key, name) {
			return value
		}
	}
	return ""
}

func (r *nginxRequest) expand(text string) string { return r.expandWith(text, r.variable) }

func (r *nginxRequest) expandWith(text string, variable func(name string) string) string {
	return nginxconf.Expand(text, func(name string) string {
		if r.expanded > maxNginxExpansion {
			r.giveUp("an nginx response with such long variables")
			return ""
		}
		value := variable(name)
		r.expanded += len(value) + len(r.args) // finding an argument reads them all
		return value
	})
}

func (r *nginxRequest) logVariable(name string, response network.Response) string {
	proxied := r.upstream.addr.IsValid()
	switch {
	case name == "status":
		return strconv.Itoa(response.Status)
	case name == "body_bytes_sent" && (r.method == http.MethodHead || response.Status == http.StatusNotModified):
		return "0"
	case name == "body_bytes_sent" && response.Size() >= 0:
		return strconv.FormatInt(response.Size(), 10)
	case name == "request_time":
		return fmt.Sprintf("%.3f", response.Delay.Seconds())
	case name == "upstream_addr" && proxied:
		return r.upstream.addr.String()
	case name == "upstream_status" && proxied:
		return strconv.Itoa(r.upstream.status)
	}
	return r.variable(name)
}

func (r *nginxRequest) logAccess(response network.Response) {
	logs := nginxLogs(r.block, "access_log")
	if slices.ContainsFunc(logs, func(d *nginxconf.Directive) bool { return nginxconf.LogFile(d) == "" }) {
		return
	}
	for _, d := range logs {
		format, isJSON, _ := r.site.LogFormat(cmp.Or(strings.Join(d.Args[1:], ""), "combined"))
		line := r.expandWith(format, func(name string) string {
			return escapeForLog(r.logVariable(name, response), isJSON)
		})
		r.Log(r.master.logs[nginxconf.LogFile(d)], line+"\n")
	}
}

func escapeForLog(value string, isJSON bool) string {
	if !isJSON {
		return escapeBytes(cmp.Or(value, "-"), `\x%02X`, func(c byte) bool { return c < ' ' || c == '"' || c == '\\' })
	}
	var quoted strings.Builder
	encoder := json.NewEncoder(&quoted)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value) // every string has an encoding
	return strings.TrimSuffix(quoted.String()[1:], "\"\n")
}

func (r *nginxRequest) logError(problem string) {
	message := fmt.Sprintf("%s, client: %s, server: %s, request: %q",
		problem, r.Conn.Remote.Addr(), r.server.Names[0], requestLine(r.Request))
	if r.upstream.addr.IsValid() {
		message += fmt.Sprintf(`, upstream: "http://%s"`, r.upstream.addr)
	}
	for _, file := range r.master.errorLogs(r.block, "error") {
		r.Log(file, r.master.logLine("error", fmt.Sprintf("%s, host: %q", message, r.Host)))
	}
}
