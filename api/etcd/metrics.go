package etcd

import (
	"context"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"
)

// metrics have the names that dashboards of etcd know.
type metrics struct {
	registry *prometheus.Registry
	handled  *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
	watches  prometheus.Gauge
}

func newMetrics(s *Server) *metrics {
	m := &metrics{
		registry: prometheus.NewRegistry(),
		handled: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "grpc_server_handled_total", Help: "Completed RPCs, by service, method and code.",
		}, []string{"grpc_service", "grpc_method", "grpc_code"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "grpc_server_handling_seconds", Help: "RPC latency in seconds.", Buckets: prometheus.ExponentialBuckets(0.0001, 4, 9),
		}, []string{"grpc_service", "grpc_method"}),
		watches: prometheus.NewGauge(prometheus.GaugeOpts{Name: "etcd_debugging_mvcc_watcher_total", Help: "Number of open watches."}),
	}
	gauge := func(name, help string, value func() float64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, value)
	}
	truth := func(is bool) float64 {
		if is {
			return 1
		}
		return 0
	}
	m.registry.MustRegister(m.handled, m.seconds, m.watches, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
		gauge("etcd_server_has_leader", "Whether a leader exists.", func() float64 { return truth(s.Log.Status().Leader != 0) }),
		gauge("etcd_server_is_leader", "Whether this member is the leader.", func() float64 { st := s.Log.Status(); return truth(st.Leader == st.Member) }),
		gauge("etcd_server_proposals_committed_total", "Index of the last committed entry.", func() float64 { return float64(s.Log.Status().Commit) }),
		gauge("etcd_server_proposals_applied_total", "Index of the last entry that was applied.", func() float64 { return float64(s.Log.Status().Applied) }),
		gauge("etcd_debugging_mvcc_current_revision", "The newest revision.", func() float64 { return float64(s.Store.Revision()) }),
		gauge("etcd_debugging_mvcc_compact_revision", "The revision below which nothing can be read.", func() float64 { return float64(s.Store.ClientCompactRevision()) }),
		gauge("etcd_mvcc_db_total_size_in_bytes", "Size of cluster.db in bytes.", func() float64 { all, _, _ := s.Store.Size(context.Background()); return float64(all) }),
		gauge("etcd_mvcc_db_total_size_in_use_in_bytes", "Bytes of cluster.db in use.", func() float64 { _, used, _ := s.Store.Size(context.Background()); return float64(used) }),
	)
	return m
}

func (m *metrics) observe(method string, start time.Time, err error) {
	service, name, _ := strings.Cut(strings.TrimPrefix(method, "/"), "/")
	m.handled.WithLabelValues(service, name, status.Code(err).String()).Inc()
	m.seconds.WithLabelValues(service, name).Observe(time.Since(start).Seconds())
}

// unary is around every call with one answer.
func (s *Server) unary(ctx context.Context, request any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	start := time.Now()
	if s.Log.Status().Leader == 0 && requiresLeader(ctx) {
		s.metrics.observe(info.FullMethod, start, rpctypes.ErrGRPCNoLeader)
		return nil, rpctypes.ErrGRPCNoLeader
	}
	answer, err := handle(ctx, request)
	err = answered(err)
	s.metrics.observe(info.FullMethod, start, err)
	if err != nil {
		return nil, err
	}
	return answer, nil
}

// stream is around every other call.
func (s *Server) stream(service any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
	start := time.Now()
	err := answered(s.whileLeaderKnown(stream.Context(), func() error { return handle(service, stream) }))
	s.metrics.observe(info.FullMethod, start, err)
	return err
}
