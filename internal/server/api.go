package server

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api"
	"kuberow/api/admission"
	"kuberow/api/admission/dynamic"
	"kuberow/api/aggregation"
	"kuberow/api/auth"
	"kuberow/api/auth/bootstrap"
	"kuberow/api/kinds"
	"kuberow/api/kinds/builtin"
	"kuberow/api/openapi"
	"kuberow/api/rest"
	"kuberow/api/stream"
	"kuberow/api/wire"
	"kuberow/controllers"
	"kuberow/internal/metrics"
	"kuberow/internal/nodeos"
	"kuberow/internal/server/internal/hints"
	"kuberow/internal/traffic"
)

// apiServer is the request pipeline.
type apiServer struct {
	*shared
	member      *member
	leader      *leadership
	keys        *credentials
	nodes       *virtualNodes
	settled     func(ctx context.Context, revision int64) error
	policyError func() error

	router     nodeRouter
	server     *api.Server
	registry   *kinds.Registry
	settings   *kinds.Cluster
	aggregator *aggregation.Aggregator
	metrics    *metrics.Server
	audit      *api.Audit // nil if auditing is off
	kept       atomic.Pointer[[]controllers.Kept]
	traffic    *traffic.Monitor
}

// monitorTraffic precedes build, so that the recorder stops after the last request.
func (a *apiServer) monitorTraffic(context.Context) error {
	c := &a.config
	a.traffic = &traffic.Monitor{
		Store: a.store, Clock: a.clock.Now, Log: a.log, WriteError: writeError,
		Record: c.RecordRequests, Faults: c.FaultInjection, Intercept: c.Intercept,
	}
	if c.RecordRequests {
		a.spawn(a.traffic.Run)
	}
	return nil
}

func (a *apiServer) build(ctx context.Context) (err error) {
	if err := a.loadSettings(); err != nil {
		return err
	}
	if a.registry, err = kinds.NewRegistry(builtin.Resources()...); err != nil {
		return err
	}
	a.plane.ReportIn(a.registry)
	a.router = nodeRouter{mode: a.mode, imported: a.stored.importedFrom != "", kubelet: a.leader.kubelet.Load}
	a.router.nodes = a.nodes
	a.router.remote = a.kubeletClient()
	streams := &stream.Handler{Nodes: a.router, Fail: writeError}
	if err := a.serveCustom(ctx, streams); err != nil {
		return err
	}
	aggregated := aggregation.Options{Store: a.store, Certificate: a.keys.pki.FrontProxy, Logger: a.log}
	if a.mode != historical { // aggregated servers would return their current state
		aggregated.Network = streams
	}
	if a.stored.importedFrom != "" { // ignore the APIServices: their servers are in the source
		a.aggregator = &aggregation.Aggregator{Options: aggregated}
	} else if a.aggregator, err = aggregation.Follow(ctx, aggregated); err != nil {
		return err
	}
	a.metrics = a.newMetrics()
	leader := &forwarder{node: a.member.node, peers: a.member.peers, fresh: a.member.fresh(), lab: a.config.Lab}
	connect := leader.atLeader(streams)
	if a.realNodes { // every member reaches their kubelets
		connect = streams
	}
	a.server, err = api.New(api.Config{
		RequestTimeout: a.config.RequestTimeout, PriorityAndFairness: a.config.PriorityAndFairness,
		MaxInflight: a.config.MaxInflight, MaxMutatingInflight: a.config.MaxMutatingInflight,
		Audit: a.audit, Traffic: a.traffic, Served: a.plane.Served(a.config.Served), Overhear: a.config.Overhear,
		Logger: a.plane.Logger(nodeos.APIServer, a.log),
		Store:  a.store, Views: a.views, Proposer: a.member.proposer, Registry: a.registry, Cluster: a.settings,
		Impersonate: auth.NewImpersonator().Impersonate, Clock: a.clock.Now, Random: a.random, UID: a.uid,
		Discovery: a.discovery(leader), Elsewhere: a.unstoredAPIs(leader),
		Connect: connect, Fresh: a.mentionMetrics(a.mentionSystemPods(leader.freshFor())), Aside: leader.aside,
		Types: openapi.TypeConverter, Prefixes: a.routes(leader),
	})
	if err != nil {
		return err
	}
	a.metrics.Reader = a.server.Reader()
	a.onStop(a.drain)
	return a.addAccessControl(streams)
}

