package server

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/jmoiron/sqlx"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"kuberow/api/rest"
	"kuberow/api/wire"
	"kuberow/internal/base/atomicfile"
	"kuberow/internal/base/screen"
	"kuberow/internal/base/version"
	"kuberow/raftlog"
	"kuberow/server/nodes"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// Version is what /version and kuberow version say: the Kubernetes that is
// spoken, and who speaks.
const Version = version.Kubernetes + "+kuberow"

// minorVersion is the Kubernetes that the OpenAPI documents describe.
const minorVersion = "1." + version.KubernetesMinor

// Cluster is a running kuberow server.
type Cluster struct {
	*lifecycle
	*storage
	config     *settings.Settings
	nodes      nodes.Provider
	encryption *encryptionKeys
	api        *apiServer
	switches   *switches
	listeners  *listeners
	turns      *turns        // set in deterministic mode
	ready      chan struct{} // closed when /readyz begins to succeed
}

// Settled returns when nothing is left to do that the command line of a revision began, except for timers.
func (c *Cluster) Settled(ctx context.Context, revision int64) error {
	if c.turns != nil {
		return c.turns.settled()
	}
	if r := c.leader.Runner.Load(); r != nil {
		// kuberow controllers relies on this to return only after its change has taken effect.
		if err := c.switches.readSwitches(ctx); err != nil && !errors.Is(err, errOvertaken) {
			return err
		}
		defer c.api.refusals.Flush(context.WithoutCancel(ctx))
		return r.Settled(ctx, revision)
	}
	return nil
}

// BackOff makes the controllers wait for five seconds or more before they retry the writes that are failing now.
// A deterministic cluster has no early retries, and keeps its delays.
func (c *Cluster) BackOff() {
	if r := c.leader.Runner.Load(); r != nil && c.turns == nil {
		r.BackOff()
	}
}

// nodesSettled waits for the effects of changes to the nodes' files, which have no revision to pass to Settled.
func (c *Cluster) nodesSettled(ctx context.Context) (err error) {
	if r := c.leader.Runner.Load(); r != nil && c.config.Mode == settings.Single && c.config.SystemPods {
		_, err = r.Quiet(ctx, 10*time.Second)
	}
	return err
}

// Store is for reading what the running cluster writes.
func (c *Cluster) Store() *sqlstore.Store { return c.store }

// Database is for reading the file of the running cluster.
func (c *Cluster) Database() *sqlx.DB {
	if c.lazyViews != nil {
		if err := c.lazyViews(); err != nil { // a query of a view then fails too
			c.log.Error("failed to create the SQL views", "error", err)
		}
	}
	return c.store.Reader()
}

// Ready is the line that says where everything is, in the words of the system's shell: on Windows that is PowerShell.
func (c *Cluster) Ready() string {
	config := c.config.Kubeconfig()
	if whole, err := filepath.Abs(config); err == nil { // it is typed in another terminal, and people go to other directories
		config = whole
	}
	variable := "export KUBECONFIG=" + screen.QuotePath(config)
	if runtime.GOOS == "windows" {
		variable = `$env:KUBECONFIG="` + config + `"`
	}
	endpoints := ""
	if len(c.listeners.etcd.urls) > 0 {
		endpoints = ", etcdctl --endpoints " + strings.Join(c.listeners.etcd.urls, ",")
	}
	return fmt.Sprintf("kuberow: ready; %s, sqlite3 %s%s; pods are %s; in SQL, begin with SELECT * FROM start_here",
		variable, screen.QuotePath(c.config.Database()), endpoints, c.nodes.Describe())
}

// DataDir is the directory of the cluster.
func (c *Cluster) DataDir() string { return c.config.DataDir }

// Kubeconfig is the path of its admin's.
func (c *Cluster) Kubeconfig() string { return c.config.Kubeconfig() }

// Failed is closed when the cluster cannot go on: a listener ended, the disk is gone.
func (c *Cluster) Failed() <-chan struct{} { return c.failed }

// Stop shuts the components down in reverse start order. Containers keep running.
func (c *Cluster) Stop() error { return c.stop() }

// Member says how far this member of several is.
func (c *Cluster) Member() raftlog.Status { return c.member.node.Status() }

// Reigns says whether this member leads, and its controllers work.
func (c *Cluster) Reigns() bool { return c.member.node.Leader() && c.leader.Runner.Load() != nil }

// Excerpt reads the end of a member's log, where that member is.
func (c *Cluster) Excerpt(ctx context.Context, member uint64) (*raftlog.Excerpt, error) {
	if c.config.Mode != settings.Replicated || member == c.member.id {
		return c.member.node.Excerpt(ctx)
	}
	return c.member.peers.Excerpt(ctx, member)
}

// publish writes the kubeconfig and then serves the Kubernetes API, so the file exists once /readyz succeeds.
// The file works as soon as it appears, because connections wait on the port that is already bound.
func (c *Cluster) publish(around func(http.Handler) http.Handler) error {
	url := "https://" + net.JoinHostPort(c.config.ClientHost, strconv.Itoa(c.listeners.port))
	options := atomicfile.Options{NoSync: c.config.UnsafeNoFsync}
	err := writeKubeconfig(c.config.Kubeconfig(), url, c.api.keys.pki, options)
	if err == nil {
		c.listeners.serveAPI(around)
	}
	return err
}

// Failure returns the reason for [Cluster.Failed].
func Failure(c *Cluster) error { return c.failure() }

// Leftovers returns a line about what a stopped cluster has left on Docker, or "" if it has left nothing.
func Leftovers(c *Cluster) string { return c.leftovers }

// PrivateFiles returns the files with the server's credentials that their contents do not give away.
func PrivateFiles(c *Cluster) []string {
	if c.config.TokenAuthFile == "" {
		return nil
	}
	return []string{c.config.TokenAuthFile}
}

// AcceptsWorkers reports whether kubeadm join can work without further steps.
func AcceptsWorkers(c *Cluster) bool {
	return c.config.Runtime == settings.None && c.api.address().IsValid() && c.config.AnonymousAuth &&
		c.config.Enables("kubeadm-config")
}

// SettledPath is where another process learns what the file cannot tell: that nothing is left to do. GET /settled?revision=37
// answers when the command line that wrote revision 37 has settled, and with 504 when it has not within the timeout.
const SettledPath = "/settled"

func (a *apiServer) serveSettled(w http.ResponseWriter, req *http.Request) {
	text := req.URL.Query().Get("revision")
	revision, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		err = apierrors.NewBadRequest(fmt.Sprintf("revision=%q is not a number; use the form %s?revision=37",
			text, SettledPath))
	} else {
		ctx, cancel := context.WithCancel(req.Context())
		defer cancel()
		defer context.AfterFunc(a.server.Stopping(), cancel)() // the controllers have stopped by then
		err = a.settled(ctx, revision)
	}
	if err != nil {
		wire.WriteStatus(w, req, rest.StatusOf(err))
		return
	}
	fmt.Fprintln(w, "ok")
}
