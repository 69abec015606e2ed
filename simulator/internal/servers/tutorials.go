package servers

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"time"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/options"
)

// Script returns an interpreter, such as node, that can only run the image's own application.
func Script(file string, application kernel.Program) kernel.Program {
	return func(p *kernel.Process) int {
		if len(p.Args) != 2 || p.Path(p.Args[1]) != file {
			return p.NotSimulated("the program %s", p.Name())
		}
		return application(p)
	}
}

// Greeting returns a server that responds with a text, in which $HOSTNAME stands for the pod's host name.
func Greeting(address, text string) kernel.Program {
	return func(p *kernel.Process) int {
		mustListen(p, address, func(*network.Request) network.Response {
			return textf("%s", strings.ReplaceAll(text, "$HOSTNAME", p.Container.Hostname))
		})
		return p.Linger(kernel.Forever)
	}
}

// Bootcamp returns the application of the tutorial Learn Kubernetes Basics.
func Bootcamp(version int) kernel.Program {
	return func(p *kernel.Process) int {
		const timeFormat = "2006-01-02T15:04:05.000Z"
		host := p.Container.Hostname
		started := p.Now().UTC()
		requests := 0
		mustListen(p, ":8080", func(*network.Request) network.Response {
			requests++
			response := textf("Hello Kubernetes bootcamp! | Running on: %s | v=%d\n", host, version)
			response.Log = fmt.Sprintf(
				"Running On: %s | Total Requests: %d | App Uptime: %.3f seconds | Log Time: %s\n",
				host, requests, p.Now().Sub(started).Seconds(), p.Now().UTC().Format(timeFormat))
			return response
		})
		p.Printf("Kubernetes Bootcamp App Started At: %s | Running On:  %s \n\n", started.Format(timeFormat), host)
		return p.Linger(kernel.Forever)
	}
}

// HelloApp returns Google's sample application hello-app.
func HelloApp(version int) kernel.Program {
	return func(p *kernel.Process) int {
		port := cmp.Or(p.Getenv("PORT"), "8080")
		mustListen(p, ":"+port, func(r *network.Request) network.Response {
			response := textf("Hello, world!\nVersion: %d.0.0\nHostname: %s\n", version, p.Container.Hostname)
			response.Log = logLine(p, "Serving request: %s", r.URL.Path)
			return response
		})
		logf(p, "Server listening on port %s", port)
		return runUntilSignal(p, goSignalStatus)
	}
}

// HTTPEcho is HashiCorp's http-echo, which responds with the text in its arguments.
func HTTPEcho(p *kernel.Process) int {
	const usageStatus = 127
	o := options.Parse(p, p.Args[1:], options.Settings+"text= listen= status-code=")
	text := o.String("text", p.Getenv("ECHO_TEXT"))
	address := o.String("listen", ":5678")
	status := o.Int("status-code", http.StatusOK)
	switch {
	case text == "":
		fmt.Fprintln(p.Stderr(), "Missing -text option or ECHO_TEXT env var!")
		return usageStatus
	case len(o.Operands) > 0:
		fmt.Fprintln(p.Stderr(), "Too many arguments!")
		return usageStatus
	case !isFinalStatus(status):
		return p.UnknownSetting("http-echo -status-code=%d", status)
	}
	mustListen(p, address, func(r *network.Request) network.Response {
		if r.URL.Path == "/health" {
			return textf("%s\n", `{"status":"ok"}`)
		}
		response := network.Text(status, text+"\n")
		response.Log = logLine(p, "%s %s %q %d %d %q",
			r.Host, r.RemoteAddr, requestLine(r), status, response.Size(), r.UserAgent())
		return response
	})
	logf(p, "[INFO] server is listening on %s", address)
	return runUntilSignal(p, goSignalStatus)
}

// EchoServer describes each request, as in the tutorial Using Source IP.
func EchoServer(p *kernel.Process) int {
	mustListen(p, ":8080", func(r *network.Request) network.Response {
		headers := []string{"host=" + r.Host}
		for _, line := range network.HeaderLines(r.Header) {
			name, value, _ := strings.Cut(line, ": ")
			headers = append(headers, strings.ToLower(name)+"="+value)
		}
		response := textf("Hostname: %s\n\nCLIENT VALUES:\nclient_address=%s\ncommand=%s\nreal path=%s\n\n"+
			"HEADERS RECEIVED:\n%s\nBODY:\n%s\n", p.Container.Hostname, r.Conn.Remote.Addr(), r.Method, r.RequestURI,
			strings.Join(headers, "\n"), cmp.Or(string(r.Data), "-no body in request-"))
		response.Log = commonLog(p.Now(), r, response) + "\n"
		return response
	})
	return runUntilSignal(p, 0)
}

// The autoscaling walkthrough's load generator pauses 10 ms between requests. With these figures it causes 650m of
// load, which needs seven replicas, as in the walkthrough.
const (
	hpaCost    = 130 * time.Millisecond
	hpaLatency = 190 * time.Millisecond
)

// HPAExample is the PHP page of the autoscaling walkthrough, which is expensive to compute.
func HPAExample(p *kernel.Process) int {
	mustListen(p, ":80", func(r *network.Request) network.Response {
		response := network.Text(http.StatusNotFound, "Not Found\n")
		if r.URL.Path == "/" || r.URL.Path == "/index.php" {
			p.Container.AddCPU(hpaCost)
			response = textf("OK!")
			response.Delay = hpaLatency
		}
		response.Log = commonLog(p.Now(), r, response) + "\n"
		return response
	})
	return runUntilSignal(p, 0)
}

// GoProxy is the open port in the tutorial on TCP probes.
func GoProxy(p *kernel.Process) int {
	mustListen(p, ":8080", func(r *network.Request) network.Response { return r.NotSimulated("goproxy's HTTP proxy") })
	return runUntilSignal(p, goSignalStatus)
}

// TwoPorts is the application of the network policy recipes, with a greeting on port 8000 and metrics on 5000.
func TwoPorts(p *kernel.Process) int {
	requests := 0
	mustListen(p, ":8000", func(*network.Request) network.Response {
		requests++
		return textf("Hello from HTTP server.\n")
	})
	mustListen(p, ":5000", func(r *network.Request) network.Response {
		if r.URL.Path != "/metrics" {
			return network.Text(http.StatusNotFound, "404 page not found\n")
		}
		return textf("http.requests=%d\ngo.goroutines=5\ngo.cpus=1\n", requests)
	})
	return runUntilSignal(p, goSignalStatus)
}
