package servers

import (
	"fmt"
	"net/http"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/options"
)

const busyBoxErrorPage = "<HTML><HEAD><TITLE>%[1]s</TITLE></HEAD>\n<BODY><H1>%[1]s</H1>\n%[2]s\n</BODY></HTML>\n"

// BusyBoxHTTPD is BusyBox's httpd, without CGI or a configuration file.
func BusyBoxHTTPD(p *kernel.Process) int {
	o := options.Parse(p, p.Args[1:], options.Settings+"f v p= h= c= r= u=")
	home := o.String("h", p.Dir)
	verbosity := len(o.All("v"))
	root := p.Path(home)
	if _, err := p.FS().Stat(root + "/"); err != nil {
		return p.Errorf("can't change directory to '%s': %v", home, err)
	}
	unknown := unknownBusyBoxSetting(p, o, root)
	if unknown != "" {
		network.StartDespite(p, unknown)
	}
	addr, err := parseAddress(o.String("p", "80"))
	if err != nil {
		return p.Errorf("bad address '%s'", o.String("p", ""))
	}
	serve := func(p *kernel.Process) int {
		server := &network.Server{Handler: busyBoxHandler(p, root, verbosity), Log: p.Stderr()}
		if unknown != "" {
			server.Handler = func(r *network.Request) network.Response { return r.NotSimulated(unknown) }
		}
		if err := listenHTTP(p, &network.Listener{Addr: addr}, server); err != nil {
			return p.Errorf("bind: %v", err)
		}
		return p.Linger(kernel.Forever)
	}
	if !o.Has("f") {
		verbosity = 0 // a daemon has no standard error
		return daemonize(p, serve)
	}
	return serve(p)
}

// unknownBusyBoxSetting returns a setting that changes httpd's responses, or "". None of them moves its port.
func unknownBusyBoxSetting(p *kernel.Process, o *options.Options, root string) string {
	for _, flag := range []string{"c", "r", "u"} {
		if o.Has(flag) {
			return "httpd -" + flag
		}
	}
	for _, name := range []string{"/etc/httpd.conf", root + "/httpd.conf"} {
		if _, err := p.FS().Stat(name); err == nil {
			return "httpd with a configuration file"
		}
	}
	return ""
}

func busyBoxHandler(p *kernel.Process, root string, verbosity int) network.Handler {
	return func(r *network.Request) network.Response {
		r.Close = true
		d := busyBoxDocument(p, root, r)
		if verbosity > 1 {
			d.Log = fmt.Sprintf("%s: url:%s\n", r.RemoteAddr, r.URL.Path)
		}
		if verbosity > 0 {
			d.Log += fmt.Sprintf("%s: response:%d\n", r.RemoteAddr, d.Status)
		}
		return d.Response
	}
}

func busyBoxDocument(p *kernel.Process, root string, r *network.Request) (d document) {
	if strings.HasPrefix(r.URL.Path, "/cgi-bin/") {
		return document{Response: r.NotSimulated("CGI")}
	}
	if !isRead(r) {
		d.Status = http.StatusNotImplemented
		d.setPage(busyBoxErrorPage, d.statusLine(), "The requested method is not recognized")
		return d
	}
	if d = openDocument(p.FS(), root, r); d.Status == http.StatusMovedPermanently {
		d.Status = http.StatusFound
	} else if d.Status != http.StatusOK {
		d.Status = http.StatusNotFound
		d.setPage(busyBoxErrorPage, d.statusLine(), "The requested URL was not found")
	}
	return d
}
