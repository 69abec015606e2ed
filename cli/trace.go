package cli

import (
	"fmt"
	"net/textproto"
	"net/url"
	"strconv"
	"strings"

	"github.com/jmoiron/sqlx"
	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/internal/model/netmodel"
	"kuberow/server"
	"kuberow/server/datadir"
	"kuberow/server/settings"
	"kuberow/walkthrough/inspect/trace"
)

type traceOptions struct {
	dir, at, protocol, domain string
	workload                  string // the kind of the source, unless it is a pod
	headers                   []string
	request                   trace.Request
}

func traceCommand() *cobra.Command {
	var o traceOptions
	c := &cobra.Command{
		Use: "trace pod/NAME DESTINATION", Short: "Explain whether a pod can connect to a destination, step by step",
		Long: `Follow a connection through DNS, the Service, EndpointSlices, egress and ingress policies, and the target
port. Each line names the deciding object and its last change. The trace stops at the first step that fails, names the
likely mistake, and exits with status 1. If an import lacks what a step needs, the status is 2. It reads only the
database and sends no traffic.

The source can also be a workload, such as deploy/web, which stands for its newest running pod.
DESTINATION is HOST:PORT, pod/NAME:PORT, service/NAME:PORT, ingress/NAME, gateway/NAME, httproute/NAME or a URL.
The default port is 80, or that of a Gateway's listener.
--at takes ` + moments + `.`,
		Example: "  kuberow trace pod/client web:80\n  kuberow trace pod/client db.prod:5432 --at -5m\n" +
			"  kuberow trace pod/client pod/syslog:514/udp\n  kuberow trace pod/client ingress/shop/cart",
		Args: func(c *cobra.Command, args []string) error {
			if err := o.parse(args); err != nil {
				return misuse(c, "%w", err)
			}
			return nil
		},
		RunE: withDatabase(&o.dir, o.run),
	}
	dataDir(c, &o.dir)
	namespaced(c, &o.request.Namespace)
	c.Flags().StringVar(&o.at, "at", "now", "Revision or time to trace at")
	c.Flags().StringVar(&o.protocol, "protocol", "TCP", "Protocol: TCP or UDP")
	c.Flags().StringVar(&o.request.HTTPHost, "host", "", "Host header for an Ingress or route (default: its first)")
	c.Flags().StringVar(&o.request.Method, "method", "", "HTTP method for a Gateway (default GET)")
	c.Flags().StringArrayVarP(&o.headers, "header", "H", nil, "Header for a Gateway, as NAME:VALUE; can be repeated")
	c.Flags().StringVar(&o.domain, "cluster-domain", server.DefaultConfig().ClusterDomain,
		"DNS domain of the cluster; without this flag, a remembered one replaces the default")
	return cleansUpOnBrokenPipe(c)
}

var workloadKinds = map[string]string{
	"deploy": "deployment", "deployment": "deployment", "deployments": "deployment",
	"sts": "statefulset", "statefulset": "statefulset", "statefulsets": "statefulset",
	"ds": "daemonset", "daemonset": "daemonset", "daemonsets": "daemonset",
	"rs": "replicaset", "replicaset": "replicaset", "replicasets": "replicaset",
	"job": "job", "jobs": "job",
}

func (o *traceOptions) parse(args []string) error {
	if len(args) < 2 {
		return fmt.Errorf("expected a pod and a destination, such as pod/client web:80, got %q", args)
	}
	source := objectOf(args[:len(args)-1])
	kind, name, hasKind := strings.Cut(source, "/")
	if !hasKind {
		kind = "pod"
		name = source
	}
	o.workload = workloadKinds[strings.TrimSuffix(strings.ToLower(kind), ".apps")]
	knownKind := networkKind(kind) == "pod" || o.workload != ""
	if !knownKind || name == "" || strings.Contains(name, "/") {
		return fmt.Errorf("the source must be one pod/NAME, or a workload such as deploy/NAME, got %q",
			args[:len(args)-1])
	}
	o.request.Pod = name
	o.request.Method = strings.ToUpper(o.request.Method)
	o.request.Header = textproto.MIMEHeader{}
	for _, header := range o.headers {
		name, value, ok := strings.Cut(header, ":")
		value = strings.TrimSpace(value)
		if !ok {
			return fmt.Errorf("invalid header %q; expected NAME:VALUE", header)
		} else if strings.EqualFold(name, "Host") {
			o.request.HTTPHost = value
		} else {
			o.request.Header.Add(name, value)
		}
	}
	if err := o.parseDestination(args[len(args)-1]); err != nil {
		return err
	}
	o.request.Protocol = netmodel.Protocol(strings.ToUpper(o.protocol))
	if o.request.Protocol != netmodel.TCP && o.request.Protocol != netmodel.UDP {
		return fmt.Errorf("protocol %q is not supported; use TCP or UDP", o.protocol)
	}
	return nil
}