func (a *apiServer) loadSettings() error {
	first, last, _ := a.config.nodePorts() // validated
	delegation, err := a.keys.pki.Delegation(a.config.RequestHeaders)
	a.settings = &kinds.Cluster{
		ServiceCIDRs: []string{a.config.ServiceClusterIPRange}, NodePortFirst: first, NodePortLast: last,
		EventTTL: a.config.EventTTL, Issuer: a.config.ServiceAccountIssuer, Delegation: delegation,
		ClusterDNS: a.config.serviceIP(10), ClusterDomain: a.config.ClusterDomain, CertificateCA: a.keys.pki.ServerCA(),
		AdvertiseAddress: a.config.AdvertiseAddress, SecurePort: cmp.Or(a.fixed.port, a.port),
		Encryption: &a.encryption.Keys,
	}
	return err
}

// routes returns the handlers for paths outside /api and /apis.
func (a *apiServer) routes(leader *forwarder) map[string]http.Handler {
	address := net.JoinHostPort(a.settings.AdvertiseAddress, strconv.Itoa(a.settings.SecurePort))
	schemas := openapi.Handler(a.registry, openapi.Options{Version: minorVersion, Others: a.aggregator})
	members := &membersHandler{store: a.store, node: a.member.node, peers: a.member.peers, advertise: a.member.advertise}
	return map[string]http.Handler{
		auth.OpenIDConfigPath: a.keys.accounts.ServeOpenIDConfig(func() string { return address }),
		auth.JWKSPath:         a.keys.accounts.ServeJWKS(),
		"/openapi/v2":         schemas, "/openapi/v3": schemas, "/openapi/v3/": schemas, // upstream lists all three
		traffic.RulesPath: http.HandlerFunc(a.traffic.ServeRules),
		URLsPath:          leader.atLeader(http.HandlerFunc(a.serveURLs)),
		nodeos.ShellPath:  http.HandlerFunc(a.serveShell),
		SettledPath:       leader.atLeader(http.HandlerFunc(a.serveSettled)),
		MembersPath:       leader.whoeverKnows(members), MembersPath + "/": leader.atLeader(members),
	}
}

// addAccessControl adds authentication, authorization and admission. All three read objects through the server.
func (a *apiServer) addAccessControl(streams *stream.Handler) error {
	reader := a.server.Reader()
	authz, err := auth.NewAuthorizer(a.config.AuthorizationMode, a.store, reader)
	if err != nil {
		return err
	}
	options := admission.Options{
		Source: a.store, Enable: a.config.EnableAdmissionPlugins, Disable: a.config.DisableAdmissionPlugins,
		ConfigFile: a.config.AdmissionConfigFile, Now: a.clock.Now, Logger: a.plane.Logger(nodeos.APIServer, a.log),
		Dynamic: dynamic.Config{
			Registry: a.registry, Network: streams, Reader: reader, Authorizer: authz, Types: a.server.SchemaOf,
		},
	}
	plugins, err := admission.Default(options)
	if err != nil {
		return err
	}
	a.keys.authn.Reader, a.keys.accounts.Reader, a.keys.accounts.Client = reader, reader, a.server.Client()
	a.settings.Access = auth.Access{Authorizer: authz, Authenticator: a.keys.authn}
	streams.Reader, streams.Authorizer = reader, authz
	a.server.Guard(a.keys.authn, authz)
	plugins = append(a.plane.Admission(options, plugins), a.policyWarning())
	if !a.config.NoHints && !a.realNodes && a.config.enables(hostPortsName) {
		plugins = append(plugins, hints.Plugin())
	}
	a.server.SetAdmission(plugins)
	if a.mode == replicated {
		a.member.peers.ServeOthers(http.HandlerFunc(a.forwarded))
	}
	return nil
}

