package servers

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/nginxconf"
	"kuberow/simulator/internal/vfs"
)

const (
	maxNginxRedirects = 10      // internal ones, as in nginx
	maxNginxTarget    = 4 << 10 // nginx has a higher limit, and responds to it in several ways

	nginxErrorPage = "<html>\r\n<head><title>%[1]s</title></head>\r\n<body>\r\n<center><h1>%[1]s</h1></center>\r\n" +
		"<hr><center>%[2]s</center>\r\n</body>\r\n</html>\r\n"
)

// nginxTitles has the statuses for which nginx has a page. An empty title is that of net/http.
var nginxTitles = map[int]string{
	301: "", 302: "", 303: "", 307: "", 308: "", 400: "", 401: "Authorization Required", 402: "", 403: "", 404: "",
	405: "Not Allowed", 406: "", 409: "", 410: "", 411: "", 412: "", 413: "", 414: "Request-URI Too Large", 415: "",
	416: "", 421: "", 429: "", 500: "", 501: "", 502: "", 503: "Service Temporarily Unavailable",
	504: "Gateway Time-out", 505: "", 507: "",
}

// nginxRequest is the state of one request. An internal redirect changes its URI, and routes it again.
type nginxRequest struct {
	*network.Request
	master *nginxMaster
	site   *nginxSite
	files  *vfs.FS

	server   *nginxconf.Server
	location *nginxconf.Location // nil if none matches
	block    *nginxconf.Block    // of the location, or else of the server

	method, host, uri, args string
	redirects               int
	inErrorPage             bool
	errorStatus             int // replaces the status of an error page's own response
	upstream                nginxExchange

	expanded int    // the bytes that variables have produced
	unknown  string // what is not simulated, if the response must be the error that says so
}

func (m *nginxMaster) handle(request *network.Request) network.Response {
	r := &nginxRequest{Request: request, master: m, site: m.site, files: m.workerFiles(), method: request.Method}
	valid := r.parse()
	r.server = r.site.FindServer(r.Conn.Local, r.host)
	if !valid { // nginx has not read the host yet
		r.server = r.site.DefaultServer(r.Conn.Local)
	}
	if r.server == nil {
		return request.NotSimulated("a connection to a port that nginx closed when it reloaded")
	}
	r.block = r.server.Block
	if unsupported := r.block.Unsupported(); unsupported != nil {
		return request.NotSimulated(unsupported.What)
	}
	var response network.Response
	switch {
	case r.unknown != "":
	case !valid:
		response = r.reject(http.StatusBadRequest)
	case r.method == http.MethodTrace:
		response = r.reject(http.StatusMethodNotAllowed)
	default:
		response = r.route()
	}
	if r.unknown == "" {
		r.addHeaders(&response)
	}
	if r.unknown != "" {
		if response.Stream != nil {
			response.Stream.Close()
		}
		return request.NotSimulated(r.unknown)
	}
	response.Delay = r.upstream.delay
	r.logAccess(response)
	return response
}

var (
	nginxMethod = regexp.MustCompile(`^[A-Z_-]+$`)
	nginxHost   = regexp.MustCompile(`^([\w-]+(?:\.[\w-]+)*)\.?(?::\d{1,4}|:[1-5]\d{4}|:6[0-4]\d{3}|:65[0-4]\d\d)?$`)
)

// parse sets the host, URI and arguments, and reports whether nginx accepts them.
func (r *nginxRequest) parse() (valid bool) {
	host := nginxHost.FindStringSubmatch(strings.ToLower(r.Host))
	plainTarget := strings.HasPrefix(r.RequestURI, "/") && !strings.Contains(r.RequestURI, "#")
	if host == nil && r.Host != "" || !plainTarget || len(r.RequestURI) > maxNginxTarget {
		r.unknown = "nginx's response to an unusual host or URL"
	}
	if host != nil {
		r.host = host[1]
	}
	r.args = r.URL.RawQuery
	r.uri, valid = normalizeURI(r.URL.Path)
	return valid && nginxMethod.MatchString(r.method) && (r.host != "" || !r.ProtoAtLeast(1, 1))
}

