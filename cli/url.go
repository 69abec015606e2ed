package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"kuberow/internal/base/screen"
	"kuberow/server"
	"kuberow/server/datadir"
	"kuberow/server/hostnet"
	"kuberow/walkthrough/classroom/play"
)

const urlKinds = "service/NAME, ingress/NAME, gateway/NAME or httproute/NAME"

type urlOptions struct {
	dir, namespace, port, host string
	https, all                 bool
}

func urlCommand() *cobra.Command {
	var o urlOptions
	c := &cobra.Command{
		Use:   "url (service/NAME | ingress/NAME | gateway/NAME | httproute/NAME)",
		Short: "Print a URL that reaches a Service, Ingress or Gateway from this machine",
		Long: `Print a loopback URL for the first port of a Service, or the first rule of an Ingress or route.

The server opens a free port for a ClusterIP Service, for each host of a rule, and if the usual port is unavailable.
Such a URL needs no entry in the hosts file, and works until the server stops or the leader changes.`,
		Example: "  curl $(kuberow url service/web)\n  kuberow url service/web --port metrics\n" +
			"  kuberow url ingress/shop --all",
		Args: func(c *cobra.Command, args []string) error {
			if oneObject(c, args) != nil {
				return misuse(c, "expected "+urlKinds)
			}
			return nil
		},
		RunE: o.run,
	}
	serverDir(c.Flags(), &o.dir)
	namespaced(c, &o.namespace)
	c.Flags().StringVar(&o.port, "port", "", "Name or number of the Service port or the Gateway's listener")
	c.Flags().StringVar(&o.host, "host", "", "Host of the rule")
	c.Flags().BoolVar(&o.https, "https", false, "Connect to the Ingress or Gateway with TLS")
	c.Flags().BoolVar(&o.all, "all", false, "List every port or rule with its URL")
	return c
}

// networkKind returns the singular name of a kind that url or trace accepts, or "".
func networkKind(spelling string) string {
	switch strings.TrimSuffix(strings.TrimSuffix(strings.ToLower(spelling), ".networking.k8s.io"), ".gateway") {
	case "service", "services", "svc":
		return "service"
	case "ingress", "ingresses", "ing":
		return "ingress"
	case "gateway", "gateways", "gtw":
		return "gateway"
	case "httproute", "httproutes":
		return "httproute"
	case "pod", "pods", "po":
		return "pod"
	}
	return ""
}

func (o *urlOptions) run(c *cobra.Command, args []string) error {
	kind, name, _ := strings.Cut(objectOf(args), "/")
	switch kind = networkKind(kind); {
	case kind == "" || kind == "pod":
		return Usage("expected "+urlKinds+", got %q; kubectl expose creates a Service", objectOf(args))
	case kind == "service" && (o.host != "" || o.https):
		return misuse(c, "--host and --https apply only to an Ingress or a Gateway")
	case kind == "ingress" && o.port != "":
		return misuse(c, "--port applies only to a Service or a Gateway")
	}
	urls, err := o.fetch(c.Context(), kind, name)
	if err != nil {
		return err
	}
	if play.InsideHosted() && screen.Of(c.OutOrStdout()).Terminal {
		c.PrintErrln("This address works only in your terminals. The Application tab shows Services and Ingresses.")
	}
	for _, u := range urls {
		if u.Warning != "" {
			c.PrintErrln("kuberow: warning:", screen.Plain(u.Warning))
		}
		if o.all {
			u.URL += "\t" + screen.Plain(u.Target)
		}
		if _, err := fmt.Fprintln(c.OutOrStdout(), u.URL); err != nil || !o.all {
			return err
		}
	}
	return nil
}

func (o *urlOptions) fetch(ctx context.Context, kind, name string) (urls []hostnet.URL, err error) {
	client, err := clientOf(o.dir, "kuberow url")
	if err != nil {
		return nil, err
	}
	result := client.Post().AbsPath(server.URLsPath).Param("namespace", o.namespace).Param(kind, name).
		Param("port", o.port).Param("host", o.host).Param("https", strconv.FormatBool(o.https)).Do(ctx)
	switch err := result.Error(); {
	case errors.As(err, new(*net.OpError)):
		return nil, datadir.NotRunning(o.dir)
	case apierrors.IsNotFound(err):
		return nil, fmt.Errorf("%w in namespace %s", err, o.namespace)
	case err != nil:
		return nil, err
	}
	body, _ := result.Raw()
	err = json.Unmarshal(body, &urls)
	return urls, err
}