// drain closes watches and gives other requests drainTimeout to finish. Only the first call waits.
func (a *apiServer) drain() error {
	if a.server.Stopping().Err() != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), drainTimeout)
	defer cancel()
	_ = a.server.Shutdown(ctx) // closing the listeners aborts the rest
	return nil
}

// takeProposals applies the rows that other processes insert into the proposal table.
func (a *apiServer) takeProposals(context.Context) error {
	a.spawn(a.server.TakeProposals)
	return nil
}

func writeError(w http.ResponseWriter, r *http.Request, err error) {
	wire.WriteStatus(w, r, rest.StatusOf(err))
}

// awaitQuorum returns when the members agree and the objects of a new cluster are there. One of them makes these.
func (a *apiServer) awaitQuorum(ctx context.Context) error {
	look := time.NewTicker(50 * time.Millisecond)
	defer look.Stop()
	said := time.Now().Add(3 * time.Second)
	for {
		if a.member.removed() {
			return errRemoved
		}
		if term, leads := a.member.node.Leads(); leads {
			err := a.ensureObjects(withTerm(ctx, term))
			if err == nil || ctx.Err() != nil {
				return err
			}
			a.log.Warn("failed to create the bootstrap objects; retrying", "error", err)
		} else if a.member.node.Status().Leader != 0 {
			short, cancel := context.WithTimeout(ctx, time.Second)
			err := a.member.node.ReadIndex(short)
			cancel()
			if _, found, getErr := a.store.Get(ctx, "/registry/namespaces/default", 0); err == nil && getErr == nil && found {
				return nil
			}
		}
		if !said.IsZero() && time.Now().After(said) {
			said = time.Time{}
			if a.log.Enabled(ctx, slog.LevelError) { // else the terminal is a learner's
				fmt.Fprintln(os.Stderr, "kuberow: waiting for a majority of the members")
			}
		}
		select {
		case <-look.C:
		case <-a.failed:
			return a.failure()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (a *apiServer) ensureObjects(ctx context.Context) error {
	return bootstrap.Ensure(ctx, bootstrap.Options{
		Settings: bootstrap.Settings{Cluster: a.settings, HostName: a.hostName(), Now: a.clock.Now()},
		Store:    a.store, Proposer: a.member.proposer, Registry: a.registry, UID: a.uid,
	})
}

// The controllers that the API server runs inside itself: --controllers does not name them.

func (a *apiServer) serverOwn() ([]controllers.Controller, error) {
	return controllers.ServerOwn(func() []controllers.Kept { return *a.kept.Load() }, a.aggregator.Check), a.keep(nil)
}

// keep sets the objects that the keeper maintains, given the other members that are up.
func (a *apiServer) keep(others []memberAddress) error {
	typed, err := bootstrap.KeptObjects(bootstrap.Settings{Cluster: a.settings, HostName: a.hostName(), Now: a.clock.Now()})
	if err != nil {
		return err
	}
	kept := make([]controllers.Kept, 0, len(typed))
	for _, t := range typed {
		obj := t.Object.(runtime.Object)
		a.addEndpoints(obj, others)
		if lease, ok := obj.(*coordinationv1.Lease); ok {
			holder := strings.ReplaceAll(*lease.Spec.HolderIdentity, bootstrap.UIDPlace, string(a.uid()))
			lease.Spec.HolderIdentity = &holder
		}
		kept = append(kept, controllers.Kept{
			Resource: t.GroupResource, Object: obj,
			Follow: func(have runtime.Object) bool { return bootstrap.Follow(have, t.Object) },
		})
	}
	a.kept.Store(&kept)
	return nil
}

// hostName is what the server's lease says.
func (a *apiServer) hostName() string {
	name, err := os.Hostname()
	if err != nil || a.mode == deterministic {
		return "kuberow"
	}
	return name
}