// normalizeURI merges slashes and resolves dots. Unlike path.Clean, it fails for a path that leaves the root.
func normalizeURI(decoded string) (string, bool) {
	var kept []string
	isDir := false
	for part := range strings.SplitSeq(decoded, "/") {
		isDir = part == "" || part == "." || part == ".."
		switch {
		case part == ".." && len(kept) == 0, strings.Contains(part, "\x00"):
			return "", false
		case part == "..":
			kept = kept[:len(kept)-1]
		case !isDir:
			kept = append(kept, part)
		}
	}
	if isDir {
		kept = append(kept, "")
	}
	return "/" + strings.Join(kept, "/"), true
}

// reject responds to a request that nginx does not route.
func (r *nginxRequest) reject(status int) network.Response {
	isAlways := func(d *nginxconf.Directive) bool { return len(d.Args) == 3 }
	if r.errorPageFor(status) != nil || slices.ContainsFunc(r.block.Inherited("add_header"), isAlways) {
		return r.giveUp("nginx's error_page or add_header for an invalid request")
	}
	return r.builtInPage(status)
}

func (r *nginxRequest) giveUp(what string) network.Response {
	r.unknown = cmp.Or(r.unknown, what)
	return network.Response{}
}

// route takes the request through nginx's phases.
func (r *nginxRequest) route() network.Response {
	r.location = nil
	r.block = r.server.Block
	if returns := r.block.Own("return"); returns != nil {
		return r.returnDirectly(returns[0])
	}
	if r.server.Patterns != nil && strings.HasSuffix(r.uri, "\n") { // unlike Go's $, PCRE's matches before it
		return r.giveUp("nginx's regular expression for a URL that ends in a line break")
	}
	location, addSlash := r.server.FindLocation(r.uri)
	if location != nil {
		r.location = location
		r.block = location.Block
	}
	if unsupported := r.block.Unsupported(); unsupported != nil {
		return r.giveUp(unsupported.What)
	}
	limit := r.block.Size("client_max_body_size", "1m")
	tooLarge := limit > 0 && int64(len(r.Data)) > limit && !r.inErrorPage
	switch {
	case tooLarge && r.ContentLength < 0:
		return r.giveUp("nginx's limit on a chunked request body")
	case tooLarge:
		r.logError(fmt.Sprintf("client intended to send too large body: %d bytes", len(r.Data)))
		return r.fail(http.StatusRequestEntityTooLarge)
	case addSlash:
		return r.redirectToDirectory()
	case r.block.Own("return") != nil:
		return r.returnDirectly(r.block.Own("return")[0])
	}
	if fallback, found := r.tryFiles(); !found {
		return r.fallBack(fallback)
	}
	if location != nil && location.Proxy != nil {
		return r.proxy()
	}
	return r.serveFiles()
}

// returnDirectly runs a return directive.
func (r *nginxRequest) returnDirectly(d *nginxconf.Directive) network.Response {
	status, _ := strconv.Atoi(d.Args[0]) // loading has checked it
	text := strings.Join(d.Args[1:], "")
	switch _, hasPage := nginxTitles[status]; {
	case status >= http.StatusBadRequest && text == "":
		return r.fail(status)
	case status < http.StatusBadRequest && hasPage:
		return r.redirectClient(status, r.expand(text))
	case status == http.StatusOK && r.isConditional():
		return r.giveUp("a conditional request to nginx's return directive")
	}
	response := network.Response{Status: cmp.Or(r.errorStatus, status), Body: r.expand(text)}
	if response.Status != http.StatusNoContent {
		response.Header = []string{"Content-Type: " + r.block.ContentType(r.uri)}
	}
	return response
}

// fallBack handles the last argument of try_files.
func (r *nginxRequest) fallBack(target string) network.Response {
	last := r.block.Own("try_files")[0].Args
	if code, isCode := strings.CutPrefix(last[len(last)-1], "="); isCode {
		status, _ := strconv.Atoi(code) // loading has checked it
		return r.fail(status)
	}
	uri, args, _ := strings.Cut(target, "?")
	return r.redirect(uri, args)
}

// redirect is an internal redirect, which the client does not see.
func (r *nginxRequest) redirect(uri, args string) network.Response {
	r.redirects++
	switch {
	case r.redirects > maxNginxRedirects:
		r.logError(fmt.Sprintf("rewrite or internal redirection cycle while internally redirecting to %q", uri))
		return r.builtInPage(http.StatusInternalServerError)
	case uri == "" || uri[0] == '@':
		return r.giveUp("nginx's internal redirect to an empty or named location")
	}
	r.uri = uri
	r.args = args
	return r.route()
}

