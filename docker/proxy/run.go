package proxy

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"time"

	"kuberow/docker/internal/agent/forward"
	"kuberow/docker/internal/agent/nameserver"
	"kuberow/internal/network/netmodel"
)

// Options of the container's command line.
type Options struct {
	ServiceCIDR string // taken as local
	DNS         string // address of the cluster's DNS
	Domain      string // cluster.local
	Upstream    string // resolver for other names: /etc/resolv.conf of the container
	Log         *slog.Logger
}

// maxTable bounds a line: a table of 10,000 endpoints is about 2 MB.
const maxTable = 64 << 20

// Run takes the service range and obeys the tables that come on in, until it
// ends or ctx does.
func Run(ctx context.Context, o Options, in io.Reader) error {
	services, err := netip.ParsePrefix(o.ServiceCIDR)
	if err != nil {
		return fmt.Errorf("route the service range %s: %w", o.ServiceCIDR, err)
	}
	if err := forward.Claim(services); err != nil {
		return err
	}
	var proxy forward.Proxy
	defer proxy.Close()
	addresses := netmodel.Addresses{Domain: o.Domain, Services: services}
	upstream := nameserver.Upstream(o.Upstream)
	dns, err := nameserver.Listen(net.JoinHostPort(o.DNS, "53"), Table{}.model(addresses), upstream)
	if err != nil {
		return err
	}
	defer dns.Close()
	lines := bufio.NewScanner(in)
	lines.Buffer(make([]byte, 0, 1<<16), maxTable)
	for lines.Scan() {
		var t Table
		if err := json.Unmarshal(lines.Bytes(), &t); err != nil {
			o.Log.Error("read the service table", "error", err)
			continue
		}
		model := t.model(addresses)
		if err := proxy.Set(proxy.Routes(model, services, dial)); err != nil {
			o.Log.Error("listen", "error", err)
		}
		dns.SetModel(model)
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("read tables: %w", err)
	}
	<-ctx.Done() // the input ended, the last table holds
	return nil
}

func dial(network string, _ netip.Addr, backend netip.AddrPort) (net.Conn, error) {
	return net.DialTimeout(network, backend.String(), 3*time.Second)
}
