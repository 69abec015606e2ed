package server

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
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
	"kuberow/api/oldest"
	"kuberow/api/openapi"
	"kuberow/api/refusals"
	"kuberow/api/rest"
	"kuberow/api/stream"
	"kuberow/api/traffic"
	"kuberow/api/wire"
	"kuberow/controllers"
	"kuberow/internal/model/nodeos"
	"kuberow/server/internal/hints"
	"kuberow/server/internal/plane"
	"kuberow/server/metrics"
	"kuberow/server/nodes"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// apiServer is the request pipeline.
type apiServer struct {
	*lifecycle
	config     *settings.Settings
	sources    *sources
	store      *sqlstore.Store
	views      <-chan struct{}
	lazyViews  func() error // see database
	member     *member
	leader     *nodes.Leader
	keys       *credentials
	encryption *encryptionKeys
	plane      *plane.Components // nil without system pods
	port       int               // of the HTTPS listener

	pods       *nodes.Access
	secrets    *secretGuard
	server     *api.Server
	registry   *kinds.Registry
	cluster    *kinds.Cluster
	aggregator *aggregation.Aggregator
	metrics    *metrics.Server
	traffic    *traffic.Monitor
	refusals   *refusals.Recorder // nil if the cluster takes no writes
	versions   *oldest.Checker    // nil without --oldest-version
	kept       atomic.Pointer[[]controllers.Kept]

	settled func(ctx context.Context, revision int64) error

	urlsAllowed atomic.Bool // see AllowURLs
}

// buildAPI returns an API server that is not yet listening.
func buildAPI(
	ctx context.Context, p *prepared, s *storage, hooks hooks, settled func(context.Context, int64) error,
) (*apiServer, error) {
	a := &apiServer{
		lifecycle: p.life, config: p.config, sources: p.sources, keys: p.keys, encryption: p.encryption, port: p.ports.port,
		store: s.store, views: s.views, member: s.member, leader: s.leader, plane: s.plane, settled: settled,
		lazyViews: s.lazyViews,
	}
	a.secrets = newSecretGuard(p.config, s.member, p.encryption)
	a.pods = p.nodes.Access(nodes.Routing{
		Leader: s.leader, Store: s.store, Now: p.sources.clock.Now, Baseline: s.baseline, KubeletTLS: p.keys.kubeletTLS,
		Reader: func() kinds.Reader { return a.server.Reader() },
	})
	a.monitorTraffic(hooks.intercept)
	if err := a.checkVersions(hooks.tooNew); err != nil {
		return nil, err
	}
	audit := p.audit
	if audit == nil && a.plane != nil {
		audit = a.plane.Audit(a.log)
		a.onStop(func() error { audit.Close(); return nil })
	}
	return a, a.build(ctx, audit, hooks)
}

// monitorTraffic precedes build, so that the recorders stop after the last request.
func (a *apiServer) monitorTraffic(intercept traffic.Interceptor) {
	a.traffic = &traffic.Monitor{
		Store: a.store, Clock: a.sources.clock.Now, Log: a.log, WriteError: writeError,
		Record: a.config.RecordRequests, Faults: a.config.FaultInjection, Intercept: intercept,
	}
	if a.config.RecordRequests {
		a.spawn(a.traffic.Run)
	}
	if a.config.Mode.Writable() {
		a.refusals = refusals.New(a.store, a.log)
	}
	if a.config.Mode.Live() { // otherwise each turn flushes
		a.spawn(a.refusals.Run)
	}
}

func (a *apiServer) build(ctx context.Context, audit *api.Audit, hooks hooks) (err error) {
	if err := a.describeCluster(); err != nil {
		return err
	}
	if a.registry, err = kinds.NewRegistry(builtin.Resources()...); err != nil {
		return err
	}
	a.plane.ReportIn(a.registry)
	streams := &stream.Handler{Nodes: withStandIns(a.router(), hooks.dialPod), Fail: writeError}
	if err := a.serveCustom(ctx, streams); err != nil {
		return err
	}
	aggregated := aggregation.Options{Store: a.store, Certificate: a.keys.pki.FrontProxy, Logger: a.log}
	if a.config.Mode != settings.Historical { // aggregated servers would return their current state
		aggregated.Network = streams
	}
	if a.config.HasImportedObjects() { // ignore the APIServices: their servers are in the source
		a.aggregator = &aggregation.Aggregator{Options: aggregated}
	} else if a.aggregator, err = aggregation.Follow(ctx, aggregated); err != nil {
		return err
	}
	a.metrics = a.newMetrics()
	leader := &forwarder{node: a.member.node, peers: a.member.peers, fresh: a.member.fresh(), lab: a.config.Lab}
	connect := leader.atLeader(streams)
	if a.pods.Kubelets != nil { // every member reaches their kubelets
		connect = streams
	}
	a.server, err = api.New(api.Config{
		RequestTimeout: a.config.RequestTimeout, PriorityAndFairness: a.config.PriorityAndFairness,
		MaxInflight: a.config.MaxInflight, MaxMutatingInflight: a.config.MaxMutatingInflight,
		Refusals: a.refusals, Audit: audit, Traffic: a.traffic, Served: a.plane.Served(hooks.served), Overhear: hooks.overhear,
		Logger: a.plane.Logger(nodeos.APIServer, a.log),
		Store:  a.store, Views: a.views, Proposer: a.secrets, Registry: a.registry, Cluster: a.cluster,
		InstallViews: a.lazyViews,
		Impersonate:  auth.NewImpersonator().Impersonate,
		Clock:        a.sources.clock.Now, Random: a.sources.random, UID: a.sources.uid,
		Discovery: a.discovery(leader), Elsewhere: a.unstoredAPIs(leader),
		Connect: connect, Fresh: a.mentionMetrics(a.mentionSystemPods(leader.freshFor())), Aside: leader.aside,
		Types: openapi.TypeConverter, Prefixes: a.routes(leader),
		Profiling: func() bool { return a.config.Profiling && !a.config.Isolated && a.plane.AllowsProfiling() },
	})
	if err != nil {
		return err
	}
	a.metrics.Reader = a.server.Reader()
	a.onStop(a.drain)
	return a.addAccessControl(streams)
}

