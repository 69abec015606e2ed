package etcd

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"

	gateway "github.com/grpc-ecosystem/grpc-gateway/v2/runtime"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"go.etcd.io/etcd/api/v3/etcdserverpb/gw"
	"go.etcd.io/etcd/api/v3/version"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/encoding/protojson"
)

// handler is what HTTP/1 gets: health, version, metrics, and under /v3/ the services as JSON. A browser on this machine reaches the port for every page
// that it shows, and would write a whole cluster for it; so a page of another origin is refused.
func (s *Server) handler(ctx context.Context) (http.Handler, error) {
	services, err := s.gateway(ctx)
	if err != nil {
		return nil, err
	}
	services = limitJSON(services, s.maxJSONBytes())
	mux := http.NewServeMux()
	mux.Handle("/v3/", services)
	mux.HandleFunc("/v3beta/", func(w http.ResponseWriter, r *http.Request) { // its name for clients of etcd 3.3
		r.URL.Path = strings.Replace(r.URL.Path, "/v3beta/", "/v3/", 1)
		services.ServeHTTP(w, r)
	})
	if s.Beyond != nil {
		mux.Handle("/kuberow/", http.MaxBytesHandler(s.Beyond, s.maxJSONBytes()))
	}
	mux.Handle("GET /metrics", promhttp.HandlerFor(s.metrics.registry, promhttp.HandlerOpts{}))
	mux.HandleFunc("GET /version", func(w http.ResponseWriter, _ *http.Request) {
		answerJSON(w, http.StatusOK, version.Versions{Server: version.Version, Cluster: version.Cluster(version.Version) + ".0", Storage: version.Cluster(version.Version) + ".0"})
	})
	mux.HandleFunc("GET /health", func(w http.ResponseWriter, r *http.Request) {
		if err := s.healthy(r.Context()); err != nil {
			answerJSON(w, http.StatusServiceUnavailable, map[string]string{"health": "false", "reason": err.Error()})
			return
		}
		answerJSON(w, http.StatusOK, map[string]string{"health": "true", "reason": ""})
	})
	mux.HandleFunc("GET /livez", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "ok\n") })
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, r *http.Request) {
		if err := s.healthy(r.Context()); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		_, _ = io.WriteString(w, "ok\n")
	})
	return s.checkHost(http.NewCrossOriginProtection().Handler(mux)), nil
}

// healthy asks for a key, as etcd does.
func (s *Server) healthy(ctx context.Context) error {
	if s.Log.Status().Leader == 0 {
		return errors.New("RAFT NO LEADER")
	}
	if err := s.settle(ctx); err != nil {
		return err
	}
	_, _, err := s.Store.Get(ctx, "health", 0)
	return err
}

func answerJSON(w http.ResponseWriter, code int, answer any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(answer)
}

// gateway translates JSON to gRPC, which it speaks with this server inside of the process.
func (s *Server) gateway(ctx context.Context) (http.Handler, error) {
	mux := gateway.NewServeMux(gateway.WithMarshalerOption(gateway.MIMEWildcard, &gateway.HTTPBodyMarshaler{Marshaler: &gateway.JSONPb{
		MarshalOptions:   protojson.MarshalOptions{UseProtoNames: true},
		UnmarshalOptions: protojson.UnmarshalOptions{DiscardUnknown: true},
	}}), gateway.WithLegacyHeaderMatching()) // as in etcd, Grpc-Metadata-Hasleader becomes metadata
	conn, err := grpc.NewClient("passthrough:///etcd", grpc.WithContextDialer(s.mux.grpc.dial), grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(1<<31-1)))
	if err != nil {
		return nil, err
	}
	s.inside = conn
	for _, register := range []func(context.Context, *gateway.ServeMux, *grpc.ClientConn) error{
		gw.RegisterKVHandler, gw.RegisterWatchHandler, gw.RegisterLeaseHandler, gw.RegisterClusterHandler, gw.RegisterMaintenanceHandler, gw.RegisterAuthHandler,
	} {
		if err := register(context.WithoutCancel(ctx), mux, conn); err != nil {
			return nil, err
		}
	}
	return mux, nil
}

// Serve answers at a listener until Stop or until it fails.
func (s *Server) Serve(l net.Listener) error {
	s.begin.Do(func() {
		go func() { _ = s.grpc.Serve(s.mux.grpc) }()
		go func() { _ = s.http.Serve(s.mux.http) }()
	})
	s.listeners.add(l)
	err := s.mux.serve(l, s.Logger)
	if s.listeners.closed() {
		return nil
	}
	return err
}

// Stop ends all requests and watches.
func (s *Server) Stop() {
	s.listeners.close()
	_ = s.inside.Close()
	_ = s.http.Close()
	s.grpc.Stop()
}
