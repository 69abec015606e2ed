package servers

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/options"
)

// Agnhost is Kubernetes' test program, with the subcommands that tutorials use.
func Agnhost(p *kernel.Process) int {
	if len(p.Args) < 2 {
		return p.NotSimulated("agnhost without a subcommand")
	}
	args := p.Args[2:]
	switch p.Args[1] {
	case "serve-hostname":
		return serveHostname(p, args)
	case "netexec":
		return netexec(p, args)
	case "liveness":
		requireNoArguments(p, args)
		return Liveness(p)
	case "pause":
		requireNoArguments(p, args)
		p.Printf("Paused\n")
		return runUntilSignal(p, goSignalStatus)
	}
	return p.NotSimulated("agnhost %s", p.Args[1])
}

// ServeHostname responds to every request with the pod's host name.
func ServeHostname(p *kernel.Process) int { return serveHostname(p, p.Args[1:]) }

func serveHostname(p *kernel.Process, args []string) int {
	o := options.Parse(p, args, options.Settings+"port= http close")
	port := o.String("port", "9376")
	alwaysClose := o.Has("close")
	mustListen(p, ":"+port, func(r *network.Request) network.Response {
		r.Close = r.Close || alwaysClose
		response := textf("%s", p.Container.Hostname)
		response.Log = logLine(p, "HTTP request from %s", r.RemoteAddr)
		return response
	})
	logf(p, "Serving on port %s.", port)
	return p.Linger(kernel.Forever)
}

// Liveness reports on /healthz that it is healthy for ten seconds, and then that it is not.
func Liveness(p *kernel.Process) int {
	const healthy = 10 * time.Second
	started := p.Monotonic()
	mustListen(p, ":8080", func(r *network.Request) network.Response {
		switch age := p.Monotonic().Sub(started); {
		case r.URL.Path == "/started":
			return textf("%v", age)
		case r.URL.Path == "/redirect":
			return redirect(http.StatusFound, r.URL.Query().Get("loc"))
		case r.URL.Path != "/healthz":
			return network.Text(http.StatusNotFound, "404 page not found\n")
		case age >= healthy:
			return network.Text(http.StatusInternalServerError, fmt.Sprintf("error: %v", age.Seconds()))
		}
		return textf("ok")
	})
	p.Sleep(healthy)
	network.HostOf(p).Changed()
	return runUntilSignal(p, goSignalStatus)
}

func redirect(status int, location string) network.Response {
	target, err := url.Parse(location)
	if err != nil {
		return network.Text(http.StatusBadRequest, fmt.Sprintf("invalid redirect: %q\n", location))
	}
	return network.Response{Status: status, Header: []string{"Location: " + target.String()}}
}

func netexec(p *kernel.Process, args []string) int {
	port := options.Parse(p, args, options.Settings+"http-port= udp-port=").String("http-port", "8080")
	mustListen(p, ":"+port, func(r *network.Request) network.Response {
		response := handleNetexec(p, r)
		response.Log = logLine(p, "GET %s", r.RequestURI)
		return response
	})
	logf(p, "Started HTTP server on port %s", port)
	return runUntilSignal(p, 0)
}

func handleNetexec(p *kernel.Process, r *network.Request) network.Response {
	switch r.URL.Path {
	case "/hostname", "/hostName":
		return textf("%s", p.Container.Hostname)
	case "/clientip":
		return textf("%s", r.RemoteAddr)
	case "/serverport":
		return textf("%d", r.Conn.Local.Port())
	case "/healthz", "/readyz":
		return textf("")
	case "/echo":
		return withCode(r, textf("%s", r.URL.Query().Get("msg")))
	case "/redirect":
		return withCode(r, redirect(http.StatusFound, r.URL.Query().Get("location")))
	case "/header":
		if key := r.URL.Query().Get("key"); key != "" {
			return textf("%s", r.Header.Get(key))
		}
		return r.NotSimulated("netexec's /header without a key")
	case "/dial", "/envvar", "/exit", "/shell", "/shutdown", "/upload":
		return r.NotSimulated("netexec's " + r.URL.Path)
	}
	return textf("NOW: %v", p.Now().UTC())
}

// withCode applies the parameter "code" to a response.
func withCode(r *network.Request, response network.Response) network.Response {
	code, err := strconv.Atoi(cmp.Or(r.URL.Query().Get("code"), strconv.Itoa(response.Status)))
	response.Status = code
	if err != nil || !isFinalStatus(code) {
		return network.Text(http.StatusBadRequest, "argument 'code' must be an HTTP status code\n")
	}
	return response
}

func isFinalStatus(code int) bool { return code >= 200 && code <= 999 }
