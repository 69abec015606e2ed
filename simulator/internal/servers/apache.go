package servers

import (
	"fmt"
	"html"
	"io/fs"
	"net/http"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/options"
	"kuberow/simulator/internal/vfs"
)

const (
	apacheUser       = 33
	maxApacheConfig  = 256 << 10
	apacheHome       = "/usr/local/apache2"
	apacheRoot       = apacheHome + "/htdocs"
	apacheLogs       = apacheHome + "/logs"
	apachePIDFile    = apacheLogs + "/httpd.pid"
	apacheConfigFile = apacheHome + "/conf/httpd.conf"
	apacheConfig     = "# Only this configuration is simulated.\nListen 80\nDocumentRoot \"" + apacheRoot + "\"\n"
	apachePage       = "<html><head>\n<title>%s</title>\n</head><body>\n<h1>%s</h1>\n%s</body></html>\n"
)

// ApacheFiles returns the files that Apache's image needs.
func ApacheFiles() []vfs.Entry {
	return []vfs.Entry{
		{Path: apacheConfigFile, Mode: 0o644, Data: []byte(apacheConfig)},
		{Path: apacheRoot + "/index.html", Mode: 0o644, Data: []byte("<html><body><h1>It works!</h1></body></html>\n")},
		{Path: apacheLogs, Mode: fs.ModeDir | 0o755},
	}
}

// ApacheForeground is the image's script httpd-foreground.
func ApacheForeground(p *kernel.Process) int {
	return p.Become(Apache, append([]string{"httpd", "-DFOREGROUND"}, p.Args[1:]...))
}

// Apache is the Apache HTTP Server. Of any configuration but the default, only the ports are simulated. The variable
// HTTPD_VERSION holds its version.
func Apache(p *kernel.Process) int {
	o := options.Parse(p, p.Args[1:], options.Settings+"v D= f=")
	requireNoArguments(p, o.Operands)
	if o.Has("v") {
		p.Printf("Server version: %s\n", apacheVersion(p))
		return 0
	}
	a := &apacheMaster{file: o.String("f", apacheConfigFile)}
	if !path.IsAbs(a.file) {
		a.file = path.Join(apacheHome, a.file)
	}
	if !slices.Contains(o.All("D"), "FOREGROUND") {
		return daemonize(p, a.serve)
	}
	return a.serve(p)
}

func apacheVersion(p *kernel.Process) string {
	return path.Join("Apache", p.Getenv("HTTPD_VERSION")) + " (Unix)"
}

// apacheMaster is a running httpd.
type apacheMaster struct {
	*kernel.Process
	file      string
	isCustom  bool
	listeners []*network.Listener
}

func (a *apacheMaster) serve(p *kernel.Process) int {
	a.Process = p
	requireWorkerSwitch(p)
	if status := a.configure(p); status != 0 {
		return status
	}
	if err := writePIDFile(p, apachePIDFile); err != nil && !a.isCustom { // a custom one may name another file
		return p.Errorf("(%d)%v: AH00099: could not create %s", errno(err), err, apachePIDFile)
	}
	fmt.Fprintf(p.Stderr(), "[%s] [mpm_event:notice] [pid %d] AH00489: %s configured -- resuming normal operations\n",
		p.Now().UTC().Format("Mon Jan 02 15:04:05.000000 2006"), p.PID, apacheVersion(p))
	for _, restart := range []kernel.Signal{kernel.SIGHUP, kernel.SIGUSR1} {
		p.Handle(restart, func() { p.Fork(a.restart) })
	}
	return runWithPIDFile(p, kernel.SIGWINCH, func() string { return apachePIDFile })
}

// restart applies the current configuration. Unlike nginx, httpd exits if it cannot.
func (a *apacheMaster) restart(p *kernel.Process) int {
	if _, exited := a.Result(); !exited && a.configure(p) != 0 {
		a.Exit(1)
	}
	return 0
}

// configure reads the configuration, and replaces the listeners. p is the running process.
func (a *apacheMaster) configure(p *kernel.Process) (status int) {
	const custom = "httpd with a custom configuration"
	text, _ := p.FS().Peek(a.file, maxApacheConfig+1) // a file that is missing here may be in the real image
	addrs, isComplete := apacheAddresses(string(text))
	if addrs == nil || len(text) > maxApacheConfig {
		p.UnknownSetting(custom)
	}
	unknown := ""
	if a.isCustom = !isUnedited(p.FS(), a.file, apacheConfig); a.isCustom {
		unknown = custom
		network.StartDespite(p, custom)
	}
	if !isComplete {
		network.MayListen(a.Process, nil)
	}
	for _, l := range a.listeners {
		l.Close()
	}
	a.listeners = nil
	handler := func(r *network.Request) network.Response { return handleApache(a.Process, r) }
	for _, addr := range addrs {
		l := &network.Listener{Addr: addr, Unknown: unknown}
		if err := listenHTTP(a.Process, l, &network.Server{Handler: handler, Log: a.Stdout()}); err != nil {
			return p.Errorf("(%d)%v: AH00072: make_sock: could not bind to address %s", errno(err), err, addr)
		}
		a.listeners = append(a.listeners, l)
	}
	return 0
}

// apacheAddresses returns those of a configuration's Listen lines. They are not complete if it includes other files,
// or has such a line in a conditional section or with a variable.
func apacheAddresses(config string) (addrs []netip.AddrPort, isComplete bool) {
	isComplete = true
	depth := 0
	for line := range strings.Lines(strings.ToLower(config)) {
		words := append(strings.Fields(line), "", "")
		switch name := words[0]; {
		case strings.HasPrefix(name, "</"):
			depth--
		case strings.HasPrefix(name, "<"):
			depth++
		case name == "include" || name == "includeoptional":
			isComplete = false
		case name == "listen":
			addr, err := parseAddress(strings.Trim(words[1], `"`))
			if err != nil || depth > 0 || !addr.Addr().Is4() {
				isComplete = false
			} else if !slices.Contains(addrs, addr) {
				addrs = append(addrs, addr)
			}
		}
	}
	return addrs, isComplete
}

func handleApache(p *kernel.Process, r *network.Request) network.Response {
	files := asWorker(p.FS(), apacheUser)
	d := document{Response: network.Response{Status: http.StatusMethodNotAllowed}}
	if isRead(r) || r.Method == http.MethodPost {
		d = openDocument(files, apacheRoot, r)
	}
	if d.noIndex {
		d.listDirectory(files, r.URL.Path)
	}
	if d.Status != http.StatusOK {
		d.setPage(apachePage, d.statusLine(), http.StatusText(d.Status), "")
	}
	d.Header = slices.Insert(d.Header, 0, "Server: "+apacheVersion(p))
	d.Log = commonLog(p.Now(), r, d.Response) + "\n"
	return d.Response
}

// listDirectory makes the document an index page, if the directory is readable.
func (d *document) listDirectory(files *vfs.FS, urlPath string) {
	entries, err := files.ReadDir(d.file)
	if err != nil {
		return
	}
	var list strings.Builder
	for _, e := range entries {
		fmt.Fprintf(&list, "<li><a href=\"./%s\"> %s</a></li>\n", url.PathEscape(e.Name()), html.EscapeString(e.Name()))
	}
	title := "Index of " + html.EscapeString(path.Clean(urlPath))
	d.Status = http.StatusOK
	d.setPage(apachePage, title, title, "<ul>"+list.String()+"</ul>\n")
}
