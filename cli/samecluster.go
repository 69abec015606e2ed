package cli

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/internal/base/screen"
	"kuberow/server"
	"kuberow/server/datadir"
)

// Copies of a data directory have the same keys. So the kubeconfig of a stopped cluster can reach another one that now
// has its port, while the commands that read the database see the stopped one.

var errOtherCluster = errors.New("another cluster is using its address")

const handshakeTimeout = 2 * time.Second

// checkSameCluster returns an error if the kubeconfig in dir leads to a server that does not use the database there.
func checkSameCluster(dir string) error {
	member := datadir.FirstDir(dir)
	if !isFile(filepath.Join(member, "cluster.db")) { // under wire and replay, there is only a kubeconfig
		return nil
	}
	// Testing the lock excludes a starting server for a moment, so that is done only if the port is in use.
	conn, config := dialLocalServer(filepath.Join(member, "kubeconfig"))
	if conn == nil {
		return nil
	}
	defer conn.Close()
	running, err := datadir.IsRunning(member)
	switch {
	case running, errors.Is(err, fs.ErrPermission): // a user who cannot open the lock cannot read the database either
		return nil
	case !isTrusted(conn, config):
		return nil
	case err != nil:
		return err
	}
	return fmt.Errorf("the server of %s is not running, and %w; change to that cluster's directory, "+
		"or set KUBEROW_DATA_DIR", member, errOtherCluster)
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// dialLocalServer returns a connection to a kubeconfig's server if that listens on this machine, and otherwise nil.
func dialLocalServer(kubeconfig string) (net.Conn, *rest.Config) {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return nil, nil
	}
	address, err := url.Parse(config.Host)
	if err != nil || !isLocal(address.Hostname()) {
		return nil, nil
	}
	config.ServerName = cmp.Or(config.ServerName, address.Hostname())
	conn, err := (&net.Dialer{Timeout: handshakeTimeout}).DialContext(context.Background(), "tcp", address.Host)
	if err != nil {
		return nil, nil
	}
	return conn, config
}

// isTrusted reports whether a client may accept the server's certificate. It sends no request.
// If the server has other keys, clients report that themselves.
func isTrusted(conn net.Conn, config *rest.Config) bool {
	trust, err := rest.TLSConfigFor(rest.AnonymousClientConfig(config))
	if err != nil || trust == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), handshakeTimeout)
	defer cancel()
	return tls.Client(conn, trust).HandshakeContext(ctx) == nil || ctx.Err() != nil // a busy server may yet respond
}

// isLocal keeps the kubeconfig in someone else's data directory from making a command connect to another machine.
func isLocal(host string) bool {
	ip := net.ParseIP(host)
	if host == "localhost" || ip.IsLoopback() {
		return true
	}
	own, _ := net.InterfaceAddrs() // without them, only loopback is known to be local
	return slices.ContainsFunc(own, func(address net.Addr) bool {
		network, ok := address.(*net.IPNet)
		return ok && network.IP.Equal(ip)
	})
}

// warnAboutOtherCluster runs before a command that reads the database. A user who names a directory means that one.
func warnAboutOtherCluster(c *cobra.Command, _ []string) {
	if c.Flags().Changed("data-dir") {
		return
	}
	if err := checkSameCluster(datadir.Default()); errors.Is(err, errOtherCluster) {
		fmt.Fprintln(c.ErrOrStderr(), "kuberow: warning:", err)
	} else if other := otherCluster(datadir.Default()); other != "" && screen.Of(c.ErrOrStderr()).Terminal {
		fmt.Fprintf(c.ErrOrStderr(), "kuberow: warning: this command reads %s, but KUBECONFIG is for the cluster in %s\n",
			datadir.Default(), screen.Plain(other))
	}
}

// otherCluster returns the data directory, or else the file, of the kuberow cluster in KUBECONFIG. It returns "" if
// there is none, if it is the one in dir, or if the user has chosen dir.
func otherCluster(dir string) string {
	if _, err := os.Stat(dir); err != nil || os.Getenv("KUBEROW_DATA_DIR") != "" {
		return ""
	}
	members, _ := datadir.MemberDirs(dir) // without them, every cluster is another
	// All kuberow clusters have one name, and the first file that defines a name wins.
	for _, file := range filepath.SplitList(os.Getenv("KUBECONFIG")) {
		if target, err := filepath.EvalSymlinks(file); err == nil {
			file = target
		}
		place := filepath.Dir(file)
		isOwn := func(member string) bool { return datadir.SameFile(member, place) }
		inDataDir := filepath.Base(file) == "kubeconfig" && isFile(filepath.Join(place, "cluster.db"))
		if !inDataDir { // it may be a copy
			address := kuberowAddress(file)
			if address == "" {
				continue
			}
			place = file
			isOwn = func(member string) bool { return kuberowAddress(filepath.Join(member, "kubeconfig")) == address }
		}
		if slices.ContainsFunc(members, isOwn) {
			return ""
		}
		return place
	}
	return ""
}

// kuberowAddress returns the server of a kubeconfig's current context if that is a kuberow cluster, and otherwise "".
func kuberowAddress(kubeconfig string) string {
	if !isFile(kubeconfig) { // reading a pipe would take its content from the client
		return ""
	}
	config, err := clientcmd.LoadFromFile(kubeconfig)
	if err != nil {
		return ""
	}
	current := config.Contexts[config.CurrentContext]
	cluster := config.Clusters[server.KubeconfigCluster]
	if current == nil || cluster == nil || current.Cluster != server.KubeconfigCluster {
		return ""
	}
	return cluster.Server
}
