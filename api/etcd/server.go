package etcd

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/keepalive"

	"kuberow/raftlog"
	"kuberow/sqlstore"
)

// Store is what the door reads; *sqlstore.Store has it.
type Store interface {
	Get(ctx context.Context, key string, revision int64) (sqlstore.KV, bool, error)
	Range(ctx context.Context, q sqlstore.Query) (sqlstore.Page, error)
	Watch(from, to string, after int64) *sqlstore.Watch
	Revision() int64
	CompactRevision() int64
	ClientCompactRevision() int64
	CompactForClients(ctx context.Context, revision int64) error
	ClusterID(ctx context.Context) (int64, error)
	Members(ctx context.Context) ([]sqlstore.Member, error)

	Lease(ctx context.Context, id int64) (sqlstore.Lease, bool, error)
	Leases(ctx context.Context) ([]sqlstore.Lease, error)
	LeaseKeys(ctx context.Context, id int64) ([]string, error)
	RenewLease(ctx context.Context, id, at int64) (ttl int64, ok bool, err error)

	HashHistory(ctx context.Context, revision int64) (hash uint32, compact, hashed int64, err error)
	Size(ctx context.Context) (all, used int64, err error)
	Shrink(ctx context.Context) error
	Backup(ctx context.Context, path string) error
}

// Log is what it writes through; *raftlog.Node has it.
type Log interface {
	Propose(ctx context.Context, cmd *sqlstore.Command) (*sqlstore.Result, error)
	Status() raftlog.Status
}

// Options say how the door behaves; Store, Log and Clock are needed.
type Options struct {
	Store  Store
	Log    Log
	Clock  func() time.Time
	Logger *slog.Logger
	TLS    *tls.Config // nil: plain

	// Settle returns when this member has applied what was committed when it was asked, so that a read is of now. nil: it always has.
	Settle func(ctx context.Context) error

	Name           string   // of this member
	ClientURLs     []string // what the list of members says of it
	PeerURLs       []string
	JSON           bool          // objects are answered as JSON, not in the form in which a kube-apiserver stores their kind
	MaxRequest     int           // bytes of a request; etcd's 1.5 MB when 0
	MaxTxnOps      int           // operations of a transaction; etcd's 128 when 0
	Quota          int64         // bytes of the file beyond which nothing is written; 0: no limit
	NotifyInterval time.Duration // how often a silent watch hears of the revision, if it asked for it; etcd's 10 minutes when 0
	Beyond         http.Handler  // answers HTTP/1 below /kuberow/, of which etcd knows nothing; nil: nothing is there
}

// etcd's defaults.
const (
	maxRequest     = 3 << 19
	maxTxnOps      = 128
	notifyInterval = 10 * time.Minute
	overhead       = 512 << 10 // what a message may have beside its request
)

const (
	// flowWindow holds the largest request. With a fixed window, gRPC sends no ping after each request to size it.
	flowWindow = 4 << 20
	// streamWorkers keep their stacks between requests. Further concurrent requests get new goroutines.
	streamWorkers = 128
)

// Server answers at any number of listeners.
type Server struct {
	Options
	cluster uint64
	values  *values
	size    size
	crowd   sync.RWMutex // see propose: held alone by a transaction that was overtaken too often
	metrics *metrics

	grpc      *grpc.Server
	http      *http.Server
	inside    *grpc.ClientConn // the JSON gateway's
	mux       *splitter
	listeners listeners
	begin     sync.Once
}

// New makes a server; Serve starts it.
func New(ctx context.Context, o Options) (*Server, error) {
	if o.Logger == nil {
		o.Logger = slog.Default()
	}
	if o.MaxRequest == 0 {
		o.MaxRequest = maxRequest
	}
	if o.MaxTxnOps == 0 {
		o.MaxTxnOps = maxTxnOps
	}
	if o.NotifyInterval == 0 {
		o.NotifyInterval = notifyInterval
	}
	id, err := o.Store.ClusterID(ctx)
	if err != nil {
		return nil, err
	}
	s := &Server{Options: o, cluster: uint64(id), mux: newSplitter(o.TLS)}
	if s.values, err = newValues(o.JSON); err != nil {
		return nil, err
	}
	s.metrics = newMetrics(s)
	s.grpc = grpc.NewServer(
		grpc.Creds(newCredentials()), grpc.MaxHeaderListSize(maxHeaderBytes),
		grpc.MaxRecvMsgSize(o.MaxRequest+overhead), grpc.MaxSendMsgSize(1<<31-1), grpc.MaxConcurrentStreams(1<<32-1),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: 5 * time.Second}),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: 2 * time.Hour, Timeout: 20 * time.Second}),
		grpc.StaticStreamWindowSize(flowWindow), grpc.StaticConnWindowSize(flowWindow), grpc.NumStreamWorkers(streamWorkers),
		grpc.UnaryInterceptor(s.unary), grpc.StreamInterceptor(s.stream),
	)
	etcdserverpb.RegisterKVServer(s.grpc, &kvService{Server: s})
	etcdserverpb.RegisterWatchServer(s.grpc, &watchService{Server: s})
	etcdserverpb.RegisterLeaseServer(s.grpc, &leaseService{Server: s})
	etcdserverpb.RegisterClusterServer(s.grpc, &clusterService{Server: s})
	etcdserverpb.RegisterMaintenanceServer(s.grpc, &maintenanceService{Server: s})
	etcdserverpb.RegisterAuthServer(s.grpc, &authService{Server: s})
	grpc_health_v1.RegisterHealthServer(s.grpc, health.NewServer())
	handler, err := s.handler(ctx)
	if err != nil {
		return nil, err
	}
	s.http = &http.Server{
		Handler: handler, ConnContext: markLoopback, MaxHeaderBytes: maxHeaderBytes,
		ReadHeaderTimeout: 30 * time.Second, ErrorLog: slog.NewLogLogger(o.Logger.Handler(), slog.LevelDebug),
	}
	return s, nil
}

// header is what every answer begins with.
func (s *Server) header(revision int64) *etcdserverpb.ResponseHeader {
	status := s.Log.Status()
	return &etcdserverpb.ResponseHeader{ClusterId: s.cluster, MemberId: status.Member, RaftTerm: status.Term, Revision: revision}
}

// settle waits until a read is of now.
func (s *Server) settle(ctx context.Context) error {
	if s.Settle == nil {
		return nil
	}
	return s.Settle(ctx)
}
