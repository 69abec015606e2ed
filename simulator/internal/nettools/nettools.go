// Package nettools implements the network clients of simulated containers: curl, dig, getent, and BusyBox's wget, nc,
// ip, nslookup, ping and netstat.
package nettools

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
)

// Programs returns a new map of the programs by name.
func Programs() map[string]kernel.Program {
	return map[string]kernel.Program{
		"curl": curl, "getent": getent, "nc": nc, "netstat": netstat, "nslookup": nslookup, "ping": ping, "wget": wget,
		"dig": dig, "ip": ip,
	}
}

const formContentType = "Content-Type: application/x-www-form-urlencoded"

// explain adds the simulator's reason for a failure, if there is one, and returns 1.
func explain(p *kernel.Process, target string, err error) int {
	if needsInternet(target, err) {
		p.Missing("a download from " + target)
	}
	if line := network.Explain(target, err); line != "" {
		fmt.Fprint(p.Stderr(), line)
	}
	return 1
}

// needsInternet leaves out the names of Services, which a real node cannot resolve either.
func needsInternet(target string, err error) bool {
	if errors.Is(err, network.ErrNameServer) {
		suffix := path.Ext(strings.TrimSuffix(target, "."))
		return !slices.Contains([]string{"", ".svc", ".local"}, suffix)
	}
	return errors.Is(err, network.ErrOutsideName) || errors.Is(err, network.ErrUnreachable)
}

// mustResolve returns a host's first address, or exits as BusyBox does.
func mustResolve(p *kernel.Process, host, display string) netip.Addr {
	addrs, err := network.NewResolver(p).Resolve(host)
	if err != nil {
		p.Errorf("bad address '%s'", display)
		p.Exit(explain(p, host, err))
	}
	return addrs[0]
}

// parseURL assumes HTTP if the URL has no scheme.
func parseURL(raw string) (*url.URL, error) {
	if i := strings.Index(raw, "://"); i < 0 || strings.ContainsAny(raw[:i], "/?") {
		raw = "http://" + raw
	}
	return url.Parse(raw)
}

// requireHTTP abandons the command unless a request would go straight to an HTTP server.
func requireHTTP(p *kernel.Process, u *url.URL) {
	if u.Scheme != "http" && u.Scheme != "https" {
		p.NotSimulated("%s with the protocol %s", p.Name(), u.Scheme)
	}
	if variable := u.Scheme + "_proxy"; p.Getenv(variable) != "" {
		p.NotSimulated("%s with %s set", p.Name(), variable)
	}
}

// remoteName returns the last element of a URL's path, which may be empty.
func remoteName(u *url.URL) string { return u.Path[strings.LastIndex(u.Path, "/")+1:] }

func baseHeaders(u *url.URL, agent string) []string {
	header := []string{"Host: " + u.Host, "User-Agent: " + agent}
	if u.User != nil {
		password, _ := u.User.Password()
		header = append(header, basicAuth(u.User.Username()+":"+password))
	}
	return header
}

func basicAuth(credentials string) string {
	return "Authorization: Basic " + base64.StdEncoding.EncodeToString([]byte(credentials))
}

func headerName(line string) string {
	name, _, _ := strings.Cut(line, ":")
	return strings.ToLower(name)
}

// overrideHeaders replaces default headers with the user's. One without a value only removes the default.
func overrideHeaders(header, custom []string) []string {
	for _, line := range custom {
		header = slices.DeleteFunc(header, func(old string) bool { return headerName(old) == headerName(line) })
	}
	for _, line := range custom {
		if _, value, _ := strings.Cut(line, ":"); strings.TrimSpace(value) != "" {
			header = append(header, line)
		}
	}
	return header
}

// printHead writes the head of an HTTP message to standard error, with a prefix on each line.
func printHead(p *kernel.Process, prefix, head string) {
	for line := range strings.Lines(head) {
		fmt.Fprintf(p.Stderr(), "%s%s\n", prefix, strings.TrimRight(line, "\r\n"))
	}
}
