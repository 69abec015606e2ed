package servers

import (
	"fmt"
	"html"
	"io/fs"
	"net/http"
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
	apacheRoot       = "/usr/local/apache2/htdocs"
	apacheLogs       = "/usr/local/apache2/logs"
	apachePIDFile    = apacheLogs + "/httpd.pid"
	apacheConfigFile = "/usr/local/apache2/conf/httpd.conf"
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

// Apache is the Apache HTTP Server with its default configuration. The variable HTTPD_VERSION holds its version.
func Apache(p *kernel.Process) int {
	o := options.Parse(p, p.Args[1:], "v D=")
	requireNoArguments(p, o.Operands)
	if o.Has("v") {
		p.Printf("Server version: %s\n", apacheVersion(p))
		return 0
	}
	readApacheConfig(p)
	if !slices.Contains(o.All("D"), "FOREGROUND") {
		return daemonize(p, serveApache)
	}
	return serveApache(p)
}

// readApacheConfig abandons p's command unless the configuration is the image's.
func readApacheConfig(p *kernel.Process) int {
	if !isUnedited(p.FS(), apacheConfigFile, apacheConfig) {
		p.UnknownSetting("httpd with a custom configuration")
	}
	return 0
}

func apacheVersion(p *kernel.Process) string {
	return path.Join("Apache", p.Getenv("HTTPD_VERSION")) + " (Unix)"
}

func serveApache(p *kernel.Process) int {
	requireWorkerSwitch(p)
	l := &network.Listener{Addr: network.AnyAddr(80)}
	handler := func(r *network.Request) network.Response { return handleApache(p, r) }
	if err := listenHTTP(p, l, &network.Server{Handler: handler, Log: p.Stdout()}); err != nil {
		return p.Errorf("(98)%v: AH00072: make_sock: could not bind to address %s", err, l.Addr)
	}
	if err := writePIDFile(p, apachePIDFile); err != nil {
		return p.Errorf("(%d)%v: AH00099: could not create %s", errno(err), err, apachePIDFile)
	}
	fmt.Fprintf(p.Stderr(), "[%s] [mpm_event:notice] [pid %d] AH00489: %s configured -- resuming normal operations\n",
		p.Now().UTC().Format("Mon Jan 02 15:04:05.000000 2006"), p.PID, apacheVersion(p))
	for _, restart := range []kernel.Signal{kernel.SIGHUP, kernel.SIGUSR1} {
		p.Handle(restart, func() { p.Fork(readApacheConfig) })
	}
	return runWithPIDFile(p, kernel.SIGWINCH, func() string { return apachePIDFile })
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
