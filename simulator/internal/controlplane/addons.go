package controlplane

import (
	"strings"

	"kuberow/internal/model/nodeos"
	"kuberow/simulator/internal/images"
	"kuberow/simulator/internal/kernel"
)

var addOns = []struct {
	image, command string
	program        kernel.Program
}{
	{nodeos.DNSImage, "/coredns", coreDNS},
	{nodeos.ProxyImage, "/usr/local/bin/kube-proxy", kubeProxy},
}

// AddOn returns the image of CoreDNS or kube-proxy, in any version.
func (pl *Plane) AddOn(reference string) (images.Image, bool) {
	repository, _, _ := strings.Cut(reference, ":")
	for _, a := range addOns {
		if !strings.HasPrefix(a.image, repository+":") {
			continue
		}
		if !pl.images[a.image].Known {
			programs := map[string]kernel.Program{a.command: a.program}
			image := images.Custom(a.command, programs, false, 12<<20)
			image.Entrypoint = image.Cmd // a pod's args are flags
			image.Cmd = nil
			pl.images[a.image] = image
		}
		return pl.images[a.image], true
	}
	return images.Image{}, false
}

// kubeProxy checks only that its configuration file exists.
func kubeProxy(p *kernel.Process) int {
	for _, arg := range p.Args[1:] {
		if name, ok := strings.CutPrefix(arg, "--config="); ok {
			if _, err := readFile(p, name); err != nil {
				return fail(p, err)
			}
		}
	}
	p.Printf("kuberow: Services are built in, so kube-proxy and its settings have no effect.\n")
	return p.Linger(kernel.Forever)
}