func (r *nginxRequest) errorPageFor(status int) *nginxconf.Directive {
	for _, d := range r.block.Inherited("error_page") {
		if slices.Contains(d.Args, strconv.Itoa(status)) {
			return d
		}
	}
	return nil
}

// fail responds with the error page for a status.
func (r *nginxRequest) fail(status int) network.Response {
	d := r.errorPageFor(status)
	if d == nil || r.inErrorPage {
		return r.builtInPage(status)
	}
	r.inErrorPage = true
	r.errorStatus = status
	if code, replaces := strings.CutPrefix(d.Args[len(d.Args)-2], "="); replaces {
		r.errorStatus, _ = strconv.Atoi(code) // without a code, the page's own status stays
	}
	if r.method != http.MethodHead {
		r.method = http.MethodGet
	}
	uri, args, _ := strings.Cut(d.Args[len(d.Args)-1], "?")
	return r.redirect(uri, args)
}

func (r *nginxRequest) builtInPage(status int) network.Response {
	response := network.Response{Status: status}
	if title, found := nginxTitles[status]; found {
		title = fmt.Sprintf("%d %s", status, cmp.Or(title, http.StatusText(status)))
		response.Header = []string{"Content-Type: text/html"}
		response.Body = fmt.Sprintf(nginxErrorPage, title, r.signature())
	}
	return response
}

func (r *nginxRequest) signature() string {
	if r.block.Value("server_tokens", "on") == "off" {
		return "nginx"
	}
	return nginxVersion(r.master.Process)
}

func (r *nginxRequest) redirectClient(status int, location string) network.Response {
	response := r.builtInPage(status)
	response.Header = slices.Insert(response.Header, 0, "Location: "+r.absolute(location))
	return response
}

func (r *nginxRequest) redirectToDirectory() network.Response {
	return r.redirectClient(http.StatusMovedPermanently, withArgs(escapeURI(r.uri)+"/", r.args))
}

// absolute completes a Location header. It has the port on which nginx listens, even if the client used another.
func (r *nginxRequest) absolute(location string) string {
	if !strings.HasPrefix(location, "/") {
		return location
	}
	host := cmp.Or(r.host, r.Conn.Local.Addr().String())
	if port := r.Conn.Local.Port(); port != 80 {
		host += ":" + strconv.Itoa(int(port))
	}
	return "http://" + host + location
}

func withArgs(uri, args string) string {
	if args == "" {
		return uri
	}
	return uri + "?" + args
}

func escapeURI(uri string) string {
	isReserved := func(c byte) bool { return c <= ' ' || strings.IndexByte("\"#%<>?\\^`{|}", c) >= 0 }
	return escapeBytes(uri, "%%%02X", isReserved)
}

// escapeBytes formats the selected bytes of text, and all that are not ASCII.
func escapeBytes(text, format string, selects func(byte) bool) string {
	var escaped strings.Builder
	for _, c := range []byte(text) {
		if c >= 0x7f || selects(c) {
			fmt.Fprintf(&escaped, format, c)
		} else {
			escaped.WriteByte(c)
		}
	}
	return escaped.String()
}

var (
	// nginxSuccesses are the statuses to which add_header applies without "always".
	nginxSuccesses = []int{200, 201, 204, 206, 301, 302, 303, 304, 307, 308}
	nginxTextType  = regexp.MustCompile(`^Content-Type: (text/(html|xml|plain)|application/javascript)$`)
)

func (r *nginxRequest) addHeaders(response *network.Response) {
	charset := r.block.Value("charset", "off")
	if i := slices.IndexFunc(response.Header, nginxTextType.MatchString); i >= 0 && charset != "off" {
		isRedirect := response.Status == http.StatusMovedPermanently || response.Status == http.StatusFound
		if !isRedirect {
			response.Header[i] += "; charset=" + charset
		}
	}
	response.Header = slices.Insert(response.Header, 0, "Server: "+r.signature())
	for _, d := range r.block.Inherited("add_header") {
		applies := len(d.Args) == 3 || slices.Contains(nginxSuccesses, response.Status)
		if value := r.expand(d.Args[1]); applies && value != "" {
			response.Header = append(response.Header, d.Args[0]+": "+value)
		}
	}
	r.checkHeaders(response.Header)
}

func (r *nginxRequest) checkHeaders(lines []string) {
	if slices.ContainsFunc(lines, func(line string) bool { return strings.ContainsAny(line, "\r\n") }) {
		r.giveUp("a line break in a header from nginx")
	}
}
