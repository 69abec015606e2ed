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
	"kuberow/server/datadir"
)

// Clusters with one seed, and copies of a data directory, have the same keys. So the kubeconfig of a stopped cluster
// can reach another one that now has its port, while the commands that read the database see the stopped one.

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
	} else if other := otherDataDir(datadir.Default()); other != "" && screen.Of(c.ErrOrStderr()).Terminal {
		fmt.Fprintf(c.ErrOrStderr(), "kuberow: warning: this command reads %s, but KUBECONFIG is for the cluster in %s\n",
			datadir.Default(), screen.Plain(other))
	}
}

// otherDataDir returns the data directory that KUBECONFIG is in, or "" if that is dir, one of its members or none.
func otherDataDir(dir string) string {
	kubeconfig := os.Getenv("KUBECONFIG")
	other := filepath.Dir(kubeconfig)
	own, err := os.Stat(dir)
	isChosen := os.Getenv("KUBEROW_DATA_DIR") != ""
	if err != nil || isChosen || kubeconfig == "" || !isFile(filepath.Join(other, "cluster.db")) {
		return ""
	}
	for _, candidate := range []string{other, filepath.Dir(other)} {
		if info, err := os.Stat(candidate); err == nil && os.SameFile(own, info) {
			return ""
		}
	}
	return other
}