func (a *apiServer) describeCluster() error {
	delegation, err := a.keys.pki.Delegation(a.config.RequestHeaders)
	a.cluster = &kinds.Cluster{
		ServiceCIDRs:  []string{a.config.ServiceClusterIPRange},
		NodePortFirst: a.config.NodePorts.First, NodePortLast: a.config.NodePorts.Last,
		EventTTL: a.config.EventTTL, Issuer: a.config.ServiceAccountIssuer, Delegation: delegation,
		ClusterDNS: a.config.ServiceIP(10), ClusterDomain: a.config.ClusterDomain, CertificateCA: a.keys.pki.ServerCA(),
		AdvertiseAddress: a.config.AdvertiseAddress, SecurePort: cmp.Or(a.sources.fixed.port, a.port),
		Encryption: &a.encryption.Keys,
	}
	if a.plane != nil {
		a.cluster.Override = a.plane.Override
	}
	return err
}

// routes returns the handlers for paths outside /api and /apis.
func (a *apiServer) routes(leader *forwarder) map[string]http.Handler {
	address := net.JoinHostPort(a.cluster.AdvertiseAddress, strconv.Itoa(a.cluster.SecurePort))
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
		ConfigFile: a.config.AdmissionConfigFile, Now: a.sources.clock.Now, Logger: a.plane.Logger(nodeos.APIServer, a.log),
		Dynamic: dynamic.Config{
			Registry: a.registry, Network: a.webhookNetwork(streams),
			Reader: reader, Authorizer: authz, Types: a.server.SchemaOf,
		},
	}
	plugins, err := admission.Default(options)
	if err != nil {
		return err
	}
	a.keys.authn.Reader = reader
	a.keys.accounts.Reader = reader
	a.keys.accounts.Client = a.server.Client()
	a.cluster.Access = auth.Access{Authorizer: authz, Authenticator: a.keys.authn}
	streams.Reader = reader
	streams.Authorizer = authz
	a.server.Guard(a.plane.Guard(a.keys.authn, authz), authz)
	plugins = append(a.plane.Admission(options, plugins), a.descriptionCheck(), a.policyWarning())
	if a.config.Hints {
		plugins = append(plugins, hints.Plugin(hints.Features{
			HostPorts:   a.config.Enables(settings.HostPortsController) && !a.config.Isolated,
			Ingress:     a.config.Enables("ingress-controller"),
			Gateway:     a.config.Enables("gateway-controller"),
			Provisioner: a.config.Enables("volume-provisioner-controller"),
			Hosted:      a.config.Hosted,
		}))
	}
	// A script is told too when a mistake would pass, but the output of lessons and recordings stays the same.
	if a.config.Hints && (a.config.Interactive || a.config.CommandLine) {
		plugins = append(plugins, hints.Unenforced())
	}
	if a.config.Hints && a.config.Interactive {
		plugins = append(plugins, hints.Workloads(a.leader.Simulator.Load, a.wayToDocker()), hints.Nodes(a.config.Hosted))
	}
	if a.versions != nil {
		plugins = append(plugins, a.versions.Plugin())
	}
	a.server.SetAdmission(plugins)
	if a.config.Mode == settings.Replicated {
		a.member.peers.ServeOthers(http.HandlerFunc(a.forwarded))
	}
	return nil
}

// wayToDocker says what the user can do to run real containers.
func (a *apiServer) wayToDocker() string {
	switch c := a.config; {
	case c.Hosted:
		return "use Docker on your own computer"
	case c.CommandLine && c.Mode != settings.Deterministic && !c.SystemPods && !c.HasImportedObjects():
		return "restart with kuberow serve --container-runtime=docker"
	}
	return "use Docker (kuberow docs docker)"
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

// address returns where other machines reach this member, or an invalid value if they do not.
func (a *apiServer) address() netip.AddrPort { return a.config.Address(a.port) }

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
		Settings: a.bootstrapSettings(),
		Store:    a.store, Proposer: a.member.proposer, Registry: a.registry, UID: a.sources.uid,
	})
}

func (a *apiServer) bootstrapSettings() bootstrap.Settings {
	return bootstrap.Settings{Cluster: a.cluster, HostName: a.hostName(), Now: a.sources.clock.Now()}
}

// The controllers that the API server runs inside itself: --controllers does not name them.

func (a *apiServer) serverOwn() ([]controllers.Controller, error) {
	return controllers.ServerOwn(func() []controllers.Kept { return *a.kept.Load() }, a.aggregator.Check), a.keep(nil)
}

// keep sets the objects that the keeper maintains, given the other members that are up.
func (a *apiServer) keep(others []settings.MemberAddress) error {
	typed, err := bootstrap.KeptObjects(a.bootstrapSettings())
	if err != nil {
		return err
	}
	kept := make([]controllers.Kept, 0, len(typed))
	for _, t := range typed {
		obj := t.Object.(runtime.Object)
		a.addEndpoints(obj, others)
		if lease, ok := obj.(*coordinationv1.Lease); ok {
			holder := strings.ReplaceAll(*lease.Spec.HolderIdentity, bootstrap.UIDPlace, string(a.sources.uid()))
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
	if err != nil || a.config.Mode == settings.Deterministic {
		return "kuberow"
	}
	return name
}