func (o *traceOptions) parseDestination(destination string) error {
	r := &o.request
	text := destination
	if kind, rest, ok := strings.Cut(text, "/"); ok && networkKind(kind) != "" {
		r.Kind = networkKind(kind)
		text = rest
	}
	if !strings.Contains(text, "://") {
		text = "//" + text
	}
	u, err := url.Parse(text)
	if err != nil || u.Hostname() == "" || strings.HasSuffix(u.Host, ":") {
		return fmt.Errorf("invalid destination %q; expected HOST:PORT with a numeric port", destination)
	}
	r.Host = u.Hostname()
	r.Path = u.Path
	r.Port = 80
	r.Query = u.RawQuery
	r.DefaultPort = u.Port() == ""
	suffix := strings.ToLower(u.Path)
	namesProtocol := suffix == "/tcp" || suffix == "/udp" || suffix == "/sctp"
	switch {
	case u.Scheme == "https":
		r.Port = 443
	case u.Scheme == "udp":
		o.protocol = u.Scheme
	case u.Scheme == "" && namesProtocol:
		o.protocol = suffix[1:]
		r.Path = ""
	}
	if u.Port() != "" {
		port, err := strconv.ParseUint(u.Port(), 10, 16)
		if err != nil || port == 0 {
			return fmt.Errorf("invalid port %s; expected 1 to 65535", u.Port())
		}
		r.Port = uint16(port)
	}
	return nil
}

func (o *traceOptions) clusterDomain(c *cobra.Command, db *sqlx.DB) (string, error) {
	if c.Flags().Changed("cluster-domain") {
		return o.domain, nil
	}
	stored, err := settings.Read(c.Context(), db)
	if err != nil {
		return "", err
	}
	return stored.ClusterDomain()
}

func (o *traceOptions) run(c *cobra.Command, db *sqlx.DB, _ []string) error {
	moment, err := momentIn(c, db, o.at)
	if err != nil {
		return err
	}
	snapshot, err := trace.Load(c.Context(), db, moment.Revision)
	if err != nil {
		return err
	}
	domain, err := o.clusterDomain(c, db)
	if err != nil {
		return fmt.Errorf("%w; pass --cluster-domain", err)
	}
	snapshot.SetDomain(domain)
	printNotices(c, snapshot.GapNotices(moment.Wanted))
	r := &o.request
	if o.workload != "" {
		if r.Pod, err = snapshot.PodOf(r.Namespace, o.workload, r.Pod); err != nil {
			return err
		}
		c.PrintErrf("Tracing from pod/%s\n", screen.Plain(r.Pod))
	}
	result, err := snapshot.Trace(o.request)
	if err != nil {
		return err
	}
	if datadir.HasRealNodes(c.Context(), db) {
		c.PrintErrln("kuberow: warning: on real nodes, this shows only what the objects specify; " +
			"the CNI plugin, kube-proxy and CoreDNS decide what happens")
	}
	width := screen.Of(c.OutOrStdout()).Width
	for _, line := range result.Lines() {
		if _, err := fmt.Fprintln(c.OutOrStdout(), trace.Wrap(screen.Plain(line), width)); err != nil {
			return err
		}
	}
	if !result.OK() {
		return ExitStatus(1)
	}
	if result.LacksInput {
		c.PrintErrln("kuberow: the import does not show whether this connection works; see the steps marked ?")
		return ExitStatus(2)
	}
	return nil
}
