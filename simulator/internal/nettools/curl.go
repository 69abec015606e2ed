package nettools

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/options"
)

const (
	curlVersion = "7.88.1"
	// The options in the last line ask for what happens anyway.
	curlOptions = `s|silent S|show-error v|verbose f|fail i|include I|head L|location k|insecure V|version
		o|output= O|remote-name D|dump-header= w|write-out= m|max-time= connect-timeout= cacert= resolve= url=
		X|request= H|header= A|user-agent= e|referer= u|user= d|data= data-raw= data-binary= json= g|globoff
		retry= retry-delay= retry-max-time= retry-connrefused retry-all-errors
		4|ipv4 q|disable N|no-buffer no-progress-meter no-keepalive noproxy= http1.1`
)

// The exit statuses of curl.
const (
	curlUnsupported = 1
	curlUsage       = 2
	curlBadURL      = 3
	curlResolve     = 6
	curlConnect     = 7
	curlPartial     = 18
	curlHTTPError   = 22
	curlWrite       = 23
	curlRead        = 26
	curlTimeout     = 28
	curlHandshake   = 35
	curlRedirects   = 47
	curlEmptyReply  = 52
	curlUntrusted   = 60
	curlCAFile      = 77
)

var (
	curlGlob     = regexp.MustCompile(`\{.*\}|\[\w+-\w+(:\d+)?\]`)
	curlVariable = regexp.MustCompile(`%\w*\{\w*\}|%%|\\[nrt]`)
)

func curl(p *kernel.Process) (status int) {
	o := options.Parse(p, p.Args[1:], curlOptions)
	if o.Has("V") {
		p.Printf("curl %s (simulated)\nProtocols: http https\n", curlVersion)
		return 0
	}
	urls := append(o.All("url"), o.Operands...)
	if len(urls) == 0 {
		p.Errorf("try 'curl --help' or 'curl --manual' for more information")
		return curlUsage
	}
	var outputs []options.Option // one for each URL, in order
	for _, option := range o.Given {
		if option.Name == "o" || option.Name == "O" {
			outputs = append(outputs, option)
		}
	}
	data := curlData(p, o)
	for i, raw := range urls {
		p.Step(1)
		if !o.Has("g") && curlGlob.MatchString(raw) {
			return p.NotSimulated("curl with a URL pattern")
		}
		t := &transfer{Process: p, options: o, data: data, started: p.Monotonic()}
		if i < len(outputs) {
			t.output = outputs[i]
		}
		status = t.runWithRetries(raw)
		t.writeOut(o.String("w", ""), status)
	}
	return status
}

// curlData returns the request's body, or nil if there is none.
func curlData(p *kernel.Process, o *options.Options) []byte {
	var parts []string
	for _, option := range o.Given {
		switch name, isFile := strings.CutPrefix(option.Value, "@"); {
		case option.Name != "d" && option.Name != "json" && !strings.HasPrefix(option.Name, "data-"):
		case !isFile || option.Name == "data-raw":
			parts = append(parts, option.Value)
		case option.Name == "d":
			parts = append(parts, strings.NewReplacer("\r", "", "\n", "").Replace(curlFile(p, name)))
		default:
			parts = append(parts, curlFile(p, name))
		}
	}
	if parts == nil {
		return nil
	}
	return []byte(strings.Join(parts, "&"))
}

func curlFile(p *kernel.Process, name string) string {
	if name == "-" {
		name = "/dev/stdin"
	}
	data, err := p.ReadFile(name)
	if err != nil {
		p.Errorf("Failed to open %s", name)
		p.Exit(curlRead)
	}
	return string(data)
}

// writeOut prints the format of -w.
func (t *transfer) writeOut(format string, status int) {
	if name, ok := strings.CutPrefix(format, "@"); ok {
		format = curlFile(t.Process, name)
	}
	for at := curlVariable.FindStringIndex(format); at != nil; at = curlVariable.FindStringIndex(format) {
		value, ok := t.variables(status)[format[at[0]:at[1]]]
		if !ok {
			t.NotSimulated("curl -w %s", format[at[0]:at[1]])
		}
		t.Printf("%s%s", format[:at[0]], value)
		format = format[at[1]:]
	}
	t.Printf("%s", format)
}

func (t *transfer) variables(status int) map[string]string {
	var code, contentType, remote string
	if t.reply.Response != nil {
		code = strconv.Itoa(t.reply.StatusCode)
		contentType = t.reply.Header.Get("Content-Type")
		remote = t.remote.Addr().String()
	}
	return map[string]string{
		`\n`: "\n", `\r`: "\r", `\t`: "\t", "%%": "%",
		"%{http_code}":     cmp.Or(code, "000"),
		"%{response_code}": cmp.Or(code, "000"),
		"%{content_type}":  contentType,
		"%{remote_ip}":     remote,
		"%{remote_port}":   strconv.Itoa(int(t.remote.Port())),
		"%{url_effective}": t.url.Redacted(),
		"%{size_download}": strconv.FormatInt(t.size, 10),
		"%{time_total}":    fmt.Sprintf("%.6f", t.Monotonic().Sub(t.started).Seconds()),
		"%{exitcode}":      strconv.Itoa(status),
	}
}
