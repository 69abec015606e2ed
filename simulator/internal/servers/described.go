package servers

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"kuberow/internal/model/imagemodel"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
)

// Described returns the server that a lab describes.
func Described(d *imagemodel.Description) kernel.Program {
	return func(p *kernel.Process) int {
		ListenAsDescribed(p, d, false)
		return runUntilSignal(p, 0)
	}
}

// ListenAsDescribed serves a description until p exits. A path that it omits gets a placeholder's response.
// With fallback, another container of the pod keeps its ports.
func ListenAsDescribed(p *kernel.Process, d *imagemodel.Description, fallback bool) {
	handler := func(r *network.Request) network.Response {
		stated, found := d.Response(r.URL.Path)
		if !found {
			return guessResponse(p, r, "the path "+strconv.Quote(r.URL.Path))
		}
		return statedResponse(stated)
	}
	for _, port := range d.Ports {
		l := &network.Listener{Addr: network.AnyAddr(uint16(port)), Described: true, Fallback: fallback}
		if err := listenHTTP(p, l, &network.Server{Handler: handler, Log: p.Stderr()}); err != nil {
			logf(p, "listen tcp :%d: bind: %s", port, strings.ToLower(err.Error()))
			p.Exit(1)
		}
	}
}

func statedResponse(stated imagemodel.Response) network.Response {
	response := network.Text(cmp.Or(stated.Status, http.StatusOK), stated.Body)
	for _, name := range slices.Sorted(maps.Keys(stated.Headers)) {
		line := name + ": " + stated.Headers[name]
		if strings.EqualFold(name, "Content-Type") {
			response.Header[0] = line
		} else {
			response.Header = append(response.Header, line)
		}
	}
	return response
}
