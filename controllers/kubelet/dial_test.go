package kubelet_test

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers/kubelet"
)

var errThroughEngine = errors.New("dialed through the engine")

// dialingRuntime has either all addresses in its cluster, or none.
type dialingRuntime struct {
	kubelet.Runtime
	inCluster bool
}

func (r dialingRuntime) InCluster(netip.Addr) bool { return r.inCluster }

func (dialingRuntime) DialFromNode(context.Context, string, string) (net.Conn, error) {
	return nil, errThroughEngine
}

func (dialingRuntime) DialLoopback(context.Context, types.UID, int32) (net.Conn, error) {
	return nil, errThroughEngine
}

func TestOnlyClusterAddressesAreDialedThroughTheEngine(t *testing.T) {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	defer listener.Close()
	for _, c := range []struct {
		runtime kubelet.Runtime
		want    error
	}{{dialingRuntime{inCluster: true}, errThroughEngine}, {dialingRuntime{}, nil}, {&fakeRuntime{}, nil}} {
		k := kubelet.New(kubelet.Config{Runtime: c.runtime})
		conn, err := k.DialEndpoint(t.Context(), "tcp", listener.Addr().String())
		if !errors.Is(err, c.want) {
			t.Errorf("%+v: got %v", c, err)
		}
		if err == nil {
			conn.Close()
		}
	}
}

func TestPortForwardAndLogsNeedARunningPod(t *testing.T) {
	for spec, runs := range map[string]bool{"": true, "os: {name: windows}": false, "nodeName: elsewhere": false} {
		observe(t, "", spec, func(o *observed) {
			o.rebootOn(dialingRuntime{Runtime: o.engine})
			o.reaction()
			_, dialErr := o.k.DialLoopback(o.t.Context(), o.pod("p"), 80)
			logErr := o.k.Logs(o.t.Context(), o.pod("p"), &corev1.PodLogOptions{Container: "c"}, io.Discard)
			if errors.Is(dialErr, errThroughEngine) != runs || (logErr == nil) != runs {
				o.t.Errorf("%q: got the errors %v and %v", spec, dialErr, logErr)
			}
		})
	}
}

func TestProbeThatReachesAHealthyServerPasses(t *testing.T) {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	server := grpc.NewServer()
	grpc_health_v1.RegisterHealthServer(server, health.NewServer())
	go func() { _ = server.Serve(listener) }() // a failure fails the probes
	defer server.Stop()
	for _, handler := range []string{"tcpSocket: {port: 80}", "grpc: {port: 80, mode: Plaintext}"} {
		w := newWorld(t)
		engine := tunnelRuntime{fakeRuntime: newFake(w.clock), breaks: true} // only after the response
		engine.answer = func() (net.Conn, error) { return net.Dial("tcp", listener.Addr().String()) }
		w.start(engine)
		w.put(pods, podWith("readinessProbe: {timeoutSeconds: 300, "+handler+"}", ""))
		w.until("p", "result", func() bool { return w.ready("p") || w.count("Unhealthy") > 0 })
		if !w.ready("p") {
			t.Errorf("%s: got %q", handler, w.events)
		}
	}
}

func TestProbeInTheHostNetworkNamesTheNode(t *testing.T) {
	for spec, want := range map[string]string{"hostNetwork: true": "192.0.2.1:80", "": "10.0.0.1:80"} {
		observe(t, "livenessProbe: {"+probesPort80+"}", spec, func(o *observed) {
			o.engine.boxes["p-uid"].IPs = nil
			o.housekeep()
			o.expect("")
			o.after(10, "Unhealthy") // the fake engine refuses without connecting
			o.expectMessage(want)
		})
	}
}
