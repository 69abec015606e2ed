package network

import (
	"errors"
	"net/http"
	"net/netip"
	"slices"

	"kuberow/simulator/internal/kernel"
)

// downloadHost stands in for the internet where a container's downloads are assumed. It is reached like any address
// outside the cluster, so policies apply. RFC 5737 reserves its range.
var downloadHost = netip.AddrFrom4([4]byte{203, 0, 113, 251})

// assumesDownload reports whether a name whose lookup failed leads to downloadHost.
func assumesDownload(p *kernel.Process, name string, err error) bool {
	assume := p.Container.AssumeDownload
	isOutside := errors.Is(err, ErrOutsideName) || errors.Is(err, ErrNameServer)
	if assume == nil || !isOutside || !slices.Contains([]string{"curl", "wget"}, p.Name()) {
		return false
	}
	if !assume(name) {
		return false
	}
	p.Assume("the download from " + name)
	server := &Server{Handler: func(*Request) Response {
		return Text(http.StatusOK, "kuberow: this is a simulated response; nothing was downloaded\n")
	}}
	HostOf(p).network.downloads = &Listener{Certificate: PublicCertificate, Fallback: true, Accept: server.Accept}
	return true
}
